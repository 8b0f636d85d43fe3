// Gives a soak the lifetime of its test.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Run } from './pool.ts';

/** Its logs are kept after a failure, or in `SOAK_LOGS`. */
export async function beginTestRun(): Promise<Run> {
  const logs = process.env.SOAK_LOGS ?? (await mkdtemp(join(tmpdir(), 'soak-logs-')));
  const stack = new AsyncDisposableStack();
  onTestFinished(async ({ task }) => {
    await stack.disposeAsync();
    const keeps = process.env.SOAK_LOGS !== undefined || task.result?.state === 'fail';
    if (keeps) process.stdout.write(`The logs are in ${logs}.\n`);
    else await rm(logs, { recursive: true, force: true });
  }, 120_000);
  return { stack, logs };
}
