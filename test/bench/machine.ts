// Describes the machine, because a figure without that means nothing.

import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, loadavg, release, totalmem } from 'node:os';

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGb: number;
  readonly system: string;
  readonly node: string;
  /** Load average of the last minute before the benchmark began. */
  readonly load: number;
}

export function describeMachine(): Machine {
  return {
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: availableParallelism(),
    memoryGb: Math.round(totalmem() / 2 ** 30),
    system: `${process.platform} ${release()}`,
    node: process.version,
    load: Number((loadavg()[0] ?? 0).toFixed(2)),
  };
}

/**
 * Returns a function that returns the steal time since this call, in percent of all processor time that was asked for.
 * An idle virtual machine is still slow while its host is busy. Only Linux reports that.
 */
export function watchSteal(): () => number | undefined {
  if (process.platform !== 'linux') return () => undefined;
  const before = readFileSync('/proc/stat', 'utf8');
  return () => stealPercentBetween(before, readFileSync('/proc/stat', 'utf8'));
}

/** Takes two contents of `/proc/stat`. */
export function stealPercentBetween(before: string, after: string): number {
  const [first, last] = [ticksIn(before), ticksIn(after)];
  return Math.round((100 * (last.steal - first.steal)) / Math.max(1, last.wanted - first.wanted));
}

function ticksIn(stat: string) {
  const [, user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = stat
    .split(/\s+/, 9)
    .map(Number);
  return { steal, wanted: user + nice + system + irq + softirq + steal };
}
