import { expect, it } from 'vitest';
import { sleep, systemClock } from '../../../support/clock.ts';
import { systemRandom } from '../../../support/random.ts';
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
