// What is said about a request that failed: the table of errors has a text and a remedy for every
// code; what never reached the daemon is said by the page itself.

import { describeError, isErrorCode, SyncerError } from '../../proto/errors.ts';
import { RemoteError } from '../../proto/ipc/verbs.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { PartNotLoaded } from './load-part.ts';

export interface Failure {
  readonly text: string;
  /** What to do; empty: nothing is known that helps. */
  readonly remedy: string;
}

/** True for an answer that says: the daemon runs, and this browser has no session with it any more. */
export function isSessionOver(error: unknown): boolean {
  if (!(error instanceof RemoteError)) return false;
  const { code, parameters } = error;
  return code === 'ui.no-session' || (code === 'http' && parameters.status === 401);
}

/** True where every page says already that there is no connection, and why (shell/DaemonNotice.svelte). */
export function isOfConnection(error: unknown): boolean {
  const codes = [
    'unreachable',
    'control.not-running',
    'control.no-answer',
    'manage.away',
    'manage.interrupted',
    'manage.timeout',
  ];
  return isSessionOver(error) || (error instanceof RemoteError && codes.includes(error.code));
}

/** True for an error on the way to a managed site. Its text says whether something may have been done there. */
export function isOfManagement(error: unknown): boolean {
  return error instanceof RemoteError && error.code.startsWith('manage.');
}

/** Returns what went wrong and what to do, in the translator's language. */
export function describeFailure(error: unknown, translate: Translate): Failure {
  if (error instanceof PartNotLoaded) {
    return { text: translate('ui.failure.part'), remedy: translate('ui.failure.part-remedy') };
  }
  if (error instanceof SyncerError) return describeError(error, translate);
  if (!(error instanceof RemoteError)) {
    return { text: translate('ui.failure.unexpected', { detail: String(error) }), remedy: '' };
  }
  const { code, parameters, message } = error;
  if (isSessionOver(error)) {
    return {
      text: translate('ui.failure.session'),
      remedy: translate('ui.failure.session-remedy'),
    };
  }
  // The texts of these errors are for the command line: they name a socket, and flags.
  if (code === 'control.no-answer') {
    const text = translate('ui.failure.no-answer', parameters);
    return { text, remedy: translate('ui.connection.slow-remedy') };
  }
  if (code === 'control.not-running')
    return { text: translate('ui.failure.unreachable'), remedy: '' };
  if (isErrorCode(code)) return describeError({ code, parameters }, translate);
  if (code === 'unreachable') {
    return {
      text: translate('ui.failure.unreachable'),
      remedy: translate('ui.failure.unreachable-remedy'),
    };
  }
  return { text: translate('ui.failure.unexpected', { detail: message }), remedy: '' };
}
