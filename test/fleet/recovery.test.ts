// A new machine takes the place of a lost workstation with its recovery file, among real daemons.

import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isHeld } from '../../daemon/config/data-dir-lock.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { syncFindings } from '../e2e/sites.ts';
import { startApplications } from '../support/application.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { startDaemon, type DaemonOptions } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { releasedProgram } from '../support/released-program.ts';
import { askSyncer, runSyncer } from '../support/run-syncer.ts';

const passphrase = { SYNCER_KEY_PASSPHRASE: 'correct horse' };
const eventually = <Value>(read: () => Promise<Value>) =>
  expect.poll(read, { timeout: 60_000, interval: 250 });

interface Machine {
  readonly dataDir: string;
}

async function json({ dataDir }: Machine, line: string, variables = passphrase) {
  // It starts a daemon of its own program.
  const run = line.startsWith('setup') ? runSyncer : askSyncer;
  const { code, out, error } = await run(dataDir, [...line.split(' '), '--json'], variables);
  return { exit: code, ...JSON.parse(out || '{}'), ...(code === 0 ? {} : { said: error }) };
}
const done = (machine: Machine, line: string) =>
  eventually(() => json(machine, line)).toMatchObject({ exit: 0 });

async function ask(machine: Machine, method: 'getState' | 'getUpgrade'): Promise<any> {
  const client = await connectControl(controlAddress(machine.dataDir), { version: 'test' });
  return client.call(method, {}).finally(() => client.close());
}
const poolOf = async (machine: Machine) => (await ask(machine, 'getState')).pool;
const usualNotes = ['workstation-connected', 'no-peers'];
const conditionsOf = async (machine: Machine, ...expected: string[]): Promise<string[]> =>
  (await ask(machine, 'getState')).summary.conditions
    .map(({ code }: any) => code)
    .filter((code: string) => ![...usualNotes, ...expected].includes(code));
const roleAt = async (manager: Machine, site: string) => {
  const client = await connectControl(controlAddress(manager.dataDir), { version: 'test' });
  const answer = client.at({ site }).call('whoAmI', {});
  return JSON.stringify(await answer.finally(() => client.close()));
};

/** The workstation `ops` has saved its file before the first machine was added. */
async function startPool({ hasRegistry = false } = {}) {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-recovery-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const at = (name: string): string => path.join(folder, name);
  await writeFile(at('settings.yaml'), JSON.stringify({ canary: { everySeconds: 0 } }));

  async function startSite(cluster: string, more: Partial<DaemonOptions> = {}) {
    const registry = await startRegistry('lab');
    onTestFinished(() => registry.close());
    const applications = startApplications(registry.url);
    onTestFinished(() => applications.stop());
    const options = {
      cluster,
      registries: [registry.url],
      dataDir: at(cluster),
      gossipPort: await freePort(),
      rpcPort: await freePort(),
      env: { UPGRADE_KEYS: at('keys'), SYNCER_POOL_CLOSED_BY_DEFAULT: 'true' },
      ...more,
      flags: ['--config', at('settings.yaml'), ...(more.flags ?? [])],
    };
    const start = async () => {
      const daemon = await startDaemon(options);
      onTestFinished(() => void daemon.stop('SIGKILL'));
      return daemon;
    };
    return { ...(await start()), start, registry, applications };
  }

  const withoutRegistry = (command: readonly string[]) =>
    command.toSpliced(command.indexOf('--sc-addr'), 2, '--registry-kind', 'none');
  const ops = await startSite('ops', hasRegistry ? {} : { wrap: withoutRegistry });
  const file = at('ops.recovery');
  const { publicKey } = await json(ops, `upgrade key ${at('ops.key')} --recovery ${file}`);
  await writeFile(at('keys'), `${publicKey}\n`, { mode: 0o644 });

  /** Nobody can dial an edge, because it announces a port at which nothing listens. */
  async function add(
    name: string,
    invite: string,
    { isEdge = false, role = 'admin', program = undefined as string | undefined } = {},
  ) {
    const flags = isEdge ? ['--rpc-advertise-addr', `127.0.0.1:${await freePort()}`] : [];
    const site = await startSite(name, { flags, ...(program && { program, env: {} }) });
    await site.applications.instance(await site.applications.service({ serviceName: name }));
    await json(site, `join ${(await json(ops, invite)).code}`);
    await done(site, `managers allow ops --role ${role} --yes`);
    await done(ops, `version --at ${name}`);
    return site;
  }

  let heirs = 0;
  async function newMachine(rpc?: string) {
    const machine = { dataDir: at(`heir-${++heirs}`) };
    onTestFinished(async () => {
      await askSyncer(machine.dataDir, ['stop']);
      await poll(async () => !isHeld(machine.dataDir) || undefined, 30_000, 100);
    });
    const ports = `--bind-addr 127.0.0.1:${await freePort()} --rpc-addr ${rpc ?? `127.0.0.1:${await freePort()}`}`;
    const recover = (words: string, from = file, variables = passphrase) =>
      json(machine, `setup --recover ${from} ${ports} --wait 60s ${words}`.trim(), variables);
    return { ...machine, recover };
  }
  return { at, ops, file, publicKey, startSite, add, newMachine };
}

