// What an action about a member of the pool learns from all the sites that this machine manages.

import { listOf } from '../control/held-facts.ts';
import type { Target } from '../control/transport.ts';
import { SyncerError } from '../errors.ts';
import type { ManagedSite, Pool, ServiceRow, State } from '../gen/syncer/control/v1/control.ts';
import { isWorkstation } from '../status/workstation.ts';
import type { Translate } from '../text/translate.ts';
import { knowsDismissals } from '../versions.ts';
import { describeCopies, type Daemon, type Effects, type Summary } from './action.ts';
import { runAtSites } from './run.ts';

export interface Fleet {
  /** Without a target, that of this machine. */
  daemonAt(target?: Target): Daemon;
  managed(): Promise<readonly ManagedSite[]>;
}

/** A member that answers requests from here. */
export interface Reached {
  readonly name: string;
  readonly daemon: Daemon;
  readonly isAdmin: boolean;
  readonly isWorkstation: boolean;
  readonly dialsOut: boolean;
  /** Version 0.5.0 would make an ordinary invitation instead. */
  readonly knowsReplacements: boolean;
}

export interface Survey {
  /** Of this machine. */
  readonly state: State;
  readonly pool: Pool;
  readonly managed: readonly ManagedSite[];
  /** This machine comes first. */
  readonly reached: readonly [Reached, ...Reached[]];
}

/** Rejects with `pool.not-closed`. */
export async function survey(fleet: Fleet): Promise<Survey> {
  const daemon = fleet.daemonAt();
  const [state, managed] = await Promise.all([daemon.state({}), fleet.managed()]);
  const { pool, identity } = state;
  if (pool?.standing !== 'closed') throw new SyncerError('pool.not-closed');
  const { cluster: name = '', dialsOut = false } = identity ?? {};
  const own = { name, daemon, isAdmin: true, dialsOut, knowsReplacements: true };
  const others = managed
    .filter((one) => one.connected && membersOf(pool).includes(one.name))
    .map(({ name: site, role, report, settings }) => ({
      name: site,
      daemon: fleet.daemonAt({ site }),
      isAdmin: role === 'administrator',
      isWorkstation: !pool.sites.includes(site),
      dialsOut: report?.dialsOut === true,
      knowsReplacements: settings !== undefined,
    }));
  const reached = [{ ...own, isWorkstation: isWorkstation(state) }, ...others] as const;
  return { state, pool, managed, reached };
}

export function membersOf({ sites, workstations }: Pool): readonly string[] {
  return [...sites, ...(workstations?.names ?? [])];
}

/** Returns a site with the other name that it has during a move. */
export function namesOf({ moving }: Pool, name: string): readonly string[] {
  const move = moving?.sites.find(({ former, present }) => [former, present].includes(name));
  return move === undefined ? [name] : [move.present, move.former];
}

export function isRunning({ state, reached }: Survey, site: string): boolean {
  const members = state.members?.members ?? [];
  return (
    reached.some(({ name }) => name === site) ||
    members.some(({ cluster, status }) => cluster === site && status === 'alive')
  );
}

/** Says whether these sites have a syncer that is too old to stop by itself once it is expelled. */
export function olderSyncerOf({ state }: Survey, sites: readonly string[]) {
  const older = (state.members?.members ?? []).filter(
    ({ cluster, tags }) =>
      sites.includes(cluster) && !knowsDismissals(tags['syncer-version'] ?? '0'),
  );
  if (older.length === 0) return undefined;
  return older.some(({ status }) => status === 'alive') ? 'running' : 'offline';
}

/** Returns the sites that cannot be dialled, and have no other site to dial than these. */
export function edgesOf({ state, pool, managed }: Survey, hubs: readonly string[]): string[] {
  const members = state.members?.members ?? [];
  const knownOf = (site: string) => managed.find(({ name }) => name === site);
  const dialsOut = (site: string): boolean =>
    site === state.identity?.cluster
      ? state.identity.dialsOut === true
      : (knownOf(site)?.report?.dialsOut ??
        members.some(
          ({ cluster, tags }) => cluster === site && tags['syncer-dials-out'] === 'true',
        ));
  const peersOf = (site: string, key: string): unknown => settingOf(knownOf(site), `peers.${key}`);
  if (hubs.every((hub) => dialsOut(hub) || !pool.sites.includes(hub))) return [];
  const staying = pool.sites.filter((site) => !hubs.includes(site));
  const relays = staying.filter((site) => !dialsOut(site) && peersOf(site, 'relay') !== false);
  return staying.filter((site) => {
    const pinned = peersOf(site, 'relayThrough');
    const mayUse = (relay: string) =>
      !Array.isArray(pinned) || pinned.length === 0 || pinned.includes(relay);
    return dialsOut(site) && !relays.some(mayUse);
  });
}

