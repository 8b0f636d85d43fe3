// The status that a registry gives an instance, as a sign and a word.

import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';

const tones: Readonly<Record<string, Tone>> = {
  DOWN: 'bad',
  STARTING: 'busy',
  TESTING: 'busy',
  OUTOFSERVICE: 'off',
};

/** Only an instance that consumers here can use, as far as anybody knows, gets a tick. */
export function statusTone(
  {
    status,
    state,
    unreachable,
    view,
  }: Pick<InstanceRow, 'status' | 'state' | 'unreachable' | 'view'>,
  isRegistryRead: boolean,
): Tone {
  if (status !== 'UP') return tones[status] ?? 'unknown';
  const isCallable =
    unreachable === undefined &&
    view?.differences.some(({ kind }) => kind !== 'renamed' && kind !== 'incomplete') !== true;
  return isRegistryRead && isSettled(state) && isCallable ? 'good' : 'unknown';
}

/**
 * A copy is only in sync if consumers get the same as at its origin. During a move, an instance that is left out
 * because it also registers here is as it should be.
 */
export function syncState({
  state,
  stateReason,
  view,
}: Pick<InstanceRow, 'state' | 'stateReason' | 'view'>): string {
  if (state === 'in-sync') return view?.differences[0]?.kind ?? state;
  return state === 'left-out' && stateReason?.key === 'reason.registered-twice' ? 'twice' : state;
}

/** Whether the synchronisation has nothing to say about an instance. */
export function isSettled(state: string): boolean {
  return state === 'native' || state === 'in-sync' || state === 'twice';
}

/** A status that this version does not know is shown as it is. */
export function statusLabel(status: string, t: Translate): string {
  const isKnown = status === 'UP' || status === 'not-up' || status in tones;
  return isKnown ? t(`ui.instances.status.${status.toLowerCase()}` as MessageKey) : status;
}