it('replaces a destroyed workstation through a limited hub, also for a site that was off', async () => {
  const { at, ops, file, publicKey, startSite, add, newMachine } = await startPool();
  const hub = await add('hub', 'invite --limited');
  const lab = await add('lab', 'invite --limited', { role: 'viewer' });
  expect(await readFile(at('ops.key'), 'utf8')).not.toContain('recovery');
  expect(await conditionsOf(ops)).not.toContain('no-recovery-file');
  await eventually(() => syncFindings([hub, lab])).toEqual([]);
  await ops.stop('SIGKILL');
  await lab.stop();

  const heir = await newMachine();
  const via = `--via ${hub.rpc}`;
  const wrong = { SYNCER_KEY_PASSPHRASE: 'wrong horse' };
  expect((await heir.recover(via, file, wrong)).said).toContain('upgrade.passphrase');
  expect((await heir.recover(via, at('ops.key'))).said).toContain('recovery.no-file');
  const stranger = await startSite('stranger');
  expect((await heir.recover(`--via ${stranger.rpc} --yes`)).said).toContain('recovery.refused');
  expect(await heir.recover(`${via} --dry-run --yes`)).toMatchObject({
    exit: 0,
    outcome: 'declined',
  });
  expect(await heir.recover(via)).toMatchObject({
    exit: 1,
    takeover: { lost: 'ops', invited: [{ name: 'hub' }, { name: 'lab' }], expelled: [] },
  });
  expect(await heir.recover(`${via} --yes`)).toMatchObject({ exit: 0, site: 'ops' });

  await lab.start();
  await eventually(() => roleAt(heir, 'hub')).toContain('administrator');
  await eventually(() => roleAt(heir, 'lab')).toContain('viewer');
  expect((await ask(hub, 'getUpgrade')).keys).toEqual([publicKey]);
  for (const machine of [heir, hub, lab]) await eventually(() => conditionsOf(machine)).toEqual([]);
  await done(stranger, `join ${(await json(heir, 'invite --limited')).code}`);
  await done(heir, 'expel stranger --yes');
  await eventually(async () => (await poolOf(hub)).expelled).toEqual(['stranger']);

  // The file works again, and the first heir is then out.
  const next = await newMachine();
  expect(await next.recover(`--via ${lab.rpc} --yes`)).toMatchObject({ exit: 0 });
  await eventually(() => roleAt(next, 'hub')).toContain('administrator');
  await expect(roleAt(heir, 'hub')).rejects.toThrow();
  expect((await poolOf(next)).expelled).toEqual(['stranger']);
  for (const { registry } of [hub, lab])
    expect(judgeHistory(await readHistory(registry.url))).toEqual(blameless);
}, 300_000);

it('names a site that died before the takeover, and tells the former workstation', async () => {
  const { ops, startSite, add, newMachine } = await startPool();
  const hub = await add('hub', 'invite --limited');
  const dead = await add('dead', 'invite --limited');
  const unmanaged = await startSite('unmanaged');
  await done(unmanaged, `join ${(await json(ops, 'invite --limited')).code}`);
  await eventually(async () => (await poolOf(hub)).sites).toContain('unmanaged');
  await dead.stop('SIGKILL');

  const heir = await newMachine();
  expect(await heir.recover(`--via ${hub.rpc} --yes`)).toMatchObject({ exit: 0 });
  await eventually(() => json(heir, 'resume --at all --yes')).toMatchObject({
    done: false,
    sites: [
      { site: 'hub', done: true },
      { site: 'dead', done: false, error: { code: 'manage.away' } },
    ],
  });
  const { out } = await askSyncer(heir.dataDir, ['sites', 'replace', 'dead', '--dry-run']);
  expect(out).toMatch(/rules of dead are not known.*registry of dead is not known/s);
  await eventually(async () => (await poolOf(ops)).expelledBy).toBe('ops');
  expect((await askSyncer(ops.dataDir, ['status'])).out).toContain('expelled');

  await done(heir, 'sites remove dead --yes');
  await done(heir, 'resume --at all --yes');
}, 300_000);

