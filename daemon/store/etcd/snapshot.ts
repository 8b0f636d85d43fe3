// Reads the whole mapping from etcd, as of one revision: our own entries, and those of the original syncer that we do
// not have. They are decoded in parts, so that 150,000 of them do not block the process.

import type { EtcdKv } from '../../support/etcd/kv.ts';
import {
  factsKey,
  factsPrefix,
  originalKey,
  originalPrefix,
  readFacts,
  readFactsKey,
  readOriginal,
} from './mapping.ts';
import type { Mapping } from '../ports.ts';

export interface MappingSnapshot {
  readonly mappings: readonly Mapping[];
  /** How many of them are only under the original's keys. */
  readonly original: number;
  /** Values that cannot be read, and are left alone. */
  readonly unreadable: readonly { readonly key: string; readonly error: string }[];
  readonly revision: number;
}

/** How many values are decoded without a pause, which takes about 10 ms. */
const decodedAtOnce = 2_000;

/** Rejects if etcd does not answer. */
export async function readMappingSnapshot(etcd: EtcdKv): Promise<MappingSnapshot> {
  const [facts, originalKeys] = await Promise.all([
    etcd.read(factsPrefix),
    etcd.read(originalPrefix, 'keys'),
  ]);
  const found = new Map<string, Mapping>();
  const ours = new Set<string>();
  const unreadable: { key: string; error: string }[] = [];
  const decode = async (
    entries: typeof facts.entries,
    take: (key: string, value: Uint8Array) => void,
  ): Promise<void> => {
    for (const [index, { key, value }] of entries.entries()) {
      if (index % decodedAtOnce === decodedAtOnce - 1) await new Promise(setImmediate);
      try {
        take(key, value);
      } catch (error) {
        unreadable.push({ key, error: String(error) });
      }
    }
  };
  await decode(facts.entries, (key, value) => {
    ours.add(key);
    found.set(key, readFactsOf(key, value));
  });
  const before = found.size;
  // Each of our entries was written together with one of the original's. Their values only have to
  // be read if there are more of them.
  const known = new Set([...found.values()].map(originalKey));
  if (originalKeys.entries.some(({ key }) => !known.has(key))) {
    const original = await etcd.read(originalPrefix);
    const others = original.entries.filter(({ key }) => !known.has(key));
    await decode(others, (_key, value) => {
      const mapping = readOriginal(value);
      const key = factsKey(mapping);
      // An unreadable entry of ours is not replaced by the original's.
      if (!ours.has(key)) found.set(key, mapping);
    });
  }
  return {
    mappings: [...found.values()],
    original: found.size - before,
    unreadable,
    revision: facts.revision,
  };
}

/** Decodes the value of a key of ours. Throws if it is invalid, or belongs to another key. */
export function readFactsOf(key: string, value: Uint8Array): Mapping {
  const mapping = readFacts(value);
  if (readFactsKey(key) === undefined || factsKey(mapping) !== key) {
    throw new Error('it belongs to another key');
  }
  return mapping;
}
