// Answers `plan` and `previewRules`, the requests whose cost a viewer chooses: rules are parsed in a worker thread,
// and the plan is computed in slices.

import { createContext, runInContext, type Context } from 'node:vm';
import { errorCode } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  ConfigProblem,
  PlanResponse,
  PreviewRulesResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { PreviewRulesRequest } from '../../../proto/gen/syncer/control/v1/rules.ts';
import { editedRules } from '../../../proto/rules/rules-text.ts';
import type { LoadedRules } from '../../config/rules-file.ts';
import { loadRulesInWorker } from '../../config/rules-in-worker.ts';
import type { Rules } from '../../model/rules.ts';
import type { Clock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import { sharingEdits } from '../../sync/rules/sharing.ts';
import type { SyncEngine } from '../../sync/types.ts';
import { reviewRules } from '../../sync/views/rule-review.ts';
import { idleRules, knownNames } from '../../sync/views/rule-uses.ts';
import { configErrorOf } from '../../config/live/errors.ts';
import { viewProblem } from './config-view.ts';
import { viewPlan } from './row-view.ts';
import { inSlices, type Turn } from './scheduler.ts';

/** The limit for one service. Given rules can make even that take minutes, such as 10,000 on single instances. */
const maxStepMs = 1_000;
/** The limit for a whole plan. */
const maxPlanMs = 60_000;

export interface Planner {
  /** Without a text, it plans under the rules in force. */
  plan(text: string | undefined, turn: Turn): Promise<PlanResponse>;
  preview(request: PreviewRulesRequest, turn: Turn): Promise<PreviewRulesResponse>;
  /** Returns what is wrong with rules that were typed on the page. */
  check(text: string, turn: Turn): Promise<ConfigProblem[]>;
}

/** Returns a planner that answers one request after the other, because each takes a thread and much memory. */
export function createPlanner({
  engine,
  clock,
}: {
  readonly engine: Pick<SyncEngine, 'planInSteps' | 'ruleInventory'>;
  readonly clock: Clock;
}): Planner {
  /** Rules from a caller get a time limit for each slice. */
  const compute = <Result>(steps: Steps<Result>, isGiven: boolean, { inTurn }: Turn) => {
    const untilMs = clock.monotonicMs() + maxPlanMs;
    return inSlices(steps, async (slice) => {
      if (clock.monotonicMs() >= untilMs) throw tooSlow(maxPlanMs);
      return inTurn(isGiven ? () => withTimeout(slice) : slice);
    });
  };
  /** An open page asks about the same text whenever the registry has changed. */
  let typed: { readonly text: string; readonly loaded: LoadedRules } | undefined;
  const loadTyped = async (text: string, { signal }: Turn): Promise<LoadedRules> => {
    if (typed?.text !== text)
      typed = { text, loaded: await loadRulesInWorker(text, 'YAML', signal) };
    return typed.loaded;
  };

  function* planSteps(given: Rules | undefined) {
    const plan = yield* engine.planInSteps(given);
    const inventory = engine.ruleInventory();
    const rules = given ?? inventory.rules;
    const effects = yield* reviewRules(inventory, rules);
    return { plan, effects, idle: idleRules(rules, effects) };
  }
  const plan: Planner['plan'] = async (text, turn) => {
    const loaded =
      text === undefined ? undefined : await loadRulesInWorker(text, 'rules', turn.signal, true);
    if (loaded?.ok === false) {
      return {
        ...viewPlan({ items: [], unchanged: 0, leftOut: [] }),
        problems: problemsOf(loaded),
      };
    }
    const found = await compute(planSteps(loaded?.rules), loaded !== undefined, turn);
    return turn.inTurn(() => ({
      ...viewPlan(found.plan),
      idleRules: found.idle,
      effects: found.effects,
    }));
  };
  const preview: Planner['preview'] = async ({ rules: text, sharing }, turn) => {
    const loaded = await loadTyped(text, turn);
    const inventory = await turn.inTurn(() => engine.ruleInventory());
    const names = await turn.inTurn(() => knownNames(inventory));
    if (!loaded.ok) return { problems: problemsOf(loaded), effects: undefined, names };
    const given = loaded.rules;
    if (sharing === undefined) {
      return {
        problems: [],
        effects: await compute(reviewRules(inventory, given), true, turn),
        names,
      };
    }
    const draft = { ...given, moves: inventory.rules.moves };
    const rules = await turn.inTurn(() =>
      withTimeout(() => editedRules(text, sharingEdits(draft, sharing, inventory.subjects))),
    );
    return { ...(await preview({ rules }, turn)), rules };
  };

  let latest: Promise<unknown> = Promise.resolve();
  const queued = <Result>(work: () => Promise<Result>): Promise<Result> => {
    const answer = latest.then(work);
    latest = answer.then(
      () => undefined,
      () => undefined,
    );
    return answer;
  };
  return {
    plan: (text, turn) => queued(() => plan(text, turn)),
    preview: (request, turn) => queued(() => preview(request, turn)),
    check: (text, turn) => queued(async () => problemsOf(await loadTyped(text, turn))),
  };
}

function problemsOf(loaded: LoadedRules): ConfigProblem[] {
  return loaded.ok ? [] : loaded.problems.map(configErrorOf).map(viewProblem);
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
