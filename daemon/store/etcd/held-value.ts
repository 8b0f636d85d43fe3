// The format of a held removal in etcd: JSON, under our own prefix.

import { readReason, writeReason } from '../../model/reason.ts';
import { ownPrefix } from './mapping.ts';
import type { EtcdEntry, EtcdWrite } from '../../support/etcd/kv.ts';
import { isSameRemoval } from '../held-list.ts';
import type { HeldRemoval } from '../ports.ts';
import { encodeWith, type Codec } from './replicated-map.ts';

export const heldPrefix = `${ownPrefix}held/`;

export const heldCodec: Codec<HeldRemoval> = {
  encode: encodeWith(writeHeld),
  decode: readHeld,
  equals: (one, other) =>
    isSameRemoval(one, other) &&
    one.decision === other.decision &&
    one.keepUntilMs === other.keepUntilMs,
};

export function heldKey(id: string): string {
  return heldPrefix + encodeURIComponent(id.toWellFormed());
}

function writeHeld({ id: _id, reason, ...held }: HeldRemoval): string {
  return JSON.stringify({ ...held, reason: writeReason(reason) });
}

/** Returns the id in a key, or `undefined` if it is not the key of a held removal. */
export function readHeldKey(key: string): string | undefined {
  try {
    const id = decodeURIComponent(key.slice(heldPrefix.length));
    return key !== heldPrefix && heldKey(id) === key ? id : undefined;
  } catch {
    return undefined;
  }
}

function readHeld(key: string, value: Uint8Array): HeldRemoval {
  const id = readHeldKey(key);
  if (id === undefined) throw new Error('no key of ours');
  const read: unknown = JSON.parse(Buffer.from(value).toString());
  if (!isWritten(read)) throw new Error('no held removal');
  const { cluster, originServiceId, originInstanceId, heldSinceMs, decision, keepUntilMs } = read;
  return {
    id,
    cluster,
    originServiceId,
    originInstanceId,
    heldSinceMs,
    reason: readReason(read.reason),
    decision,
    ...(keepUntilMs === undefined ? {} : { keepUntilMs }),
  };
}

/** Returns the entries that can be read. */
export function readHeldEntries(entries: readonly EtcdEntry[]): readonly HeldRemoval[] {
  return entries.flatMap(({ key, value }) => {
    try {
      return [readHeld(key, value)];
    } catch {
      return [];
    }
  });
}

/** Returns the writes that turn the entries `there` into the list `held`. Unreadable entries are left alone. */
export function heldWrites(
  there: readonly EtcdEntry[],
  held: readonly HeldRemoval[],
): readonly EtcdWrite[] {
  const before = new Map(readHeldEntries(there).map((one) => [heldKey(one.id), writeHeld(one)]));
  const unreadable = new Set(there.map(({ key }) => key).filter((key) => !before.has(key)));
  const wanted = new Map(held.map((one) => [heldKey(one.id), writeHeld(one)]));
  return [
    ...[...wanted]
      .filter(([key, value]) => before.get(key) !== value && !unreadable.has(key))
      .map(([key, value]) => ({ type: 'put', key, value }) as const),
    ...[...before.keys()]
      .filter((key) => !wanted.has(key))
      .map((key) => ({ type: 'delete', key }) as const),
  ];
}

type Written = Omit<HeldRemoval, 'id' | 'reason'> & { readonly reason: string };

const decisions: readonly unknown[] = ['waiting', 'keep', 'approved'];

function isWritten(value: unknown): value is Written {
  if (typeof value !== 'object' || value === null) return false;
  const held = value as Partial<Record<keyof Written, unknown>>;
  const texts = [held.cluster, held.originServiceId, held.originInstanceId, held.reason];
  return (
    texts.every((text) => typeof text === 'string') &&
    typeof held.heldSinceMs === 'number' &&
    (held.keepUntilMs === undefined || typeof held.keepUntilMs === 'number') &&
    decisions.includes(held.decision)
  );
}
