// Builds properties and metadata. An import does that several times for each copy, and `Object.fromEntries` takes twice
// as long as a loop.

import type { StringMap } from './service.ts';

/** Like an assignment, except that `__proto__` is an ordinary key. */
export function setPair(map: Record<string, string>, key: string, value: string): void {
  if (key !== '__proto__') map[key] = value;
  else
    Object.defineProperty(map, key, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
}

/** Returns the values under new keys, without those for which `keyFor` returns `undefined`. */
export function mapKeys(
  map: StringMap,
  keyFor: (key: string, value: string) => string | undefined,
): Record<string, string> {
  const mapped = {};
  for (const key of Object.keys(map)) {
    const value = map[key] ?? '';
    const next = keyFor(key, value);
    if (next !== undefined) setPair(mapped, next, value);
  }
  return mapped;
}
