// Reads durations as people type them: `90s`, `1h30m`, `1h30`, `2 hours`, `10 分钟`.

const units: readonly (readonly [number, string])[] = [
  [1, 'ms|msec|millis|milliseconds?|毫秒'],
  [1_000, 's|secs?|seconds?|秒|秒钟'],
  [60_000, 'm|mins?|minutes?|分|分钟'],
  [3_600_000, 'h|hrs?|hours?|小时|个小时'],
  [86_400_000, 'd|days?|天|日'],
  [604_800_000, 'w|weeks?|周|星期'],
];
const unitMs = new Map(
  units.flatMap(([ms, names]) =>
    names
      .split('|')
      .flatMap((name) => [
        [name.replace('?', ''), ms] as const,
        [name.replace('s?', ''), ms] as const,
      ]),
  ),
);

/** The unit of a number without one: the next smaller one after the unit before it (`1h30`). */
const smaller = new Map([
  [86_400_000, 'h'],
  [3_600_000, 'm'],
  [60_000, 's'],
]);

/** Returns milliseconds, or `undefined` if the text is not a duration with a unit. */
export function durationMs(text: string): number | undefined {
  const typed = text.normalize('NFKC').trim().toLowerCase();
  const [, last = ''] = /\d\s*(\p{L}+)\s*\d{1,2}$/u.exec(typed) ?? [];
  const plain = typed + (smaller.get(unitMs.get(last) ?? 0) ?? '');
  if (!/^(?:\d{1,9}(?:\.\d{1,6})?\s*\p{L}+[\s,]*)+$/u.test(plain)) return undefined;
  let sum = 0;
  for (const [, count, unit = ''] of plain.matchAll(/([\d.]+)\s*(\p{L}+)/gu)) {
    const ms = unitMs.get(unit);
    if (ms === undefined) return undefined;
    sum += Number(count) * ms;
  }
  return sum;
}
