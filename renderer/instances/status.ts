// The status that a registry gives an instance, as a sign and a word.

import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import type { MessageKey, Translate } from '../../proto/translate.ts';
import type { Tone } from '../components/tone.ts';

const tones: Readonly<Record<string, Tone>> = {
  DOWN: 'bad',
  STARTING: 'busy',
  TESTING: 'busy',
  OUTOFSERVICE: 'off',
};

/** Only an instance that consumers here can use, as far as anybody knows, gets a tick. */
export function statusTone(
  { status, state, unreachable }: Pick<InstanceRow, 'status' | 'state' | 'unreachable'>,
  isRegistryRead: boolean,
): Tone {
  if (status !== 'UP') return tones[status] ?? 'unknown';
  return isRegistryRead && isSettled(state) && unreachable === undefined ? 'good' : 'unknown';
}

/** During a move, an instance that is left out because it also registers here is as it should be. */
export function syncState({
  state,
  stateReason,
}: Pick<InstanceRow, 'state' | 'stateReason'>): string {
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
