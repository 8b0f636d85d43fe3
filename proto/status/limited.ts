// What the state says about limited members. The daemons enforce it; this only tells people beforehand.

import type { State } from '../gen/syncer/control/v1/control.ts';

type Known = Pick<State, 'pool' | 'identity'> | undefined;

/** Without `site`, it is about the site of the state. */
export function isLimited(state: Known, site = state?.identity?.cluster ?? ''): boolean {
  return state?.pool?.limited?.names.includes(site) === true;
}

export function mayExpel(state: Known, site: string): boolean {
  return !isLimited(state) || state?.pool?.limited?.related.includes(site) === true;
}
