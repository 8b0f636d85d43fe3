// The list of a pool's gossip keys.

import { randomBytes } from 'node:crypto';
import type { PoolKey } from './pool-file.ts';

/** How many gossip keys are kept: the one in use, and older ones that absent members may still have. */
const maxKeys = 3;
const keyLengths: readonly number[] = [16, 24, 32];

export function newKey(number: number): PoolKey {
  return { number, key: randomBytes(32).toString('base64') };
}

/** The highest number first; if two have the same number, every member chooses the same one. */
export function newestOf(keys: readonly PoolKey[]): readonly PoolKey[] {
  const known = new Map(
    keys
      .filter(({ key }) => keyLengths.includes(Buffer.from(key, 'base64').length))
      .map((one) => [`${one.number} ${one.key}`, { number: one.number, key: one.key }]),
  );
  return [...known.values()]
    .sort((a, b) => b.number - a.number || (a.key < b.key ? -1 : 1))
    .slice(0, maxKeys);
}

/** Returns the list with a new key in use. */
export function rotated(keys: readonly PoolKey[]): readonly PoolKey[] {
  return newestOf([...keys, newKey((keys[0]?.number ?? 0) + 1)]);
}
