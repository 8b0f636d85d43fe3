import { expect, it } from 'vitest';
import { chartPeriod, linesOf, loneValues, valueTicks } from './chart-data.ts';

const silence = { state: 'silent', fromMs: 12, toMs: 14, durationMs: 2, count: 1 };
const samples = [0, 10, 20, 80, 90].map((timeMs) => ({ timeMs, delayInMs: 7, copiesIn: 0 }));
const history = { nowMs: 90, stepMs: 10, samples, spans: [silence] };

it('breaks lines where no syncer ran, and the delay also in a silence between two samples', () => {
  expect(linesOf(history, ['copiesIn', 'copiesOut'], false)).toEqual([
    [0, 10, 20, 50, 80, 90],
    [0, 0, 0, null, 0, 0],
    [null, null, null, null, null, null],
  ]);
  const [, delays] = linesOf(history, ['delayInMs', 'delayOutMs'], false);
  expect(delays).toEqual([7, 7, null, 7, null, 7, 7]);
  expect(loneValues(delays)).toEqual([3]);
});

it.each([
  ['a gap', [], false, [5, null, 5]],
  ['a stop of this site', ['away'], true, [5, null, 5]],
  ['a stop of the other site', ['away'], false, [5, 5]],
  ['an outage of the registry here', ['local-registry'], false, [5, null, 5]],
])('draws the copies between two samples with %s', (_name, between, isOwn, values) => {
  const minute = (state: string, at: number) => {
    const fromMs = at * 60_000;
    return { state, fromMs, toMs: fromMs + 60_000, durationMs: 60_000, count: 1 };
  };
  const spans = [minute('connected', 0), ...between.map((state) => minute(state, 1))];
  const course = {
    nowMs: 180_000,
    stepMs: 300_000,
    samples: [0, 180_000].map((timeMs) => ({ timeMs, copiesIn: 5 })),
    spans: [...spans, minute('connected', 2)],
  };
  expect(linesOf(course, ['copiesIn', 'copiesOut'], isOwn)[1]).toEqual(values);
});

it('shows an hour of a new history, and a day of an old one', () => {
  const hoursAt = (nowMs: number) =>
    (nowMs - chartPeriod({ ...history, nowMs }).fromMs) / 3_600_000;
  expect([90, 4_000_000, 400_000_000].map(hoursAt)).toEqual([1, 6, 24]);
});

it.each([
  [0, [0, 1]],
  [3, [0, 1, 2, 3]],
  [490, [0, 200, 400, 600]],
  [150_000, [0, 50_000, 100_000, 150_000]],
])('scales the axis for %i from zero in round steps', (max, ticks) => {
  expect(valueTicks(max)).toEqual(ticks);
  // The axis asks again with its own end.
  expect(valueTicks(ticks.at(-1) ?? 0)).toEqual(ticks);
});
