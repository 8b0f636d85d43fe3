// What holds a change back. A daemon accepts an order at once, but copies only follow where changes flow.

import { listOf } from '../control/held-facts.ts';
import type { State } from '../gen/syncer/control/v1/control.ts';
import type { RuleEffects } from '../gen/syncer/control/v1/rules.ts';
import { isAway } from '../status/registry-away.ts';
import { hasPausedExport, isCounted, siteStates, type SiteState } from '../status/site-state.ts';
import type { Translate } from '../text/translate.ts';

type Sites = readonly string[] | 'all';

/** The copies that a change is about. */
export interface Reach {
  /** Our copies at these sites. */
  readonly to?: Sites;
  /** The copies here of these sites. The change needs only what is known of them. */
  readonly of?: Sites;
  /** The same, if the change also needs the site's present export. */
  readonly from?: Sites;
  /** Only the status of copies changes, which goes on during a pause. */
  readonly isStatus?: boolean;
  /** Sites that have ended for good do not count, since the change does not bring them back. */
  readonly skipsEnded?: boolean;
}

type Cause = 'paused' | 'paused_there' | 'absent' | 'registry' | 'registry_there' | 'other';

export interface Obstacle {
  readonly side: 'here' | 'there' | 'both';
  readonly cause: Cause;
  readonly sites: readonly string[];
}

export function reachOf(effects: RuleEffects | undefined) {
  const { changes = [], unknownSites = [], origins } = effects ?? {};
  // Version 0.5.0 does not name the origins.
  const of: Sites = origins?.sites ?? (changes.some(({ here }) => here) ? 'all' : []);
  return {
    to: changes.flatMap(({ here, sites }) => (here ? [] : sites)),
    of,
    from: unknownSites.filter((site) => includes(of, site)),
  } satisfies Reach;
}

export function obstaclesTo(
  { to, of, from, isStatus, skipsEnded = false }: Reach,
  state: State | undefined,
): Obstacle[] {
  if (state === undefined) return [];
  const sites = siteStates(state);
  const found = sites.flatMap((site) => {
    const { name } = site;
    const there = includes(to, name) ? outwardCause(site, state) : undefined;
    const here =
      (includes(of, name) || includes(from, name) ? writingCause(site, state) : undefined) ??
      (includes(from, name) ? inwardCause(site, state) : undefined);
    const causes = here === there ? { both: here } : { there, here };
    return Object.entries(causes).flatMap(([side, cause]) =>
      cause === undefined ? [] : { side: side as Obstacle['side'], cause, name },
    );
  });
  // After a restart, a site that is away is not listed if it has no copies here, although it may have ours.
  const known = new Set([...sites.map(({ name }) => name), ...(state.pool?.expelled ?? [])]);
  for (const name of new Set(to === 'all' ? [] : to))
    if (!known.has(name)) found.push({ side: 'there', cause: 'absent', name });
  // Nor is a retired one, whether it runs or not.
  for (const name of new Set(from === 'all' ? [] : from)) {
    const runs = state.members?.members.some(
      (one) => one.cluster === name && one.status === 'alive',
    );
    const cause = writingCause({ peer: undefined }, state) ?? (runs ? undefined : 'absent');
    if (!known.has(name) && cause !== undefined) found.push({ side: 'here', cause, name });
  }
  const groups = new Map<string, Obstacle>();
  for (const { side, cause, name } of found) {
    if (skipsEnded && !sites.some((site) => site.name === name && isCounted(site))) continue;
    if (isStatus === true && (cause === 'paused' || cause === 'paused_there')) continue;
    const key = `${side} ${cause}`;
    groups.set(key, { side, cause, sites: [...(groups.get(key)?.sites ?? []), name] });
  }
  return [...groups.values()];
}

/** Returns one sentence for each obstacle. It fits a plan and a result. */
export function obstacleLines(reach: Reach, state: State | undefined, t: Translate): string[] {
  return obstaclesTo(reach, state).map((one) => obstacleLine(one, t));
}

export function obstacleLine({ side, cause, sites }: Obstacle, t: Translate): string {
  return t('action.held-back', { side, cause, sites: listOf(sites, t), count: sites.length });
}

/** Returns the effects that nothing holds back. Those here are not counted by origin, so any obstacle leaves them out. */
export function arrived(effects: RuleEffects, obstacles: readonly Obstacle[]): RuleEffects {
  const held = obstacles.flatMap(({ side, sites }) => (side === 'here' ? [] : sites));
  const isHeldHere = obstacles.some(({ side }) => side !== 'there');
  const changes = effects.changes.map((effect) => ({
    ...effect,
    sites: effect.sites.filter((site) => (effect.here ? !isHeldHere : !held.includes(site))),
  }));
  return { ...effects, changes };
}

function outwardCause(site: SiteState, state: State): Cause | undefined {
  const { peer, outward } = site;
  if (peer === undefined || !isCounted(site)) return undefined;
  if (peer.link !== 'connected') return 'absent';
  if (outward.isPaused) return peer.exportPaused === true ? 'paused' : 'paused_there';
  if (isAway(peer.originReason.split(':')[0])) return 'registry_there';
  // Rules also apply to what was last read from the registry here.
  return outward.flows || state.registry?.state !== 'answering' ? undefined : 'other';
}

function writingCause(
  { peer }: Pick<SiteState, 'peer'>,
  { figures, registry }: State,
): Cause | undefined {
  if (peer?.paused === true || figures?.pausedAll === true) return 'paused';
  return isAway(registry?.reason) ? 'registry' : undefined;
}

function inwardCause({ peer, inward }: SiteState, { figures, registry }: State): Cause | undefined {
  if (peer === undefined) return undefined;
  if (peer.link !== 'connected') return 'absent';
  if (hasPausedExport(peer)) return 'paused_there';
  if (peer.originHealth !== 'healthy') return 'registry_there';
  if (registry?.state !== 'answering') return 'registry';
  // Only the end of a withdrawal asks for copies during one.
  return inward.flows || figures?.withdrawn === true ? undefined : 'other';
}

function includes(sites: Sites | undefined, name: string): boolean {
  return sites === 'all' || sites?.includes(name) === true;
}
