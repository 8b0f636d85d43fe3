// Many items for calls that take few.

/** Yields the items in order, in batches that end when they have reached `size`. */
export function* inBatches<T>(
  items: readonly T[],
  size: number,
  weightOf: (item: T) => number = () => 1,
): Generator<readonly T[]> {
  if (!(size >= 1)) throw new RangeError(`a batch of ${size}`);
  let [start, weight] = [0, 0];
  for (const [index, item] of items.entries()) {
    weight += weightOf(item);
    if (weight < size && index < items.length - 1) continue;
    yield items.slice(start, index + 1);
    [start, weight] = [index + 1, 0];
  }
}