/** Returns a value that the site has reported; `undefined` for a default, and for one that is no JSON. */
export function settingOf(site: ManagedSite | undefined, key: string): unknown {
  try {
    return JSON.parse(site?.settings?.changes.find((one) => one.key === key)?.valueJson ?? '');
  } catch {
    return undefined;
  }
}

export type Copies = readonly (Pick<ServiceRow, 'key'> & { readonly copies: number })[];

export interface CopiesEverywhere {
  readonly sites: readonly { readonly site: string; readonly services: Copies }[];
  /** The other sites of the pool, which are offline or not managed. */
  readonly unasked: readonly string[];
}

/** The most that a page of services can have. */
const page = { offset: 0, limit: 1_000, sortBy: 'foreign', descending: true };

export async function copiesAt(daemon: Daemon, origins: readonly string[]): Promise<Copies> {
  const ofOrigin = async (cluster: string): Promise<Copies> => {
    const { rows } = await daemon.services({ page, text: '', cluster });
    return rows.map(({ key, foreignInstances }) => ({
      key,
      copies: foreignInstances[cluster] ?? 0,
    }));
  };
  return (await Promise.all(origins.map(ofOrigin))).flat().filter(({ copies }) => copies > 0);
}

/** Counts the copies from `origins` at every other site that answers. */
export async function copiesEverywhere(
  { pool, reached }: Pick<Survey, 'pool' | 'reached'>,
  origins: readonly string[],
): Promise<CopiesEverywhere> {
  const others = pool.sites.filter((name) => !origins.includes(name));
  const found = new Map<string, Copies>();
  const rows = reached.flatMap((site) => (others.includes(site.name) ? { site } : []));
  await runAtSites(rows, ({ site: { name, daemon } }) =>
    copiesAt(daemon, origins).then(
      (services) => found.set(name, services),
      () => undefined,
    ),
  );
  return {
    sites: others.flatMap((site) => {
      const services = found.get(site);
      return services === undefined ? [] : { site, services };
    }),
    unasked: others.filter((site) => !found.has(site)),
  };
}

export function totalOf(services: Copies): number {
  return services.reduce((sum, { copies }) => sum + copies, 0);
}

/** Says how many copies are where, and what becomes of them. */
export function describeEverywhere(
  { sites, unasked }: CopiesEverywhere,
  fate: 'removed' | 'kept',
  t: Translate,
): Required<Pick<Summary, 'lines' | 'notes' | 'removes'>> & Pick<Summary, 'counts'> {
  const holders = sites.filter(({ services }) => services.length > 0);
  const all = holders.flatMap(({ services }) => services);
  const byService = [...Map.groupBy(all, ({ key }) => JSON.stringify(key)).values()].map(
    (same) => ({ key: same[0]?.key, copies: totalOf(same) }),
  );
  const places = holders.map(({ site, services }) =>
    t('action.everywhere.place', { site, count: totalOf(services) }),
  );
  const count = totalOf(all);
  const counted = t('action.everywhere.copies', { count, fate, places: listOf(places, t) });
  const rest = t('action.everywhere.unasked', { fate, names: listOf(unasked, t) });
  return {
    notes: [...(sites.length > 0 ? [counted] : []), ...(unasked.length > 0 ? [rest] : [])],
    ...describeCopies(byService, t),
    removes: fate === 'removed' ? count : 0,
  };
}

export function effectsOf({ sites }: CopiesEverywhere): Effects {
  return sites.flatMap(({ site, services }) =>
    services.map(({ key, copies }) => [JSON.stringify([site, key]), copies] as const),
  );
}
