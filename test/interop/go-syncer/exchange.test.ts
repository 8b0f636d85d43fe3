// Instances cross between real Go syncers and ours. A Go syncer reads its registry only every 30 s, so the pools run side
// by side.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, type TestContext } from 'vitest';
import { startApplications } from '../../support/application.ts';
import { testAuthority } from '../../support/certificates.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import {
  goSyncerUnavailable,
  startGoSyncer,
  type GoSyncerOptions,
} from '../../support/go-syncer.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { registryUnavailable, startRegistry, type RegistryKind } from '../../support/registry.ts';
import { prepareSites } from '../../support/replica-sites.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startEureka } from '../eureka/eureka-server.ts';

const missing = goSyncerUnavailable('1.4') ?? registryUnavailable('servicecenter');
const missing13 = missing ?? goSyncerUnavailable('1.3');
/** Two ticks of a Go syncer, on a busy machine. */
const limitMs = 80_000;

const eventually = (check: () => Promise<void>): Promise<unknown> =>
  poll(() => check().then(() => true), limitMs, 250);

/** Starts things that end with the test. */
function stage({ onTestFinished }: TestContext) {
  return {
    /** A registry with a service of this name, a schema, and one instance for each port. */
    async site(name: string, ports: readonly number[], kind: RegistryKind = 'servicecenter') {
      const registry = await startRegistry(kind);
      const applications = startApplications(registry.url);
      onTestFinished(async () => {
        applications.stop();
        await registry.close();
      });
      const schemas = [{ schemaId: `${name}.api`, summary: 'a1', schema: `title: ${name}` }];
      const service = await applications.service({ serviceName: name, schemas });
      const add = (port: number, serviceId = service): Promise<string> =>
        applications.instance(serviceId, { endpoints: [`rest://192.0.2.1:${port}`] });
      const ids: string[] = [];
      for (const port of ports) ids.push(await add(port));
      return { url: registry.url, registry, applications, service, ids, add };
    },
    async go(options: GoSyncerOptions) {
      const syncer = await startGoSyncer(options);
      onTestFinished(() => syncer.close());
      return syncer;
    },
    async ours(options: DaemonOptions) {
      const daemon = await startDaemon(options);
      onTestFinished(async () => {
        await daemon.stop();
      });
      return daemon;
    },
    async directory() {
      const directory = await mkdtemp(path.join(tmpdir(), 'go-exchange-'));
      onTestFinished(() => rm(directory, { recursive: true, force: true }));
      return directory;
    },
  };
}

/** Returns the port of each instance in a registry, with its weight if it has one. */
async function portsIn(url: string): Promise<string[]> {
  const { instances } = await readRegistry(url, { instancesAlone: true });
  return instances
    .filter(({ properties }) => properties['syncer-canary'] === undefined)
    .map(({ endpoints, properties: { weight } }) =>
      [new URL(endpoints[0] ?? '').port, ...(weight === undefined ? [] : [weight])].join('='),
    )
    .sort();
}

async function allHold(sites: readonly { url: string }[], ports: string): Promise<void> {
  await eventually(async () => {
    const found = await Promise.all(sites.map(async ({ url }) => (await portsIn(url)).join(' ')));
    expect(found).toEqual(sites.map(() => ports));
  });
}

async function schemasIn(url: string): Promise<string[]> {
  const { services } = await readRegistry(url);
  return [...services.values()]
    .flatMap(({ content }) => content?.match(/title: \w+/g) ?? [])
    .sort();
}

/** Returns the overall state and the codes of the conditions. */
async function statusOf({ dataDir }: TestDaemon): Promise<string[]> {
  const { summary } = JSON.parse((await askSyncer(dataDir, ['status', '--json'])).out) as {
    summary: { overall: string; conditions: { code: string }[] };
  };
  return [summary.overall, ...new Set(summary.conditions.map(({ code }) => code))];
}

