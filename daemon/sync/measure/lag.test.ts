import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { LagMeter, orderStatistic } from './lag.ts';

/** Delays of 40 to 60 ms behind a registry that is read every 200 ms, as two sites see them. */
function measured(count: number, seed: number) {
  let state = seed;
  const random = (): number => (state = (state * 16807) % 2147483647) / 2147483647;
  const truth: number[] = [];
  const spans = Array.from({ length: count }, () => {
    const waitedMs = random() * 200;
    const wayMs = 40 + random() * 20;
    truth.push(waitedMs + wayMs);
    return { fromMs: wayMs, toMs: wayMs + 200 };
  });
  truth.sort((left, right) => left - right);
  return { spans, truth };
}

describe('the delay', () => {
  it('matches the true changes, although each is only known to lie between two readings', () => {
    for (const share of [0.5, 0.99, 1]) {
      const errors = Array.from({ length: 40 }, (_, seed) => {
        const { spans, truth } = measured(200, seed + 1);
        const found = orderStatistic(spans, share)!;
        const trueMs = truth[Math.ceil(truth.length * share) - 1]!;
        return { offMs: Math.abs(found.ms - trueMs), errorMs: found.errorMs };
      });
      const honest = errors.filter(({ offMs, errorMs }) => offMs <= errorMs + 0.1).length;
      expect(honest).toBeGreaterThanOrEqual(36);
      const typicalMs = errors.map(({ offMs }) => offMs).sort((a, b) => a - b)[20]!;
      expect(typicalMs).toBeLessThan(20);
    }
  });

  it('keeps the last sample when the window has become empty', () => {
    const clock = new VirtualClock();
    const meter = new LagMeter(clock);
    const lastSampleMs = clock.nowMs();
    meter.add({ lagMs: 42, spreadMs: 0, clockErrorMs: 0 });
    expect(meter.figures().lastMs).toBeUndefined();
    clock.advance(600_000);
    expect(meter.figures()).toMatchObject({ p50Ms: undefined, lastMs: 42, lastSampleMs });
  });

  it('allows for a worst delay at the end of the longest span', () => {
    const spans = Array.from({ length: 32 }, () => ({ fromMs: 10, toMs: 50 }));
    const { ms, errorMs } = orderStatistic([...spans, { fromMs: 10, toMs: 290 }], 1)!;
    expect(ms + errorMs).toBeGreaterThan(289);
  });

  it('is exact if the samples are', () => {
    const values = fc.array(fc.integer({ min: 0, max: 10_000 }), { minLength: 1, maxLength: 60 });
    fc.assert(
      fc.property(values, fc.constantFrom(0.5, 0.99, 1), (list, share) => {
        const sorted = [...list].sort((left, right) => left - right);
        const spans = list.map((ms) => ({ fromMs: ms, toMs: ms }));
        const expected = sorted[Math.max(1, Math.ceil(list.length * share)) - 1];
        expect(orderStatistic(spans, share)).toEqual({ ms: expected, errorMs: 0 });
      }),
    );
  });

  it('is not recalculated for each of many samples', () => {
    const clock = new VirtualClock();
    const meter = new LagMeter(clock);
    let reckoned = 0;
    let before = meter.figures();
    for (let count = 0; count < 1200; count++) {
      meter.add({ lagMs: count, spreadMs: 5, clockErrorMs: 1 });
      clock.advance(250);
      const now = meter.figures();
      if (now !== before) reckoned += 1;
      before = now;
    }
    // Heartbeats ask for the figures every second, and some thousand samples take 20 ms of work.
    expect(reckoned).toBeLessThan(300);
    clock.advance(5_000);
    expect(meter.figures().worstMs).toBeGreaterThan(1_190);
  });

  it('includes the error of the clocks, and states none if the delay is only a lower bound', () => {
    const clock = new VirtualClock();
    const meter = new LagMeter(clock);
    expect(meter.figures()).toMatchObject({ samples: 0, p50Ms: undefined });
    meter.add({ lagMs: 5, spreadMs: undefined, clockErrorMs: 3 });
    expect(meter.figures()).toMatchObject({ samples: 1, p50Ms: 5 });
    expect(meter.figures()).not.toHaveProperty('p50ErrorMs');
    meter.add({ lagMs: 67, spreadMs: 0, clockErrorMs: 4 });
    expect(meter.figures()).toMatchObject({ samples: 1, p50Ms: 67, p50ErrorMs: 4, worstMs: 67 });
    clock.advance(301_000);
    expect(meter.figures()).toMatchObject({ samples: 0, p50Ms: undefined });
  });
});
