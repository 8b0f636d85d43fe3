import { describe, expect, it } from 'vitest';
import { parseObjective } from '../../model/objective.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Objectives, type Observed } from './objectives.ts';

const wanted = { share: 0.99, withinMs: 1_000, days: 30 };
const dayMs = 86_400_000;

function scene(clock = new VirtualClock(), state = new Map<string, string>()) {
  const store = {
    loadState: () => Promise.resolve(state),
    putState: (key: string, value: string) => void state.set(key, value),
    deleteState: (key: string) => void state.delete(key),
  };
  const objectives = new Objectives({ beijing: wanted }, store, clock);
  objectives.load(state);
  objectives.tick([]);
  const pass = (seconds: number, seen: Partial<Observed> | undefined): void => {
    for (let second = 0; second < seconds; second += 5) {
      clock.advance(5_000);
      const beijing = { cluster: 'beijing', works: true, delays: [], ...seen };
      objectives.tick(seen === undefined ? undefined : [beijing]);
    }
  };
  return { clock, state, objectives, pass };
}

describe('an objective', () => {
  it.each([
    ['99% within 1s over 30d', wanted],
    ['99.5 % within 800 ms over 7 days', { share: 0.995, withinMs: 800, days: 7 }],
    ['100% within 1s over 30d', undefined],
    ['99% within 0s over 30d', undefined],
    ['fast', undefined],
  ])('%s', (text, expected) => {
    expect(parseObjective(text)).toEqual(expected);
  });

  it('counts slow changes, and time in which no change could arrive', () => {
    const { objectives, pass } = scene();
    expect(objectives.status('beijing')).toMatchObject({ achieved: undefined, leftMs: 25_920_000 });
    pass(900, {});
    pass(50, { delays: [67, 80] });
    pass(40, { works: false });
    pass(10, { delays: [67, 1_500] });
    const { achieved = 0, leftMs = 0, measuredMs } = objectives.status('beijing') ?? {};
    expect(achieved).toBeCloseTo(0.955);
    expect(25_920_000 - leftMs).toBeCloseTo(45_000);
    expect(measuredMs).toBe(1_000_000);
    expect(objectives.status('wuhan')).toBeUndefined();
  });

  it('continues after a restart, and ignores the time between', () => {
    const before = scene();
    before.pass(100, { works: false });
    before.objectives.save();
    before.clock.advance(3_600_000);
    const after = scene(before.clock, before.state);
    after.pass(100, {});
    expect(after.objectives.status('beijing')).toMatchObject({
      achieved: 0.5,
      measuredMs: 200_000,
    });
    after.pass(100, undefined);
    expect(after.objectives.status('beijing')).toMatchObject({ measuredMs: 200_000 });
  });

  it('forgets days outside its period', () => {
    const { clock, state, objectives, pass } = scene();
    pass(100, { works: false });
    objectives.save();
    clock.advance(31 * dayMs);
    objectives.save();
    expect(state.size).toBe(0);
    expect(objectives.status('beijing')).toMatchObject({ achieved: undefined });
  });
});
