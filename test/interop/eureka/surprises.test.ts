// Undocumented behaviour of a real Eureka (eureka.md): a response cache, self-preservation, clusters, and statuses
// that stay.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { driver as eureka } from '../../../daemon/registry/drivers/eureka/index.ts';
import { PollChoice } from '../../../daemon/registry/drivers/eureka/poll-choice.ts';
import { eachLimited } from '../../../daemon/registry/each-limited.ts';
import { freePort } from '../../support/free-port.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { startGateway } from '../../support/gateway.ts';
import { skipNote } from '../../support/missing.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { eurekaNative } from './eureka-native.ts';
import { fastServer, startEureka, type EurekaServer } from './eureka-server.ts';

/** Enough for two refreshes of the cache of a server, every 30 s, on a busy machine. */
const cacheLimitMs = 120_000;

const missing = skipNote(eurekaMissing);

async function server(...args: Parameters<typeof startEureka>): Promise<EurekaServer> {
  const started = await startEureka(...args);
  onTestFinished(() => started.close());
  return started;
}

function driverAt(addresses: readonly string[]): ObservedDriver {
  const times = { requestTimeoutMs: 5_000, ownersWaitMs: 1_000, auditMs: 500 };
  return runDriver(eureka, { addresses: [...addresses], ...times });
}

/** Registers an instance like any client, in JSON. */
function register(app: string, instance: object): Promise<Response> {
  const dataCenterInfo = {
    '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo',
    name: 'MyOwn',
  };
  return fetch(app, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ instance: { dataCenterInfo, ...instance } }),
  });
}

