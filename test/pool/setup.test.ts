// `syncer setup` and the first start of a container, with real daemons around one hub.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { isHeld } from '../../daemon/config/data-dir-lock.ts';
import { startLabRegistry, type LabRegistry } from '../../daemon/lab/lab.ts';
import { startApplications } from '../support/application.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { poll } from '../support/poll.ts';
import { askSyncer, runSyncer } from '../support/run-syncer.ts';

const timeout = 180_000;
const folder = mkdtempSync(join(tmpdir(), 'syncer-setup-'));
const labs: LabRegistry[] = [];

async function newRegistry(): Promise<string> {
  labs.push(await startLabRegistry());
  return labs.at(-1)!.url;
}

const ports = async () =>
  `--bind-addr 127.0.0.1:${await freePort()} --rpc-addr 127.0.0.1:${await freePort()}`;

async function ask(
  machine: string,
  line: string,
  run = askSyncer,
): Promise<Record<string, unknown>> {
  const { code, out, error } = await run(join(folder, machine), [...line.split(' '), '--json']);
  return { exitCode: code, error, ...(JSON.parse(out || '{}') as object) };
}

const setup = (machine: string, flags: string) => ask(machine, `setup ${flags}`, runSyncer);
const invite = async (line = 'invite') => String((await ask('hub', line)).code);
const unchanged = { error: '', exitCode: 0, changed: false };

async function stop(machine: string): Promise<void> {
  await poll(async () => {
    await ask(machine, 'stop');
    return !isHeld(join(folder, machine)) || undefined;
  }, timeout);
}

async function container(node: string, options: Omit<DaemonOptions, 'node'>) {
  const daemon = await startDaemon({
    node,
    dataDir: join(folder, node),
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    ...options,
  });
  onTestFinished(async () => {
    await daemon.stop();
  });
  return daemon;
}

const logged = ({ log }: TestDaemon, text: string) =>
  expect.poll(() => log.map(({ msg }) => msg).join('\n'), { timeout: timeout / 2 }).toContain(text);

beforeAll(async () => {
  const applications = startApplications(await newRegistry());
  await applications.instance(await applications.service({ serviceName: 'orders' }));
  await setup('hub', `--cluster-name hub --sc-addr ${applications.url} ${await ports()}`);
  return () => applications.stop();
}, timeout);

afterAll(async () => {
  await stop('hub');
  await Promise.all(labs.map((lab) => lab.close()));
  rmSync(folder, { recursive: true });
}, timeout);

it('a site that was given no join address is closed, and green', { timeout }, async () => {
  expect(await ask('hub', 'status --check')).toMatchObject({
    exitCode: 0,
    pool: { standing: 'closed', sites: ['hub'] },
  });
});

it(
  'one line joins, grants and syncs, and changes nothing the second time',
  { timeout },
  async () => {
    onTestFinished(() => stop('lab'));
    const line = `--cluster-name lab --sc-addr ${await newRegistry()} ${await ports()} --invitation ${await invite()}`;
    expect(await setup('lab', `${line} --managed-by hbu`)).toMatchObject({
      exitCode: 66,
      changes: ['configured', 'started', 'joined'],
    });
    expect(await setup('lab', `${line} --managed-by hub`)).toMatchObject({
      exitCode: 0,
      changes: ['granted'],
      connected: ['hub'],
    });
    expect(await ask('lab', 'status')).toMatchObject({ figures: { foreignInstances: 1 } });
    expect(await setup('lab', `${line} --managed-by hub`)).toMatchObject(unchanged);
    expect(await setup('copy', line)).toMatchObject({ exitCode: 77, changed: false });
    await stop('lab');
    expect(await setup('lab', line)).toMatchObject({ exitCode: 0, changes: ['started'] });

    onTestFinished(() => stop('ops'));
    const workstation = `--registry-kind none ${await ports()} --invitation ${await invite()}`;
    expect((await setup('ops', `${workstation} --cluster-name lab`)).error).toContain('name-taken');
    expect(await setup('ops', `${workstation} --cluster-name ops`)).toMatchObject({
      error: '',
      ok: true,
      site: 'ops',
    });
  },
);

