// Two sites with registries of one kind. One is led to the registry of the other, which hides a service.

import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { daemonState } from '../../support/daemon-state.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { startRegistry } from '../../support/registry.ts';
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
import { serviceCenterSite } from './servicecenter-site.ts';
import { zookeeperSite } from './zookeeper-site.ts';

type Origin = Omit<SoakSite, 'servers'>;

const patience = { timeout: 90_000, interval: 250 };
const originOf = (site: KindOfSite): Origin => ({
  ...site,
  addresses: [site.address],
  env: {},
  applications: site,
});

/** Forwards connections to a registry. A switch cuts them. */
async function balancerOf(stack: AsyncDisposableStack, first: Origin) {
  const open = new Set<Socket>();
  let target = new URL(first.addresses[0] ?? '');
  const server = createServer((client) => {
    const upstream = connect(Number(target.port), target.hostname);
    open.add(client);
    for (const socket of [client, upstream]) {
      socket.on('error', () => socket.destroy());
      socket.on('close', () => [client, upstream].forEach((each) => each.destroy()));
    }
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const switchTo = ({ addresses: [address = ''] }: Origin): void => {
    target = new URL(address);
    for (const socket of open) socket.destroy();
  };
  stack.defer(() => {
    server.close();
    switchTo(first);
  });
  const { port } = server.address() as AddressInfo;
  return { address: target.href.replace(`:${target.port}`, `:${port}`), switchTo };
}

for (const [kind, startOrigin, missing] of [
  ['servicecenter', () => serviceCenterSite().then(originOf), undefined],
  ['eureka', () => eurekaSite().then(originOf), eurekaMissing],
  ['nacos', () => nacosSite().then(originOf), nacosMissing],
  ['consul', () => consulSite().then(originOf), consulMissing],
  ['zookeeper', () => zookeeperSite().then(originOf), zookeeperMissing],
  ['kubernetes', kubernetesServer, kubernetesMissing],
] as const) {
  it.skipIf(missing !== undefined)(
    `takes nothing from the ${kind} of another site${skipNote(missing)}`,
    { timeout: 400_000 },
    async () => {
      await using stack = new AsyncDisposableStack();
      const adopted = async () => stack.adopt(await startOrigin(), (one) => one.close());
      const [own, taken] = await Promise.all([adopted(), adopted()]);
      const lab = stack.adopt(await startRegistry('lab'), (one) => one.close());
      const start = async (options: DaemonOptions) =>
        stack.adopt(
          await startDaemon({ ...options, env: { ...options.env, SYNCER_REACH_TRY: 'off' } }),
          (one) => one.stop('SIGKILL').then(() => undefined),
        );
      const register = ({ applications }: Origin, name: string, host: number) =>
        applications.register({ name, host: `10.7.0.${host}`, port: 80, properties: {} });
      const copies = async (): Promise<string> =>
        (await readRegistry(lab.url)).instances
          .flatMap(({ endpoints }) => /10\.7\.0\.(\d)/.exec(endpoints.join())?.[1] ?? [])
          .sort()
          .join('');
      await register(own, 'cart', 1);
      await register(own, 'stock', 2);
      await register(taken, 'orders', 3);
      await register(taken, 'secret', 9);

      const far = await start({ cluster: 'far', registries: [lab.url] });
      const at = ({ addresses: registries, flags, env }: Origin) => ({
        registries,
        flags,
        env,
        join: [far.gossip],
      });
      const folder = await mkdtemp(join(tmpdir(), 'wrong-registry-'));
      stack.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }));
      const [file, dataDir] = [join(folder, 'beijing.yaml'), join(folder, 'shanghai')];
      const hidden = ['secret', 'SECRET'].map((service) => ({
        match: { service },
        action: 'exclude',
      }));
      await writeFile(file, JSON.stringify({ rules: { export: hidden } }));
      await start({ ...at(taken), cluster: 'beijing', flags: [...taken.flags, '--config', file] });
      const refusal = async (): Promise<string> =>
        JSON.stringify(
          (await daemonState(dataDir)).summary?.conditions.filter(
            ({ code }) => code === 'registry-replaced',
          ),
        );
      // Another API server has another certificate, so no load balancer leads there.
      const balancer = kind === 'kubernetes' ? undefined : await balancerOf(stack, own);
      const registries = balancer === undefined ? own.addresses : [balancer.address];
      const shanghai = await start({ ...at(own), cluster: 'shanghai', dataDir, registries });
      await expect.poll(copies, patience).toBe('123');

      if (balancer !== undefined) {
        balancer.switchTo(taken);
        await expect.poll(refusal, patience).toContain('beijing');
        expect(await copies()).toBe('123');
        balancer.switchTo(own);
      }
      await register(own, 'tax', 4);
      await expect.poll(copies, patience).toBe('1234');

      await shanghai.stop();
      const misled = { ...at(taken), cluster: 'shanghai', dataDir };
      if (kind === 'kubernetes') {
        // Under unchanged settings, any other API server is refused before it is read.
        const unchanged = await start(misled);
        await expect.poll(refusal, patience).toContain(' → ');
        await unchanged.stop();
        const registry = { options: { kubeconfig: taken.env.KUBECONFIG } };
        await writeFile(join(dataDir, 'settings.yaml'), JSON.stringify({ registry }));
      }
      await start(misled);
      await expect.poll(refusal, patience).toContain('beijing');
      await register(taken, 'later', 5);
      await expect.poll(copies, patience).toBe('12345');
    },
  );
}
