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
