// Reads the whole mapping from etcd: our own entries, and those that only the original syncer has written.

import type { EtcdKv } from '../../support/etcd/kv.ts';
import type { Mapping } from '../ports.ts';
import {
  factsKey,
  factsPrefix,
  mappingCodec,
  originalKey,
  originalPrefix,
  readOriginal,
} from './mapping.ts';
import { decodeEach, readSnapshot, type Snapshot } from './snapshot.ts';

/** The revision of an entry that exists only under the original's key. */
export const originalRevision = 0;

/** Rejects if etcd does not answer. */
export async function readMappingSnapshot(etcd: Pick<EtcdKv, 'read'>): Promise<Snapshot<Mapping>> {
  const [snapshot, originalKeys] = await Promise.all([
    readSnapshot(etcd, factsPrefix, mappingCodec.decode),
    etcd.read(originalPrefix, 'keys'),
  ]);
  const { entries } = snapshot;
  // Each of our entries was written together with one of the original's, whose values are needed only for the others.
  const known = new Set(Array.from(entries.values(), ({ value }) => originalKey(value)));
  if (originalKeys.entries.every(({ key }) => known.has(key))) return snapshot;
  const others = (await etcd.read(originalPrefix)).entries.filter(({ key }) => !known.has(key));
  const foreign = new Set(snapshot.unreadable.map(({ key }) => key));
  const unreadable = await decodeEach(others, (entry) => {
    const value = readOriginal(entry.value);
    const key = factsKey(value);
    if (entries.has(key) || foreign.has(key)) return;
    entries.set(key, { value, revision: originalRevision });
  });
  return { ...snapshot, unreadable: [...snapshot.unreadable, ...unreadable] };
}

/** Returns the mappings in etcd, and the keys whose values are unreadable. Rejects if etcd does not answer. */
export async function readMappings(
  etcd: Pick<EtcdKv, 'read'>,
): Promise<{ readonly mappings: readonly Mapping[]; readonly unreadable: readonly string[] }> {
  const { entries, unreadable } = await readMappingSnapshot(etcd);
  return {
    mappings: Array.from(entries.values(), ({ value }) => value),
    unreadable: unreadable.map(({ key }) => key),
  };
}
