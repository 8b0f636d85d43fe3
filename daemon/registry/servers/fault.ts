// The ways in which one server of a registry fails. README.md says how each is detected.

import type { RegistryError } from '../result.ts';
import type { BadServer } from '../driver.ts';

export type Fault = Pick<BadServer, 'kind' | 'detail'>;

export function faultOf(error: RegistryError): Fault {
  if (error.kind === 'refused')
    return { kind: 'errors', detail: `HTTP ${error.status} ${error.message}`.trim() };
  const { code, detail } = error.failure;
  const kinds = { unreachable: 'unreachable', timeout: 'silent', 'bad-answer': 'errors' } as const;
  return { kind: kinds[code], detail };
}

/** Whether another server might have done better. 501 only says that this version lacks the call. */
export function isServerError(
  answer: { readonly kind: 'ok' } | RegistryError,
): answer is RegistryError {
  if (answer.kind !== 'refused') return answer.kind === 'failed';
  return answer.status >= 500 && answer.status !== 501;
}
