// What the state says about the calls with one site, and what can be done about them. Pure.

import type { SiteCalls } from '../../proto/gen/syncer/control/v1/calls.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';

export type CallsAction = 'request' | 'cancel' | 'allow' | 'revoke';

export function callsWith(state: State | undefined, site: string): SiteCalls | undefined {
  return state?.peers?.calls?.sites.find((one) => one.site === site);
}

export function callsActions(state: State | undefined, site: string): readonly CallsAction[] {
  const { outgoing, incoming } = callsWith(state, site) ?? {};
  const actions: CallsAction[] = [];
  if (outgoing !== undefined) actions.push('cancel');
  else if (state?.pool?.standing === 'closed') actions.push('request');
  if (incoming === undefined) return actions;
  if (incoming.waitingCount > 0) actions.push('allow');
  // A rule may allow a service that is not registered now.
  if (incoming.allowedCount > 0 || incoming.waitingCount === 0) actions.push('revoke');
  return actions;
}
