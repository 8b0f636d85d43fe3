// The conditions of all managed sites, with one incident for one cause.

import type { Condition } from '../gen/syncer/control/v1/control.ts';
import { chooseAction, routeOfAction, type Action } from './actions.ts';
import { causeKey, type Group } from './causes.ts';
import { factsOf } from './conditions.ts';
import { presentReport, repeatsRegistry, type FleetSite } from './fleet.ts';

export interface Reported {
  readonly site: FleetSite;
  readonly condition: Condition;
}

/** Returns the conditions of the sites, without those that repeat another. `last` includes sites that are away. */
export function reportedConditions(
  sites: readonly FleetSite[],
  which: 'present' | 'last' = 'present',
): readonly Reported[] {
  const all = sites.flatMap((site) => {
    const report = which === 'last' ? site.managed?.report : presentReport(site.managed);
    return (report?.conditions ?? []).map((condition) => ({ site, condition }));
  });
  const isRepeated = repeatsAny(all);
  return all.filter(({ site, condition }) => !isRepeated(condition, site.name));
}

/** Returns a test of whether the condition of a site is only its view of a present one among `reported`. */
export function repeatsAny(
  reported: readonly Reported[],
): (condition: Condition, site: string) => boolean {
  const present = reported.filter(({ site }) => site.managed?.connected === true);
  const bySite = new Map(present.map(({ site }) => [site.name, site.managed?.report?.conditions]));
  const heldFrom = new Set(present.flatMap(({ condition }) => heldOrigins(condition)));
  return (condition, site) =>
    condition.code === 'held-there'
      ? heldFrom.has(site)
      : repeatsRegistry(condition, bySite.get(condition.subject));
}

/** Returns the sites whose copies wait for a decision, if that is the condition. */
export function heldOrigins({ code, subject }: Condition): readonly string[] {
  return code === 'held-removals' ? subject.split(', ') : [];
}

/** Each site has its own addresses, syncers and files, so only a subject that they share tells two incidents apart. */
export function fleetIncidents(sites: readonly FleetSite[]): ReadonlyMap<string, Group<Reported>> {
  const groups = Map.groupBy(reportedConditions(sites), ({ condition }) => {
    const { area, siteState } = factsOf(condition);
    const isShared = area === 'outage' || siteState !== undefined;
    return `${causeKey(condition)} ${isShared ? condition.subject : ''}`;
  });
  return groups as Map<string, [Reported, ...Reported[]]>;
}

/** Like `chooseAction`. From afar, a registry that is out of reach is mended by its address or not at all. */
export function remedyOf(condition: Condition): Action | undefined {
  if (condition.code !== 'registry-unreachable') return chooseAction(condition);
  return { do: 'settings', site: '', query: { key: 'registry.addresses' } };
}

/** Returns the page of a site for an action, as it stands after `#/`. By default its overview. */
export function routeAt(
  { name, isOwn }: Pick<FleetSite, 'name' | 'isOwn'>,
  action?: Action,
): string {
  const route = action === undefined ? 'overview' : routeOfAction(action);
  if (isOwn) return route;
  return `${route}${route.includes('?') ? '&' : '?'}${new URLSearchParams({ at: name }).toString()}`;
}
