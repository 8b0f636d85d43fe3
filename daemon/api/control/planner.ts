// Answers `plan`, the one request whose cost a viewer chooses: rules are parsed in a worker thread, and the plan is
// computed in slices.

import { setImmediate } from 'node:timers/promises';
import { createContext, runInContext, type Context } from 'node:vm';
import { errorCode } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { PlanResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { loadRulesInWorker } from '../../config/rules-in-worker.ts';
import type { Rules } from '../../model/rules.ts';
import type { Clock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import type { PlanView, SyncEngine } from '../../sync/types.ts';
import { configErrorOf } from '../../config/live/errors.ts';
import { viewProblem } from './config-view.ts';
import { viewPlan } from './row-view.ts';
import type { InTurn } from './serve.ts';

const sliceMs = 10;
/** The limit for one service. Given rules can make even that take minutes, such as 10,000 on single instances. */
const maxStepMs = 1_000;
/** The limit for a whole plan. */
const maxPlanMs = 60_000;

export type Planner = (
  rules: string | undefined,
  signal: AbortSignal,
  inTurn: InTurn,
) => Promise<PlanResponse>;

/** Returns a function that makes plans one after the other, because each takes a thread and much memory. */
export function createPlanner({
  engine,
  clock,
}: {
  readonly engine: Pick<SyncEngine, 'planInSteps'>;
  readonly clock: Clock;
}): Planner {
  const compute = async (rules: Rules | undefined, inTurn: InTurn): Promise<PlanResponse> => {
    const steps = engine.planInSteps(rules);
    const untilMs = clock.monotonicMs() + maxPlanMs;
    const slice = (): PlanView | undefined => runSlice(steps, clock);
    while (clock.monotonicMs() < untilMs) {
      const plan = await inTurn(rules === undefined ? slice : () => withTimeout(slice));
      if (plan !== undefined) return inTurn(() => viewPlan(plan));
      await setImmediate();
    }
    throw tooSlow(maxPlanMs);
  };
  const plan: Planner = async (text, signal, inTurn) => {
    if (text === undefined) return compute(undefined, inTurn);
    const loaded = await loadRulesInWorker(text, 'rules', signal);
    if (loaded.ok) return compute(loaded.rules, inTurn);
    const problems = loaded.problems.map(configErrorOf).map(viewProblem);
    return { items: [], unchanged: 0, leftOut: [], idleRules: [], offers: [], problems };
  };
  let latest: Promise<unknown> = Promise.resolve();
  return (...request) => {
    const answer = latest.then(() => plan(...request));
    latest = answer.then(
      () => undefined,
      () => undefined,
    );
    return answer;
  };
}

/** Returns the result, or `undefined` if there are more steps. */
function runSlice<Result>(steps: Steps<Result>, clock: Clock): Result | undefined {
  const untilMs = clock.monotonicMs() + sliceMs;
  do {
    const step = steps.next();
    if (step.done === true) return step.value;
  } while (clock.monotonicMs() < untilMs);
  return undefined;
}

let sharedContext: Context | undefined;

/** Only `vm` can interrupt synchronous code. That is safe here, because a plan changes nothing but caches. */
function withTimeout<Result>(work: () => Result): Result {
  const context = (sharedContext ??= createContext());
  try {
    context.work = work;
    return runInContext('work()', context, { timeout: maxStepMs }) as Result;
  } catch (error) {
    const isTimeout = errorCode(error) === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw isTimeout ? tooSlow(maxStepMs) : error;
  } finally {
    delete context.work;
  }
}

function tooSlow(limitMs: number): SyncerError {
  return new SyncerError('request.too-slow', { seconds: limitMs / 1_000 });
}
