// The outcome of an HTTP call to a registry.

import type { CallFailure } from './http/call-failure.ts';

/** Why a call did not give what it should. */
export type RegistryError =
  /** An answer with another status than 2xx; `code` is the registry's own, empty where it has none. */
  | {
      readonly kind: 'refused';
      readonly status: number;
      readonly code: string;
      readonly message: string;
    }
  /** No answer, or none that can be read. */
  | { readonly kind: 'failed'; readonly failure: CallFailure };

/** What a call gave, or why it gave nothing. */
export type Result<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: RegistryError };

/** Returns the trouble of an answer that was read and cannot be used; half an answer is none. */
export function badAnswer(detail: string): RegistryError {
  return {
    kind: 'failed',
    failure: { code: 'bad-answer', interrupts: false, sent: true, detail },
  };
}

/** Whether there was no server: nobody could be reached, or only a proxy. Another server may answer next time. */
export function isAway(trouble: RegistryError): boolean {
  return trouble.kind === 'refused'
    ? [502, 503].includes(trouble.status)
    : trouble.failure.code === 'unreachable';
}
