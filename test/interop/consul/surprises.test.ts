// Surprising behaviour of a real Consul (consul.md), such as refused connections, and entries that never expire.

import { Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { failureCode, sampleService, value } from '../../contract/native-application.ts';
import { poll } from '../../support/poll.ts';
import {
  call,
  copyUnder,
  driverAt,
  entriesOf,
  jsonAt,
  limitMs,
  missing,
  nativeAt,
  never,
  server,
  withCopies,
} from './world.ts';

/** A lease of 6 s. */
const shortCheck = { mode: 'push', port: 0, interval: 2, times: 2, url: '' } as const;

describe.skipIf(missing !== '')(`a real Consul's surprises${missing}`, () => {
  it('a Consul with too many connections is reported as failing until it answers again', async () => {
    const consul = await server();
    const native = nativeAt(consul.url);
    const ref = await native.registerService(sampleService());
    const sockets: Socket[] = [];
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
    });
    // Consul accepts 200 connections from one address. It notices a closed one only when its blocking query ends.
    for (let count = 0; count < 260; count += 1) {
      const socket = connect(consul.port, '127.0.0.1');
      socket.on('error', () => undefined);
      socket.write('GET /v1/catalog/services?index=999999&wait=8s HTTP/1.1\r\nHost: x\r\n\r\n');
      sockets.push(socket);
    }
    await poll(
      async () =>
        (await call(consul.url, 'GET', '/status/leader')).status === 429 ? true : undefined,
      limitMs,
    );
    const observed = driverAt(consul.url);
    await observed.untilCondition('server-error', limitMs);
    expect(observed.changes).toEqual([]);
    for (const socket of sockets) socket.destroy();
    await observed.untilCondition('answering', limitMs);
    expect(observed.service(ref)).toBeDefined();
  });

  it('1,000 copies are written in transactions, and a copy that is too large for one is refused', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const { ref, copies } = await withCopies(observed, 1_000);
    expect(await entriesOf(consul.url)).toHaveLength(1_000);
    const all = copies.map(({ instanceId }) => ({ ...ref, instanceId }));
    await observed.until(
      () => (all.every((each) => observed.instance(each)) ? true : undefined),
      limitMs,
    );
    expect(value(await observed.driver.renew(all.slice(0, 500), never)).missing).toEqual([]);
    const large = copyUnder(ref.serviceId, {
      properties: Object.fromEntries(
        Array.from({ length: 100 }, (_, at) => [`key-${at}`, 'v'.repeat(500)]),
      ),
    });
    const result = await observed.driver.putInstance(observed.service(ref)!, large, never);
    expect(failureCode(result)).toBe('too-large');
  });

  it('copies stay when their syncer ends, and disappear together with their node', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const { ref, service, copies } = await withCopies(observed, 3, { healthCheck: shortCheck });
    await observed.stop();
    await wait(12_000);
    expect(await entriesOf(consul.url)).toHaveLength(3);

    // The next process removes nothing before it renews, and then removes what it does not renew.
    const next = driverAt(consul.url);
    await next.untilCondition('answering', limitMs);
    await wait(10_000);
    expect(await entriesOf(consul.url)).toHaveLength(3);
    const first = { ...ref, instanceId: copies[0]?.instanceId ?? '' };
    const renewing = setInterval(() => void next.driver.renew([first], never), 1_000);
    onTestFinished(() => clearInterval(renewing));
    await poll(async () => {
      const left = await entriesOf(consul.url);
      return left.length === 1 ? left : undefined;
    }, limitMs);
    expect((await entriesOf(consul.url))[0]).toContain(first.instanceId);

    const gone = await call(consul.url, 'PUT', '/catalog/deregister', { Node: 'syncer-north' });
    expect(gone.status).toBe(200);
    const removal = await next.until(() => next.removal(first), limitMs);
    expect(removal.proof).toBe('absence');
    value(await next.driver.putInstance(service, copies[0]!, never));
    expect(await entriesOf(consul.url)).toHaveLength(1);
  });

  it('a process no longer removes expired copies once another one has taken over', async () => {
    const consul = await server();
    const old = driverAt(consul.url);
    await old.untilCondition('answering', limitMs);
    const { ref, copies } = await withCopies(old, 4, { healthCheck: shortCheck });
    const follower = driverAt(consul.url);
    const refs = copies.map(({ instanceId }) => ({ ...ref, instanceId }));
    await follower.until(
      () => (refs.every((each) => follower.instance(each)) ? true : undefined),
      limitMs,
    );
    // The first one stops renewing, like a former leader, and the other one renews.
    value(await follower.driver.renew(refs, never));
    const renewing = setInterval(() => void follower.driver.renew(refs, never), 1_000);
    onTestFinished(() => clearInterval(renewing));
    await wait(16_000);
    expect(await entriesOf(consul.url)).toHaveLength(4);
  });

  it('applications of an agent are reported with their status, and never changed', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const agent = (path: string, body?: object) => call(consul.url, 'PUT', `/agent${path}`, body);
    const check = { TTL: '10m', CheckID: 'alive' };
    const service = { ID: 'web-1', Name: 'web', Port: 80, Meta: { team: 'blue' }, Tags: ['a'] };
    expect((await agent('/service/register', { ...service, Check: check })).status).toBe(200);
    const web = await observed.until(
      () =>
        observed.changes
          .flatMap(({ instances }) => instances)
          .find(({ serviceId }) => serviceId === 'web'),
      limitMs,
    );
    const ref = {
      domain: 'default',
      project: 'default',
      serviceId: 'web',
      instanceId: web.instanceId,
    };
    expect(web).toMatchObject({
      instanceId: expect.stringMatching(/^web-1@server-/),
      endpoints: ['rest://127.0.0.1:80'],
      properties: { team: 'blue', 'consul-tags': '["a"]' },
    });
    const becomes = (status: string) =>
      observed.until(() => (observed.instance(ref)?.status === status ? true : undefined), limitMs);
    await becomes('DOWN');
    await agent('/check/pass/alive');
    await becomes('UP');
    await agent('/service/maintenance/web-1?enable=true');
    await becomes('OUTOFSERVICE');
    await agent('/service/maintenance/web-1?enable=false');
    await becomes('UP');

    const before = await jsonAt<unknown>(consul.url, '/agent/service/web-1');
    const shape = observed.service(ref)!;
    const copy = copyUnder('web', { instanceId: web.instanceId });
    expect(failureCode(await observed.driver.putInstance(shape, copy, never))).toBe('not-ours');
    expect(failureCode(await observed.driver.removeInstance(ref, 'south', never))).toBe('not-ours');
    // A copy under the same service name is possible.
    const beside = copyUnder('web');
    value(await observed.driver.putInstance(shape, beside, never));
    await observed.until(
      () => observed.instance({ ...ref, instanceId: beside.instanceId }),
      limitMs,
    );
    expect(await jsonAt<unknown>(consul.url, '/agent/service/web-1')).toEqual(before);
    // Consumers who look up the name find both.
    const passing = await jsonAt<unknown[]>(consul.url, '/health/service/web?passing');
    expect(passing).toHaveLength(2);

    await agent('/service/deregister/web-1');
    const removal = await observed.until(() => observed.removal(ref), limitMs);
    expect(removal.proof).toBe('tombstone');
  });

  it('an agent restores and reaps its own services beside copies, and leaves the copies alone', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const { ref, service } = await withCopies(observed, 2);
    const down = copyUnder(ref.serviceId, { status: 'DOWN' });
    value(await observed.driver.putInstance(service, down, never));
    const copies = () => jsonAt<unknown>(consul.url, '/catalog/node-services/syncer-north');
    const before = await copies();
    expect(await entriesOf(consul.url)).toHaveLength(3);

    const put = async (path: string, body?: object): Promise<void> =>
      expect((await call(consul.url, 'PUT', path, body)).status).toBe(200);
    const Node = `server-${consul.port}`;
    const isListed = async () => (await entriesOf(consul.url, Node)).includes('own');
    const Check = { TTL: '10m', Status: 'passing', DeregisterCriticalServiceAfter: '1m' };
    await put('/agent/service/register', { ID: 'own', Name: service.name, Port: 80, Check });
    await put('/catalog/deregister', { Node, ServiceID: 'own' });
    // The agent compares everything with the catalog every one to two minutes.
    await expect.poll(isListed, { timeout: 3 * limitMs }).toBe(true);

    await put('/agent/check/fail/service:own');
    await expect.poll(isListed, { timeout: 3 * limitMs }).toBe(false);
    expect(await copies()).toEqual(before);
  }, 420_000);

  it('instances change their address together with their node', async () => {
    const consul = await server();
    const at = (Address: string) =>
      call(consul.url, 'PUT', '/catalog/register', {
        Node: 'host',
        Address,
        Service: { ID: 'billing', Service: 'billing', Port: 80 },
      });
    await at('10.0.0.1');
    const observed = driverAt(consul.url);
    const ref = {
      domain: 'default',
      project: 'default',
      serviceId: 'billing',
      instanceId: 'billing@host',
    };
    await observed.until(() => observed.instance(ref), limitMs);
    await at('10.0.0.2');
    await observed.until(
      () => observed.instance(ref)?.endpoints.find((one) => one === 'rest://10.0.0.2:80'),
      limitMs,
    );
  });

  it('names that DNS cannot find are found with the prepared query in the manual', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const service = { ...sampleService(), name: 'com.acme.orders' };
    const { serviceId } = value(await observed.driver.ensureService(service, 'south', never));
    const copy = copyUnder(serviceId, { endpoints: ['rest://10.0.0.9:8080'] });
    value(await observed.driver.putInstance(service, copy, never));
    const manual = await readFile('docs/registries/consul.md', 'utf8');
    const query = /\/v1\/query -d '([^']*)'/.exec(manual)?.[1] ?? '';
    expect((await call(consul.url, 'POST', '/query', JSON.parse(query) as object)).status).toBe(
      200,
    );
    const resolver = new Resolver();
    // DNS uses the last of the server's ports.
    resolver.setServers([`127.0.0.1:${consul.port + 5}`]);
    expect(await resolver.resolve4('com.acme.orders.query.consul')).toEqual(['10.0.0.9']);
  });

  it('a copy has a defect exactly if DNS does not find its name', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${consul.port + 5}`]);
    const names = [
      'Pay',
      'user_center',
      '3d-render',
      'x'.repeat(63),
      'x'.repeat(64),
      'acme.bill',
      'a b',
      'a:b',
      '订单',
    ];
    const [answered, said] = [new Map<string, boolean>(), new Map<string, boolean>()];
    for (const name of names) {
      const service = { ...sampleService(), name };
      const { serviceId } = value(await observed.driver.ensureService(service, 'south', never));
      const copy = copyUnder(serviceId, { endpoints: ['rest://10.0.0.9:8080'] });
      value(await observed.driver.putInstance(service, copy, never));
      const found = await resolver.resolve4(`${name}.service.consul`).catch(() => []);
      answered.set(name, found.length > 0);
      said.set(name, observed.driver.consumerView?.(copy, service).defects === undefined);
    }
    expect(said).toEqual(answered);
    expect([...answered.values()].filter(Boolean)).toHaveLength(4);
  });

  it('no removals are reported while two addresses lead to different registries', async () => {
    const [first, second] = await Promise.all([server({ data: true }), server()]);
    // A lease of 6 s, after which the instance could be considered gone.
    const Meta = { 'syncer-health': 'push/0/2/2/' };
    const application = { ID: 'billing', Name: 'billing', Port: 80, Meta };
    await call(first.url, 'PUT', '/agent/service/register', application);
    const observed = driverAt(first.url, {
      addresses: [first.url, second.url],
      auditMs: 1_000,
      ownersWaitMs: 1_000,
    });
    await observed.until(() => observed.changes.flatMap(({ instances }) => instances)[0], limitMs);
    await observed.untilCondition('differing-nodes', limitMs);
    await first.stop();
    await observed.until(
      () => (observed.driver.facts().address === second.url ? true : undefined),
      limitMs,
    );
    await first.start();
    await wait(15_000);
    expect(observed.condition).toBe('differing-nodes');
    expect(observed.removed).toEqual([]);
  });

  it('syncers and nacos-sync ignore the copies of each other', async () => {
    const consul = await server();
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    // nacos-sync writes all metadata as tags.
    const Tags = ['team=blue', 'destClusterId=c2', 'syncSource=NACOS', 'sourceClusterId=c1'];
    const entry = { ID: '10.7.0.4#80#DEFAULT', Name: 'web', Address: '10.7.0.4', Port: 80, Tags };
    expect((await call(consul.url, 'PUT', '/agent/service/register', entry)).status).toBe(200);
    await observed.until(
      () => (observed.driver.facts().findings['of-nacos-sync'] === '1' ? true : undefined),
      limitMs,
    );
    const { service, copies } = await withCopies(observed, 1);
    const written = await jsonAt<{ ServiceTags: string[] }[]>(
      consul.url,
      `/catalog/service/${service.name}`,
    );
    // nacos-sync would copy a service without this tag.
    expect(written.map(({ ServiceTags }) => ServiceTags)).toEqual([['sourceClusterId=syncer']]);
    await observed.until(() => observed.changes.flatMap(({ instances }) => instances)[0], limitMs);
    const reported = observed.changes.flatMap(({ instances }) => instances);
    expect([...new Set(reported.map(({ instanceId }) => instanceId))]).toEqual([
      copies[0]?.instanceId,
    ]);

    const gone = await call(consul.url, 'PUT', `/agent/service/deregister/10.7.0.4%2380%23DEFAULT`);
    expect(gone.status).toBe(200);
    await observed.until(
      () => (observed.driver.facts().findings['of-nacos-sync'] === '0' ? true : undefined),
      limitMs,
    );
    expect(observed.removed).toEqual([]);
  });

  it('a transaction that changes a watched service and another one is read whole', async () => {
    const consul = await server();
    const register = (Service: string, ID: string) =>
      call(consul.url, 'PUT', '/catalog/register', {
        Node: 'host',
        Address: '10.0.0.1',
        Service: { ID, Service, Port: 80 },
      });
    for (const id of ['a1', 'b1', 'b2']) await register(id[0]!, id);
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    await register('a', 'a2');
    await observed.until(() => observed.changes[1], limitMs);
    const removals = ['a2', 'b2'].map((ID) => ({
      Service: { Verb: 'delete', Node: 'host', Service: { ID, Service: ID[0] } },
    }));
    expect((await call(consul.url, 'PUT', '/txn', removals)).status).toBe(200);
    await observed.until(() => observed.removed[1], limitMs);
    expect(observed.removed.map(({ instanceId }) => instanceId).sort()).toEqual([
      'a2@host',
      'b2@host',
    ]);
  });

  it('a removal between our own transactions is found, although no list shows it', async () => {
    const consul = await server();
    const node = { Node: 'host', Address: '10.0.0.1' };
    for (const ID of ['stays', 'goes']) {
      await call(consul.url, 'PUT', '/catalog/register', {
        ...node,
        Service: { ID, Service: 'billing', Port: 80 },
      });
    }
    const observed = driverAt(consul.url);
    await observed.untilCondition('answering', limitMs);
    const { ref, copies } = await withCopies(observed, 1);
    await observed.until(() => observed.instance({ ...ref, ...copies[0]! }), limitMs);
    await withCopies(observed, 300);
    await call(consul.url, 'PUT', '/catalog/deregister', { ...node, ServiceID: 'goes' });
    await withCopies(observed, 300);
    await observed.until(() => observed.removed[0], limitMs);
    expect(observed.removed).toMatchObject([{ instanceId: 'goes@host' }]);
  });
});
