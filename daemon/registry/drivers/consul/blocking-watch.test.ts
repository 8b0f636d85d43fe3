import { expect, it } from 'vitest';
import { sleep, systemClock } from '../../../support/clock.ts';
import { systemRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { createBlockingWatch } from './blocking-watch.ts';

it('notices at once that a snapshot was restored, which ends a query with its old index', async () => {
  const asked: number[] = [];
  const resets: string[] = [];
  const watch = createBlockingWatch<undefined>({
    clock: systemClock,
    random: systemRandom,
    entries: () => 0,
    changed: () => undefined,
    async query({ index, signal }) {
      asked.push(index);
      if (index > 0) await sleep(systemClock, asked.length === 2 ? 50 : 60_000, signal);
      const value = { index: asked.length > 2 ? 3 : 5, value: undefined };
      return { ok: true, value };
    },
    reset: (detail) => resets.push(detail),
  });
  watch.start();
  await expect.poll(() => resets).toEqual(['the index went from 5 to 3']);
  expect(asked.slice(0, 2)).toEqual([0, 5]);
  await watch.stop();
});

it('queries a server that changes all the time only once in each turn, and reports how long it did not watch', async () => {
  const clock = new VirtualClock();
  const unwatched: number[] = [];
  const watch = createBlockingWatch<undefined>({
    clock,
    random: systemRandom,
    entries: () => 0,
    changed: (unwatchedMs) => unwatched.push(unwatchedMs),
    query: ({ index }) =>
      Promise.resolve({ ok: true, value: { index: index + 1, value: undefined } }),
    reset: () => undefined,
    nextTurn: (signal) => sleep(clock, 1_000, signal),
  });
  watch.start();
  await clock.advanceAsync(2_500);
  expect(unwatched).toEqual([0, 1_000, 1_000]);
  await watch.stop();
});
