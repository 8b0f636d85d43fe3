// Reads the whole mapping from etcd: our own entries, and those that only the original syncer has written.

import type { EtcdEntry, EtcdKv } from '../../support/etcd/kv.ts';
import type { Mapping } from '../ports.ts';
import {
  factsKey,
  factsPrefix,
  mappingCodec,
  originalPrefix,
  originalSuffix,
  readOriginal,
} from './mapping.ts';
import { decodeEach, type Listed, type UnreadableValue } from './snapshot.ts';

type Etcd = Pick<EtcdKv, 'read'>;

interface ListedMappings extends Listed {
  /** How many there are, and how many of them exist only under the original's key. */
  readonly counts: { readonly mappings: number; readonly original: number };
}

/** Passes the mappings to `take`, by their keys, and holds only a page of them at a time. Rejects if etcd does not answer. */
export async function listMappings(
  etcd: Etcd,
  take: (page: ReadonlyMap<string, Mapping>) => Promise<void> | void,
): Promise<ListedMappings> {
  const unreadable: UnreadableValue[] = [];
  // Each of our entries was written together with one of the original's, whose values are needed only for the others.
  const known = new Set<string>();
  let mappings = 0;
  const list = (prefix: string, decode: (entry: EtcdEntry) => Mapping | undefined) =>
    readPages(etcd, prefix, undefined, async (entries) => {
      const page = new Map<string, Mapping>();
      const failed = await decodeEach(entries, (entry) => {
        const mapping = decode(entry);
        if (mapping === undefined) return;
        known.add(originalSuffix(mapping));
        page.set(prefix === factsPrefix ? entry.key : factsKey(mapping), mapping);
      });
      for (const each of failed) unreadable.push(each);
      mappings += page.size;
      await take(page);
    });

  const revision = await list(factsPrefix, ({ key, value }) =>
    key === factsPrefix ? undefined : mappingCodec.decode(key, value),
  );
  const own = mappings;
  const others = new Set<string>();
  await readPages(etcd, originalPrefix, 'keys', async (entries) => {
    for (const { key, createdRevision } of entries) {
      // The watch brings what a leader has written since.
      if (createdRevision <= revision && !known.has(key.slice(originalPrefix.length)))
        others.add(key);
    }
  });
  if (others.size > 0) {
    const foreign = new Set(unreadable.map(({ key }) => key));
    await list(originalPrefix, ({ key, value }) => {
      if (!others.has(key)) return undefined;
      const mapping = readOriginal(value);
      const isTaken = known.has(originalSuffix(mapping)) || foreign.has(factsKey(mapping));
      return isTaken ? undefined : mapping;
    });
  }
  return { revision, unreadable, counts: { mappings, original: mappings - own } };
}

/** Returns the mappings in etcd, and the keys whose values are unreadable. Rejects if etcd does not answer. */
export async function readMappings(
  etcd: Etcd,
): Promise<{ readonly mappings: readonly Mapping[]; readonly unreadable: readonly string[] }> {
  const mappings: Mapping[] = [];
  const { unreadable } = await listMappings(etcd, (page) => {
    for (const mapping of page.values()) mappings.push(mapping);
  });
  return { mappings, unreadable: unreadable.map(({ key }) => key) };
}

/** Returns the revision of the pages. */
async function readPages(
  etcd: Etcd,
  prefix: string,
  what: 'keys' | undefined,
  take: (page: readonly EtcdEntry[]) => Promise<void>,
): Promise<number> {
  const { entries, revision } = await etcd.read(prefix, what, take);
  await take(entries);
  return revision;
}
