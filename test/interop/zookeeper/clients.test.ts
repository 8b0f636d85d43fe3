// Real consumers call providers at other sites. Applications of Dubbo 3 and 2.7 call one at another ZooKeeper, and
// between a Nacos and a ZooKeeper. An application of java-chassis 3 calls another one, and one of Spring Cloud finds
// an application of ServiceComb. They know nothing about syncers.

import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Impact } from '../../../proto/gen/syncer/control/v1/impact.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { javaMissing, startJavaProcess, type JavaProcess } from '../../support/java-process.ts';
import { poll } from '../../support/poll.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { startSpringCloud } from '../kinds/clients/spring-cloud.ts';
import { nacosSite } from '../kinds/nacos-site.ts';
import { serviceCenterSite } from '../kinds/servicecenter-site.ts';
import type { KindOfSite } from '../kinds/kind-of-site.ts';
import { nacosMissing, zookeeperMissing } from '../servers/servers.ts';
import { startZooKeeper, type ZooKeeperServer } from './zookeeper-server.ts';

const nightly = process.env.TEST_NIGHTLY === '1';
const missing = zookeeperMissing ?? javaMissing ?? nacosMissing;
const reason = nightly ? missing : 'Maven loads 100 MB: TEST_NIGHTLY=1';
const skipped = reason === undefined ? '' : ` (skipped: ${reason})`;

const dubboFolder = fileURLToPath(new URL('clients/dubbo/', import.meta.url));
const chassisFolder = fileURLToPath(new URL('clients/java-chassis/', import.meta.url));
const limitMs = 120_000;
const orderApi = 'com.example.shop.OrderApi';
const stockApi = 'com.example.shop.StockApi';
/** Enough for a load balancer to choose both of two providers. */
const calls = 20;
/** Both generations of Dubbo, with their Maven profiles. */
const generations = [
  ['3.3', ''],
  ['2.7', 'dubbo-2'],
] as const;

