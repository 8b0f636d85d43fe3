import { expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import type { PlanView } from '../../sync/types.ts';
import { inventoryOf } from '../../sync/views/rule-inventory.fixture.ts';
import { createPlanner } from './planner.ts';
import { RequestScheduler } from './scheduler.ts';

function plannerOf(planInSteps: () => Steps<PlanView>) {
  const planner = createPlanner({
    engine: { planInSteps, ruleInventory: () => inventoryOf({}) },
    clock: systemClock,
  });
  const scheduler = new RequestScheduler(systemClock);
  return (rules: string | undefined, signal = new AbortController().signal) =>
    planner.plan(rules, { signal, inTurn: (work) => scheduler.run('ann', signal, work) });
}

const empty: PlanView = { items: [], unchanged: 7, leftOut: [] };

it('lists only the first errors of a file that is not one of rules', async () => {
  const text = Array.from({ length: 600 }, (_, index) => `k${index}: 1\n`).join('');
  const { problems } = await plannerOf(() => expect.unreachable())(text);
  expect(problems).toHaveLength(31);
  expect(problems.at(-1)?.code).toBe('config.too-many-mistakes');
});

it('lets timers run while it plans', async () => {
  const timer = { hasRun: false };
  const plan = plannerOf(function* () {
    setTimeout(() => (timer.hasRun = true), 30);
    while (!timer.hasRun) yield;
    return empty;
  });
  expect(await plan(undefined)).toMatchObject({ unchanged: 7 });
});

it('interrupts a step that does not end, and answers the next request', async () => {
  const work = { isEndless: true };
  const plan = plannerOf(function* () {
    yield;
    while (work.isEndless) Math.random();
    return empty;
  });
  await expect(plan('export: []')).rejects.toMatchObject({ code: 'request.too-slow' });
  work.isEndless = false;
  expect(await plan(undefined)).toMatchObject({ unchanged: 7 });
});

it('stops when the caller has left', async () => {
  const cancel = new AbortController();
  const plan = plannerOf(function* () {
    cancel.abort();
    for (;;) yield;
  });
  await expect(plan(undefined, cancel.signal)).rejects.toMatchObject({ name: 'AbortError' });
});
