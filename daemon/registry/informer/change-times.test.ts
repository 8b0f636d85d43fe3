import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { ChangeTimes } from './change-times.ts';

function scene() {
  const clock = new VirtualClock();
  const times = new ChangeTimes(clock);
  /** How long ago, in milliseconds. */
  const ago = () => {
    const span = times.span();
    return span && [clock.nowMs() - span.fromMs, clock.nowMs() - span.toMs];
  };
  return { clock, times, ago, read: () => times.readAll(clock.monotonicMs()) };
}

it('is not known before everything was read once', () => {
  const { times, ago } = scene();
  times.notified();
  expect(ago()).toBeUndefined();
});

it('lies between two reads where the registry sends no notifications', () => {
  const { clock, ago, read } = scene();
  read();
  clock.advance(500);
  expect(ago()).toEqual([500, 0]);
});

it('is when the registry notified us of it, and as long before as nobody listened', () => {
  const { clock, times, ago, read } = scene();
  read();
  clock.advance(500);
  times.notified(20);
  clock.advance(30);
  times.notified();
  clock.advance(7);
  expect(ago()).toEqual([57, 7]);
});

it('counts a notification during a read for the next one', () => {
  const { clock, times, ago } = scene();
  times.readAll(clock.monotonicMs());
  clock.advance(100);
  times.notified();
  const beganMs = clock.monotonicMs();
  clock.advance(5);
  times.notified();
  clock.advance(5);
  times.readNotified(beganMs);
  expect(ago()).toEqual([10, 5]);
  times.readNotified(clock.monotonicMs());
  expect(ago()).toEqual([110, 0]);
});
