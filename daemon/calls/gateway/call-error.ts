import { errorMessage } from '../../../proto/error-message.ts';
import { callFailures, type CallFailure, type CallFailureCode } from '../../model/calls.ts';
import { AllFailed } from '../../support/proxy/race.ts';

export class CallError extends Error {
  readonly failure: CallFailure;

  constructor(code: CallFailureCode, site: string, detail = '') {
    super(detail || code);
    this.failure = { code, site, detail };
  }
}

/** A later version may send a code that this one does not know. */
export function readFailureCode(code: unknown): CallFailureCode {
  return callFailures.find((known) => known === code) ?? 'not-allowed';
}

/** Explains a failed attempt to reach a site. A gateway that has refused says more than one that was silent. */
export function failureOf(error: unknown, site: string): CallFailure {
  const errors = error instanceof AllFailed ? error.errors : [error];
  const failures = errors.flatMap((one) => (one instanceof CallError ? one.failure : []));
  return (
    failures.find(({ code }) => code !== 'no-route') ??
    failures.at(-1) ?? { code: 'no-route', site, detail: errorMessage(error) }
  );
}
