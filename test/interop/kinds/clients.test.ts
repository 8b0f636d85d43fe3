// Real consumers find providers from registries of other kinds in their own registry. They use the official Java
// clients of ServiceComb and Nacos, Spring Cloud with the Eureka client, and for Consul the npm client, HTTP and DNS.
// They know nothing about syncers.

import { Resolver } from 'node:dns/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startJavaClient, type JavaClient } from '../../support/java-client.ts';
import { javaMissing, startJavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import {
  consulMissing,
  eurekaMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { consulClient } from './clients/consul.ts';
import { startSpringCloud } from './clients/spring-cloud.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import type { Kind } from './kind-of-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { startPool, type KindSite, type Pool } from './sites.ts';
import { zookeeperSite } from './zookeeper-site.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing ?? javaMissing);
const ofConsul = skipNote(consulMissing);

const nacosFolder = fileURLToPath(new URL('clients/nacos/', import.meta.url));
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

/** The provider at each kind of registry. */
const providers: Readonly<Record<Kind, { readonly name: string; readonly host: string }>> = {
  servicecenter: { name: 'orders', host: '10.1.0.1' },
  eureka: { name: 'billing', host: '10.2.0.1' },
  nacos: { name: 'stock', host: '10.3.0.1' },
  consul: { name: 'prices', host: '10.4.0.1' },
  zookeeper: { name: 'shipping', host: '10.5.0.1' },
};

/** Returns the port that consumers of another kind call. At a Eureka, the port with TLS comes first. */
const portOf = (kind: Kind): number => (kind === 'eureka' ? 8_081 : 8_080);

interface Found {
  readonly ip: string;
  readonly port: number;
  readonly metadata: Readonly<Record<string, string>>;
}

describe.skipIf(skipped !== '')(`consumers of each kind${skipped}`, () => {
  let pool: Pool;
  let site: (kind: Kind) => KindSite;
  const ids = new Map<Kind, string>();

  beforeAll(async () => {
    const consul = consulMissing === undefined ? [consulSite] : [];
    const zookeeper = zookeeperMissing === undefined ? [zookeeperSite] : [];
    pool = await startPool([serviceCenterSite, eurekaSite, nacosSite, ...zookeeper, ...consul]);
    site = (kind) => pool.sites.find((one) => one.kind === kind)!;
    for (const one of pool.sites) {
      const wish = { ...providers[one.kind], port: 8_080, properties: { zone: 'a' } };
      ids.set(one.kind, await one.register(wish));
    }
    await pool.inSync();
  }, 900_000);

  afterAll(() => pool.close(), 120_000);

  /** Returns all other kinds. */
  const foreign = (kind: Kind) =>
    pool.sites.filter((one) => one.kind !== kind).map((one) => one.kind);
  /** Returns the Nacos group of a provider. For ServiceComb, it is the app. */
  const groupOf = (kind: Kind): string => (kind === 'servicecenter' ? 'shop' : 'DEFAULT_GROUP');

  it('the official Java client of Nacos finds them, and is told about a change', async () => {
    // The client uses gRPC, on the port 1,000 above this one.
    const { host } = new URL(site('nacos').url);
    const client = await startJavaProcess(nacosFolder, [host]);
    try {
      for (const kind of foreign('nacos')) {
        const order = { service: providers[kind].name, group: groupOf(kind) };
        const found = await poll(async () => {
          const all = (await client.ask('select', order)) as readonly Found[];
          return all.length > 0 ? all : undefined;
        }, limitMs);
        expect(found).toMatchObject([{ ip: providers[kind].host, port: portOf(kind) }]);
        expect(found[0]?.metadata.zone).toBe('a');
      }
      await client.ask('subscribe', { service: 'billing', group: 'DEFAULT_GROUP' });
      await site('eureka').natives.change(ids.get('eureka')!, { zone: 'b' });
      await poll(
        () =>
          client.events.some(({ service, instances }) => {
            const [first] = instances as readonly Found[];
            return service === 'billing' && first?.metadata.zone === 'b';
          }) || undefined,
        limitMs,
      );
    } finally {
      await client.close();
    }
  });

  it('Spring Cloud finds them with the Eureka client, and its load balancer chooses them', async () => {
    const client = await startSpringCloud('eureka', site('eureka').url);
    try {
      for (const kind of foreign('eureka')) {
        const { name, host } = providers[kind];
        const order = { service: name };
        const found = await poll(async () => {
          const all = (await client.ask('instances', order)) as readonly object[];
          return all.length > 0 ? all : undefined;
        }, limitMs);
        const here = { uri: `http://${host}:8080`, metadata: { zone: 'a' } };
        expect(found).toMatchObject([here]);
        expect(found).toHaveLength(1);
        expect(await client.ask('choose', order)).toMatchObject(here);
      }
      await site('nacos').natives.change(ids.get('nacos')!, { zone: 'c' });
      await poll(async () => {
        const [first] = (await client.ask('instances', { service: 'stock' })) as readonly Found[];
        return first?.metadata.zone === 'c' || undefined;
      }, limitMs);
    } finally {
      await client.close();
    }
  });

  it('the official Java client of ServiceComb finds them', async () => {
    const client: JavaClient = await startJavaClient(site('servicecenter').url);
    try {
      const consumerId = await client.registerService({
        appId: 'default',
        serviceName: 'consumer',
        version: '1.0.0',
      });
      for (const kind of foreign('servicecenter')) {
        const { name, host } = providers[kind];
        const found = await client.find({ consumerId, appId: 'default', serviceName: name });
        expect(found.instances).toHaveLength(1);
        expect(found.instances?.[0]).toMatchObject({ status: 'UP' });
        const called = found.instances?.[0]?.endpoints?.find((one) => one.startsWith('rest:'));
        const query = kind === 'eureka' ? '?sslEnabled=true' : '';
        expect(called).toBe(`rest://${host}:${portOf(kind)}${query}`);
      }
    } finally {
      await client.close();
    }
  });

  it.skipIf(consulMissing !== undefined)(
    `the npm client of Consul finds them, and is told about a change${ofConsul}`,
    async () => {
      const { hostname, port } = new URL(site('consul').url);
      const client = consulClient({ host: hostname, port: Number(port) });
      for (const kind of foreign('consul')) {
        const { name, host } = providers[kind];
        const found = await client.health.service({ service: name, passing: true });
        expect(found).toMatchObject([{ Service: { Address: host, Port: portOf(kind) } }]);
      }
      const service = providers.servicecenter.name;
      const watch = client.watch({ method: client.health.service, options: { service } });
      const heard: (string | undefined)[] = [];
      watch.on('change', ([first]) => heard.push(first?.Service.Meta.zone));
      try {
        await poll(() => heard.includes('a') || undefined, limitMs);
        await site('servicecenter').natives.change(ids.get('servicecenter')!, { zone: 'b' });
        await poll(() => heard.includes('b') || undefined, limitMs);
      } finally {
        watch.end();
      }
    },
  );

  it.skipIf(consulMissing !== undefined)(
    `other consumers of Consul find them with HTTP and DNS${ofConsul}`,
    async () => {
      const { url } = site('consul');
      const self = (await (await fetch(`${url}/v1/agent/self`)).json()) as {
        readonly DebugConfig: { readonly DNSPort: number };
      };
      const resolver = new Resolver({ timeout: 2_000, tries: 5 });
      resolver.setServers([`127.0.0.1:${self.DebugConfig.DNSPort}`]);
      for (const kind of foreign('consul')) {
        const { name, host } = providers[kind];
        const answer = await fetch(`${url}/v1/health/service/${name}?passing`);
        const port = portOf(kind);
        expect(await answer.json()).toMatchObject([{ Service: { Address: host, Port: port } }]);
        expect(await resolver.resolveSrv(`${name}.service.consul`)).toMatchObject([{ port }]);
        expect(await resolver.resolve4(`${name}.service.consul`)).toEqual([host]);
      }
    },
  );
});
