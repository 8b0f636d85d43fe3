// Benchmark: the headline figures within ten minutes, each beside a limit from the same run. Every step is a process of
// its own, so that one that fails or hangs takes neither the figures nor the time of the others.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { benchRegistryKind, chosenParts, type BenchContext, type Figure } from '../bench.ts';
import { release } from '../release.ts';
import type { Order } from './step-process.ts';
import { steps, type StepEntry } from './steps.ts';

/** Counts from the start of this process, and leaves time to clean up within the ten minutes. */
const endMs = 580_000;
const cleanUpMs = 10_000;

/** Runs the benchmark, or the steps that are given as its parts. */
export async function runHeadline(context: BenchContext): Promise<object> {
  const { signal, say } = context;
  const parts = chosenParts(context, Object.keys(steps));
  const chosen = Object.entries(steps).filter(([name]) => parts.includes(name));
  const measured = new Map<string, readonly Figure[]>();
  const leftOut: string[] = [];
  const failures: string[] = [];

  const run = async (name: string, step: StepEntry, onWaiting?: () => void): Promise<void> => {
    const startMs = performance.now();
    try {
      signal.throwIfAborted();
      const reason = step.unavailable?.();
      if (reason !== undefined) {
        leftOut.push(`${name} (${reason})`);
        say(`LEFT OUT: ${name} (${reason})`);
        return;
      }
      // Built here, because steps that run together would build it at the same time.
      if (step.needsRelease === true) release.program();
      measured.set(name, await inProcess(name, step.limitSeconds * 1000, context, onWaiting));
      say(`${name} took ${Math.round((performance.now() - startMs) / 1000)} s`);
    } catch (error) {
      if (signal.aborted) return;
      const failure = `${name} (${(error as Error).message})`;
      failures.push(failure);
      say(`FAILED: ${failure}`);
    }
  };

  const running: Promise<void>[] = [];
  const those = (runs: StepEntry['runs']) => chosen.filter(([, step]) => step.runs === runs);
  for (const [name, step] of those('first')) {
    await new Promise<void>((resolve) => void running.push(run(name, step, resolve).then(resolve)));
  }
  await Promise.all([...running, ...those('together').map(([name, step]) => run(name, step))]);
  for (const [name, step] of those('alone')) await run(name, step);
  signal.throwIfAborted();
  const figures = parts.flatMap((name) => measured.get(name) ?? []);
  return { registry: benchRegistryKind(), figures, leftOut, failures };
}

/** Runs a step, and ends every process that it leaves behind. Rejects if the step gives no figures. */
async function inProcess(
  name: string,
  limitMs: number,
  { quick, nodeFlags, signal }: BenchContext,
  onWaiting?: () => void,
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
  child.on('message', (message: 'waiting' | readonly Figure[]) => {
    if (message === 'waiting') onWaiting?.();
    else figures = message;
  });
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
