// Benchmark: the headline figures within ten minutes, each beside a limit from the same run. Every step is a process of
// its own, so that one that fails or hangs takes neither the figures nor the time of the others.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { benchRegistryKind, chosenParts, type BenchContext, type Figure } from '../bench.ts';
import type { Order } from './step-process.ts';
import { steps } from './steps.ts';

/** Counts from the start of this process, and leaves time to clean up within the ten minutes. */
const endMs = 580_000;
const cleanUpMs = 10_000;

/** Runs the benchmark, or the steps that are given as its parts. */
export async function runHeadline(context: BenchContext): Promise<object> {
  const { signal, say } = context;
  const parts = chosenParts(context, Object.keys(steps));
  const chosen = Object.entries(steps).filter(([name]) => parts.includes(name));
  const leftOut: string[] = [];
  const failures: string[] = [];

  const run = async ([name, step]: (typeof chosen)[number]): Promise<readonly Figure[]> => {
    signal.throwIfAborted();
    const startMs = performance.now();
    try {
      const reason = step.unavailable?.();
      if (reason !== undefined) {
        leftOut.push(`${name} (${reason})`);
        say(`LEFT OUT: ${name} (${reason})`);
        return [];
      }
      const figures = await inProcess(name, step.limitSeconds * 1000, context);
      say(`${name} took ${Math.round((performance.now() - startMs) / 1000)} s`);
      if (figures.length === 0) leftOut.push(`${name} (it can measure nothing here)`);
      return figures;
    } catch (error) {
      const failure = `${name} (${(error as Error).message})`;
      failures.push(failure);
      say(`FAILED: ${failure}`);
      return [];
    }
  };

  const figures = await Promise.all(chosen.filter(([, step]) => step.onlyWaits).map(run));
  for (const entry of chosen.filter(([, step]) => !step.onlyWaits)) figures.push(await run(entry));
  signal.throwIfAborted();
  return { registry: benchRegistryKind(), figures: figures.flat(), leftOut, failures };
}

/** Runs a step, and ends every process that it leaves behind. Rejects if the step gives no figures. */
async function inProcess(
  name: string,
  limitMs: number,
  { quick, nodeFlags, signal }: BenchContext,
): Promise<readonly Figure[]> {
  const allowedMs = Math.floor(Math.min(limitMs, endMs - performance.now()));
  if (allowedMs <= 0) throw new Error('the ten minutes were over');
  const order: Order = { name, quick, nodeFlags, cleanUpMs };
  const child = fork(new URL('./step-process.ts', import.meta.url), [JSON.stringify(order)], {
    detached: true,
    // Unlike JSON, this keeps NaN.
    serialization: 'advanced',
    stdio: ['ignore', process.stderr, 'inherit', 'ipc'],
  });
  const killAll = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The group is empty.
    }
  };
  const stop = (): void => void child.kill('SIGTERM');
  const timers = [setTimeout(stop, allowedMs), setTimeout(killAll, allowedMs + cleanUpMs + 2_000)];
  signal.addEventListener('abort', stop);
  let figures: readonly Figure[] | undefined;
  child.once('message', (message) => (figures = message as readonly Figure[]));
  try {
    await once(child, 'close');
  } finally {
    for (const timer of timers) clearTimeout(timer);
    signal.removeEventListener('abort', stop);
    killAll();
  }
  if (figures !== undefined) return figures;
  const seconds = Math.round(allowedMs / 1000);
  throw new Error(child.killed ? `stopped; it had ${seconds} s` : 'its error is printed above');
}
