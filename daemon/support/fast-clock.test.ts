import { expect, it } from 'vitest';
import { sleep } from './clock.ts';
import { FastClock } from './fast-clock.fixture.ts';

const hourMs = 3_600_000;

it('fires the timers that a skip makes due, in their order, and no others', async () => {
  const clock = new FastClock();
  const fired: number[] = [];
  const [, , , cancelled] = [2, 1, 4, 1.5].map((hours) =>
    clock.after(hours * hourMs, () => fired.push(hours)),
  );
  cancelled?.cancel();
  const last = sleep(clock, 3 * hourMs);
  clock.skip(3 * hourMs);
  await last;
  expect(fired).toEqual([1, 2]);
});

it('moves the wall clock and the monotonic one', () => {
  const clock = new FastClock();
  const [nowMs, monotonicMs] = [Date.now(), performance.now()];
  clock.skip(hourMs);
  expect(clock.nowMs()).toBeGreaterThanOrEqual(nowMs + hourMs);
  expect(clock.monotonicMs()).toBeGreaterThanOrEqual(monotonicMs + hourMs);
});
