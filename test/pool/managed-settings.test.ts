// A manager changes the settings of a real daemon that was started with flags only.

import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { editedText } from '../../daemon/config/live/edit.ts';
import { readJson } from '../../daemon/store/data-dir/json.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../proto/control/client.ts';
import { startSharedClock, type TestClock } from '../support/clock/shared-clock.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

const limitMs = 90_000;
const folder = mkdtempSync(join(tmpdir(), 'syncer-'));
let clock: TestClock;
let registry: TestRegistry;
let ops: TestDaemon;
let lab: TestDaemon;
let own: ControlClient;
let remote: ControlClient;
let nowhere: string;

async function start(cluster: string): Promise<TestDaemon> {
  const dataDir = join(folder, cluster);
  const settings = {
    'registry.addresses': `http://127.0.0.1:${await freePort()}`,
    'rpc.bind': `127.0.0.1:${await freePort()}`,
  };
  mkdirSync(dataDir);
  writeFileSync(join(dataDir, 'settings.yaml'), JSON.stringify(settings));
  const isLeftOut = (word = ''): boolean => word === '--rpc-addr' || word === '--sc-addr';
  return startDaemon({
    cluster,
    dataDir,
    clock,
    registries: [],
    gossipPort: await freePort(),
    wrap: (words) => words.filter((word, at) => !isLeftOut(word) && !isLeftOut(words[at - 1])),
  });
}

const changesOf = (values: object) =>
  Object.entries(values).map(([key, value]) => ({ key, valueJson: JSON.stringify(value) }));
const settings = () => poll(() => remote.call('getConfig', {}), limitMs, 250);
const entry = async (key: string) => (await settings()).entries.find((one) => one.key === key);
const conditions = async () =>
  (await remote.call('getState', {})).summary?.conditions.map(({ code }) => code);

const isOnTrial = () => existsSync(join(lab.dataDir, 'trial.json'));

async function set(values: object): Promise<void> {
  const request = { expectedVersion: (await settings()).version, changes: changesOf(values) };
  expect((await remote.call('applyConfig', request)).problems).toEqual([]);
}

function logged(text: RegExp) {
  const from = lab.log.length;
  return poll(() => lab.log.slice(from).find(({ msg }) => text.test(msg)), 2 * limitMs);
}

async function restart(): Promise<void> {
  await Promise.all([logged(/^ready$/), remote.call('restart', {})]);
}

async function lastUndo(): Promise<string> {
  await settings();
  expect(await conditions()).toContain('config-undone');
  const { out } = await askSyncer(lab.dataDir, ['activity']);
  return out.replaceAll(/\s+/g, ' ');
}

