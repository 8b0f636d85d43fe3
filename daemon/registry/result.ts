// The result of a call to a registry.

export interface CallFailure {
  /** `unreachable`: no connection or a cut one; `bad-answer`: an answer that cannot be read. */
  readonly code: 'unreachable' | 'timeout' | 'bad-answer';
  /** The process behind the address may have ended: owners may have lost their leases. */
  readonly interrupts: boolean;
  /** The request may have been carried out. */
  readonly sent: boolean;
  readonly detail: string;
}

/** Why a call did not give what it should. */
export type RegistryError =
  /** An answer with another status than 2xx; `code` is the registry's own, empty where it has none. */
  | {
      readonly kind: 'refused';
      readonly status: number;
      readonly code: string;
      readonly message: string;
      /** The pause that the server has asked for. */
      readonly retryAfterMs?: number;
    }
  /** No answer, or none that can be read. */
  | { readonly kind: 'failed'; readonly failure: CallFailure };

/** What a call gave, or why it gave nothing. */
export type Result<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: RegistryError };

/** Returns the error for an answer that arrived but cannot be used. A partial answer counts as none. */
export function badAnswer(detail: string): RegistryError {
  return {
    kind: 'failed',
    failure: { code: 'bad-answer', interrupts: false, sent: true, detail },
  };
}

/** Whether there was no server: nobody could be reached, or only a proxy. Another server may answer next time. */
export function isAway(error: RegistryError): boolean {
  return error.kind === 'refused'
    ? [502, 503].includes(error.status)
    : error.failure.code === 'unreachable';
}
