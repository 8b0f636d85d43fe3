// The last line in the box of this site: the state of its registry, or else of its syncers.

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Tone } from '../components/tone.ts';

/** `kind` is a branch of `ui.topology.own`. */
export function ownStatus(
  { registry, identity }: State,
  isOutdated: boolean,
): { readonly kind: string; readonly tone: Tone } {
  if (isOutdated) return { kind: 'unknown', tone: 'unknown' };
  if (registry?.state !== 'answering') {
    if (registry?.reason === 'starting') return { kind: 'starting', tone: 'busy' };
    if (registry?.reason === 'unreachable') return { kind: 'down', tone: 'bad' };
    return { kind: 'unconfirmed', tone: 'warn' };
  }
  if (identity?.oneMayFail === undefined) return { kind: 'single', tone: 'off' };
  if (identity.leader === undefined) return { kind: 'leaderless', tone: 'bad' };
  if (identity.toleranceUnknown === true) return { kind: 'unknown', tone: 'unknown' };
  return identity.oneMayFail ? { kind: 'spare', tone: 'good' } : { kind: 'tight', tone: 'warn' };
}
