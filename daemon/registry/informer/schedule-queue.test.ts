import { expect, it } from 'vitest';
import { every } from '../../support/clock.ts';
import { start } from './schedule.fixture.ts';

/** Returns a schedule at 1,000 ms that does not poll. */
async function started(readMs = 0) {
  const site = start({
    pacing: { minIntervalMs: 60_000, maxHintPauseMs: 60_000 },
    takesMs: ({ hinted }) => (hinted ? readMs : 0),
  });
  await site.clock.advanceAsync(1_000);
  site.log();
  return site;
}

it.each([
  [2_000, 100],
  [100, 2_000],
])('reads a group once, at the earlier of %i and %i ms', async (...times) => {
  const { clock, schedule, log } = await started();
  for (const withinMs of times) schedule.hint('a', withinMs);
  await clock.advanceAsync(10_000);
  expect(log()).toEqual(['1100 a']);
});

it('reads groups together if they are due at about the same time', async () => {
  const { clock, schedule, log } = await started();
  schedule.hint('a', 2_000);
  schedule.hint('b', 2_400);
  schedule.hint('c');
  await clock.advanceAsync(10_000);
  expect(log()).toEqual(['1000 c', '3000 a b']);
});

it('lets no group wait for more than three seconds, however often it is deferred', async () => {
  const { clock, schedule, log } = await started();
  every(clock, 400, () => schedule.hint('a', Infinity));
  await clock.advanceAsync(7_000);
  expect(log()).toEqual(['4400 a', '7600 a']);
});

it('does not add the pause after a slow read to that time', async () => {
  const { clock, schedule, log } = await started(900);
  schedule.hint('a', Infinity);
  schedule.hint('slow', 2_000);
  await clock.advanceAsync(10_000);
  expect(log()).toEqual(['3000 slow', '4000 a']);
});

it('does not pause after a slow read of deferred groups', async () => {
  const { clock, schedule, log } = await started(900);
  schedule.hint('copies', Infinity);
  await clock.advanceAsync(4_000);
  schedule.hint('orders');
  await clock.advanceAsync(10_000);
  expect(log()).toEqual(['4000 copies', '5000 orders']);
});
