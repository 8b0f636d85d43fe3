// Undocumented behaviour of a real Nacos with default settings (nacos.md): lists that show changes half a second
// later, instances that are identified by their address, changes by operators, and a restart without data.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Instance } from '../../../daemon/model/service.ts';
import { driver as nacosDriver } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { copyUnder as anyCopyUnder, never, runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { createNamespaces, nacosNative, type NacosNative } from './nacos-native.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

const missing = skipNote(nacosMissing);

interface Host {
  readonly ip: string;
  readonly port: number;
  readonly enabled: boolean;
  readonly clusterName: string;
  readonly metadata: Readonly<Record<string, string>>;
}

function copyUnder(serviceId: string, change: Partial<Instance> = {}): Instance {
  return anyCopyUnder(serviceId, { properties: {}, ...change });
}

describe.skipIf(missing !== '')(`a real Nacos's surprises${missing}`, () => {
  let server: NacosServer;
  let counter = 0;

  beforeAll(async () => {
    server = await startNacos();
  }, startLimitMs);
  afterAll(() => server.close());

  /** Returns a driver and an application in their own namespace. */
  const world = async (): Promise<{
    observed: ObservedDriver;
    native: NacosNative;
    namespace: string;
  }> => {
    counter += 1;
    const namespace = `surprise-${counter}`;
    await createNamespaces(server.url, namespace);
    const native = nacosNative(server.url, namespace, ['default']);
    onTestFinished(() => native.close());
    const observed = runDriver(nacosDriver, {
      addresses: [server.url],
      namespace,
      requestTimeoutMs: 10_000,
      ownersWaitMs: 1_000,
    });
    return { observed, native, namespace };
  };
  const service = sampleService({
    environment: '',
    app: 'default',
    version: '0.0.1',
  });

  const post = async (form: Readonly<Record<string, string>>): Promise<void> => {
    const body = new URLSearchParams(form);
    const answer = await fetch(`${server.url}/v3/client/ns/instance`, { method: 'POST', body });
    expect(await answer.json()).toMatchObject({ code: 0 });
  };
  /** Returns what consumers with an SDK find: the enabled instances of all clusters. */
  const consumed = async (namespace: string): Promise<readonly Host[]> => {
    const query = new URLSearchParams({ serviceName: service.name, namespaceId: namespace });
    const answer = await fetch(`${server.url}/v1/ns/instance/list?${query.toString()}`);
    return ((await answer.json()) as { hosts: Host[] }).hosts.filter(({ enabled }) => enabled);
  };

  it('other content is found in all namespaces, also in those that nobody has created', async () => {
    const { observed, namespace } = await world();
    const [prod, dubbo, uncreated] = [`${namespace}-prod`, `${namespace}-dubbo`, `${namespace}-x`];
    // Other tests share the server.
    const found = async () =>
      (await observed.driver.builtIn!.otherContent(never))
        .filter(({ kind, name }) => kind === 'unreadable' || name.startsWith(namespace))
        .map(({ kind, name }) => `${kind} ${name}`)
        .sort();
    const publish = async (namespaceId: string, groupName: string, dataId: string) => {
      const body = new URLSearchParams({ namespaceId, groupName, dataId, content: 'shop' });
      const answer = await fetch(`${server.url}/v3/admin/cs/config`, { method: 'POST', body });
      expect(await answer.json()).toMatchObject({ code: 0 });
    };
    await createNamespaces(server.url, prod, dubbo);
    await publish(dubbo, 'mapping', 'com.acme.Api');
    await publish(dubbo, 'dubbo', 'com.acme.Api:::provider:shop');
    await publish(dubbo, '0123456789abcdef0123456789abcdef', 'shop');
    expect(await found()).toEqual([]);

    await publish(namespace, 'DEFAULT_GROUP', 'orders.yaml');
    const address = { serviceName: 'orders', ip: '127.0.0.1', port: String(server.port) };
    for (const namespaceId of [namespace, prod, uncreated]) await post({ ...address, namespaceId });
    await post({
      ...address,
      namespaceId: namespace,
      groupName: 'mcp-endpoints',
      ephemeral: 'false',
    });
    await expect
      .poll(found, { timeout: limitMs, interval: 500 })
      .toEqual([
        `configuration ${namespace}`,
        `instances ${prod}`,
        `instances ${uncreated}`,
        `instances ${namespace}:mcp-endpoints`,
      ]);
  });

  it('the filter of the list takes alternatives', async () => {
    const namespaceId = 'alternatives';
    for (const serviceName of ['orders', 'billing', 'shipping']) {
      await post({ namespaceId, serviceName, ip: '10.0.0.1', port: '80' });
    }
    const page = { namespaceId, pageNo: '1', pageSize: '10', withInstances: 'true' };
    const filter = { serviceNameParam: '(orders|billing)', groupNameParam: 'DEFAULT_GROUP' };
    const query = new URLSearchParams({ ...page, ...filter }).toString();
    const answer = await fetch(`${server.url}/v3/admin/ns/service/list?${query}`);
    expect(await answer.json()).toMatchObject({ data: { totalCount: 2 } });
  });

  it('a copy is hidden again if its older content comes back a moment after the write', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId);
    const hide = async (): Promise<void> =>
      value(await observed.driver.putInstance(service, { ...copy, status: 'DOWN' }, never));
    const hosts = async () =>
      (await consumed(namespace)).filter(({ metadata }) => metadata.sy === copy.instanceId);
    value(await observed.driver.putInstance(service, copy, never));
    const { ip, port, metadata } = await poll(async () => (await hosts())[0], limitMs);
    await hide();
    await expect.poll(hosts, { timeout: limitMs }).toEqual([]);
    // A starting server of a cluster does this.
    await post({
      namespaceId: namespace,
      serviceName: service.name,
      ip,
      port: String(port),
      metadata: JSON.stringify(metadata),
    });
    await expect.poll(hosts, { timeout: limitMs }).toHaveLength(1);
    await hide();
    await expect.poll(hosts, { timeout: limitMs }).toEqual([]);
  });

  it('a write of a copy succeeds only once consumers find it, half a second later', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId);
    const at = { ...ref, instanceId: copy.instanceId };
    const told = async (): Promise<boolean> =>
      (await consumed(namespace)).some(({ metadata }) => metadata.sy === copy.instanceId);
    value(await observed.driver.putInstance(service, copy, never));
    expect(value(await observed.driver.readInstance(at, never))).toBeDefined();
    expect(await told()).toBe(true);
    await observed.until(() => observed.instance(at));
    value(await observed.driver.removeInstance(at, 'south', never));
    expect(value(await observed.driver.readInstance(at, never))).toBeUndefined();
    expect(await told()).toBe(false);
  });

  it('a change is pushed, and reported long before the next full read', async () => {
    const { observed, native } = await world();
    const ref = await native.registerService(service);
    const first = await native.registerInstance(ref, sampleInstance());
    await observed.until(() => observed.instance(first));
    const { facts } = observed.driver;
    await observed.until(() => (facts().intervalMs === 500 ? true : undefined), limitMs);
    expect(facts().findings.push).toMatch(/^from http/);
    await native.setProperties(first, { zone: 'b' });
    await observed.until(
      () => (observed.instance(first)?.properties.zone === 'b' ? true : undefined),
      15_000,
    );
    await native.removeInstance(first);
    const removal = await observed.until(() => observed.removal(first), 15_000);
    expect(removal.proof).toBe('tombstone');
  });

  it('writes and removals of a copy do not affect an application with the same address', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId, { endpoints: ['rest://10.7.0.1:80'] });
    const at = { ...ref, instanceId: copy.instanceId };
    value(await observed.driver.putInstance(service, copy, never));
    // An application registers the same address, which replaces the copy at the server.
    const own = {
      serviceName: service.name,
      namespaceId: namespace,
      ip: '10.7.0.1',
      port: '80',
      metadata: JSON.stringify({
        zone: 'a',
        'preserved.heart.beat.timeout': '900000',
        'preserved.ip.delete.timeout': '900000',
      }),
    };
    await post(own);
    value(await observed.driver.putInstance(service, copy, never));
    value(await observed.driver.removeInstance(at, 'south', never));
    await observed.until(() =>
      observed.instance({ ...ref, instanceId: '10.7.0.1:80' }) === undefined ? undefined : true,
    );
    const [host] = (await consumed(namespace)).filter(({ ip }) => ip === '10.7.0.1');
    expect(host).toMatchObject({ clusterName: 'DEFAULT', enabled: true });
    expect(host?.metadata.zone).toBe('a');
  });

  it('an application without metadata is recognised at the address of a copy that an operator has edited', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId, { endpoints: ['rest://10.7.0.9:80'] });
    value(await observed.driver.putInstance(service, copy, never));
    const own = { serviceName: service.name, namespaceId: namespace, ip: '10.7.0.9', port: '80' };
    // The old API, with which this test looks, is half a second late.
    const find = async () => (await consumed(namespace)).find(({ ip }) => ip === own.ip);
    const listed = await poll(find, limitMs);
    const metadata = JSON.stringify(listed.metadata);
    const body = new URLSearchParams({ ...own, clusterName: 'DEFAULT', weight: '2', metadata });
    const edited = await fetch(`${server.url}/v3/admin/ns/instance`, { method: 'PUT', body });
    expect(await edited.json()).toMatchObject({ code: 0 });
    await post(own);
    const at = { ...ref, instanceId: copy.instanceId };
    value(await observed.driver.removeInstance(at, 'south', never));
    const application = { ...ref, instanceId: '10.7.0.9:80' };
    await observed.until(() => observed.instance(application));
    expect((await consumed(namespace)).map(({ ip }) => ip)).toContain(own.ip);
  });

  it('a copy that is out of service is hidden, even if an operator has edited it before', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const copy = copyUnder(ref.serviceId, { endpoints: ['rest://10.7.0.8:80'] });
    value(await observed.driver.putInstance(service, copy, never));
    const find = async () => (await consumed(namespace)).find(({ ip }) => ip === '10.7.0.8');
    const listed = await poll(find, limitMs);
    const own = { serviceName: service.name, namespaceId: namespace, ip: '10.7.0.8', port: '80' };
    const metadata = JSON.stringify(listed.metadata);
    const body = new URLSearchParams({ ...own, clusterName: 'DEFAULT', weight: '2', metadata });
    const edited = await fetch(`${server.url}/v3/admin/ns/instance`, { method: 'PUT', body });
    expect(await edited.json()).toMatchObject({ code: 0 });
    const drained = { ...copy, status: 'OUTOFSERVICE' } as const;
    value(await observed.driver.putInstance(service, drained, never));
    await poll(async () => ((await find()) === undefined ? true : undefined), limitMs);
    value(await observed.driver.putInstance(service, copy, never));
    await poll(find, limitMs);
  });

  it('the second of two copies with the same address waits, and takes over without a gap', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    await observed.until(() => observed.service(ref));
    const endpoints = ['rest://10.7.0.2:80'];
    const first = copyUnder(ref.serviceId, { endpoints });
    const second = copyUnder(ref.serviceId, { endpoints });
    for (const copy of [first, second]) {
      value(await observed.driver.putInstance(service, copy, never));
    }
    for (const copy of [first, second]) {
      const at = { ...ref, instanceId: copy.instanceId };
      const seen = await observed.until(() => observed.instance(at));
      expect(seen.status).toBe('UP');
      expect(seen.endpoints).toEqual(endpoints);
    }
    const there = async (): Promise<readonly Host[]> =>
      (await consumed(namespace)).filter(({ ip }) => ip === '10.7.0.2' || ip.startsWith('0.'));
    await poll(async () => ((await there()).length === 1 ? true : undefined), limitMs);
    expect((await there())[0]?.metadata.sy).toBe(first.instanceId);

    const at = { ...ref, instanceId: first.instanceId };
    const removing = observed.driver.removeInstance(at, 'south', never);
    await poll(async () => {
      const [host, ...others] = await there();
      expect(others).toEqual([]);
      // A gap would be an empty list.
      if (host === undefined) return { gap: true };
      return host.metadata.sy === second.instanceId ? { gap: false } : undefined;
    }, limitMs).then((seen) => expect(seen).toEqual({ gap: false }));
    value(await removing);
    await observed.until(() => observed.removal(at));
    expect(observed.instance({ ...ref, instanceId: second.instanceId })).toBeDefined();
  });

  it('disabled and drained instances and those of nacos-sync are recognised', async () => {
    const { observed, native, namespace } = await world();
    const ref = await native.registerService(service);
    const base = { serviceName: service.name, namespaceId: namespace, port: '80' };
    await post({ ...base, ip: '10.7.0.3', enabled: 'false' });
    // They are counted only at the next full read, which may be half a minute away.
    const lasting = {
      'preserved.heart.beat.timeout': '900000',
      'preserved.ip.delete.timeout': '900000',
    };
    const stamps = { syncSource: 'EUREKA', sourceClusterId: 'c1', ...lasting };
    await post({ ...base, ip: '10.7.0.4', metadata: JSON.stringify(stamps) });
    const disabled = await observed.until(() =>
      observed.changes
        .flatMap(({ instances }) => instances)
        .find(({ instanceId }) => instanceId === '10.7.0.3:80'),
    );
    expect(disabled.status).toBe('OUTOFSERVICE');
    await post({ ...base, ip: '10.7.0.5', weight: '0' });
    const drained = await observed.until(() =>
      observed.instance({ ...ref, instanceId: '10.7.0.5:80' }),
    );
    expect(drained.status).toBe('OUTOFSERVICE');
    await observed.until(() =>
      observed.driver.facts().findings['of-nacos-sync'] === '1' ? true : undefined,
    );
    const told = observed.changes.flatMap(({ instances }) => instances);
    expect(told.some(({ instanceId }) => instanceId.startsWith('10.7.0.4'))).toBe(false);

    const copy = copyUnder(ref.serviceId);
    const at = { ...ref, instanceId: copy.instanceId };
    value(await observed.driver.putInstance(service, copy, never));
    await observed.until(() => observed.instance(at));
    const listed = (await consumed(namespace)).find(
      ({ metadata }) => metadata.sy === copy.instanceId,
    )!;
    // The console sends this when an operator takes an instance offline.
    const body = new URLSearchParams({
      ...base,
      port: '8080',
      ip: listed.ip,
      clusterName: listed.clusterName,
      enabled: 'false',
      metadata: JSON.stringify(listed.metadata),
    });
    const hidden = await fetch(`${server.url}/v3/admin/ns/instance`, { method: 'PUT', body });
    expect(await hidden.json()).toMatchObject({ code: 0 });
    await observed.until(() =>
      observed.driver.facts().findings['hidden-by-operators'] === '1' ? true : undefined,
    );
    expect(observed.instance(at)).toEqual({ ...copy, version: '0.0.1' });
  });

  it(
    'after a restart without data, copies are reported as missing, but applications are not',
    async () => {
      const { observed, native } = await world();
      const ref = await native.registerService(service);
      const one = await native.registerInstance(ref, sampleInstance());
      const copy = copyUnder(ref.serviceId);
      const at = { ...ref, instanceId: copy.instanceId };
      value(await observed.driver.putInstance(service, copy, never));
      await observed.until(() => observed.instance(one) && observed.instance(at));
      await server.restart();
      await observed.untilCondition('suspicious-loss', startLimitMs);
      const removal = await observed.until(() => observed.removal(at), limitMs);
      expect(removal.proof).toBe('absence');
      value(await observed.driver.putInstance(service, copy, never));
      await observed.until(() => observed.instance(at), limitMs);
      await wait(2_000);
      expect(observed.removed).toHaveLength(1);
      expect(observed.instance(one)).toBeDefined();
    },
    startLimitMs,
  );
});
