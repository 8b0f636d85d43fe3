// Runs a schedule on a virtual clock, and records its reads.

import { sleep } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { SchedulePacing, Read } from './schedule-types.ts';
import { createSchedule } from './schedule.ts';

export const pollMinMs = 40;

export interface Script {
  pacing?: SchedulePacing;
  maxShare?: number | undefined;
  shortestLeaseMs?: number;
  /** How long a read takes. */
  takesMs?(read: Read): number;
  /** Returns false to fail the read. */
  during?(read: Read): unknown;
}

export function start(script: Script = {}) {
  const clock = new VirtualClock();
  const reads: { atMs: number; scope: string; read: Read }[] = [];
  const crashes: string[] = [];
  const schedule = createSchedule({
    clock,
    // No jitter.
    random: { next: () => 0.5 },
    logger: silentLogger,
    pollMinMs,
    maxShare: script.maxShare,
    shortestLeaseMs: () => script.shortestLeaseMs ?? Infinity,
    pacing: () => script.pacing ?? {},
    async read(read) {
      const scope = typeof read.scope === 'string' ? read.scope : [...read.scope].join(' ');
      reads.push({ atMs: clock.monotonicMs(), scope, read });
      const tookMs = script.takesMs?.(read) ?? 0;
      if (tookMs > 0) await sleep(clock, tookMs);
      return (await script.during?.(read)) === false ? { ok: false } : { ok: true, tookMs };
    },
    crashed: (detail) => crashes.push(detail),
  });
  schedule.start();
  const log = (): string[] => reads.splice(0).map(({ atMs, scope }) => `${atMs} ${scope}`);
  const timesOf = (scope: string): number[] =>
    reads.filter((read) => read.scope === scope).map(({ atMs }) => atMs);
  return { clock, schedule, reads, crashes, log, timesOf };
}
