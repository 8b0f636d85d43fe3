import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { managedMachine } from '../config/live/remote.fixture.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { watchTrial, type Witness } from './watch-trial.ts';

type Machine = ReturnType<typeof managedMachine>;
const former = '# ours\nnotify:\n  secret: hunter22\n';
const change = { 'gossip.profile': 'wan' };

async function changed(values: object = change): Promise<Machine> {
  const machine = managedMachine(former);
  expect(await machine.set(values)).toEqual([]);
  return machine;
}

/** Starts, and has a power cut after some time. Returns whether the trial has failed by then. */
async function run({ start, clock }: Machine, seconds: number, reached?: Witness) {
  const { trial, config } = start();
  const watch = watchTrial(trial, config!, (one) => Promise.resolve(one === reached), clock);
  await clock.advanceAsync(seconds * 1_000);
  watch.stop();
  return (await Promise.race([watch.failed, Promise.resolve('runs')])) === 'restart';
}

it('undoes all changes before a restart after two minutes, and reports that for a day', async () => {
  const machine = await changed();
  await machine.set({ 'gossip.join': 'hub.test' });
  expect(await run(machine, 119)).toBe(false);
  expect(await run(machine, 120)).toBe(true);
  const { trial, config } = machine.start();
  expect([config?.gossip.profile, machine.text()]).toEqual(['lan', former]);
  expect(renderText(trial.takeReport()!, createTranslator('en'), 0)).toBe(
    'the change of gossip.profile, gossip.join by alice@ops was undone. The site did not reach its pool within 120 s.',
  );
  expect(machine.start().trial.takeReport()).toBeUndefined();
  expect(readFileSync(dataPath(machine.dataDir, 'trial.json'), 'utf8')).not.toContain('hunter22');
  await machine.clock.advanceAsync(86_400_000);
  expect(trial.report).toBeUndefined();
});

it('keeps a change for good once the pool was reached', async () => {
  const machine = await changed();
  expect([await run(machine, 2, 'pool'), await run(machine, 200)]).toEqual([false, false]);
  expect(machine.start().config?.gossip.profile).toBe('wan');
});

it('demands a manager after a change of the relays', async () => {
  const relays = { 'peers.relayThrough': ['hub'] };
  expect(await run(await changed(relays), 120, 'pool')).toBe(true);
  expect(await run(await changed(relays), 120, 'manager')).toBe(false);
});

it('tries another level, too', async () => {
  const machine = await changed({ compatibility: '0.4.0' });
  expect(await run(machine, 120)).toBe(true);
  expect(machine.start().config?.compatibility).toBe(machine.config?.compatibility);
});

it('undoes a change with which the daemon keeps crashing', async () => {
  const { start } = await changed();
  const profiles = Array.from({ length: 4 }, () => start().config?.gossip.profile);
  expect(profiles).toEqual(['wan', 'wan', 'wan', 'lan']);
});

it('keeps rules that were changed meanwhile', async () => {
  const machine = await changed();
  await machine.set({ 'guard.count': 7 });
  await run(machine, 120);
  expect(machine.start().config).toMatchObject({ gossip: { profile: 'lan' }, guard: { count: 7 } });
});

it('ends when somebody at the machine changes its settings', async () => {
  const machine = await changed();
  await machine.set({ 'pool.closed': true }, 'local');
  expect(await run(machine, 120)).toBe(false);
});

it('is not affected by a second daemon in the same directory', async () => {
  const machine = await changed();
  const held = holdDataDir(machine.dataDir, 0);
  onTestFinished(() => held.release());
  expect(await run(machine, 120)).toBe(false);
});

it('starts with the former settings even if it cannot write them', async () => {
  const machine = await changed();
  await run(machine, 120);
  const obstacle = `${machine.file}.previous`;
  rmSync(obstacle);
  mkdirSync(obstacle);
  expect(machine.start().config?.gossip.profile).toBe('lan');
  expect(machine.text()).toContain('wan');
  rmSync(obstacle, { recursive: true });
  machine.start();
  expect(machine.text()).toBe(former);
});
