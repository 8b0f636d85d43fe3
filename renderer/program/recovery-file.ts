// Whether a recovery file can replace the machine of this window.

import { daemonState } from '../lib/daemon-state.svelte.ts';
import { target } from '../lib/target.ts';

/** `impossible`: a limited member, one outside a closed pool, or the state of another site is shown. */
export function recoveryFile(): 'saved' | 'missing' | 'impossible' {
  const { state = '' } = daemonState.state?.pool?.recovery ?? {};
  if (state === '' || target !== undefined) return 'impossible';
  return state === 'possible' || state === 'needed' ? 'missing' : 'saved';
}
