// The one test of a trial, for a new version and for changed settings: the site is no worse than before. Only what worked
// then is demanded.

import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Regressions } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { writesFail } from '../../proto/program/upgrade-text.ts';
import { factsOf } from '../../proto/status/conditions.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { WriteCheck } from '../model/canary.ts';
import type { Health } from '../store/data-dir/health-schema.ts';
import type { Clock } from '../support/clock.ts';

/** A running syncer. */
export interface Examined {
  state(): Promise<State>;
  checkWrites(): Promise<WriteCheck>;
  reachesManager(): Promise<boolean>;
}

/** What a change can break. A failure of another part has another cause, and is not held against it. */
export type Part = 'registry' | 'pool' | 'manager' | 'other';
/** A version is confirmed through the pool, which proves its manager. */
export const partsOfProgram: readonly Part[] = ['registry', 'pool', 'other'];

/** After a start, the other sites have this long to connect, before one that is missing can count as failed. */
const reconnectMs = 30_000;
const openStates: ReadonlySet<string> = new Set(['connected', 'paused', 'refused']);
/** Their errors are about other sites. */
const foreignAreas: ReadonlySet<string | undefined> = new Set(['peer', 'go', 'join']);

export async function measureHealth(site: Examined, parts: readonly Part[]): Promise<Health> {
  const state = await site.state();
  const health = healthOf(state);
  const mayWrite = parts.includes('registry') && health.readsRegistry && !isWorkstation(state);
  const [writes, hasManager] = await Promise.all([
    mayWrite ? site.checkWrites() : undefined,
    parts.includes('manager') ? site.reachesManager() : undefined,
  ]);
  return { ...health, writesRegistry: writes && writes === 'works', hasManager };
}

/** Call it at the start of a trial. The result returns what worked `before`, and does not work now. */
export function compareWith(
  before: Health,
  parts: readonly Part[],
  clock: Pick<Clock, 'monotonicMs'>,
): (site: Examined) => Promise<Regressions | undefined> {
  const startedMs = clock.monotonicMs();
  const [ofRegistry, ofPool] = [parts.includes('registry'), parts.includes('pool')];
  const returned = new Set<string>();
  // Each needs to work only once.
  let owesWrite = ofRegistry && (before.writesRegistry ?? before.readsRegistry);
  let owesManager = parts.includes('manager') && before.hasManager === true;

  const lostSites = (now: Health, { members }: State): string[] => {
    const lost = new Set([
      ...without(before.importsFrom, now.importsFrom),
      ...without(before.exportsTo, now.exportsTo),
    ]);
    for (const site of [...before.importsFrom, ...before.exportsTo])
      if (!lost.has(site)) returned.add(site);
    const own = members?.members.find(({ self }) => self)?.cluster;
    const others = members?.members.filter(({ cluster }) => cluster !== own) ?? [];
    const sitesWith = (status: string) =>
      new Set(others.flatMap((one) => (one.status === status ? one.cluster : [])));
    const [alive, left] = [sitesWith('alive'), sitesWith('left')];
    const hasWitness = alive.size > 0 && clock.monotonicMs() - startedMs >= reconnectMs;
    // The pool only hears of an edge through us, so it is no witness until some edge has got in.
    const edges = before.edges ?? now.edges ?? [];
    const isOpenToEdges = edges.some((edge) => returned.has(edge));
    const hasFailed = (site: string): boolean =>
      returned.has(site) ||
      left.has(site) ||
      (hasWitness && (isOpenToEdges || !edges.includes(site)));
    return [...lost].filter((site) => alive.has(site) || !hasFailed(site));
  };

  return async (site) => {
    const state = await site.state();
    const now = healthOf(state);
    // A site may have become a workstation on purpose.
    const isSite = !isWorkstation(state);
    owesWrite &&= isSite;
    if (owesWrite && now.readsRegistry) {
      const result = await site.checkWrites();
      // Version 0.5.0 records no write. A registry that refuses ours, and has no copy, has refused its writes too.
      const isReadOnly =
        before.writesRegistry === undefined &&
        result === 'refused' &&
        state.figures?.foreignInstances === 0;
      owesWrite = result !== 'works' && !isReadOnly;
    }
    if (owesManager) owesManager = !(await site.reachesManager());
    const errors = without(now.errors, before.errors).filter((one) => parts.includes(partOf(one)));
    const found = {
      registry: ofRegistry && isSite && before.readsRegistry && !now.readsRegistry,
      replicas: ofPool && before.oneMayFail && !now.oneMayFail,
      manager: owesManager,
      sites: ofPool && isSite ? lostSites(now, state) : [],
      errors: [...new Set([...(owesWrite ? [writesFail] : []), ...errors])],
    };
    const hasAny = found.registry || found.replicas || found.manager;
    return hasAny || found.sites.length + found.errors.length > 0 ? found : undefined;
  };
}

/** Warnings are left out, because a new version may know more of them. */
function healthOf({ identity, registry, links, peers, summary }: State): Health {
  const open = links?.links.filter(({ state }) => openStates.has(state)) ?? [];
  const errors = summary?.conditions.filter(
    (one) => one.severity === 'error' && !foreignAreas.has(factsOf(one).area),
  );
  const edges = peers?.peers.filter((one) => one.dialsOut === true && one.route === undefined);
  return {
    readsRegistry: registry?.state === 'answering' || registry?.reason === 'waiting-for-owners',
    oneMayFail: identity?.oneMayFail === true,
    importsFrom: open.flatMap(({ from, to }) => (to === identity?.cluster ? from : [])),
    exportsTo: open.flatMap(({ from, to }) => (from === identity?.cluster ? to : [])),
    edges: edges?.map(({ cluster }) => cluster),
    errors: errors?.map(({ code }) => code) ?? [],
  };
}

function partOf(code: string): Part {
  const { step, area } = factsOf({ code, severity: 'error', subject: '' });
  if (step === 'registry' || step === 'pool') return step;
  return area === 'replicas' ? 'pool' : 'other';
}

function without(all: readonly string[], others: readonly string[]): string[] {
  return all.filter((one) => !others.includes(one));
}