describe.skipIf(missing !== undefined).concurrent(`a Go syncer 1.4${skipNote(missing)}`, () => {
  it('exchanges changes and schemas in a pool of two of each, without an echo', async (context) => {
    const start = stage(context);
    const [a, b] = [await start.site('a', [11, 12, 13]), await start.site('b', [21])];
    const [c, d] = [await start.site('c', [31, 32], 'lab'), await start.site('d', [41], 'lab')];
    const ours = await start.ours({ cluster: 'c', registries: [c.url] });
    await start.ours({ cluster: 'd', registries: [d.url], join: [ours.gossip] });
    await start.go({ cluster: 'a', registry: a.url, join: ours.gossip });
    await start.go({ cluster: 'b', registry: b.url, join: ours.gossip });
    await allHold([a, b, c, d], '11 12 13 21 31 32 41');
    for (const { url } of [a, c]) {
      expect(await schemasIn(url)).toEqual(['a', 'b', 'c', 'd'].map((name) => `title: ${name}`));
    }

    await c.applications.setProperties(c.service, c.ids[0]!, { weight: '5' });
    await c.applications.remove(c.service, c.ids[1]!);
    await a.applications.setProperties(a.service, a.ids[0]!, { weight: '7' });
    await a.applications.remove(a.service, a.ids[1]!);
    await allHold([a, c, d], '11=7 13 21 31=5 41');
    // One Go syncer never updates the copies of another.
    await allHold([b], '11 13 21 31=5 41');
    await eventually(async () => expect(await statusOf(ours)).toEqual(['in-sync', 'go-syncer']));
  });

  it('gets what the rules offer, and its empty answer is a mass loss', async (context) => {
    const start = stage(context);
    const [a, c] = [await start.site('a', [11, 12, 13]), await start.site('c', [31], 'lab')];
    await a.add(19, await a.applications.service({ serviceName: 'unwanted' }));
    await c.add(39, await c.applications.service({ serviceName: 'secret' }));
    const file = path.join(await start.directory(), 'syncer.yaml');
    const rules = {
      export: [{ match: { service: 'secret' }, action: 'include', to: ['elsewhere'] }],
      import: [{ match: { service: 'unwanted' }, action: 'exclude' }],
    };
    await writeFile(file, JSON.stringify({ rules }));
    const ours = await start.ours({ cluster: 'c', registries: [c.url], flags: ['--config', file] });
    await start.go({ cluster: 'a', registry: a.url, join: ours.gossip });
    await allHold([a], '11 12 13 19 31');
    await allHold([c], '11 12 13 31 39');

    a.applications.stop();
    await a.registry.restart({ emptyData: true, downMs: 0 });
    await eventually(async () => expect(await statusOf(ours)).toContain('held-removals'));
    expect(await portsIn(c.url)).toEqual(['11', '12', '13', '31', '39']);
  });

  it('exchanges changes with its Eureka plugin', async (context) => {
    const start = stage(context);
    const eureka = await startEureka();
    context.onTestFinished(() => eureka.close());
    const headers = { accept: 'application/json', 'content-type': 'application/json' };
    const instance = {
      instanceId: 'host:stock:11',
      app: 'STOCK',
      hostName: '192.0.2.1',
      ipAddr: '192.0.2.1',
      status: 'UP',
      port: { $: 11, '@enabled': 'true' },
      dataCenterInfo: {
        '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
        name: 'MyOwn',
      },
      leaseInfo: { durationInSecs: 900 },
      metadata: { weight: '3' },
    };
    const body = JSON.stringify({ instance });
    await fetch(`${eureka.url}/apps/STOCK`, { method: 'POST', headers, body });
    const copies = async (): Promise<unknown> => {
      const answer = await fetch(`${eureka.url}/apps/C`, { headers });
      return ((await answer.json()) as { application: { instance: unknown } }).application.instance;
    };
    const c = await start.site('c', [31], 'lab');
    const ours = await start.ours({ cluster: 'c', registries: [c.url] });
    await start.go({ cluster: 'a', registry: eureka.url, plugin: 'eureka', join: ours.gossip });
    await allHold([c], '11=3 31');
    const copy = { port: { $: 31 }, vipAddress: 'c', metadata: { 'syncer-origin-cluster': 'c' } };
    await eventually(async () => expect(await copies()).toMatchObject([copy]));

    await c.applications.setProperties(c.service, c.ids[0]!, { weight: '5' });
    await eventually(async () =>
      expect(await copies()).toMatchObject([{ metadata: { weight: '5' } }]),
    );
    await fetch(`${eureka.url}/apps/STOCK/host:stock:11`, { method: 'DELETE' });
    await allHold([c], '31=5');
    expect(await copies()).toMatchObject([{ metadata: { weight: '5' } }]);
  });
});

describe.skipIf(missing13 !== undefined).concurrent(`a Go syncer 1.3${skipNote(missing13)}`, () => {
  it('exchanges changes over TLS, and its copies stay when it stops', async (context) => {
    const start = stage(context);
    const authority = testAuthority(await start.directory(), 'test authority', 'rsa');
    const own = authority.issue('c', ['IP:127.0.0.1']);
    const flags = ['--tls-ca', own.caFile, '--tls-cert', own.certFile, '--tls-key', own.keyFile];
    const [a, c] = [await start.site('a', [11]), await start.site('c', [31], 'lab')];
    const ours = await start.ours({ cluster: 'c', registries: [c.url], flags });
    const tls = authority.issue('a', ['IP:127.0.0.2']);
    const version = '1.3';
    const go = await start.go({ version, cluster: 'a', registry: a.url, join: ours.gossip, tls });
    await allHold([a, c], '11 31');
    await c.applications.setProperties(c.service, c.ids[0]!, { weight: '5' });
    await allHold([a], '11 31=5');

    await go.stop();
    await eventually(async () => expect(await statusOf(ours)).toContain('peer-left'));
    expect(await portsIn(c.url)).toEqual(['11', '31=5']);
  });

  it('exchanges changes between three of its kind and three replicas', async (context) => {
    const start = stage(context);
    const replicas = await prepareSites(['c'], 'lab');
    context.onTestFinished(() => replicas.stop());
    const c = replicas.sites[0]!;
    await Promise.all([...c.machines.keys()].map((node) => replicas.startReplica(c, node)));
    const a = await start.site('a', [11]);
    const join = [...c.replicas.values()][0]!.gossip;
    for (const node of ['a1', 'a2', 'a3']) {
      await start.go({
        version: '1.3',
        cluster: 'a',
        node,
        registry: a.url,
        join,
        isReplica: true,
      });
    }
    const service = await c.applications.service({ serviceName: 'more' });
    // Each change is pulled from one of the replicas, by chance.
    for (let count = 0; count < 6; count++) {
      await c.applications.instance(service);
      await eventually(async () => {
        const [there, here] = await Promise.all([a.url, c.registry.url].map(portsIn));
        expect(here).toHaveLength(7 + count);
        expect(there).toEqual(here);
      });
    }
    for (const replica of c.replicas.values()) {
      const refusals = replica.log.filter(({ msg }) => msg.startsWith('no answer for a Go syncer'));
      expect(refusals).toEqual([]);
    }
  });
});
