// What would be written now, under the present rules or under others.

import type { Rules } from '../../model/rules.ts';
import type { Steps } from '../../support/steps.ts';
import type { DesiredState } from '../plan/desired-state.ts';
import { computePlan, type ServicePlan } from '../plan/plan.ts';
import type { SyncState } from '../plan/state.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { PlanView } from '../types.ts';
import { planView } from './plan-view.ts';
import { offersUnder, withdrawn } from './rule-effects.ts';

interface PreviewDependencies {
  readonly state: SyncState;
  readonly held: HeldRemovals;
  readonly role: { readonly epoch: number };
}

/** Takes one step per service. The state may change between steps, so each service is shown as it is at its step. */
export function* previewPlan(
  { state, held, role }: PreviewDependencies,
  rules: Rules | undefined,
): Steps<PlanView> {
  const { view, peers } = state;
  const other = rules === undefined ? undefined : state.compile(rules);
  const desired = other === undefined ? state.desired : yield* desiredUnder(state, other);
  const services = [...view.services()];
  const keys = new Set([...desired.keys(), ...services.map(({ keyText }) => keyText)]);
  const plans = function* (): Iterable<ServicePlan> {
    for (const keyText of keys) yield computePlan(state, keyText, desired);
  };
  const plan = yield* planView({
    plans: plans(),
    local: (keyText) => view.byKey(keyText),
    isHeld: ({ copy }) => held.holding(copy.instance.instanceId) !== undefined,
    build: (wanted) => desired.build(wanted, role.epoch, ''),
  });
  const sites = [...peers.all.keys()];
  // If there is no other site yet, show what the first one would lose.
  const losers = sites.length === 0 ? [''] : sites;
  return {
    ...plan,
    withdrawn: other === undefined ? [] : yield* withdrawn(state.rules, other, services, losers),
    offers: yield* offersUnder(desired.rules, services, sites),
  };
}

function* desiredUnder(state: SyncState, rules: CompiledRules): Steps<DesiredState> {
  const desired = state.emptyDesired(rules);
  for (const peer of state.peers.all.values()) {
    for (const service of peer.services()) {
      desired.refresh(peer, service);
      yield;
    }
  }
  return desired;
}
