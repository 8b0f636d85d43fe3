import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { RateMeter } from './rate-meter.ts';

function run(clock: VirtualClock, meter: RateMeter, forMs: number, everyMs: number): void {
  for (let atMs = 0; atMs < forMs; atMs += everyMs) {
    clock.advance(everyMs);
    meter.count();
  }
}

describe('RateMeter', () => {
  it('reports a steady rate correctly at any moment of a second', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 40 }),
        fc.integer({ min: 0, max: 2000 }),
        fc.integer({ min: 4000, max: 30_000 }),
        (everyMs, quietMs, forMs) => {
          const clock = new VirtualClock();
          clock.advance(quietMs);
          const meter = new RateMeter(clock);
          run(clock, meter, forMs, everyMs);
          const rate = 1000 / everyMs;
          expect(Math.abs(meter.perSecond() - rate) / rate).toBeLessThan(0.05);
        },
      ),
    );
  });

  it('forgets the distant past', () => {
    const clock = new VirtualClock();
    const meter = new RateMeter(clock);
    run(clock, meter, 2000, 10);
    clock.advance(11_000);
    expect(meter.perSecond()).toBe(0);
  });
});
