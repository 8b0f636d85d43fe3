// What one syncer knows of calls through the pool, and the words for a failure.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import type { CallRequest } from '../../model/call-consent.ts';
import type { CallFailure, CallPath, CallTraffic } from '../../model/calls.ts';
import type { CalledSite, ImportedCalls } from '../../sync/types.ts';

export interface CallFacts {
  /** False without a closed pool with links. */
  readonly isAvailable: boolean;
  readonly imported: ImportedCalls | undefined;
  readonly called: readonly (CalledSite & { readonly path: CallPath })[];
  readonly requests: readonly CallRequest[];
  readonly traffic: readonly CallTraffic[];
}

/** Returns `OutgoingCalls.consent`. */
export function consentOf({ services, unable }: CalledSite) {
  if (unable !== undefined) return 'unsupported';
  const has = (wanted: boolean) => services.some(({ isAllowed }) => isAllowed === wanted);
  if (has(false)) return has(true) ? 'partly' : 'waiting';
  return has(true) ? 'allowed' : 'unknown';
}

/** Returns the names of the services that a site may call, and of those that it asks for in vain. */
export function namesIn({ services }: CallRequest): Record<'allowed' | 'waiting', string[]> {
  const names = (wanted: boolean) => [
    ...new Set(
      services.flatMap(({ service, isAllowed }) => (isAllowed === wanted ? service.name : [])),
    ),
  ];
  return { allowed: names(true), waiting: names(false) };
}

export function failureTexts({
  code,
  site,
}: Pick<CallFailure, 'code' | 'site'>): Record<'failure' | 'remedy', Text> {
  return {
    failure: textOf(`calls.failure.${code}`, { site }),
    remedy: textOf(`calls.remedy.${code}`, { site }),
  };
}
