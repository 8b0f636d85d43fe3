// Limits the size of a map by dropping its oldest entries.

/**
 * To find the first entry, V8 steps over all that were deleted before it. In a map of 100,000, that takes 0.1 ms. So a
 * large map drops several at once: one for this many of its entries.
 */
const entriesPerDrop = 5_000;

/** Puts an entry last, and drops the oldest if there are more than `atMost`. */
export function putNewest<K, V>(map: Map<K, V>, key: K, value: V, atMost: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size <= atMost) return;
  const kept = map.size - Math.ceil(atMost / entriesPerDrop);
  for (const oldest of map.keys()) {
    map.delete(oldest);
    if (map.size <= kept) return;
  }
}