describe.skipIf(skipped !== '')(`consumers at a ZooKeeper${skipped}`, () => {
  let south: ZooKeeperServer;
  let north: ZooKeeperServer;
  let center: KindOfSite;
  let hub: KindOfSite;
  const daemons: TestDaemon[] = [];
  const applications: JavaProcess[] = [];

  const dubbo = async (server: ZooKeeperServer | KindOfSite, name: string, profile = '') => {
    const registry =
      'url' in server ? `nacos://${new URL(server.url).host}` : `zookeeper://${server.address}`;
    const application = await startJavaProcess(dubboFolder, [registry, name], profile);
    applications.push(application);
    return application;
  };
  /** Starts an application that answers calls of this interface with this text. */
  const provide = async (
    server: ZooKeeperServer | KindOfSite,
    name: string,
    service: { readonly interface: string; readonly text: string },
    profile = '',
  ): Promise<void> => {
    const application = await dubbo(server, name, profile);
    await application.ask('provide', { ...service, port: await freePort() }, limitMs);
  };
  /** Repeats calls until all of these providers answer, and no others. */
  const callsAll = async (
    consumer: JavaProcess,
    api: string,
    texts: readonly string[],
  ): Promise<void> => {
    await poll(async () => {
      const found = new Set<unknown>();
      for (let n = 0; n < calls; n += 1) {
        found.add(await consumer.ask('call', { interface: api }, limitMs));
      }
      expect([...found].sort()).toEqual([...texts].sort());
      return true;
    }, limitMs);
  };

  /** Returns what `syncer impact` at one site says about the callers of a service of another. */
  const callersOf = async (service: string, here: string, there: string): Promise<unknown> => {
    const { dataDir } = daemons.find(({ cluster }) => cluster === here)!;
    const { services } = JSON.parse(
      (await runSyncer(dataDir, ['impact', there, '--json'])).out,
    ) as Impact;
    return services.find(({ name }) => name === service)?.callers?.names;
  };

  beforeAll(async () => {
    [south, north, center, hub] = await Promise.all([
      startZooKeeper(),
      startZooKeeper(),
      serviceCenterSite(),
      nacosSite(),
    ]);
    const flags = ['--sc-plugin', 'zookeeper'];
    const sites = [
      { cluster: 'south', registries: [`http://${south.address}`], flags },
      { cluster: 'north', registries: [`http://${north.address}`], flags },
      { cluster: 'center', registries: [center.address], flags: center.flags },
      { cluster: 'hub', registries: [hub.address], flags: hub.flags },
    ];
    for (const site of sites) {
      const [first] = daemons;
      daemons.push(await startDaemon({ ...site, join: first === undefined ? [] : [first.gossip] }));
    }
    await provide(south, 'shop-orders', { interface: orderApi, text: 'from the south' });
    await provide(south, 'shop-stock', { interface: stockApi, text: 'from the south' });
    const service = { name: 'orders', host: '10.1.0.1', port: 8_080, properties: { zone: 'a' } };
    await center.register(service);
  }, 600_000);

  afterAll(async () => {
    for (const application of applications) await application.close();
    for (const daemon of daemons.reverse()) await daemon.stop();
    await Promise.all([south.close(), north.close(), center.close(), hub.close()]);
  }, 120_000);

  it('Dubbo calls a provider at another site, and also one at its own site once it starts', async () => {
    const consumers: JavaProcess[] = [];
    for (const [generation, profile] of generations) {
      const consumer = await dubbo(north, `consumer-${generation}`, profile);
      consumers.push(consumer);
      await callsAll(consumer, orderApi, ['from the south']);
    }
    await provide(north, 'shop-orders', { interface: orderApi, text: 'from home' });
    for (const consumer of consumers) {
      await callsAll(consumer, orderApi, ['from home', 'from the south']);
    }
  });

  it('Dubbo 3 calls a provider of 2.7 at its own site as well as the copy', async () => {
    // Dubbo 2.7 registers only interfaces. Dubbo 3 would prefer anything that is registered as an application.
    await provide(north, 'old-stock', { interface: stockApi, text: 'from home' }, 'dubbo-2');
    const consumer = await dubbo(north, 'consumer-of-stock');
    await callsAll(consumer, stockApi, ['from home', 'from the south']);
  });

  it.each(generations)(
    'Dubbo %s at a Nacos calls a provider at a ZooKeeper, and the other way round',
    async (generation, profile) => {
      const ways = [
        { from: south, to: hub, api: `com.example.shop.PriceApi${generation.replace('.', '')}` },
        { from: hub, to: south, api: `com.example.shop.TaxApi${generation.replace('.', '')}` },
      ];
      for (const [way, { from, to, api }] of ways.entries()) {
        const text = `from the other site, ${way}`;
        await provide(from, `provider-${generation}-${way}`, { interface: api, text }, profile);
        const consumer = `consumer-${generation}-${way}`;
        await callsAll(await dubbo(to, consumer, profile), api, [text]);
        // Dubbo does not tell a Nacos the name of the application.
        const caller = to === hub ? expect.stringMatching(/^[\d.:a-f]+$/) : consumer;
        await expect
          .poll(() => callersOf(api, to === hub ? 'hub' : 'south', to === hub ? 'south' : 'hub'), {
            timeout: 30_000,
          })
          .toEqual([caller]);
      }
    },
  );

  it('java-chassis 3 calls an application at another ZooKeeper, using its contract', async () => {
    const start = async (server: ZooKeeperServer, name: string) => {
      const args = [server.address, name, String(await freePort())];
      const application = await startJavaProcess(chassisFolder, args);
      applications.push(application);
      return application;
    };
    await start(south, 'billing');
    const consumer = await start(north, 'shopfront');
    const call = () => consumer.ask('call', { service: 'billing' }, limitMs);
    expect(await poll(call, limitMs, 500)).toBe('billing');
  });

  it('Spring Cloud finds an application of ServiceComb, and its load balancer chooses it', async () => {
    const consumer = await startSpringCloud('zookeeper', north.address);
    applications.push(consumer);
    const order = { service: 'orders' };
    const found = await poll(async () => {
      const all = (await consumer.ask('instances', order)) as readonly object[];
      return all.length > 0 ? all : undefined;
    }, limitMs);
    const instance = { uri: 'http://10.1.0.1:8080', metadata: { zone: 'a' } };
    expect(found).toMatchObject([instance]);
    expect(await consumer.ask('choose', order)).toMatchObject(instance);
  });
});
