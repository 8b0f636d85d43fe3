// Looks up host names for a report, which may be about two sites without a recorded move.

import { setTimeout } from 'node:timers/promises';
import type { SiteService } from '../../model/move.ts';
import { systemClock } from '../../support/clock.ts';
import { HostNames } from '../../sync/plan/host-names.ts';
import { bareName } from '../../sync/rules/former-names.ts';

const timeoutMs = 2_000;
const hostNames = new HostNames(systemClock);

/** Looks up the host names of the services that are at both sites. What takes too long is there for a later report. */
export async function resolveHosts(
  old: Iterable<SiteService>,
  fresh: Iterable<SiteService>,
): Promise<void> {
  const atNew = Map.groupBy(fresh, ({ here }) => bareName(here));
  const providers = [...old]
    .flatMap((service) => atNew.get(bareName(service.here))?.concat(service) ?? [])
    .flatMap((service) => [...service.providers()]);
  for (const provider of providers) hostNames.complete(provider);
  await Promise.race([hostNames.refresh(), setTimeout(timeoutMs, undefined, { ref: false })]);
}

/** Returns the service with the addresses of its host names as further aliases. */
export function withResolvedHosts(service: SiteService): SiteService {
  return {
    ...service,
    *providers() {
      for (const provider of service.providers()) yield hostNames.withKnown(provider);
    },
  };
}
