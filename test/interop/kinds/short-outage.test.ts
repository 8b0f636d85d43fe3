// A syncer is killed while applications come and go. The newest instances leave, which looks like a restored backup.

import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { registryUnavailable, startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startServiceCenter } from '../../support/servicecenter.ts';
import {
  consulMissing,
  eurekaMissing,
  kubernetesMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { kubernetesServer } from '../soak/kubernetes.ts';
import type { SoakSite } from '../soak/sites.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import type { KindOfSite } from './kind-of-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterApplications, serviceCenterSite } from './servicecenter-site.ts';
import { zookeeperSite } from './zookeeper-site.ts';

type Origin = Omit<SoakSite, 'servers'>;

const originOf = (site: KindOfSite): Origin => ({
  ...site,
  addresses: [site.address],
  env: {},
  applications: site,
});

/** Copies four instances of `origin` to a second site, and kills the syncer of the origin right after the last. */
async function startAndKill(
  stack: AsyncDisposableStack,
  origin: Origin,
  afterTwo?: () => Promise<void>,
) {
  stack.defer(() => origin.close());
  const registry = stack.adopt(await startRegistry('lab'), (one) => one.close());
  const dataDir = await mkdtemp(join(tmpdir(), 'short-outage-'));
  stack.defer(() => rm(dataDir, { recursive: true, force: true }));
  const start = async (options: Parameters<typeof startDaemon>[0]) =>
    stack.adopt(
      await startDaemon({ ...options, env: { ...options.env, SYNCER_REACH_TRY: 'off' } }),
      (one) => one.stop().then(() => undefined),
    );
  const far = await start({ cluster: 'far', registries: [registry.url] });
  const { addresses: registries, flags, env } = origin;
  const options = { cluster: 'origin', registries, flags, env, dataDir, join: [far.gossip] };
  const register = (host: number) =>
    origin.applications.register({
      name: 'orders',
      host: `10.7.0.${host}`,
      port: 80,
      properties: {},
    });
  const copies = async (): Promise<string> => {
    const { instances } = await readRegistry(registry.url);
    return instances
      .flatMap(({ endpoints }) => /10\.7\.0\.(\d)/.exec(endpoints.join())?.[1] ?? [])
      .sort()
      .join('');
  };
  const ids = [await register(1), await register(2)];
  await afterTwo?.();
  const first = await start(options);
  await expect.poll(copies, { timeout: 60_000 }).toBe('12');
  // A ServiceCenter counts in seconds, and markers are stored every five.
  await wait(1_000);
  ids.push(await register(3));
  await wait(7_000);
  ids.push(await register(4));
  await expect.poll(copies, { timeout: 60_000 }).toBe('1234');
  await wait(500);
  await first.stop('SIGKILL');
  return {
    register,
    copies,
    leave: (host: number) => origin.applications.natives.remove(ids[host - 1] ?? ''),
    startAgain: () => start({ ...options, gossipPort: Number(first.gossip.split(':')[1]) }),
    statuses: () =>
      Promise.all(
        [dataDir, far.dataDir].map(async (each) => (await askSyncer(each, ['status'])).out),
      ),
  };
}

for (const [kind, start, missing] of [
  ['servicecenter', () => serviceCenterSite().then(originOf), undefined],
  ['eureka', () => eurekaSite().then(originOf), eurekaMissing],
  ['nacos', () => nacosSite().then(originOf), nacosMissing],
  ['consul', () => consulSite().then(originOf), consulMissing],
  ['zookeeper', () => zookeeperSite().then(originOf), zookeeperMissing],
  ['kubernetes', kubernetesServer, kubernetesMissing],
] as const) {
  it.skipIf(missing !== undefined)(
    `waits for nobody at a ${kind} that has kept its data${skipNote(missing)}`,
    { timeout: 300_000 },
    async () => {
      await using stack = new AsyncDisposableStack();
      const pool = await startAndKill(stack, await start());
      for (const host of [1, 3, 4]) await pool.leave(host);
      await pool.register(5);
      await wait(2_000);
      await pool.startAgain();
      await expect.poll(pool.copies, { timeout: 5_000 }).toBe('25');
      await pool.leave(2);
      await expect.poll(pool.copies, { timeout: 5_000 }).toBe('5');
    },
  );
}

it.skipIf(consulMissing !== undefined)(
  `waits at a Consul whose snapshot was restored, and says so at both sites${skipNote(consulMissing)}`,
  { timeout: 300_000 },
  async () => {
    await using stack = new AsyncDisposableStack();
    const site = await consulSite();
    const url = `${site.url}/v1/snapshot`;
    let body = new ArrayBuffer();
    const pool = await startAndKill(stack, originOf(site), async () => {
      body = await (await fetch(url)).arrayBuffer();
    });
    expect((await fetch(url, { method: 'PUT', body })).status).toBe(200);
    await pool.register(5);
    await pool.startAgain();
    await expect.poll(pool.copies, { timeout: 5_000 }).toBe('12345');
    for (const status of await pool.statuses()) expect(status).not.toContain('In sync');
    expect(await pool.copies()).toBe('12345');
  },
);

const serviceCenterMissing = registryUnavailable('servicecenter');

it.skipIf(serviceCenterMissing !== undefined).each([
  ['server', 1],
  ['server', 0],
  ['etcd', 1],
  ['nothing', 1],
])(
  `waits only for what a ServiceCenter has lost: %s restored, self_register = %i${skipNote(serviceCenterMissing)}`,
  { timeout: 300_000 },
  async (restored, self) => {
    await using stack = new AsyncDisposableStack();
    const server = await startServiceCenter({ etcdBeside: true, conf: { self_register: self } });
    const applications = serviceCenterApplications(server.address);
    const [data, backup] = [join(server.home, 'data'), join(server.home, 'backup')];
    const origin = {
      kind: 'servicecenter',
      addresses: [server.address],
      flags: [],
      env: {},
      applications,
      close: () => server.close(),
    } as const;
    const pool = await startAndKill(stack, origin, () => cp(data, backup, { recursive: true }));
    applications.natives.stop();
    if (restored === 'nothing') {
      for (const host of [3, 4]) await pool.leave(host);
      await pool.startAgain();
      await expect.poll(pool.copies, { timeout: 5_000 }).toBe('12');
      return;
    }
    if (restored === 'server') await server.end('kill');
    await rename(data, `${data}.lost`);
    await rename(backup, data);
    await server.etcd?.restart();
    if (restored === 'server') await server.begin();
    await expect.poll(() => pool.register(5), { timeout: 60_000 }).toBeDefined();
    await pool.startAgain();
    await expect.poll(pool.copies, { timeout: 5_000 }).toBe('12345');
    for (const status of await pool.statuses()) expect(status).not.toContain('In sync');
    expect(await pool.copies()).toBe('12345');
  },
);
