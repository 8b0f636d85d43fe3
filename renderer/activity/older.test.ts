import { expect, it } from 'vitest';
import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';
import { readAll, readOlder, type Page } from './older.ts';

/** A log with entries at these times, from new to old. */
function logOf(times: readonly number[]) {
  const all = times.map((timeMs, at) => ({ timeMs, instance: `i-${at}` }) as Activity);
  const read = async ({ beforeMs = Infinity, limit }: Page) => ({
    entries: all.filter(({ timeMs }) => timeMs < beforeMs).slice(0, limit),
  });
  return { all, read };
}

it.each([
  ['many removals of one millisecond', [9, ...Array.from({ length: 250 }, () => 5), 3, 2]],
  ['one entry a millisecond', Array.from({ length: 250 }, (_, at) => 1_000 - at)],
])('shows every entry once: %s', async (_, times) => {
  const { all, read } = logOf(times);
  let shown: readonly Activity[] = all.slice(0, 100);
  for (;;) {
    const older = await readOlder(read, shown, 100);
    if (older.length === 0) break;
    shown = [...shown, ...older];
  }
  expect(shown).toEqual(all);
});

it('goes on after more entries of a millisecond than one request returns', async () => {
  const { all, read } = logOf([...Array.from({ length: 1_500 }, () => 5), 3]);
  const older = await readOlder(read, all.slice(0, 1_000), 100);
  expect(older).toEqual(all.slice(-1));
});

it('stops reading once it has enough', async () => {
  const { all, read } = logOf(Array.from({ length: 5_000 }, (_, at) => 9_000 - at));
  expect(await readAll(read, undefined)).toEqual(all);
  expect(await readAll(read, undefined, 1_000)).toEqual(all.slice(0, 1_000));
});
