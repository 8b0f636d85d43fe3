// Tells a copy that was replaced from one that consumers have lost. Only the history asks.

import type { LocalCopy } from '../local/local-view.ts';
import type { RemovalCause } from '../plan/guard.ts';
import type { ServicePlan } from '../plan/plan.ts';
import { endpointKeys } from '../rules/copy.ts';

/** These reasons name what has taken its place. */
const successions: ReadonlySet<string> = new Set([
  'reason.renamed',
  'reason.place-now',
  'reason.endpoint-native',
  'reason.endpoint-of-cluster',
  'reason.endpoint-of-tool',
  'reason.endpoint-replicated',
  'reason.registered-twice',
]);

/** One plan may remove thousands of copies. */
const wantedAddresses = new WeakMap<ServicePlan, ReadonlySet<string>>();

export function isReplaced(
  { instance }: LocalCopy,
  { reason }: RemovalCause,
  plan: ServicePlan | undefined,
): boolean {
  if (successions.has(reason.key)) return true;
  if (plan === undefined) return false;
  const wanted = wantedAddresses.get(plan) ?? new Set(plan.desired.instances.flatMap(endpointKeys));
  wantedAddresses.set(plan, wanted);
  return endpointKeys(instance).some((endpoint) => wanted.has(endpoint));
}
