import { expect, it } from 'vitest';
import { start, type Script } from './schedule.fixture.ts';

/** Writes 100 new groups, of which the first 32 are read like other hints. */
async function importing(script: Script = {}) {
  const started = start({ pacing: { minIntervalMs: 900 }, takesMs: () => 10, ...script });
  const { clock, schedule, reads } = started;
  await clock.advanceAsync(100);
  for (let number = 0; number < 100; number += 1) schedule.hintImported(`copies-${number}`);
  await clock.advanceAsync(20);
  const sizes = () =>
    reads.splice(0).flatMap(({ read: { scope } }) => (typeof scope === 'string' ? [] : scope.size));
  expect(sizes()).toEqual([32]);
  return { ...started, sizes };
}

it('reads an import back after its last write, and other changes in between', async () => {
  const { clock, schedule, sizes } = await importing();
  await clock.advanceAsync(485);
  schedule.hint('orders');
  await clock.advanceAsync(100);
  expect(sizes()).toEqual([32, 1, 32, 4]);
});

it('reads it back after 15 s if the writes go on, however often a watch reports them', async () => {
  const { clock, schedule, sizes } = await importing();
  const writeUntil = async (endMs: number) => {
    while (clock.monotonicMs() < endMs) {
      schedule.hintImported('copies-99');
      schedule.hint('copies-50');
      await clock.advanceAsync(200);
    }
  };
  await writeUntil(14_800);
  expect(sizes()).toEqual([]);
  await writeUntil(15_100);
  await clock.advanceAsync(100);
  expect(sizes()).toEqual([32, 32, 4]);
});

it('reads everything if a part of it could not be read', async () => {
  let isUp = true;
  const { clock, timesOf } = await importing({ during: () => isUp });
  isUp = false;
  await clock.advanceAsync(500);
  isUp = true;
  await clock.advanceAsync(2_000);
  expect(timesOf('all')).toHaveLength(1);
});
