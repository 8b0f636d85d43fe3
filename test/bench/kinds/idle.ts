// The processor time that a registry takes while nothing changes.

import { setTimeout as wait } from 'node:timers/promises';
import { processLoad } from '../process-load.ts';
import { round } from '../statistics.ts';
import type { Registry } from './registry.ts';

/** The first answers of a reader contain everything, and are no idle load. */
const startMs = 1_000;

/** Returns the load of all processes of a registry, in percent of a core. */
export async function idlePercent(
  { pids }: Registry,
  seconds: number,
  signal: AbortSignal,
): Promise<number> {
  const loads = await Promise.all(pids.map((pid) => processLoad(pid, seconds, signal)));
  return round(100 * loads.reduce((sum, { cores }) => sum + cores, 0), 2);
}

/** The same, while the bare reader reads. */
export async function bareReaderPercent(
  registry: Registry,
  intervalMs: number,
  seconds: number,
  signal: AbortSignal,
): Promise<number> {
  const measured = new AbortController();
  const reading = registry.readBare(intervalMs, measured.signal).then(() => {
    throw new Error('the bare reader has ended');
  });
  const measuring = wait(startMs).then(() => idlePercent(registry, seconds, signal));
  try {
    return await Promise.race([measuring, reading]);
  } finally {
    measured.abort();
    await Promise.allSettled([reading, measuring]);
  }
}
