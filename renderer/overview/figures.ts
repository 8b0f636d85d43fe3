// The figures of the overview that are derived from the states of the sites.

import { withCopies } from '../../proto/status/delay.ts';
import { worstFirst, type Direction, type SiteState } from '../../proto/status/site-state.ts';

/** Returns how many sites are in each state other than in sync, the worst first. */
export function countsByTone(sites: readonly SiteState[]) {
  const others = worstFirst(sites.filter(({ kind }) => kind !== 'in-sync'));
  const groups = Map.groupBy(others, ({ kind, tone }) =>
    kind === 'left' || kind === 'stopped' ? 'off' : tone === 'bad' ? 'warn' : tone,
  );
  return [...groups].map(([tone, some]) => ({ tone, count: some.length }));
}

/** Returns the copies whose site cannot confirm them now, without those that are held. */
export function keptCopies(sites: readonly SiteState[]): number {
  return sites
    .flatMap(({ peer }) => peer ?? [])
    .filter(({ link, originHealth }) => link !== 'connected' || originHealth !== 'healthy')
    .reduce((sum, { copies, held }) => sum + Math.max(0, copies - held), 0);
}

const senders = (sites: readonly SiteState[]) =>
  withCopies(sites.map((site) => ({ ...site, copies: site.peer?.copies ?? 0 })));

export interface Delay {
  /** Of the site with the highest median: an average would hide a slow site. */
  readonly medianMs: number;
  readonly worstMs: number;
  /** When that site was last measured. */
  readonly atMs: number | undefined;
  /** Only a part of the delay was measured. */
  readonly isLowerBound: boolean;
}

/** Returns the delay of the changes that arrive here, or `undefined` if none was measured. */
export function delayOf(sites: readonly SiteState[]): Delay | undefined {
  const lags = senders(sites).flatMap(({ inward, peer }) =>
    inward.delayMs === undefined ? [] : (peer?.lag ?? []),
  );
  if (lags.length === 0) return undefined;
  const medianMs = Math.max(...lags.map(({ p50Ms = 0 }) => p50Ms));
  return {
    medianMs,
    atMs: lags.find(({ p50Ms }) => p50Ms === medianMs)?.lastSampleMs,
    worstMs: Math.max(...lags.map(({ worstMs = 0 }) => worstMs)),
    isLowerBound: lags.some(({ p50ErrorMs }) => p50ErrorMs === undefined),
  };
}

/** Returns the delay of the last change that has arrived here, while all streams are quiet. */
export function lastDelayOf(sites: readonly SiteState[]): Direction['lastDelay'] {
  return senders(sites)
    .flatMap(({ inward }) => inward.lastDelay ?? [])
    .sort((a, b) => b.atMs - a.atMs)[0];
}