describe.skipIf(missing !== '')(`a real Eureka's surprises${missing}`, () => {
  it('a list that is 30 s old is recognised, and causes no removals', async () => {
    const { url } = await server([]);
    const native = eurekaNative(url);
    const service = sampleService();
    const ref = await native.registerService(service);
    const one = await native.registerInstance(ref, sampleInstance());
    const observed = driverAt([url]);
    await observed.until(() => observed.instance(one), cacheLimitMs);
    // The rest must begin right after a refresh of the cache. The first change may show without one, because the
    // cache is only filled when somebody asks.
    for (const instanceId of ['first', 'second']) {
      const marker = await native.registerInstance(ref, sampleInstance({ instanceId }));
      await observed.until(() => observed.instance(marker), cacheLimitMs);
    }

    const copy = copyUnder(ref.serviceId);
    value(await observed.driver.putInstance(service, copy, never));
    const at = { ...ref, instanceId: copy.instanceId };
    // It is readable at once without the cache, but appears in the list much later.
    expect(value(await observed.driver.readInstance(at, never))).toBeDefined();
    // It leaves and comes back before any list shows this.
    const again = observed.instance(one);
    await native.removeInstance(one);
    await native.registerInstance(ref, again!);
    await observed.until(() => observed.instance(at), cacheLimitMs);
    expect(observed.removed).toEqual([]);
    const delayMs = Number.parseInt(observed.driver.facts().findings['list-delay'] ?? '', 10);
    expect(delayMs).toBeGreaterThan(10_000);
    expect(observed.condition).toBe('answering');

    await native.removeInstance(one);
    const removal = await observed.until(() => observed.removal(one), cacheLimitMs);
    expect(removal.proof).toBe('tombstone');
    expect(observed.removed).toHaveLength(1);
  });

  it('self-preservation is recognised, and causes no removals', async () => {
    const { url } = await server([
      '--eureka.server.useReadOnlyResponseCache=false',
      '--eureka.server.evictionIntervalTimerInMs=1000',
    ]);
    const native = eurekaNative(url);
    const ref = await native.registerService(sampleService());
    const dead = await native.registerInstance(
      ref,
      // A lease of 18 s. After a pause of a third of it, the driver would not take a removal as proof.
      sampleInstance({
        healthCheck: { mode: 'push', port: 0, interval: 9, times: 1, url: '' },
      }),
    );
    const observed = driverAt([url]);
    await observed.until(() => observed.instance(dead));
    await observed.until(() =>
      observed.driver.facts().findings['self-preservation'] === 'in-force' ? true : undefined,
    );
    // Its lease expires, but the server still lists it, so the driver does, too.
    await wait(24_000);
    expect(observed.removed).toEqual([]);
    expect(observed.instance(dead)?.status).toBe('UP');
    await native.removeInstance(dead);
    const removal = await observed.until(() => observed.removal(dead));
    expect(removal.proof).toBe('tombstone');
  });

  it('a write reaches both servers of a cluster, and nothing is lost with one of them', async () => {
    const ports = [await freePort(), await freePort()] as const;
    const peer = (port: number): string => `http://localhost:${port}/eureka/`;
    const [first, second] = await Promise.all([
      server(fastServer, { port: ports[0], peers: [peer(ports[1])] }),
      server(fastServer, { port: ports[1], peers: [peer(ports[0])] }),
    ]);
    const native = eurekaNative(second.url);
    const service = sampleService();
    const ref = await native.registerService(service);
    const observed = driverAt([first.url, second.url]);
    await observed.until(() => observed.service(ref), cacheLimitMs);
    const copy = copyUnder(ref.serviceId);
    value(await observed.driver.putInstance(service, copy, never));
    await observed.until(() => observed.instance({ ...ref, instanceId: copy.instanceId }));
    const atSecond = driverAt([second.url]);
    const there = await atSecond.until(
      () => atSecond.instance({ ...ref, instanceId: copy.instanceId }),
      cacheLimitMs,
    );
    expect(there.properties).toEqual(copy.properties);

    await first.stop();
    await observed.until(
      () => (observed.driver.facts().address === second.url ? true : undefined),
      cacheLimitMs,
    );
    await observed.untilCondition('answering', cacheLimitMs);
    expect(observed.removed).toEqual([]);
    value(await observed.driver.renew([{ ...ref, instanceId: copy.instanceId }], never));
  });

  it('a copy can change its status both ways, and replaces the status set by an operator', async () => {
    const { url } = await server();
    const native = eurekaNative(url);
    const service = sampleService();
    const ref = await native.registerService(service);
    const observed = driverAt([url]);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId);
    const at = { ...ref, instanceId: copy.instanceId };
    for (const status of ['UP', 'OUTOFSERVICE', 'UP', 'TESTING', 'DOWN', 'UP'] as const) {
      value(await observed.driver.putInstance(service, { ...copy, status }, never));
      expect(value(await observed.driver.readInstance(at, never))?.status).toBe(status);
    }
    const path = `${url}/apps/${encodeURIComponent(service.name.toUpperCase())}/${copy.instanceId}`;
    const override = await fetch(`${path}/status?value=OUT_OF_SERVICE`, { method: 'PUT' });
    expect(override.status).toBe(200);
    expect(value(await observed.driver.readInstance(at, never))?.status).toBe('OUTOFSERVICE');
    value(await observed.driver.putInstance(service, copy, never));
    expect(value(await observed.driver.readInstance(at, never))?.status).toBe('UP');
  });

  it('a copy from an earlier version is replaced by one in the current format', async () => {
    const { url } = await server();
    const service = sampleService();
    const observed = driverAt([url]);
    await observed.untilCondition('answering');
    const { serviceId } = value(await observed.driver.ensureService(service, 'south', never));
    const copy = copyUnder(serviceId, { endpoints: ['rest://pay.example.com'] });
    const name = service.name.toUpperCase();
    const app = `${url}/apps/${name}`;
    // The earlier version registered copies without a port as UP at 0.0.0.0:7001.
    const { status } = await register(app, {
      instanceId: copy.instanceId,
      app: name,
      hostName: '0.0.0.0',
      ipAddr: '0.0.0.0',
      status: 'UP',
      vipAddress: service.name,
      secureVipAddress: service.name,
      port: { $: 7001, '@enabled': 'false' },
      metadata: {
        ...copy.properties,
        'syncer-app': service.app,
        'syncer-version': service.version,
        'syncer-environment': service.environment,
        'syncer-model': '1',
        'syncer-host': copy.hostName,
        'syncer-endpoints': JSON.stringify(copy.endpoints),
        'syncer-health': 'push/0/30/3/',
      },
    });
    expect(status).toBe(204);
    const at = { domain: 'default', project: 'default', serviceId, instanceId: copy.instanceId };
    const old = await observed.until(() => observed.instance(at));
    // It differs from the wanted copy, so the engine will write it.
    expect(old.properties).not.toEqual(copy.properties);
    value(await observed.driver.putInstance(service, copy, never));
    const now = value(await observed.driver.readInstance(at, never));
    expect(now).toMatchObject({ status: 'UP', properties: copy.properties });
    const answer = await fetch(app, { headers: { accept: 'application/json' } });
    const { application } = (await answer.json()) as { application: { instance: object[] } };
    expect(application.instance).toMatchObject([{ status: 'OUT_OF_SERVICE' }]);
    expect(observed.removed).toEqual([]);
  });

  it('the driver needs only /eureka/apps', async () => {
    const { port } = await server();
    const refused: string[] = [];
    const gateway = await startGateway((path) => {
      if (/^\/eureka\/apps([/?]|$)/.test(path)) return port;
      refused.push(path);
      return { status: 403 };
    });
    const observed = driverAt([`${gateway}/eureka`]);
    await observed.untilCondition('answering');
    const service = sampleService();
    const { serviceId } = value(await observed.driver.ensureService(service, 'south', never));
    const copy = copyUnder(serviceId);
    const at = { domain: 'default', project: 'default', serviceId, instanceId: copy.instanceId };
    value(await observed.driver.putInstance(service, copy, never));
    value(await observed.driver.putInstance(service, { ...copy, status: 'OUTOFSERVICE' }, never));
    expect(value(await observed.driver.renew([at], never)).missing).toEqual([]);
    value(await observed.driver.removeInstance(at, 'south', never));
    expect(refused.length).toBeGreaterThan(0);
    expect(observed.condition).toBe('answering');
  });

  it('instances at Amazon that share a host name are told apart by their machines, and called by that name', async () => {
    const { url } = await server();
    for (const at of [1, 2]) {
      const dataCenterInfo = {
        '@class': 'com.netflix.appinfo.AmazonInfo',
        name: 'Amazon',
        // Without `ami-id`, the dashboard breaks off.
        metadata: { 'instance-id': `i-${at}` },
      };
      const registered = await register(`${url}/apps/PAY`, {
        app: 'PAY',
        vipAddress: 'pay',
        hostName: 'pay.example.com',
        ipAddr: `10.42.0.${at}`,
        status: 'UP',
        port: { $: 8_000 + at, '@enabled': 'true' },
        dataCenterInfo,
      });
      expect(registered.status).toBe(204);
    }
    const observed = driverAt([url]);
    const pay = { domain: 'default', project: 'default', serviceId: 'PAY' };
    const [leaves, stays] = [1, 2].map((at) => ({ ...pay, instanceId: `i-${at}` }));
    await observed.until(() => observed.instance(leaves!) && observed.instance(stays!));
    const read = value(await observed.driver.readInstance(stays!, never));
    expect(read?.endpoints).toEqual(['rest://pay.example.com:8002']);
    await fetch(`${url}/apps/PAY/i-1`, { method: 'DELETE' });
    expect((await observed.until(() => observed.removal(leaves!))).proof).toBe('tombstone');
    expect(observed.removal(stays!)).toBeUndefined();
  });

  it('syncers and nacos-sync ignore the copies of each other', async () => {
    const { url } = await server();
    const native = eurekaNative(url);
    const service = sampleService();
    const ref = await native.registerService(service);
    const observed = driverAt([url]);
    await observed.until(() => observed.service(ref));
    const app = service.name.toUpperCase();
    // nacos-sync registers its copies like this.
    const instance = {
      instanceId: `10.7.0.4:${app}:80`,
      app,
      ipAddr: '10.7.0.4',
      hostName: '10.7.0.4',
      status: 'UP',
      port: { $: 80, '@enabled': 'true' },
      vipAddress: app,
      metadata: { syncSource: 'NACOS', sourceClusterId: 'c1', destClusterId: 'c2' },
    };
    const registered = await register(`${url}/apps/${app}`, instance);
    expect(registered.status).toBe(204);
    await observed.until(() =>
      observed.driver.facts().findings['of-nacos-sync'] === '1' ? true : undefined,
    );
    const copy = copyUnder(ref.serviceId);
    value(await observed.driver.putInstance(service, copy, never));
    await observed.until(() => observed.instance({ ...ref, instanceId: copy.instanceId }));
    const told = observed.changes.flatMap(({ instances }) => instances);
    expect(told.some(({ instanceId }) => instanceId === instance.instanceId)).toBe(false);
    // The server includes it in its hash. If the driver did not, it would read everything each time.
    expect(observed.driver.facts().findings['full-reads-by-hash']).toBe('0');
    const answer = await fetch(`${url}/apps/${app}/${copy.instanceId}`, {
      headers: { accept: 'application/json' },
    });
    const body = (await answer.json()) as { instance: { metadata: Record<string, string> } };
    // nacos-sync would copy an instance without this key.
    expect(body.instance.metadata.sourceClusterId).toBe('syncer');
  });
});

