// Converts a refused or unanswered write to a failure for the caller. Drivers of registries with their own error codes
// check these first.

import type { WriteFailure, WriteResult } from '../driver.ts';
import type { RegistryError } from '../result.ts';

/** A write that did not happen. */
export interface Failed {
  readonly ok: false;
  readonly failure: WriteFailure;
}

export const done: WriteResult<void> = { ok: true, value: undefined };

/** Returns the failure of a call; its detail names what was tried. */
export function failedBy(trouble: RegistryError, what: string): Failed {
  return failedAs(codeOf(trouble), detailOf(trouble, what));
}

/** Codes of what will not go better later. */
const lasting = new Set<WriteFailure['code']>([
  'too-large',
  'invalid',
  'conflict',
  'not-ours',
  'fenced',
]);

export function failedAs(code: WriteFailure['code'], detail: string): Failed {
  return { ok: false, failure: { code, retry: !lasting.has(code), detail } as WriteFailure };
}
export const serviceGone = (serviceId: string): Failed =>
  failedAs('service-gone', `service ${serviceId} does not exist`);
export const notOurs = (detail: string): Failed => failedAs('not-ours', detail);
export const tooLarge = (detail: string): Failed => failedAs('too-large', detail);
export const conflict = (detail: string): Failed => failedAs('conflict', detail);

/** Returns the words for a trouble: what was tried, and what came of it. */
export function detailOf(trouble: RegistryError, what: string): string {
  if (trouble.kind === 'failed') return `${what}: ${trouble.failure.detail}`;
  return `${what}: HTTP ${trouble.status} ${trouble.code} ${trouble.message}`.trim();
}

function codeOf(trouble: RegistryError): WriteFailure['code'] {
  if (trouble.kind === 'failed') {
    const { code } = trouble.failure;
    return code === 'bad-answer' ? 'server-error' : code;
  }
  const { status, message } = trouble;
  if (/too large/i.test(message)) return 'too-large';
  if (status === 401 || status === 403) return 'rights';
  // 404 and 405 come from a proxy or another kind of server, 429 from a rate limit.
  const mayPass = status >= 500 || [404, 405, 429].includes(status);
  return mayPass ? 'server-error' : 'invalid';
}
