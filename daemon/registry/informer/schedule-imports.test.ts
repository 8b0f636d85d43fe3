import { expect, it } from 'vitest';
import { pollMinMs, start, type Script } from './schedule.fixture.ts';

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

it('reads none of the groups at once if hundreds of copies were just written', async () => {
  const { clock, schedule, timesOf } = start({ pacing: { minIntervalMs: 900 } });
  await clock.advanceAsync(100);
  for (let number = 0; number < 300; number += 1) schedule.countCopy(1);
  schedule.hintImported('copies');
  await clock.advanceAsync(1_000);
  expect(timesOf('copies')).toEqual([600]);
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

/** Makes these changes every millisecond for 4 s, while a poll takes 200 ms instead of 1. */
async function writing(changes: readonly (1 | -1)[], script: Script = {}) {
  let takesMs = 1;
  const { clock, schedule, timesOf } = start({ takesMs: () => takesMs, ...script });
  await clock.advanceAsync(100);
  takesMs = 200;
  for (let step = 0; step < 40; step += 1) {
    for (let ms = 0; ms < 100; ms += 1) for (const change of changes) schedule.countCopy(change);
    await clock.advanceAsync(100);
  }
  const pauseMs = () => timesOf('changes').at(-1)! - timesOf('changes').at(-2)! - takesMs;
  return { clock, schedule, pauseMs };
}

it('polls less often during an import, and as before soon after it', async () => {
  const { clock, schedule, pauseMs } = await writing([1]);
  expect([schedule.isImporting, pauseMs()]).toEqual([true, 1_000]);
  await clock.advanceAsync(3_500);
  expect([schedule.isImporting, pauseMs()]).toEqual([false, pollMinMs]);
});

it('does not take churn for an import', async () => {
  const { schedule, pauseMs } = await writing([1, -1]);
  expect([schedule.isImporting, pauseMs()]).toEqual([false, pollMinMs]);
});

it('polls often enough during an import to prove the end of a short lease', async () => {
  const { pauseMs } = await writing([1], { shortestLeaseMs: 2_000 });
  expect(pauseMs()).toBe(900);
});
