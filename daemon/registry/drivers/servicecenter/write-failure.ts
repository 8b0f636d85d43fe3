// The meaning of refused writes, by ServiceCenter's own error codes (servicecenter.md §2, §14).
// Everything else is the same for all registries.

import { failedAs, failedBy as failedByAnswer, type Failed } from '../../write-failure.ts';
import type { RegistryError } from '../../result.ts';
import { codes } from './api.ts';

const meanings: Readonly<Record<string, 'quota' | 'service-gone' | 'conflict'>> = {
  [codes.quota]: 'quota',
  [codes.serviceGone]: 'service-gone',
  [codes.serviceConflict]: 'conflict',
  [codes.hasInstances]: 'conflict',
  [codes.hasConsumers]: 'conflict',
};

/** Returns the failure of a call. Its detail says what was tried. */
export function failedBy(error: RegistryError, what: string): Failed {
  const general = failedByAnswer(error, what);
  if (error.kind === 'failed' || ['too-large', 'rights'].includes(general.failure.code)) {
    return general;
  }
  const own = meanings[error.code];
  return own === undefined ? general : failedAs(own, general.failure.detail);
}
