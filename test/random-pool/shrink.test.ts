import { expect, it, vi } from 'vitest';
import type { History } from './history.ts';
import { shrink } from './shrink.ts';

const pause = { do: 'pause', at: 'lima', other: 'oslo' };
const resume = { do: 'resume', at: 'lima', value: 'oslo' };
const history: History = {
  isClosed: true,
  sites: [
    { id: 'oslo', hasReplicas: true },
    { id: 'lima', network: 'nat', absence: 'drop' },
    { id: 'rome' },
  ],
  steps: [
    { do: 'kill', at: 'rome' },
    pause,
    { do: 'create-token', at: 'lima', value: 'ci' },
    { do: 'register', at: 'oslo', value: 'pay' },
    resume,
    { do: 'restart', at: 'oslo' },
  ],
};
const failure = { kind: 'stuck:missing', sites: ['lima'], detail: '', stepCount: 6, pairCount: 6 };
const has = ({ steps }: History, name: string): boolean => steps.some((step) => step.do === name);

function shrunk(fails: (candidate: History) => boolean, jobs: number, maxRuns = 100) {
  return shrink(history, failure, { stillFails: async (one) => fails(one), jobs, maxRuns });
}

it.each([1, 6])(
  'keeps only what the failure needs, and what makes that possible (%i at once)',
  async (jobs) => {
    const fails = (one: History): boolean => has(one, 'resume') && one.sites[1]?.network === 'nat';
    expect(await shrunk(fails, jobs)).toEqual({
      isClosed: true,
      sites: [{ id: 'oslo' }, { id: 'lima', network: 'nat' }],
      steps: [pause, resume],
    });
  },
);

it('keeps one of two steps that are each enough', async () => {
  const { steps } = await shrunk((one) => has(one, 'register') || has(one, 'restart'), 20);
  expect(steps.map((step) => step.do)).toEqual(['restart']);
});

it('gives up after the allowed runs', async () => {
  const fails = vi.fn(() => false);
  expect(await shrunk(fails, 1, 3)).toEqual(history);
  expect(fails).toHaveBeenCalledTimes(3);
});
