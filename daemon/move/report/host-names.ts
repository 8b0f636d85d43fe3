// Looks up host names for a report, which may be about two sites without a recorded move.

import { setTimeout } from 'node:timers/promises';
import { atOnce, inSlices } from '../../api/control/scheduler.ts';
import type { SiteService } from '../../model/move.ts';
import { systemClock } from '../../support/clock.ts';
import type { Steps } from '../../support/steps.ts';
import { HostNames } from '../../sync/plan/host-names.ts';
import { bareName } from '../../sync/rules/former-names.ts';

const timeoutMs = 2_000;
const hostNames = new HostNames(systemClock);

/** Looks up the host names of the services that are at both sites. What takes too long is there for a later report. */
export async function resolveHosts(
  old: Iterable<SiteService>,
  fresh: Iterable<SiteService>,
  inTurn = atOnce,
): Promise<void> {
  await inSlices(noteHosts(old, fresh), inTurn);
  await Promise.race([hostNames.refresh(), setTimeout(timeoutMs, undefined, { ref: false })]);
}

function* noteHosts(old: Iterable<SiteService>, fresh: Iterable<SiteService>): Steps<void> {
  const atNew = Map.groupBy(fresh, ({ here }) => bareName(here));
  const atBoth = [...old].flatMap((each) => atNew.get(bareName(each.here))?.concat(each) ?? []);
  for (const service of new Set(atBoth)) {
    yield;
    for (const provider of service.providers()) hostNames.complete(provider);
  }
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
