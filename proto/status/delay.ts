// Tells a current delay from an old one. On a quiet stream, the daemon reports its last figures until the next canary.

import type { Peer } from '../gen/syncer/control/v1/control.ts';

/** An older delay is only shown with its age. */
const currentMs = 5 * 60_000;

export interface OldDelay {
  readonly ms: number;
  readonly atMs: number;
}

/** Returns the last delay and when it was measured, unless the figures are current or there are none. */
export function oldDelay(lag: Peer['lag'], nowMs: number): OldDelay | undefined {
  const { p50Ms, lastMs: ms = p50Ms, lastSampleMs: atMs } = lag ?? {};
  if (ms === undefined || atMs === undefined) return undefined;
  return p50Ms === undefined || nowMs - atMs > currentMs ? { ms, atMs } : undefined;
}

/** Returns the sites whose delay counts for the headline. One without instances sends only canaries, which no caller waits for. */
export function withCopies<Site extends { readonly copies: number }>(
  sites: readonly Site[],
): readonly Site[] {
  const some = sites.filter(({ copies }) => copies > 0);
  return some.length > 0 ? some : sites;
}
