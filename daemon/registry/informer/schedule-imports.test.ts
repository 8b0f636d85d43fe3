import { expect, it } from 'vitest';
import { ImportDetector } from './schedule-imports.ts';

/** Writes a copy at this interval for 4 s. */
function after(everyMs: number): ImportDetector {
  const detector = new ImportDetector();
  for (let ms = 0; ms < 4_000; ms += everyMs) detector.count(ms);
  return detector;
}

it('sees an import until two seconds after its last write', () => {
  expect([5_900, 6_100].map((ms) => after(1).isImporting(ms))).toEqual([true, false]);
});

it('does not take a hundred writes a second for an import', () => {
  expect(after(10).isImporting(4_000)).toBe(false);
});
