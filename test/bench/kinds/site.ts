// Starts the daemon of a site.

import type { BenchContext } from '../bench.ts';
import { startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import type { Registry } from './registry.ts';

/** Starts a daemon with the default settings, except that it does not try the addresses, which are made up. */
export function startSite(
  context: BenchContext,
  cluster: string,
  { daemon }: Registry,
  join?: string,
  program?: string,
): Promise<MeasuredDaemon> {
  return startMeasuredDaemon(context, {
    ...daemon,
    cluster,
    env: { SYNCER_REACH_TRY: 'off' },
    ...(join !== undefined && { join: [join] }),
    ...(program !== undefined && { program }),
  });
}
