import { expect, it } from 'vitest';
import { Moment, systemClock } from './clock.ts';
import { VirtualClock } from './virtual-clock.fixture.ts';

const hourMs = 3_600_000;
const yearMs = 8_760 * hourMs;

it.each([yearMs, -yearMs])(
  'moves the date of a moment when the clock is set by %i ms',
  (stepMs) => {
    const clock = new VirtualClock();
    const moment = new Moment(clock);
    clock.advance(hourMs);
    clock.jumpWallClock(stepMs);
    expect([moment.agoMs, clock.nowMs() - moment.dateMs]).toEqual([hourMs, hourMs]);
  },
);

it('keeps the date of a moment over a suspension', () => {
  const clock = Object.assign(new VirtualClock(), { suspendedMs: (): number => 0 });
  const moment = new Moment(clock, 5);
  clock.jumpWallClock(hourMs);
  clock.suspendedMs = () => hourMs;
  expect([moment.dateMs, moment.dueMs]).toEqual([5, 5 + hourMs]);
});

it.each([
  [-yearMs, 0, 0],
  [-yearMs, yearMs, hourMs],
  [yearMs, -yearMs, hourMs],
  [0, yearMs, hourMs],
  [0, -yearMs, hourMs],
])('knows the age of a stored date: %i ms off, then set by %i', (offMs, stepMs, agoMs) => {
  const clock = new VirtualClock();
  const dateMs = clock.nowMs() - hourMs;
  clock.jumpWallClock(offMs);
  const moment = Moment.stored(clock, dateMs);
  clock.jumpWallClock(stepMs);
  expect([moment.agoMs, moment.dateMs]).toEqual([agoMs, dateMs]);
});

it('leaves a date alone while the clock of the system is not set', () => {
  expect(new Moment(systemClock, 5).dateMs).toBe(5);
});
