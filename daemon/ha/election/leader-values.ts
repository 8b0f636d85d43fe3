// Reads the values of the election from etcd. A value that no syncer wrote is reported by its key,
// left alone, and never taken for a leader.

import type { EtcdEntry } from '../../support/etcd/kv.ts';
import type { LeaderEntry, Term } from './election.ts';

/** A value under our prefix that no syncer wrote. */
export class ForeignValue extends Error {
  readonly key: string;

  constructor(key: string) {
    super(`what etcd holds at ${key} was not written by a syncer`);
    this.key = key;
  }
}

/** Reads the leader's key. Throws a `ForeignValue`. */
export function readLeader(
  entry: Pick<EtcdEntry, 'key' | 'value' | 'lease' | 'createdRevision'>,
): LeaderEntry {
  const { node, epoch, ...validity } = readTermOf(entry);
  // The leader's key is bound to its lease. Without a lease it would never end.
  if (entry.lease === '0') throw new ForeignValue(entry.key);
  const { lease, createdRevision } = entry;
  return { node, epoch, lease, createdRevision, ...validityOf(validity) };
}

/** Reads the newest term. Throws a `ForeignValue`. */
export function readTerm(entry: Pick<EtcdEntry, 'key' | 'value'>): Term {
  const { node, epoch, lease, clear, ...validity } = readTermOf(entry);
  if (typeof lease !== 'string') throw new ForeignValue(entry.key);
  // A stored term may lack its validity.
  return { node, epoch, lease, clear: clear === true, ...validityOf(validity) };
}

function validityOf({ validityMs }: { readonly validityMs?: unknown }): { validityMs?: number } {
  return typeof validityMs === 'number' ? { validityMs } : {};
}

function readTermOf({ key, value }: Pick<EtcdEntry, 'key' | 'value'>): {
  readonly node: string;
  readonly epoch: number;
  readonly lease?: unknown;
  readonly clear?: unknown;
  readonly validityMs?: unknown;
} {
  const read = parse(value);
  if (typeof read !== 'object' || read === null) throw new ForeignValue(key);
  if (!('node' in read) || !('epoch' in read)) throw new ForeignValue(key);
  const { node, epoch, ...rest } = read;
  if (typeof node !== 'string' || !Number.isSafeInteger(epoch)) throw new ForeignValue(key);
  return { ...rest, node, epoch: epoch as number };
}

function parse(value: Uint8Array): unknown {
  try {
    return JSON.parse(Buffer.from(value).toString());
  } catch {
    return undefined;
  }
}
