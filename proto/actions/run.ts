// Runs an action at one site or at many: first all plans, and then the sites in an order in which none cuts off another.
// A site's request is made from its own answers alone, and nothing is queued for one that is away.

import type { ManagedSite } from '../gen/syncer/control/v1/control.ts';
import type { Translate } from '../text/translate.ts';
import {
  codeOf,
  type Action,
  type AnyAction,
  type Effects,
  type Report,
  type Site,
  type Summary,
} from './action.ts';
import { obstacleLine, obstaclesTo, type Reach } from './obstacles.ts';

export interface Planned<Plan> {
  readonly state: 'planned';
  readonly plan: Plan;
  readonly summary: Summary;
  /** Set if it takes the place of a plan to which a person had agreed: that was smaller, or made on other settings. */
  readonly again?: 'grown' | 'outdated';
}

export interface Applied<Result> {
  readonly state: 'applied';
  readonly result: Result;
  readonly report: Report;
}

/** A browser has six connections to a server, and the page keeps two for its streams. */
const concurrency = 4;
/** Of this machine, through which all others are reached. */
export const ownRank = 4;

/** Edges come first and relays last, because a restart cuts off the sites behind it. */
export function rankOf(name: string, all: readonly ManagedSite[]): number {
  const isEdge = all.find((one) => one.name === name)?.report?.dialsOut === true;
  const isRelay = all.some(({ report }) => report?.peers.some(({ relay }) => relay === name));
  return (isEdge ? 0 : 2) + Number(isRelay);
}

export async function planAt<Plan, Result>(
  action: Action<Plan, Result>,
  site: Site,
  t: Translate,
): Promise<Planned<Plan>> {
  const plan = await action.plan(site);
  const planned = { state: 'planned', plan, summary: action.describe(plan, t) } as const;
  if (!isFeasible(planned) || action.endsObstacle === true) return planned;
  const held = await heldBackAt(site, action.reach?.(plan), t);
  return { ...planned, summary: { ...planned.summary, ...held } };
}

async function heldBackAt({ daemon }: Site, reach: Reach | undefined = {}, t: Translate) {
  // Settings can be changed without a daemon, and an order that was carried out must not look as if it had failed.
  const obstacles =
    Object.values(reach).flat().length === 0
      ? []
      : obstaclesTo(reach, await daemon.state({}).catch(() => undefined));
  return { obstacles, heldBack: obstacles.map((one) => obstacleLine(one, t)) };
}

export function isFeasible({ summary: { kind } }: Planned<unknown>): boolean {
  return kind !== 'skipped' && kind !== 'refused';
}

/** Returns the present plan, if it would do more than the one that was shown. */
export async function grownPlan<Plan, Result>(
  action: Action<Plan, Result>,
  site: Site,
  shown: Plan,
  t: Translate,
): Promise<Planned<Plan> | undefined> {
  if (action.effects === undefined) return undefined;
  const present = await planAt(action, site, t);
  const hasGrown = exceeds(action.effects(present.plan), action.effects(shown));
  return hasGrown ? { ...present, again: 'grown' } : undefined;
}

export async function applyAt<Plan, Result>(
  action: Action<Plan, Result>,
  site: Site,
  plan: Plan,
  t: Translate,
): Promise<Applied<Result>> {
  const result = await action.apply(site, plan);
  const report = action.report(result, t);
  const held = await heldBackAt(site, report.isIncomplete ? {} : action.reach?.(plan, result), t);
  const lines = [...report.lines, ...held.heldBack];
  return { state: 'applied', result, report: { ...report, lines, ...held } };
}

/** Like `applyAt`, but returns a new plan if the site's settings are no longer those of `plan`. */
export async function applyOrPlanAgain<Plan, Result>(
  action: Action<Plan, Result>,
  site: Site,
  plan: Plan,
  t: Translate,
): Promise<Applied<Result> | Planned<Plan>> {
  try {
    return await applyAt(action, site, plan, t);
  } catch (error) {
    if (!isConflict(error)) throw error;
    return { ...(await planAt(action, site, t)), again: 'outdated' };
  }
}

export function isConflict(error: unknown): boolean {
  return codeOf(error) === 'config.changed-meanwhile';
}

/**
 * Gives each row its turn at an action. `step` must not reject, and returns whether the site is done. A roll-out leaves
 * the risky ones until it has worked everywhere else.
 */
export async function applyInOrder<Row extends { readonly site: Site }>(
  { isRollOut = false }: Pick<AnyAction, 'isRollOut'>,
  rows: readonly Row[],
  step: (row: Row, site: Site) => Promise<boolean>,
  summaryOf: (row: Row) => Summary | undefined,
): Promise<void> {
  if (!isRollOut) return runAtSites(rows, (row) => step(row, row.site), true);
  const risk = (row: Row): number => Number(summaryOf(row)?.kind === 'risky');
  const ordered = rows.toSorted(
    (a, b) => risk(a) - risk(b) || (a.site.rank ?? 0) - (b.site.rank ?? 0),
  );
  for (const [at, row] of ordered.entries()) {
    if (!(await step(row, { ...row.site, isLater: at > 0 }))) return;
  }
}

/** Runs `step`, which must not reject, for each row. With `inOrder`, only edges have their turn together. */
export async function runAtSites<Row extends { readonly site: Site }>(
  rows: readonly Row[],
  step: (row: Row) => Promise<unknown>,
  inOrder = false,
): Promise<void> {
  const waves = Map.groupBy(rows, ({ site }) => (inOrder ? (site.rank ?? 0) : 0));
  for (const [rank, wave] of [...waves].sort(([a], [b]) => a - b)) {
    const queue = wave.values();
    const work = async (): Promise<void> => {
      for (const row of queue) await step(row);
    };
    await Promise.all(Array.from({ length: rank === 0 ? concurrency : 1 }, work));
  }
}

export function exceeds(now: Effects, shown: Effects): boolean {
  const allowed = new Map(shown);
  return now.some(([subject, amount]) => amount > (allowed.get(subject) ?? 0));
}
