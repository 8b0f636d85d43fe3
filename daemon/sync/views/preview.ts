// What would be written now, under the present rules or under others.

import type { Rules } from '../../model/rules.ts';
import type { Steps } from '../../support/steps.ts';
import type { DesiredState } from '../plan/desired-state.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import { computePlan, type ServicePlan } from '../plan/plan.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import type { PlanView } from '../types.ts';
import { replacedUnder, underRules } from './other-rules.ts';
import { planView } from './plan-view.ts';
import { offersUnder, withdrawn } from './rule-effects.ts';

interface PreviewDependencies {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly dirty: Pick<DirtySet, 'has'>;
  readonly held: HeldRemovals;
  readonly role: { readonly epoch: number };
}

/** Takes one step per service. The state may change between steps, so each service is shown as it is at its step. */
export function* previewPlan(
  { state, plans, dirty, held, role }: PreviewDependencies,
  rules: Rules | undefined,
): Steps<PlanView> {
  const { view, peers } = state;
  const other = rules === undefined ? state.rules : state.compile(rules);
  const { desired, touched } = yield* underRules(state, other);
  const services = [...view.services()];
  const keys = new Set([...desired.keys(), ...services.map(({ keyText }) => keyText)]);
  const allPlans = function* (): Iterable<ServicePlan> {
    for (const keyText of keys) {
      const last = touched.has(keyText) || dirty.has(keyText) ? undefined : plans.of(keyText)?.plan;
      yield last && isSettled(last, desired) ? last : computePlan(state, keyText, desired);
    }
  };
  const plan = yield* planView({
    plans: allPlans(),
    local: (keyText) => view.byKey(keyText),
    isHeld: ({ copy }) => held.holding(copy.instance.instanceId) !== undefined,
    whyReplaced: replacedUnder(state, desired),
    build: (wanted) => desired.build(wanted, role.epoch, ''),
  });
  const sites = [...peers.all.keys()];
  // If there is no other site yet, show what the first one would lose.
  const losers = sites.length === 0 ? [''] : sites;
  return {
    ...plan,
    withdrawn: rules === undefined ? [] : yield* withdrawn(state.rules, other, services, losers),
    offers: yield* offersUnder(other, services, sites),
  };
}

/** Whether a service has all its copies, and nothing else depends on the rules: no name of a rule, and no reserve. */
function isSettled(plan: ServicePlan, desired: DesiredState): boolean {
  const { keyText, unchanged, unwanted, update, release } = plan;
  const { instances, leftOut } = plan.desired;
  return (
    instances.length > 0 &&
    unchanged.length === instances.length &&
    leftOut.length + unwanted.length === 0 &&
    update === undefined &&
    !release &&
    [...desired.withAliases(keyText)].every(({ verdict }) => verdict.reserve === undefined)
  );
}
