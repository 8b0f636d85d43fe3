import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { NewsTimes } from './change-times.ts';

function scene() {
  const clock = new VirtualClock();
  const times = new NewsTimes(clock);
  /** How long ago, in milliseconds. */
  const ago = () => {
    const span = times.span();
    return span && [clock.nowMs() - span.fromMs, clock.nowMs() - span.toMs];
  };
  return { clock, times, ago, read: () => times.readAll(clock.monotonicMs()) };
}

it('is not known before everything was read once', () => {
  const { times, ago } = scene();
  times.told();
  expect(ago()).toBeUndefined();
});

it('lies between two readings where the registry tells nothing', () => {
  const { clock, ago, read } = scene();
  read();
  clock.advance(500);
  expect(ago()).toEqual([500, 0]);
});

it('is when the registry told of it, and as long before as nobody listened', () => {
  const { clock, times, ago, read } = scene();
  read();
  clock.advance(500);
  times.told(20);
  clock.advance(30);
  times.told();
  clock.advance(7);
  expect(ago()).toEqual([57, 7]);
});

it('counts what was told during a reading for the next one', () => {
  const { clock, times, ago } = scene();
  times.readAll(clock.monotonicMs());
  clock.advance(100);
  times.told();
  const beganMs = clock.monotonicMs();
  clock.advance(5);
  times.told();
  clock.advance(5);
  times.readNews(beganMs);
  expect(ago()).toEqual([10, 5]);
  times.readNews(clock.monotonicMs());
  expect(ago()).toEqual([110, 0]);
});
