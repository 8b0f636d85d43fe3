// Measures what a process costs, with the figures of the system.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { round } from './statistics.ts';

/**
 * `proc(5)` counts in ticks of `USER_HZ`, which is 100 per second on every Linux that Node runs
 * on.
 */
const tickMs = 10;
const sampleMs = 500;

export interface ProcessLoad {
  readonly seconds: number;
  /** Part of one core, all threads together. */
  readonly cores: number;
  /** How often a thread that slept was woken, per second: the voluntary context switches of all threads. */
  readonly wakeUps: number;
  /** Resident memory, megabytes: the mean over the window, and its highest. */
  readonly rssMb: number;
  readonly rssWorstMb: number;
  /** The part that only this process uses (without the mapped program file). */
  readonly anonymousMb: number;
  /** What the file system has to write, in whole pages. */
  readonly diskKbPerMinute: number;
}

/** Returns the processor time of a process so far, in milliseconds. Throws if it has ended. */
export function processorMs(pid: number): number {
  const stat = readProc(pid, 'stat');
  // The name, in brackets, may contain anything. The field after it is `state`.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) * tickMs;
}

/** Returns the processor time of each party for one instance, in milliseconds. It means something even on a busy machine. */
export function perInstance<Party extends string>(
  instances: number,
  totalMs: Record<Party, number>,
): Record<Party, number> {
  const each = Object.entries<number>(totalMs).map(([party, ms]) => [
    party,
    round(ms / instances, 3),
  ]);
  return Object.fromEntries(each) as Record<Party, number>;
}

/** Returns the memory of a process in megabytes: now, and the highest so far. */
export function memoryMb(pid: number): {
  readonly rss: number;
  readonly peak: number;
  readonly anonymous: number;
} {
  const status = readProc(pid, 'status');
  const field = (name: string): number => {
    const found = new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(status);
    return Number(found?.[1] ?? Number.NaN) / 1024;
  };
  return { rss: field('VmRSS'), peak: field('VmHWM'), anonymous: field('RssAnon') };
}

/** Watches a process for `seconds`. Rejects if `signal` aborts or the process ends. */
export async function processLoad(
  pid: number,
  seconds: number,
  signal: AbortSignal,
): Promise<ProcessLoad> {
  const startMs = performance.now();
  const startCpuMs = processorMs(pid);
  const before = threadsOf(pid);
  const startDiskKb = diskKb(pid);
  const rss: number[] = [];
  while (performance.now() - startMs < seconds * 1000) {
    await wait(Math.min(sampleMs, seconds * 1000), undefined, { signal });
    rss.push(memoryMb(pid).rss);
  }
  const elapsedMs = performance.now() - startMs;
  const after = [...threadsOf(pid)];
  const grown = (figure: keyof ThreadLoad): number =>
    after.reduce((sum, [id, now]) => sum + now[figure] - (before.get(id)?.[figure] ?? 0), 0);
  // Only the coarse figure includes threads that have ended. It is up to two ticks too high.
  const cpuMs = Math.max(grown('runMs'), processorMs(pid) - startCpuMs - 2 * tickMs);
  return {
    seconds: round(elapsedMs / 1000),
    cores: round(cpuMs / elapsedMs, 5),
    wakeUps: round(grown('sleeps') / (elapsedMs / 1000)),
    rssMb: round(rss.reduce((sum, value) => sum + value, 0) / rss.length),
    rssWorstMb: round(Math.max(...rss)),
    anonymousMb: round(memoryMb(pid).anonymous),
    diskKbPerMinute: round((diskKb(pid) - startDiskKb) / (elapsedMs / 60_000)),
  };
}

export function diskKb(pid: number): number {
  return Number(/^write_bytes: (\d+)/m.exec(readProc(pid, 'io'))?.[1]) / 1024;
}

interface ThreadLoad {
  readonly runMs: number;
  readonly sleeps: number;
}

/** Returns the figures of each thread so far, by its id. The scheduler counts time in nanoseconds. */
function threadsOf(pid: number): Map<string, ThreadLoad> {
  const threads = new Map<string, ThreadLoad>();
  for (const id of readdirSync(`/proc/${pid}/task`)) {
    try {
      const [runNs] = readProc(pid, `task/${id}/schedstat`).split(' ');
      const status = readProc(pid, `task/${id}/status`);
      const [, sleeps] = /^voluntary_ctxt_switches:\s+(\d+)/m.exec(status) ?? [];
      threads.set(id, { runMs: Number(runNs) / 1e6, sleeps: Number(sleeps) });
    } catch (error) {
      const hasEnded = !existsSync(`/proc/${pid}/task/${id}`);
      if (!hasEnded) throw error;
    }
  }
  return threads;
}

function readProc(pid: number, file: string): string {
  if (process.platform !== 'linux') {
    throw new Error('this bench reads what a process costs from /proc, and so needs Linux');
  }
  return readFileSync(`/proc/${pid}/${file}`, 'utf8');
}
