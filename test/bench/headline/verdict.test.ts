import { expect, it } from 'vitest';
import { judge, type Figure } from './verdict.ts';

const delay: Figure = {
  name: 'delay',
  unit: 'ms',
  better: 'less',
  samples: [90, 100, 110],
  limits: [10, 10, 10],
};

it('calls a figure worse if it differs from the last accepted one by more than either varies', () => {
  const accepted = { level: 8, noise: 0.1 };
  expect(judge(delay, accepted)).toMatchObject({ measured: 100, limit: 10, isWorse: true });
  expect(judge(delay, { level: 8.5, noise: 0.1 }).isWorse).toBe(false);
  expect(judge(delay, undefined).isWorse).toBeUndefined();
});

it('compares with the limit of the same run, so that a slow machine does not matter', () => {
  const { level, noise } = judge(delay, undefined);
  const slow = { ...delay, samples: [270, 300, 330], limits: [30, 30, 30] };
  expect(judge(slow, { level, noise }).isWorse).toBe(false);
});

it('allows for some noise even if all samples are alike', () => {
  const memory: Figure = { ...delay, samples: [177, 177], limits: [] };
  expect(judge(memory, { level: 176, noise: 0 }).isWorse).toBe(false);
  expect(judge(memory, { level: 170, noise: 0 }).isWorse).toBe(true);
});

it('calls a lower figure worse if higher is better', () => {
  const rate: Figure = { ...delay, better: 'more', samples: [0.5, 0.5], limits: [] };
  expect(judge(rate, { level: 0.6, noise: 0.05 }).isWorse).toBe(true);
  expect(judge(rate, { level: 0.52, noise: 0.05 }).isWorse).toBe(false);
});
