// Measures what a program with several processes costs: itself and all its children, except for some of them.

import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { processorMs } from './process-load.ts';
import { round } from './statistics.ts';

/** Returns how many cores a tree of processes uses over `seconds`, without the processes in `except`. */
export async function treeCores(
  root: number,
  seconds: number,
  signal: AbortSignal,
  except: readonly number[] = [],
): Promise<number> {
  const before = spent(root, except);
  const startMs = performance.now();
  await wait(seconds * 1000, undefined, { signal });
  const after = spent(root, except);
  let cpuMs = 0;
  // A process that started meanwhile counts from its start. One that ended does not count.
  for (const [pid, ms] of after) cpuMs += ms - (before.get(pid) ?? 0);
  return round(cpuMs / (performance.now() - startMs), 4);
}

/** Returns the processes of the server that a script of `test/interop/servers` runs on this port. */
export function serverPids(port: number): readonly number[] {
  const children = childrenByParent();
  const script = children
    .get(process.pid)
    ?.find((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`.sh\0${port}\0`));
  const pids = script === undefined ? undefined : children.get(script);
  if (pids === undefined) throw new Error(`no script runs a server on port ${port}`);
  return pids;
}

/** Kills a process and all its children, also those that would outlive it. */
export function killTree(root: number): void {
  for (const pid of spent(root).keys()) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It ended in the meantime.
    }
  }
}

/** Returns the processor time so far of each process of a tree, in milliseconds. */
export function spent(root: number, except: readonly number[] = []): ReadonlyMap<number, number> {
  const children = childrenByParent();
  const found = new Map<number, number>();
  const visit = (pid: number): void => {
    if (except.includes(pid)) return;
    try {
      found.set(pid, processorMs(pid));
    } catch {
      // It ended in the meantime.
      return;
    }
    for (const child of children.get(pid) ?? []) visit(child);
  };
  visit(root);
  return found;
}

function childrenByParent(): ReadonlyMap<number, readonly number[]> {
  const children = new Map<number, number[]>();
  for (const name of readdirSync('/proc')) {
    const pid = Number(name);
    if (!Number.isInteger(pid)) continue;
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      const parent = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
      children.set(parent, [...(children.get(parent) ?? []), pid]);
    } catch {
      // It ended in the meantime.
    }
  }
  return children;
}