it('overrules a thief who has acted first', async () => {
  const { at, ops, publicKey, startSite, add, newMachine } = await startPool();
  const hub = await add('hub', 'invite');
  const edge = await add('edge', 'invite --limited --at hub', { isEdge: true });
  const puppet = await startSite('puppet');
  await done(puppet, `join ${(await json(ops, 'invite')).code}`);
  const { code: spare } = await json(ops, 'invite --at hub');
  await done(ops, `upgrade key ${at('thief.key')} --recovery ${at('thief.recovery')}`);
  await done(ops, `upgrade revoke ${publicKey} --at hub,edge --yes`);
  await done(ops, 'managers allow puppet --role admin --at hub --yes');
  await done(ops, 'managers allow ops --role viewer --at hub --yes');
  await done(ops, 'managers revoke ops --at edge --yes');
  await done(ops, 'expel edge --yes');
  await eventually(async () => (await poolOf(edge)).expelledBy).toBe('ops');
  await done(puppet, 'expel ops --yes');
  await done(puppet, 'expel hub --yes');
  await eventually(async () => (await poolOf(hub)).expelledBy).toBe('puppet');
  expect((await ask(hub, 'getUpgrade')).keys).toEqual([]);

  const heir = await newMachine();
  expect((await heir.recover(`--via ${hub.rpc}`)).takeover).toMatchObject({
    invited: expect.arrayContaining([{ name: 'puppet', limited: false, stays: true }]),
    expelled: [
      { name: 'edge', returns: false },
      { name: 'hub', returns: true },
    ],
    managers: ['puppet'],
  });
  expect(await heir.recover(`--via ${hub.rpc} --readmit all --yes`)).toMatchObject({ exit: 0 });
  for (const site of [hub, edge]) {
    await eventually(() => roleAt(heir, site.cluster)).toContain('administrator');
    expect((await ask(site, 'getUpgrade')).keys).toEqual([publicKey]);
  }
  await eventually(async () => (await json(puppet, 'expel ops --yes')).said).toContain(
    'recovery.heir',
  );
  await done(heir, 'expel puppet --yes');
  expect((await json(puppet, `join ${spare}`)).said).toContain('invite.revoked');
  const thief = await newMachine();
  const stolen = await thief.recover(`--via ${hub.rpc} --yes`, at('thief.recovery'));
  expect(stolen.said).toContain('recovery.refused');
  await eventually(() => syncFindings([hub, edge])).toEqual([]);

  // What somebody ends at a machine stays ended.
  await done(edge, 'managers revoke ops --yes');
  await done(edge, `upgrade revoke ${publicKey} --yes`);
  expect(await heir.recover('--yes')).toMatchObject({ exit: 0 });
  await eventually(() => roleAt(heir, 'hub')).toContain('administrator');
  await eventually(() => json(heir, 'version --at edge')).toMatchObject({ exit: 77 });
  expect((await ask(edge, 'getUpgrade')).keys).toEqual([]);
}, 300_000);

it('takes the address of the only hub, keeps its copies, and is followed by version 0.5.0', async () => {
  const { ops, add, newMachine } = await startPool({ hasRegistry: true });
  await ops.applications.instance(await ops.applications.service({ serviceName: 'ops' }));
  const edge = await add('edge', 'invite --limited', { isEdge: true });
  const old = await add('old', 'invite --limited', { isEdge: true, program: releasedProgram() });
  const sites = [ops, edge, old];
  await eventually(() => syncFindings(sites)).toEqual([]);
  await ops.stop('SIGKILL');

  const heir = await newMachine(ops.rpc);
  expect(await heir.recover(`--registry-addr ${ops.registry.url} --yes`)).toMatchObject({
    exit: 0,
    takeover: { sites: expect.arrayContaining(['edge', 'old']) },
  });
  for (const site of ['edge', 'old'])
    await eventually(() => roleAt(heir, site)).toContain('administrator');
  for (const { cluster, applications } of sites)
    await applications.instance(await applications.service({ serviceName: `later-${cluster}` }));
  await eventually(() => syncFindings(sites)).toEqual([]);
  for (const { registry } of [edge, old])
    expect(judgeHistory(await readHistory(registry.url))).toEqual(blameless);
  // An edge's instances have private addresses.
  for (const machine of [heir, edge, old])
    await eventually(() => conditionsOf(machine, 'private-copies')).toEqual([]);
}, 300_000);

it('takes over under another name through a site of version 0.5.0', async () => {
  const { at, ops, file, add, newMachine } = await startPool();
  const old = await add('old', 'invite --limited', { program: releasedProgram() });
  await ops.stop('SIGKILL');
  await copyFile(file, at('copy.txt'));

  const heir = await newMachine();
  const words = `--via ${old.rpc} --cluster-name laptop --yes`;
  expect(await heir.recover(words, at('copy.txt'))).toMatchObject({ exit: 0, site: 'laptop' });
  await eventually(() => roleAt(heir, 'old')).toContain('administrator');
  await eventually(async () => (await poolOf(old)).workstations.names).toEqual(['laptop']);
  for (const machine of [heir, old]) await eventually(() => conditionsOf(machine)).toEqual([]);
}, 300_000);
