// Sends a command to the daemon, and shows a note with the result or the error.

import { RemoteError } from '../../proto/ipc/verbs.ts';
import type { Translate } from '../../proto/text/translate.ts';
import {
  describeFailure,
  isOfConnection,
  isOfManagement,
  isSessionOver,
  type Failure,
} from './failure.ts';
import { toasts } from './toasts.svelte.ts';

/** Awaits `order` and returns whether it succeeded. `said` returns the text of the success note. */
export async function carryOut<T>(
  order: Promise<T>,
  translate: Translate,
  said: (outcome: T) => string,
): Promise<boolean> {
  toasts.dismissFailure();
  try {
    toasts.done(said(await order));
    return true;
  } catch (error) {
    noteFailure(error, translate);
    return false;
  }
}

/** Shows why a command failed. */
export function noteFailure(error: unknown, translate: Translate): void {
  // The person cancelled, so there is nothing to report.
  if (error instanceof RemoteError && error.code === 'request.cancelled') return;
  const { text, remedy } = describeOrderFailure(error, translate);
  toasts.failed(text, remedy);
}

export function describeOrderFailure(error: unknown, translate: Translate): Failure {
  if (!isOfConnection(error) || isSessionOver(error) || isOfManagement(error))
    return describeFailure(error, translate);
  // The daemon may have carried it out, and only its answer was lost.
  return {
    text: translate('ui.failure.unconfirmed'),
    remedy: translate('ui.failure.unconfirmed-remedy'),
  };
}
