// Whether the copy of an instance is a fallback, which callers only get while its service has nothing better.

import { callsOf } from './calls.ts';
import { any, opposite } from './expectation.ts';
import {
  isEdge,
  isHealthy,
  isLoopback,
  isMember,
  registriesOf,
  relaysBetween,
  siteOf,
  type Answer,
  type Instance,
  type Model,
  type Site,
} from './model.ts';

export interface Fallback {
  /** Whether something speaks against this copy alone. */
  readonly byItself: Answer;
  /** Whether something speaks against all copies of its service from its registry, so that none of them is better. */
  readonly byOrigin: Answer;
}

/** `lately` also counts the faults that have ended since the pool last recovered. */
export function fallbackOf(
  model: Model,
  instance: Instance,
  registry: string,
  time: 'now' | 'lately',
): Fallback {
  const site = model.sites.find((one) => registriesOf(one).includes(registry));
  if (site === undefined) return { byItself: 'maybe', byOrigin: 'maybe' };
  const origin = siteOf(model, instance.site);
  // Two sites that can be dialled only use a relay for a while.
  const hasRelay = time === 'lately' || isEdge(site) || isEdge(origin);
  const isUnheard = [site, origin, ...(hasRelay ? relaysBetween(model, site, origin) : [])].some(
    (one) => (time === 'now' ? !isHealthy(one) || !isMember(one) : wasOut(one, one === origin)),
  );
  const { requested, working } = callsOf(model, instance, registry);
  // Any restart of a daemon or a gateway interrupts the path.
  const isPathOpen = time === 'now' && !isUnheard;
  const byPath = working === 'yes' && !isPathOpen ? 'maybe' : opposite[working];
  const isPrivate = origin.hasLocalAddresses && isEdge(origin) && origin !== site;
  const byAddress = isPrivate ? 'yes' : darkness(origin, site, isUnheard, time);
  const isQuarantined = isUnheard && !['keep', 'grace 1h'].includes(site.absence);
  const mayBeDown = instance.wasDown === true && (isUnheard || time === 'lately');
  return {
    byItself: any([
      isLoopback(instance) && origin !== site ? 'yes' : 'no',
      mayBeDown ? 'maybe' : instance.status === 'UP' ? 'no' : 'yes',
    ]),
    byOrigin: any([
      { yes: byPath, no: byAddress, maybe: 'maybe' as const }[requested],
      isQuarantined ? 'maybe' : 'no',
    ]),
  };
}

/** Whether a call from `site` to the address that the instance has registered arrives. */
export function isReachable(model: Model, instance: Instance, site: Site): boolean {
  const origin = siteOf(model, instance.site);
  if (origin === site) return true;
  const isPrivate = origin.hasLocalAddresses && isEdge(origin);
  return !(isLoopback(instance) || isPrivate || origin.isCutOff || site.isCutOff);
}

function darkness(origin: Site, site: Site, isUnheard: boolean, time: 'now' | 'lately'): Answer {
  if (!isUnheard) return 'no';
  // The two daemons of a move share a machine, and no line is between them.
  const isCutOff = origin !== site && (origin.isCutOff || site.isCutOff);
  const areBothMembers = isMember(origin) && isMember(site);
  if (origin.hasLocalAddresses && !isEdge(origin) && areBothMembers) {
    if (isCutOff) return 'yes';
    return time === 'lately' && (origin.recent.cutOff ?? site.recent.cutOff) ? 'maybe' : 'no';
  }
  // Nothing may be probed, so silence is enough, unless the stop was announced.
  if (origin.machines.every(({ state }) => state === 'away') && site.recent.outage !== true)
    return site.recent.absence === true ? 'maybe' : 'no';
  const hasSaidNothing = origin.machines.every(
    ({ state }) => state !== 'stopped' && state !== 'away',
  );
  return isCutOff && hasSaidNothing && areBothMembers ? 'yes' : 'maybe';
}

/** An absence is announced to the others, but a site that is away neither hears nor relays. */
function wasOut(site: Site, isOrigin: boolean): boolean {
  const { outage, absence } = site.recent;
  return outage === true || !isMember(site) || (absence === true && !isOrigin);
}
