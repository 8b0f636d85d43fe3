import { expect, it } from 'vitest';
import type { Figure } from './bench.ts';
import { describeMachine, stealPercentBetween } from './machine.ts';
import { isMet, report, type Result } from './report.ts';

const delay: Figure = { name: 'delay', unit: 'ms', measured: 30, limit: { of: 'find', value: 15 } };

function lines(result: Partial<Result>): readonly string[] {
  const run = { bench: 'headline', at: '', seconds: 1, machine: describeMachine(), quick: false };
  return report([{ ...run, ...result }])
    .replaceAll(/ +/g, ' ')
    .split('\n');
}

it('judges a figure in its unit, or as a multiple of its limit', () => {
  expect(isMet({ ...delay, goal: { atMost: 30 } })).toBe(true);
  expect(isMet({ ...delay, goal: { atMost: 29 } })).toBe(false);
  expect(isMet({ ...delay, goal: { timesLimit: 2 } })).toBe(true);
  expect(isMet({ ...delay, goal: { timesLimit: 1.9 } })).toBe(false);
  expect(isMet(delay)).toBeUndefined();
});

it('counts no goal as met if the figure or its limit was not measured', () => {
  const figure = { ...delay, goal: { atMost: 30 } };
  expect(isMet({ ...figure, limit: { of: 'find', value: Number.NaN } })).toBe(false);
  // A result file has null for NaN.
  const stored = JSON.parse(JSON.stringify({ ...figure, measured: Number.NaN })) as Figure;
  expect(isMet(stored)).toBe(false);
});

it('shows a figure beside its limit and goal, and judges no short run', () => {
  const figures = [{ ...delay, goal: { timesLimit: 1.5 } }];
  const row = '| delay | 30 ms | 15 ms (find) | 2 | ≤ 1.5 × limit |';
  expect(lines({ figures })).toContain(`${row} **no** |`);
  expect(lines({ figures, quick: true })).toContain(`${row} not judged |`);
});

it('says what is missing, and why', () => {
  const limit = { of: 'Go syncer', value: Number.NaN, failure: 'did not finish' };
  const missing = { leftOut: ['a (no program)'], failures: ['b (stopped)'] };
  expect(lines({ figures: [{ ...delay, limit }], ...missing })).toEqual(
    expect.arrayContaining([
      '| delay | 30 ms | did not finish (Go syncer) | | | |',
      '- **LEFT OUT**: a (no program)',
      '- **FAILED**: b (stopped)',
    ]),
  );
});

it('shows the steal time of a run, as a share of the time that was not idle', () => {
  const stealPercent = stealPercentBetween(
    'cpu  100 0 50 1000 5 0 0 7 0 0\ncpu0 1 2 3',
    'cpu  160 0 70 9000 9 0 0 27 0 0\ncpu0 4 5 6',
  );
  expect(lines({ stealPercent }).join('\n')).toContain('steal time 20 %');
  expect(lines({}).join('\n')).not.toContain('steal');
});
