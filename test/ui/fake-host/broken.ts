// A daemon that hangs.

import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { RemoteError } from '../../../proto/ipc/verbs.ts';

export function failure(): RemoteError {
  const parameters = { address: '/var/lib/syncer/control.sock', seconds: 5 };
  return new RemoteError({ code: 'control.no-answer', parameters, message: 'no answer' });
}

/** Every call fails as it does when the daemon hangs; the first state still comes. */
export function breakAll(handlers: DaemonHandlers): DaemonHandlers {
  const reject = async (): Promise<never> => {
    throw failure();
  };
  // oxlint-disable-next-line require-yield -- it fails before its first item
  const end = async function* (): AsyncGenerator<never> {
    throw failure();
  };
  const calls = Object.fromEntries(Object.keys(handlers).map((name) => [name, reject]));
  const { watchState } = handlers;
  return { ...handlers, ...calls, watchState, logs: end, diagnostics: end };
}
