import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { thisMachine } from '../config/machine.ts';
import { systemClock, type Clock } from '../support/clock.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { retryMs, runDaemon } from './run-daemon.ts';
import type { Phase } from './systemd-notifier.ts';
import { openTrial } from './watch-trial.ts';

const working = 'rpc: { bind: "127.0.0.1:0" }\n';
/** Reserved for documentation, so no machine can listen on it. */
const late = 'rpc: { bind: "203.0.113.77:0" }\n';

function startWithoutAddress({ isService = true, isOnTrial = false } = {}) {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-'));
  const file = join(dataDir, 'settings.yaml');
  writeFileSync(file, late);
  const input = {
    flags: {
      config: file,
      'data-dir': dataDir,
      'bind-addr': '127.0.0.1:0',
      'registry-kind': 'none',
      'cluster-name': 'ops',
    },
    environment: {},
    readFile: (name: string) => readFileSync(name, 'utf8'),
    machine: thisMachine({}),
  };
  const phases: Phase[] = [];
  let pauses = 0;
  const clock: Clock = {
    ...systemClock,
    after(delayMs, run) {
      const isPause = delayMs === retryMs && phases.at(-1) === 'waiting';
      if (isPause) pauses++;
      return systemClock.after(isPause ? 10 : delayMs, run);
    },
  };
  const loaded = loadChecked(input);
  const change = { by: 'alice@hub', keys: ['rpc.bind'], former: working, candidate: late };
  if (isOnTrial) openTrial(input, loaded, clock).change.begin(change);
  const interrupt = new AbortController();
  const ended = runDaemon({
    config: configOf(loaded),
    loaded,
    input,
    version: '0.4.0',
    clock,
    interrupt: interrupt.signal,
    logOutput: { write: () => undefined },
    systemd: isService ? { enter: (phase) => void phases.push(phase) } : undefined,
  });
  const stop = () => {
    interrupt.abort();
    return ended;
  };
  onTestFinished(async () => {
    await Promise.allSettled([stop()]);
    rmSync(dataDir, { recursive: true });
  });
  return { dataDir, file, phases, pauses: () => pauses, ended, stop };
}

it('ends without its address, unless it is a service', async () => {
  const { ended } = startWithoutAddress({ isService: false });
  await expect(ended).rejects.toMatchObject({ code: 'listen.not-ours', exitCode: 71 });
});

it('waits for its address without further starts, until it is stopped', async () => {
  const { phases, pauses, stop } = startWithoutAddress();
  await expect.poll(pauses).toBeGreaterThan(3);
  expect(await stop()).toBe(0);
  expect(phases).toEqual(['starting', 'waiting']);
});

it('starts with corrected settings, and reports a restart and the stop', async () => {
  const { dataDir, file, phases, stop } = startWithoutAddress();
  await expect.poll(() => phases).toContain('waiting');
  writeFileSync(file, working);
  await expect.poll(() => phases).toContain('ready');
  phases.length = 0;
  const client = await connectControl(controlAddress(dataDir), { version: '0.4.0' });
  await client.call('restart', {}).finally(() => client.close());
  await expect.poll(() => phases).toContain('ready');
  await stop();
  expect(phases).toEqual(['restarting', 'starting', 'ready', 'stopping']);
});

it('undoes a change on trial instead of waiting for its address', async () => {
  const { file, phases } = startWithoutAddress({ isOnTrial: true });
  await expect.poll(() => phases).toEqual(['starting', 'starting', 'ready']);
  expect(readFileSync(file, 'utf8')).toBe(working);
});
