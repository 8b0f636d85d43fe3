// Converts a rejected or unanswered write to a failure for the caller. Drivers of registries with their own error codes
// check these first.

import type { WriteFailure, WriteResult } from './driver.ts';
import type { RegistryError } from './result.ts';

/** A write that did not happen. */
export interface Failed {
  readonly ok: false;
  readonly failure: WriteFailure;
}

export const done: WriteResult<void> = { ok: true, value: undefined };

/** Returns the failure of a call; `action` is what was tried. */
export function failedBy(error: RegistryError, action: string): Failed {
  return failedAs(codeOf(error), detailOf(error, action));
}

/** Failures that a retry cannot fix. */
const permanent = new Set<WriteFailure['code']>([
  'too-large',
  'invalid',
  'conflict',
  'not-ours',
  'fenced',
]);

export function failedAs(code: WriteFailure['code'], detail: string): Failed {
  return { ok: false, failure: { code, retry: !permanent.has(code), detail } as WriteFailure };
}

/** Returns whether the registry works, and refuses a write until somebody changes its limits, permissions or policies. */
export function isRefusal({ code, retry }: WriteFailure): boolean {
  return ['quota', 'rights', 'policy', 'ignored'].includes(code) || (retry && permanent.has(code));
}

/**
 * Content that a driver cannot encode stays so, but a registry or its proxy may stop refusing it. Drivers of all
 * released kits show the difference only in the text of `detailOf`.
 */
export function retriedIfAnswered(failure: WriteFailure): WriteFailure {
  const isAboutContent = failure.code === 'invalid' || failure.code === 'too-large';
  return isAboutContent && /: HTTP \d{3}\b/.test(failure.detail)
    ? { ...failure, retry: true }
    : failure;
}

/**
 * A rejected put waits for other content. A removal has none, and consumers get the copy meanwhile, so it is retried
 * unless the copy is not ours to remove.
 */
export function failedRemoval(failure: WriteFailure): Failed {
  if (failure.code === 'not-ours' || failure.code === 'fenced') return { ok: false, failure };
  return { ok: false, failure: { ...failure, retry: true } };
}

export const serviceGone = (serviceId: string): Failed =>
  failedAs('service-gone', `service ${serviceId} does not exist`);
export const notOurs = (detail: string): Failed => failedAs('not-ours', detail);
export const tooLarge = (detail: string): Failed => failedAs('too-large', detail);
export const conflict = (detail: string): Failed => failedAs('conflict', detail);

/** Returns what was tried, and the error. */
export function detailOf(error: RegistryError, action: string): string {
  if (error.kind === 'failed') return `${action}: ${error.failure.detail}`;
  return `${action}: HTTP ${error.status} ${error.code} ${error.message}`.trim();
}

function codeOf(error: RegistryError): WriteFailure['code'] {
  if (error.kind === 'failed') {
    const { code } = error.failure;
    return code === 'bad-answer' ? 'server-error' : code;
  }
  const { status, message } = error;
  if (/too large/i.test(message)) return 'too-large';
  if (status === 401 || status === 403) return 'rights';
  // 404 and 405 come from a proxy or another kind of server, 429 from a rate limit.
  const isTransient = status >= 500 || [404, 405, 429].includes(status);
  return isTransient ? 'server-error' : 'invalid';
}