const skipped = missing || (process.env.TEST_NIGHTLY === '1' ? '' : ' (skipped: at night only)');

describe.skipIf(skipped !== '')(`a driver with several Eurekas${skipped}`, () => {
  it('while the delta is long, removals are proven although a peer misses them or is frozen', async () => {
    // They do not know each other, so nothing is replicated.
    const servers = await Promise.all([server(), server()]);
    const [here, peer] = [eurekaNative(servers[0].url), eurekaNative(servers[1].url)];
    const ref = await here.registerService(sampleService());
    const add = (at: typeof here, instanceId: string) =>
      at.registerInstance(ref, sampleInstance({ instanceId }));
    await eachLimited([...Array(1_050).keys()], 8, async (number) => {
      const one = await add(here, `${number}`);
      if (number >= 20) await here.removeInstance(one);
    });
    await add(peer, '1');
    const takesList = vi.spyOn(PollChoice.prototype, 'takesList');
    onTestFinished(() => takesList.mockRestore());
    const observed = driverAt(servers.map(({ url }) => url));
    await expect.poll(() => takesList, { timeout: cacheLimitMs }).toHaveLastReturnedWith(true);

    for (const instanceId of ['0', '1', '2']) {
      if (instanceId === '2') servers[1].freeze();
      const one = { ...ref, instanceId };
      await here.removeInstance(one);
      expect((await observed.until(() => observed.removal(one))).proof).toBe('tombstone');
    }
    expect(takesList).toHaveLastReturnedWith(true);
    expect(observed.removed).toHaveLength(3);
  });

  it('ignores another region, without repeated full reads', async () => {
    const far = await server();
    const near = await server([
      ...fastServer,
      `--eureka.server.remoteRegionUrlsWithName.far=${far.url}/`,
      '--eureka.server.remoteRegionRegistryFetchInterval=1',
    ]);
    const here = eurekaNative(near.url);
    const there = eurekaNative(far.url);
    // One is in both regions, the other only in one, because the server counts them differently.
    const [both, one] = [sampleService(), sampleService()];
    await here.registerService(both);
    await there.registerService(both);
    await there.registerService(one);
    await wait(5_000);
    const observed = driverAt([near.url]);
    await observed.untilCondition('answering', cacheLimitMs);
    await wait(5_000);
    expect(observed.changes.flatMap(({ instances }) => instances)).toHaveLength(1);
    const { 'full-reads-by-hash': reads } = observed.driver.facts().findings;
    expect(Number(reads)).toBeLessThan(3);
  });

  it('removes nothing if a server behind their load balancer has come back empty', async () => {
    const ports = [await freePort(), await freePort()];
    // Neither reaches a peer, as if renewals had not filled the empty one yet.
    const peers = [`http://localhost:${await freePort()}/eureka/`];
    const [full, empty] = await Promise.all(
      ports.map((port) => server(fastServer, { port, peers })),
    );
    const native = eurekaNative(full!.url);
    const ref = await native.registerService(sampleService());
    const one = await native.registerInstance(ref, sampleInstance());
    const behind = [full!.port];
    let turn = 0;
    const observed = driverAt([
      `${await startGateway(() => behind[turn++ % behind.length]!)}/eureka`,
    ]);
    await observed.until(() => observed.instance(one), cacheLimitMs);
    behind.push(empty!.port, empty!.port);
    await wait(10_000);
    expect(observed.removed).toEqual([]);
    await native.removeInstance(one);
    await observed.until(() => observed.instance(one) === undefined || undefined, cacheLimitMs);
  });

  it('uses another server while one is still waiting for its peers', async () => {
    const fresh = await server(
      [
        ...fastServer,
        '--eureka.server.waitTimeInMsWhenSyncEmpty=600000',
        '--eureka.instance.registry.defaultOpenForTrafficCount=0',
      ],
      { refuses: true },
    );
    const alone = driverAt([fresh.url]);
    await alone.untilCondition('unreachable', cacheLimitMs);
    const old = await server();
    const observed = driverAt([fresh.url, old.url]);
    await observed.untilCondition('answering', cacheLimitMs);
    expect(observed.driver.facts().address).toBe(old.url);
  });
});
