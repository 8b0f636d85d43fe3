import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { thisMachine } from '../config/machine.ts';
import { silentLogger } from '../support/logger.ts';
import { systemRandom } from '../support/random.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { configOf, loadChecked } from '../app/load-checked.ts';
import type { StartContext } from '../app/start-context.ts';
import { SecondDaemon } from './second-daemon.ts';

it('starts a daemon again that no longer answers, but waits for a slow start', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-'));
  const program = join(dataDir, 'idle.js');
  writeFileSync(program, 'process.stdin.resume();');
  const { argv } = process;
  process.argv = [process.execPath, program];
  const flags = { 'data-dir': dataDir };
  const input = { flags, environment: {}, readFile: () => '', machine: thisMachine({}) };
  const clock = new VirtualClock();
  const context: Partial<StartContext> = {
    config: configOf(loadChecked(input)),
    clock,
    random: systemRandom,
    loggerOf: () => silentLogger,
  };
  const runs: ChildProcess[] = [];
  const second = new SecondDaemon(context as StartContext, 'new', '', (run) => runs.push(run));
  onTestFinished(async () => {
    await second.stop();
    process.argv = argv;
    rmSync(dataDir, { recursive: true });
  });

  const ask = vi.spyOn(second, 'ask').mockRejectedValue(new Error('no answer'));
  await clock.advanceAsync(600_000);
  ask.mockResolvedValueOnce({});
  await clock.advanceAsync(110_000);
  expect(runs[0]?.killed).toBe(false);
  await clock.advanceAsync(20_000);
  await expect.poll(() => runs.map(({ signalCode }) => signalCode)).toEqual(['SIGKILL', null]);
});
