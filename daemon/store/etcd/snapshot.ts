// Reads and decodes one prefix of etcd as of one revision.

import type { EtcdEntry, EtcdKv } from '../../support/etcd/kv.ts';

export interface Versioned<V> {
  readonly value: V;
  /** The revision of etcd at which the key last changed. */
  readonly revision: number;
}

export interface UnreadableValue {
  readonly key: string;
  readonly error: string;
}

/** What remains to be said when the values of a prefix have been read. */
export interface Listed {
  readonly unreadable: readonly UnreadableValue[];
  readonly revision: number;
}

export interface Snapshot<V> extends Listed {
  readonly entries: Map<string, Versioned<V>>;
  /** Whether the key that equals the prefix exists. That marker is not an entry. */
  readonly hasMarker: boolean;
}

/** How many values are decoded without a pause, which takes about 10 ms. */
const decodedAtOnce = 2_000;

/** Rejects if etcd does not answer. */
export async function readSnapshot<V>(
  etcd: Pick<EtcdKv, 'read'>,
  prefix: string,
  decode: (key: string, value: Uint8Array) => V,
): Promise<Snapshot<V>> {
  const { entries: raw, revision } = await etcd.read(prefix);
  const entries = new Map<string, Versioned<V>>();
  let hasMarker = false;
  const unreadable = await decodeEach(raw, ({ key, value, changedRevision }) => {
    if (key === prefix) hasMarker = true;
    else entries.set(key, { value: decode(key, value), revision: changedRevision });
  });
  return { entries, unreadable, hasMarker, revision };
}

/** Calls `decode` with each entry, pausing so that 150,000 do not block the process. Returns those for which it threw. */
export async function decodeEach(
  entries: readonly EtcdEntry[],
  decode: (entry: EtcdEntry) => void,
): Promise<readonly UnreadableValue[]> {
  const unreadable: UnreadableValue[] = [];
  for (const [index, entry] of entries.entries()) {
    if (index % decodedAtOnce === decodedAtOnce - 1) await new Promise(setImmediate);
    try {
      decode(entry);
    } catch (error) {
      unreadable.push({ key: entry.key, error: String(error) });
    }
  }
  return unreadable;
}
