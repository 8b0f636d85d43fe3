// What one syncer knows of calls through the pool.

import type { CallRequest } from '../../model/call-consent.ts';
import type { CallPath, CallTraffic } from '../../model/calls.ts';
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
  if (unable !== undefined) return unable === 'unconfirmed' ? 'waiting' : 'unsupported';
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
