// Finds out which rule of an edited list was which rule before.

/**
 * Returns a text that is equal for values that mean the same. YAML as typed has `2` or `'2'`, keys in any order, and no
 * `match` for an empty one.
 */
export function fingerprint(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(fingerprint).join()}]`;
  if (!isRecord(value)) return JSON.stringify(textOf(value));
  const pairs = Object.entries(value)
    .map(([key, inner]) => `${JSON.stringify(key)}:${fingerprint(inner)}`)
    .filter((pair) => pair !== '"match":{}');
  return `{${pairs.sort().join()}}`;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a plain value as people typed it. */
export function textOf(value: unknown): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** Returns for each item of `after` its position in `before`, or `undefined` for a new one. */
export function pairItems(
  before: readonly unknown[],
  after: readonly unknown[],
): readonly (number | undefined)[] {
  const origins: (number | undefined)[] = after.map(() => undefined);
  const free = new Set(before.keys());
  const pairBy = (keyOf: (item: unknown, position: number) => string | undefined): void => {
    const waiting = Map.groupBy(free, (position) => keyOf(before[position], position));
    waiting.delete(undefined);
    for (const [position, item] of after.entries()) {
      if (origins[position] !== undefined) continue;
      const origin = waiting.get(keyOf(item, position))?.shift();
      if (origin === undefined) continue;
      origins[position] = origin;
      free.delete(origin);
    }
  };
  const part = (key: string) => (item: unknown) =>
    isRecord(item) && item[key] !== undefined ? fingerprint(item[key]) : undefined;
  pairBy(fingerprint);
  pairBy(part('name'));
  pairBy(part('match'));
  // A rule with another match still does the same.
  pairBy((item) => (isRecord(item) ? fingerprint({ ...item, match: {} }) : ''));
  return origins;
}

/** Returns the positions of a longest strictly ascending subsequence (patience sorting). */
export function longestAscending(values: readonly (number | undefined)[]): ReadonlySet<number> {
  interface Link {
    readonly value: number;
    readonly position: number;
    readonly previous: Link | undefined;
  }
  const tails: Link[] = [];
  for (const [position, value] of values.entries()) {
    if (value === undefined) continue;
    let [low, high] = [0, tails.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((tails[middle]?.value ?? Infinity) < value) low = middle + 1;
      else high = middle;
    }
    if (tails[low]?.value !== value) tails[low] = { value, position, previous: tails[low - 1] };
  }
  const positions = new Set<number>();
  for (let link = tails.at(-1); link !== undefined; link = link.previous)
    positions.add(link.position);
  return positions;
}
