// The conditions of all managed sites, with one incident for one cause.

import type { Condition } from '../gen/syncer/control/v1/control.ts';
import { chooseAction, routeOfAction, type Action } from './actions.ts';
import { causeKey, type Group } from './causes.ts';
import { factsOf, isAbsence } from './conditions.ts';
import type { Failure } from './fleet-failures.ts';
import type { FleetSite } from './fleet.ts';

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
    const isOld = which === 'last' && site.managed?.connected === false;
    const old = site.managed?.report?.conditions.filter((one) => isOld && !isAbsence(one)) ?? [];
    return [...site.problems, ...old].map((condition) => ({ site, condition }));
  });
  const heldFrom = new Set(sites.flatMap(({ problems }) => problems.flatMap(heldOrigins)));
  return all.filter(
    ({ site, condition }) => condition.code !== 'held-there' || !heldFrom.has(site.name),
  );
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

/** Returns the page of a site, or of the manager, for an action, as it stands after `#/`. By default its overview. */
export function routeAt(
  site: Pick<FleetSite, 'name' | 'isOwn'> | undefined,
  action?: Action,
): string {
  const route = action === undefined ? 'overview' : routeOfAction(action);
  if (site === undefined || site.isOwn) return route;
  return `${route}${route.includes('?') ? '&' : '?'}${new URLSearchParams({ at: site.name }).toString()}`;
}

/** Returns the page at which a person finds out more about a failure, or ends it, and the site that has that page. */
export function firstStep(
  { kind, site, others, affected }: Failure,
  sites: readonly FleetSite[],
): { readonly at: FleetSite | undefined; readonly action: Action } {
  // Only the manager knows why its requests fail.
  if (kind === 'requests') return { at: undefined, action: { do: 'diagnose', site: '' } };
  const reporting = sites.filter(
    ({ managed }) => managed?.connected === true && managed.requestFailure === undefined,
  );
  const find = (names: readonly string[]) => {
    const found = reporting.filter(({ name }) => names.includes(name));
    // A site that others connect to knows most about their connections.
    return found.find(({ managed }) => managed?.report?.dialsOut === false) ?? found[0];
  };
  const at = find([site]) ?? find(others) ?? find(affected);
  if (kind === 'paused') return { at, action: { do: 'resume', site: '' } };
  const isKnown = at !== undefined && (kind === 'stopped' || kind === 'registry');
  return { at, action: isKnown ? { do: 'site', site } : { do: 'diagnose', site: '' } };
}