it('a container joins and grants at its first start, and only then', { timeout }, async () => {
  const secret = join(folder, 'secret');
  const env = { SYNCER_INVITATION: `@${secret}`, SYNCER_MANAGED_BY: 'hub' };
  const options = { cluster: 'box', registries: [await newRegistry()], env };
  const early = await container('box', options);
  await logged(early, 'is tried again');
  expect(await ask('box', 'status')).toMatchObject({ pool: { standing: 'waiting' } });
  await early.stop();

  writeFileSync(secret, (await askSyncer(join(folder, 'hub'), ['invite'])).out);
  const joining = await container('box', options);
  await logged(joining, 'the setup is done');
  expect(await ask('box', 'managers revoke hub')).toMatchObject({ revoked: 'hub' });
  await joining.stop();

  await container('box', options);
  expect(await ask('box', 'managers')).toMatchObject({ managers: [] });
});

it.for(['invite', 'invite --limited'])(
  'three containers join with one code of “%s”',
  { timeout, tags: 'etcd' },
  async (line) => {
    const cluster = line.replaceAll(/\W/g, '');
    const etcd = await startLoneEtcd(join(folder, cluster));
    onTestFinished(() => etcd.stop());
    const options = {
      cluster,
      registries: [await newRegistry()],
      flags: ['--mode', 'cluster', '--etcd-addr', etcd.clientUrl],
      env: { SYNCER_INVITATION: await invite(line), SYNCER_MANAGED_BY: 'hub' },
    };
    const three = await Promise.all([0, 1, 2].map((at) => container(`${cluster}-${at}`, options)));
    for (const one of three) {
      await logged(one, 'the setup is done');
      await expect
        .poll(() => ask(one.node, 'managers'), { timeout })
        .toMatchObject({ managers: [{ site: 'hub' }] });
    }
    await expect
      .poll(() => ask(`${cluster}-0`, 'status'), { timeout })
      .toMatchObject({ figures: { foreignInstances: 1 } });
  },
);

it(
  'three containers close their pool, and one that has lost its volume waits',
  { timeout, tags: 'etcd' },
  async () => {
    const etcd = await startLoneEtcd(join(folder, 'etcd-of-pods'));
    onTestFinished(() => etcd.stop());
    const gossipPorts = [await freePort(), await freePort(), await freePort()];
    const registries = [await newRegistry()];
    const pod = (at: number) =>
      container(`pod-${at}`, {
        cluster: 'pods',
        registries,
        gossipPort: gossipPorts[at]!,
        join: gossipPorts.map((port) => `127.0.0.1:${port}`),
        flags: ['--mode', 'cluster', '--etcd-addr', etcd.clientUrl],
        env: { SYNCER_POOL_CLOSED_BY_DEFAULT: 'true', SYNCER_POOL_OWN_SERVICE: '127.0.0.1' },
      });
    const [first] = await Promise.all([pod(0), pod(1), pod(2)]);
    const replicas = async (node: string) =>
      (await askSyncer(join(folder, node), ['replicas', 'status'])).out;
    await expect.poll(() => replicas('pod-1'), { timeout }).toContain('One more syncer may fail');
    await expect
      .poll(() => ask('pod-2', 'status --check'), { timeout })
      .toMatchObject({ exitCode: 0, pool: { standing: 'closed' } });

    await first.stop();
    for (const name of ['pod-0', 'pod-0.closed']) rmSync(join(folder, name), { recursive: true });
    await pod(0);
    expect((await ask('pod-0', 'invite')).error).toContain('pool.of-replicas');
    expect(await ask('pod-0', 'status')).toMatchObject({ pool: { standing: 'waiting' } });
    const { code } = await ask('pod-1', 'invite --own-site');
    expect(await ask('pod-0', `join ${String(code)}`)).toMatchObject({ exitCode: 0 });
    await expect
      .poll(() => ask('pod-0', 'status --check'), { timeout })
      .toMatchObject({ exitCode: 0, pool: { standing: 'closed' } });
  },
);

it('the code of a replica needs no name and no registry', { timeout, tags: 'etcd' }, async () => {
  onTestFinished(() => stop('second'));
  const [code] = (await ask('hub', 'replicas invite')).codes as string[];
  expect((await setup('hub', `--invitation ${code}`)).error).toContain('setup.not-new');
  const line = `--invitation ${code} ${await ports()} --cluster-port ${await freePort()}`;
  expect(await setup('second', line)).toMatchObject({ error: '', site: 'hub', verdict: 'replica' });
  expect(readFileSync(join(folder, 'second', 'settings.yaml'), 'utf8')).toContain(labs[0]!.url);
  expect(await setup('second', line)).toMatchObject(unchanged);
});
