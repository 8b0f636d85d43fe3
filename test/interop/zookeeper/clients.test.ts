// Real consumers call providers at other sites. Applications of Dubbo 3 and 2.7 call one at another ZooKeeper, and
// between a Nacos and a ZooKeeper. An application of java-chassis 3 calls another one, and one of Spring Cloud finds
// an application of ServiceComb. They know nothing about syncers.

import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Impact } from '../../../proto/gen/syncer/control/v1/impact.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { javaMissing, startJavaProcess } from '../../support/java-process.ts';
import { poll } from '../../support/poll.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { startSpringCloud } from '../kinds/clients/spring-cloud.ts';
import { nacosSite } from '../kinds/nacos-site.ts';
import { serviceCenterSite } from '../kinds/servicecenter-site.ts';
import type { KindOfSite } from '../kinds/kind-of-site.ts';
import { nacosMissing, zookeeperMissing } from '../servers/servers.ts';
import { startDubbo, type DubboOptions } from './clients/dubbo.ts';
import { startZooKeeper, type ZooKeeperServer } from './zookeeper-server.ts';

const nightly = process.env.TEST_NIGHTLY === '1';
const missing = zookeeperMissing ?? javaMissing ?? nacosMissing;
const reason = nightly ? missing : 'Maven loads 100 MB: TEST_NIGHTLY=1';
const skipped = reason === undefined ? '' : ` (skipped: ${reason})`;

const chassisFolder = fileURLToPath(new URL('clients/java-chassis/', import.meta.url));
const limitMs = 120_000;
const orderApi = 'com.example.shop.OrderApi';
const stockApi = 'com.example.shop.StockApi';
const releases = ['3.3', '2.7'] as const;

describe.skipIf(skipped !== '')(`consumers at a ZooKeeper${skipped}`, () => {
  let south: ZooKeeperServer;
  let north: ZooKeeperServer;
  let center: KindOfSite;
  let hub: KindOfSite;
  const daemons: TestDaemon[] = [];
  const applications: { close(): Promise<void> }[] = [];

  /** Starts an application, which answers calls of each interface with its text. */
  const dubbo = async (
    server: ZooKeeperServer | KindOfSite,
    name: string,
    release: (typeof releases)[number],
    ...provides: NonNullable<DubboOptions['provides']>
  ) => {
    const registry =
      'url' in server ? `nacos://${new URL(server.url).host}` : `zookeeper://${server.address}`;
    const application = await startDubbo({ registry, name, release, provides });
    applications.push(application);
    return application;
  };

  /** Returns what `syncer impact` at one site says about the callers of a service of another. */
  const callersOf = async (service: string, here: string, there: string): Promise<unknown> => {
    const { dataDir } = daemons.find(({ cluster }) => cluster === here)!;
    const { services } = JSON.parse(
      (await runSyncer(dataDir, ['impact', there, '--json'])).out,
    ) as Impact;
    // A service from a Nacos keeps its long name.
    const isAsked = (name: string) => name === service || name.startsWith(`providers:${service}:`);
    return services.find(({ name }) => isAsked(name))?.callers?.names;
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
    await dubbo(south, 'shop-orders', '3.3', { interface: orderApi, text: 'from the south' });
    await dubbo(south, 'shop-stock', '3.3', { interface: stockApi, text: 'from the south' });
    const service = { name: 'orders', host: '10.1.0.1', port: 8_080, properties: { zone: 'a' } };
    await center.register(service);
  }, 600_000);

  afterAll(async () => {
    for (const application of applications) await application.close();
    for (const daemon of daemons.reverse()) await daemon.stop();
    await Promise.all([south.close(), north.close(), center.close(), hub.close()]);
  }, 120_000);

  it('Dubbo calls a provider at another site, and also one at its own site once it starts', async () => {
    const consumers = [];
    for (const release of releases) {
      const consumer = await dubbo(north, `consumer-${release}`, release);
      consumers.push(consumer);
      await consumer.untilAnswers(orderApi, ['from the south']);
    }
    await dubbo(north, 'shop-orders', '3.3', { interface: orderApi, text: 'from home' });
    for (const consumer of consumers) {
      await consumer.untilAnswers(orderApi, ['from home', 'from the south']);
    }
  });

  it('Dubbo 3 calls a provider of 2.7 at its own site as well as the copy', async () => {
    // Dubbo 2.7 registers only interfaces. Dubbo 3 would prefer anything that is registered as an application.
    await dubbo(north, 'old-stock', '2.7', { interface: stockApi, text: 'from home' });
    const consumer = await dubbo(north, 'consumer-of-stock', '3.3');
    await consumer.untilAnswers(stockApi, ['from home', 'from the south']);
  });

  it.each(releases)(
    'Dubbo %s at a Nacos calls a provider at a ZooKeeper, and the other way round',
    async (release) => {
      const ways = [
        { from: south, to: hub, api: `com.example.shop.PriceApi${release.replace('.', '')}` },
        { from: hub, to: south, api: `com.example.shop.TaxApi${release.replace('.', '')}` },
      ];
      for (const [way, { from, to, api }] of ways.entries()) {
        const text = `from the other site, ${way}`;
        await dubbo(from, `provider-${release}-${way}`, release, { interface: api, text });
        const consumer = `consumer-${release}-${way}`;
        const application = await dubbo(to, consumer, release);
        await application.untilAnswers(api, [text]);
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
      const args = [server.address, name, 'rest', `127.0.0.1:${await freePort()}`];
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