async function occupy(port: number): Promise<void> {
  const other = createServer().listen(port, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
}

beforeAll(async () => {
  clock = await startSharedClock();
  nowhere = `127.0.0.1:${await freePort()}`;
  [registry, ops, lab] = await Promise.all([startRegistry('lab'), start('ops'), start('lab')]);
  const invited = await askSyncer(ops.dataDir, ['invite', '--json']);
  const { code } = JSON.parse(invited.out) as { code: string };
  await Promise.all([logged(/^ready$/), askSyncer(lab.dataDir, ['join', code])]);
  await askSyncer(lab.dataDir, ['managers', 'allow', 'ops', '--role', 'admin', '--yes']);
  own = await connectControl(controlAddress(ops.dataDir), { version: 'test' });
  remote = own.at({ site: 'lab' });
  await settings();
}, 3 * limitMs);

afterAll(async () => {
  await Promise.all([ops.stop(), lab.stop(), registry.close()]);
  own.close();
  clock.close();
  rmSync(folder, { recursive: true });
});

it('locks what only the machine may change, in every request', async () => {
  expect(await entry('cluster.etcdBinary')).toMatchObject({ locked: true, localOnly: 'program' });
  expect(await entry('gossip.bind')).toMatchObject({ locked: true, source: '--bind-addr' });
  const changes = changesOf({ 'registry.tls.ca': join(folder, 'ca.pem') });
  const move = { from: '', to: '', registry: registry.url, kind: '', settings: [], dryRun: true };
  const refused = { code: 'config.local-only' };
  expect((await remote.call('validateConfig', { changes })).problems).toMatchObject([refused]);
  await expect(remote.call('testWebhooks', { changes })).rejects.toMatchObject(refused);
  for (const more of [{ settings: changes }, { kind: join(folder, 'driver.mjs') }]) {
    await expect(remote.call('startMove', { ...move, ...more })).rejects.toMatchObject(refused);
  }
  expect((await remote.call('startMove', move)).move?.to).toBe('lab-2');
});

it(
  'tries new addresses first, and corrects that of the registry while the site is paused',
  async () => {
    const check = async (address: string, member: string) => {
      const changes = changesOf({ 'registry.addresses': address, 'gossip.join': member });
      const { trial } = await remote.call('validateConfig', { changes, withChecks: true });
      return trial?.checks.map(({ result }) => result);
    };
    expect(await check(nowhere, nowhere)).toEqual(['failed', 'failed']);
    expect(await check(registry.url, ops.gossip)).toEqual(['ok', 'open']);
    expect(await conditions()).toContain('registry-unreachable');
    await remote.call('pause', { cluster: '' });
    const setAt = (assignment: string) =>
      askSyncer(ops.dataDir, ['config', 'set', '--at', 'lab', assignment]);
    expect((await setAt('cluster.etcdBinary=other')).code).toBe(77);
    const wrong = await setAt(`registry.addresses=${nowhere}`);
    expect([wrong.code, wrong.out]).toEqual([1, expect.stringContaining('The syncer cannot use')]);
    const right = await setAt(`registry.addresses=${registry.url}`);
    expect([right.code, right.out]).toEqual([
      0,
      expect.stringContaining('is rolled back automatically'),
    ]);
    await restart();
    await expect
      .poll(
        async () =>
          (await conditions())?.filter((code) => /^(registry|config)-|duplicate/.test(code)),
        { timeout: limitMs },
      )
      .toEqual([]);
    expect(await remote.call('accept', { dryRun: false })).toMatchObject({
      site: '',
      registry: '',
    });
    // Until it has passed its trial, the next change that fails would take this one back too.
    await expect
      .poll(() => readJson(lab.dataDir, 'trial.json')?.texts, { timeout: limitMs })
      .toBeUndefined();
  },
  3 * limitMs,
);

it(
  'undoes a change with which the daemon cannot start',
  async () => {
    const port = await freePort();
    await set({ 'rpc.bind': `127.0.0.1:${port}` });
    await occupy(port);
    const { code, out } = await askSyncer(ops.dataDir, ['restart', '--at', 'lab']);
    expect([code, out]).toEqual([78, expect.stringMatching(/could\s+not\s+start\s+with\s+it/)]);
    expect(await lastUndo()).toContain('could not start with it');
    expect((await entry('rpc.bind'))?.valueJson).toBe(JSON.stringify(lab.rpc));
    expect((await entry('registry.addresses'))?.valueJson).toContain(registry.url);
  },
  3 * limitMs,
);

it(
  'refuses at the machine a port that is in use, also in a file that a person has edited',
  async () => {
    const port = await freePort();
    await occupy(port);
    const assignment = `metrics.bind=127.0.0.1:${port}`;
    for (const more of ['--yes', '--dry-run']) {
      const { code, out } = await askSyncer(lab.dataDir, [
        'config',
        'set',
        assignment,
        more,
        '--json',
      ]);
      expect([code, out]).toEqual([78, expect.stringContaining('listen.in-use')]);
    }
    const file = join(lab.dataDir, 'settings.yaml');
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, editedText(text, [{ key: 'metrics.bind', value: `127.0.0.1:${port}` }]));
    await expect.poll(conditions, { timeout: limitMs }).toContain('config-mistake');
    writeFileSync(file, text);
    await expect.poll(conditions, { timeout: limitMs }).not.toContain('config-mistake');
  },
  3 * limitMs,
);

it.each([
  ['a manager', () => [ops.dataDir, '--at', 'lab']],
  ['the machine', () => [lab.dataDir]],
])(
  'undoes a registry address from %s at which nothing answers',
  async (_who, place) => {
    const [dataDir = '', ...at] = place();
    await expect.poll(conditions, { timeout: limitMs }).not.toContain('registry-starting');
    await askSyncer(dataDir, ['config', 'set', `registry.addresses=${nowhere}`, '--yes', ...at]);
    expect(await conditions()).not.toContain('config-undone');
    await restart();
    await clock.fastForward(logged(/^stopping: restart/), 120_000);
    await poll(async () => (await conditions())?.find((code) => code === 'config-undone'), limitMs);
    expect(await lastUndo()).toContain('still does not read its registry');
    expect((await entry('registry.addresses'))?.valueJson).toContain(registry.url);
    await remote.call('dismissTrial', {});
    await expect.poll(conditions).not.toContain('config-undone');
  },
  4 * limitMs,
);

it(
  'keeps a change although all other sites fail meanwhile',
  { tags: 'posix', timeout: 4 * limitMs },
  async () => {
    await set({ 'registry.maxReadShare': 0.5 });
    ops.signal('SIGSTOP');
    await Promise.all([logged(/^ready$/), askSyncer(lab.dataDir, ['restart'])]);
    await expect.poll(isOnTrial, { timeout: limitMs }).toBe(false);
    ops.signal('SIGCONT');
    expect((await entry('registry.maxReadShare'))?.valueJson).toBe('0.5');
  },
);

it(
  'keeps a new address once the manager has called back',
  async () => {
    const address = `127.0.0.1:${await freePort()}`;
    await set({ 'rpc.bind': address });
    await restart();
    await expect.poll(isOnTrial, { timeout: limitMs }).toBe(false);
    expect((await entry('rpc.bind'))?.valueJson).toBe(JSON.stringify(address));
  },
  3 * limitMs,
);

it(
  'keeps trying if a restart fails for another reason',
  async () => {
    const key = join(lab.dataDir, 'pool.key');
    await settings();
    renameSync(key, `${key}.aside`);
    await Promise.all([logged(/keeps trying/), remote.call('restart', {})]);
    renameSync(`${key}.aside`, key);
    await clock.fastForward(logged(/^ready$/), 9_000);
    await settings();
    expect(await conditions()).not.toContain('config-mistake');
  },
  3 * limitMs,
);
