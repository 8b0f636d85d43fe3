// Real Java consumers call providers at an edge, set up with the commands of docs/guides/calls.md.

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { createEdgeNetwork, printDuration } from '../../network/edge-sites.ts';
import { javaMissing, startJavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import type { Host } from '../../support/netns.ts';
import { squidUnavailable, startSquid } from '../../support/squid.ts';
import { fastServer, startEureka } from '../eureka/eureka-server.ts';
import { springCloudFolder } from '../kinds/clients/spring-cloud.ts';
import { closing } from '../move/resources.ts';
import { startNacos } from '../nacos/nacos-server.ts';
import { eurekaMissing, nacosMissing, zookeeperMissing } from '../servers/servers.ts';
import { startDubbo } from '../zookeeper/clients/dubbo.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';
import { allowByGuide, fromGuide, join, startSite, watchCalls } from './java-sites.ts';

const skipped = skipNote(
  javaMissing ?? zookeeperMissing ?? nacosMissing ?? eurekaMissing ?? squidUnavailable(),
);
const chassisFolder = fileURLToPath(new URL('../zookeeper/clients/java-chassis/', import.meta.url));
const api = 'com.acme.PriceApi';

function startSpring(
  host: Host,
  kind: string,
  name: string,
  port: number,
  more: readonly string[],
) {
  const flags = [`spring.application.name=${name}`, `server.port=${port}`, ...more];
  return startJavaProcess(
    springCloudFolder,
    flags.map((flag) => `--${flag}`),
    kind,
    host,
  ).then(closing);
}

const atZooKeeper = (host: Host, address: string) => [
  `spring.cloud.zookeeper.connect-string=${address}`,
  `spring.cloud.zookeeper.discovery.instance-host=${host.address}`,
];

/** It provides something too, because the syncer writes copies for the kinds of providers that a ZooKeeper has. */
const startCheckout = (host: Host, registry: string) =>
  startDubbo({
    host,
    registry,
    name: 'checkout',
    port: 20880,
    provides: [{ interface: 'com.acme.CartApi', text: 'carts' }],
  }).then(closing);

const startPrices = (host: Host, registry: string) =>
  startDubbo({
    host,
    registry,
    name: 'prices',
    port: 20880,
    provides: [{ interface: api, text: 'prices' }],
  }).then(closing);

it.skipIf(skipped !== '')(
  `Spring Cloud at an edge and Dubbo at the hub call another edge${skipped}`,
  async (context) => {
    const { internet } = createEdgeNetwork(context);
    const [router, firewall] = [
      internet.addRouter({ forwards: 'tcp' }),
      internet.addRouter({ forwards: 'nothing' }),
    ];
    const [hubHost, labHost, kioskHost] = [
      internet.addHost(),
      firewall.addHost(),
      router.addHost(),
    ];
    expect(kioskHost.address).toBe(labHost.address);
    const squid = await startSquid({ host: firewall.privateAddress, wrap: firewall.wrap });
    context.onTestFinished(() => squid.stop());
    const [atHub, zookeeper, eureka] = await Promise.all([
      startZooKeeper({ host: hubHost }).then(closing),
      startZooKeeper({ host: labHost }).then(closing),
      startEureka(fastServer, { host: kioskHost }).then(closing),
    ]);

    const startAtLab = (name: string, port: number) =>
      startSpring(labHost, 'zookeeper', name, port, atZooKeeper(labHost, zookeeper.address));
    const startProviders = (ordersPort: number, stockPort: number) =>
      Promise.all([
        startAtLab('orders', ordersPort),
        startAtLab('stock', stockPort),
        startPrices(labHost, `zookeeper://${zookeeper.address}`),
      ]);
    const [orders, stock, prices] = await startProviders(8080, 8081);
    const [shop, checkout] = await Promise.all([
      // It has the address and port of `orders`, so it would itself answer a direct call.
      startSpring(kioskHost, 'eureka', 'shop', 8080, [
        `eureka.client.serviceUrl.defaultZone=${eureka.url}/`,
        // It keeps calling former addresses for a while.
        'spring.cloud.loadbalancer.cache.enabled=true',
        'spring.cloud.loadbalancer.cache.ttl=15s',
      ]),
      startCheckout(hubHost, `zookeeper://${atHub.address}`),
      startSpring(hubHost, 'zookeeper', 'billing', 8080, atZooKeeper(hubHost, atHub.address)),
    ]);

    const [hub, lab, kiosk] = await Promise.all([
      startSite('beijing', hubHost, { kind: 'zookeeper', url: `http://${atHub.address}` }),
      startSite(
        'lab-2',
        labHost,
        { kind: 'zookeeper', url: `http://${zookeeper.address}` },
        { HTTPS_PROXY: squid.url },
      ),
      startSite('kiosk', kioskHost, { kind: 'eureka', url: eureka.url }),
    ]);
    for (const edge of [lab, kiosk]) await join(hub, edge);
    await allowByGuide(hub, lab, [api]);
    await allowByGuide(kiosk, lab, ['orders', 'stock']);
    await allowByGuide(kiosk, hub, ['billing']);
    await hub.run(fromGuide('relayCalls'));
    await hub.untilSays('calls', ['calls.advertise']);
    await hub.run(fromGuide('set calls.advertise').replace('10.0.0.5', hubHost.address));
    await hub.restart();

    const { untilAllWork } = watchCalls({
      orders: () => shop.ask('call', { service: 'orders' }),
      stock: () => shop.ask('call', { service: 'stock' }),
      billing: () => shop.ask('call', { service: 'billing' }),
      prices: () => checkout.call(api),
    });
    await printDuration('calls work', untilAllWork);
    expect
      .soft(await kiosk.run(fromGuide('why')))
      .toContain(`→ beijing → lab-2 → ${labHost.address}:8080`);
    expect
      .soft(await kiosk.run('syncer why billing'))
      .toContain(`→ beijing → ${hubHost.address}:8080`);

    // `prices` crashes, so its registration outlives it.
    await Promise.all([orders.ask('shut-down', {}), stock.ask('shut-down', {}), prices.close()]);
    await startProviders(8081, 8080);
    await printDuration('the providers have swapped their ports', untilAllWork);

    await hub.kill();
    await kiosk.untilSays('why orders', ['outofservice']);
    await hub.restart();
    await printDuration('the hub is back', untilAllWork);

    for (const [name, changing] of Object.entries({ router, firewall })) {
      changing.changeAddress();
      await printDuration(`the ${name} has a new address`, untilAllWork);
    }
  },
);

it.skipIf(skipped !== '')(
  `Highway at a ZooKeeper and Dubbo at a Nacos call an edge${skipped}`,
  async (context) => {
    const { internet } = createEdgeNetwork(context);
    const withChassis = async (cluster: string, host: Host, application: string) => {
      const { address } = closing(await startZooKeeper({ host }));
      const words = [address, application, 'highway', `${host.address}:7070`];
      const chassis = closing(await startJavaProcess(chassisFolder, words, 'highway', host));
      const site = await startSite(
        cluster,
        host,
        { kind: 'zookeeper', url: `http://${address}` },
        { SYNCER_PEERS_RELAY_CALLS: String(cluster === 'beijing') },
      );
      return { ...site, host, chassis, address };
    };
    const host = internet.addHost();
    const [hub, lab, nacos] = await Promise.all([
      withChassis('beijing', internet.addHost(), 'shop'),
      withChassis('lab-2', internet.addRouter().addHost(), 'orders'),
      startNacos({ host }).then(closing),
    ]);
    const [office, checkout] = await Promise.all([
      startSite(
        'office',
        host,
        { kind: 'nacos', url: nacos.url },
        { SYNCER_CALLS_ADVERTISE: host.address },
      ),
      startCheckout(host, `nacos://127.0.0.1:${nacos.port}`),
      startPrices(lab.host, `zookeeper://${lab.address}`),
    ]);
    for (const site of [lab, office]) await join(hub, site);
    await allowByGuide(hub, lab, ['orders']);
    await allowByGuide(office, lab, [api]);
    await watchCalls({
      orders: () => hub.chassis.ask('call', { service: 'orders' }),
      prices: () => checkout.call(api),
    }).untilAllWork();
  },
);
