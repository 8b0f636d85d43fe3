// The open dialog about calls. It belongs to no page, because its button may go away while it is open.

import { daemonState } from '../lib/daemon-state.svelte.ts';
import type { CallsAction } from './view.ts';

export interface Change {
  readonly action: CallsAction;
  readonly site: string;
  /** The sites whose dialogs follow, each with its own plan. */
  readonly others?: readonly string[];
}

class CallDialogs {
  change = $state.raw<Change | undefined>();
  stop = $state.raw<{ readonly verb: string; answer(isAgreed: boolean): void } | undefined>();
}

export const callDialogs = new CallDialogs();

/** Returns how many calls a stop of this syncer would end. */
export function openCalls(): number {
  const { connection, state } = daemonState;
  return connection.state === 'connected' ? (state?.peers?.calls?.openHere ?? 0) : 0;
}

/** Returns whether the syncer may stop. Only asks if that ends calls. */
export async function mayEndCalls(verb: string): Promise<boolean> {
  if (openCalls() === 0) return true;
  const isAgreed = await new Promise<boolean>((answer) => {
    callDialogs.stop = { verb, answer };
  });
  callDialogs.stop = undefined;
  return isAgreed;
}
