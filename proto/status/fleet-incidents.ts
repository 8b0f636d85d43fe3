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

/** Returns the conditions of the sites, without those that repeat one of another site. `last` includes sites that are away. */
export function reportedConditions(
  sites: readonly FleetSite[],
  which: 'present' | 'last' = 'present',
): readonly Reported[] {
  const conditionsOf = ({ managed }: FleetSite) =>
    (which === 'last' ? managed?.report : presentReport(managed))?.conditions ?? [];
  const bySite = new Map(sites.map((site) => [site.name, conditionsOf(site)]));
  const all = sites.flatMap((site) => conditionsOf(site).map((condition) => ({ site, condition })));
  const heldFrom = new Set(
    all.flatMap(({ condition: { code, subject } }) => (code === 'held-removals' ? [subject] : [])),
  );
  return all.filter(({ site, condition }) =>
    condition.code === 'held-there'
      ? !heldFrom.has(site.name)
      : !repeatsRegistry(condition, bySite.get(condition.subject)),
  );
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
