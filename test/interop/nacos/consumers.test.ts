// What the official client gets, and whether it can register with `ephemeral: false` beside copies. Nacos connects to
// persistent instances to check them, so all addresses are listeners of this test.

import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { driver as nacos } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { startJavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

const limit = { timeout: 60_000, interval: 200 };
const clientFolder = fileURLToPath(new URL('../kinds/clients/nacos/', import.meta.url));
const missing = skipNote(nacosMissing);

async function listen() {
  const listener = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  onTestFinished(() => void listener.close());
  return { port: (listener.address() as AddressInfo).port, close: () => listener.close() };
}

describe.skipIf(missing !== '')(`the official client at a Nacos${missing}`, () => {
  let server: NacosServer;
  let client: Awaited<ReturnType<typeof startJavaProcess>>;

  beforeAll(async () => {
    server = await startNacos();
    client = await startJavaProcess(clientFolder, [new URL(server.url).host]);
  }, startLimitMs);
  afterAll(async () => {
    await client.close();
    await server.close();
  });

  async function start(options: object = {}): Promise<ObservedDriver> {
    const observed = runDriver(nacos, { addresses: [server.url], pollMinMs: 200, ...options });
    await observed.untilCondition('answering', limit.timeout);
    return observed;
  }
  async function copyIn(name: string) {
    const { port, close } = await listen();
    const service = sampleService({ name, environment: '', app: 'default', version: '0.0.1' });
    const copy = copyUnder(name, { properties: {}, endpoints: [`rest://127.0.0.1:${port}`] });
    const { instanceId } = copy;
    const at = { domain: 'default', project: 'default', serviceId: name, instanceId };
    const defectsAt = ({ driver }: ObservedDriver) =>
      driver.consumerView?.(copy, service).defects?.map(({ reason }) => reason.key);
    const put = async (observed: ObservedDriver): Promise<void> => {
      value(await observed.driver.putInstance(service, copy, never));
      await observed.until(() => observed.instance(at), limit.timeout);
    };
    return { port, close, service, copy, at, defectsAt, put };
  }
  const register = (service: string, port: number, ephemeral = false) =>
    client.ask('register', { service, ip: '127.0.0.1', port, ephemeral });
  const untilFound = (service: string, ...ports: readonly number[]) =>
    expect
      .poll(async () => {
        const found = (await client.ask('select', { service })) as readonly { port: number }[];
        return found.map(({ port }) => port).sort();
      }, limit)
      .toEqual(ports.toSorted());

  it('registers as persistent beside copies once its service is listed, and before that there is a warning', async () => {
    const [{ port, at, put }, own] = await Promise.all([copyIn('db-main'), listen()]);
    const before = await start({ copyType: 'ephemeral' });
    await put(before);
    expect(before.driver.facts().warnings).toMatchObject([
      { key: 'reason.nacos-ephemeral-copies' },
    ]);
    await expect(register('db-main', own.port)).rejects.toThrow('is ephemeral service');
    await before.stop();

    const after = await start({ copyType: 'per-service', persistentServices: ['db-*'] });
    expect(value(await after.driver.renew([at], never))).toEqual({ missing: [] });
    expect(after.driver.facts().warnings).toEqual([]);
    await register('db-main', own.port);
    await untilFound('db-main', port, own.port);
    value(await after.driver.removeInstance(at, 'south', never));
    await untilFound('db-main', own.port);
  });

  it('keeps a service whose settings a change of its type would lose, and a warning names it', async () => {
    const { port, at, put } = await copyIn('tuned');
    const before = await start();
    await put(before);
    await before.stop();
    const url = `${server.url}/v3/admin/ns/service?serviceName=tuned`;
    const body = new URLSearchParams({ protectThreshold: '0.5', ephemeral: 'true' });
    expect((await fetch(url, { method: 'PUT', body })).status).toBe(200);
    // This is what protects an application that registers during a conversion.
    expect(await (await fetch(url, { method: 'DELETE' })).text()).toContain('not empty');

    const { driver } = await start({ copyType: 'per-service', persistentServices: ['tuned'] });
    expect(value(await driver.renew([at], never))).toEqual({ missing: [] });
    expect(driver.facts().warnings?.map(({ key }) => key)).toContain('reason.nacos-configured');
    expect(await (await fetch(url)).json()).toMatchObject({ data: { protectThreshold: 0.5 } });
    await untilFound('tuned', port);
  });

  it('reaches a protection threshold by its own instances, not by copies that are down', async () => {
    const [{ service, copy }, healthy, failing] = await Promise.all([
      copyIn('guarded'),
      listen(),
      listen(),
    ]);
    failing.close();
    for (const { port } of [healthy, failing]) await register('guarded', port);
    const observed = await start();
    await observed.until(() => observed.service({ ...service, serviceId: 'guarded' }));
    const down = { ...copy, status: 'DOWN' } as const;
    await expect
      .poll(() => observed.driver.putInstance(service, down, never), limit)
      .toMatchObject({ ok: true });
    const protect = async (protectThreshold: string): Promise<void> => {
      const body = new URLSearchParams({ protectThreshold, ephemeral: 'false' });
      const url = `${server.url}/v3/admin/ns/service?serviceName=guarded`;
      expect((await fetch(url, { method: 'PUT', body })).status).toBe(200);
    };
    // One of two is healthy. With the copy, it would be one or two of three.
    await protect('0.5');
    await untilFound('guarded', healthy.port, failing.port);
    await protect('0.4');
    await untilFound('guarded', healthy.port);
  });

  it('registers as persistent in a new listed service, and as ephemeral in others', async () => {
    const observed = await start({ copyType: 'per-service', persistentServices: ['ledger'] });
    for (const name of ['ledger', 'web']) {
      const [{ port, put }, own] = await Promise.all([copyIn(name), listen()]);
      await put(observed);
      await register(name, own.port, name === 'web');
      await untilFound(name, port, own.port);
    }
  });

  it('gets copies in a persistent service, and with ephemeral ones a defect names that', async () => {
    const [legacy, own] = await Promise.all([copyIn('legacy'), listen()]);
    await register('legacy', own.port);
    await untilFound('legacy', own.port);
    const before = await start({ copyType: 'ephemeral' });
    expect(await before.driver.putInstance(legacy.service, legacy.copy, never)).toMatchObject({
      failure: { code: 'conflict', detail: expect.stringContaining('copyType') },
    });
    expect(legacy.defectsAt(before)).toEqual(['reason.view-nacos-persistent']);
    await before.stop();

    const after = await start();
    await legacy.put(after);
    await untilFound('legacy', legacy.port, own.port);
    expect(legacy.defectsAt(after)).toBeUndefined();

    legacy.close();
    await untilFound('legacy', own.port);
    await expect
      .poll(() => legacy.defectsAt(after), limit)
      .toEqual(['reason.view-nacos-unhealthy']);
    expect(after.instance(legacy.at)).toMatchObject({ status: 'UP' });
  });

  it('keeps the address of a persistent copy that it has taken', async () => {
    const observed = await start({ copyType: 'persistent' });
    const { port, at, put } = await copyIn('moved');
    await put(observed);
    await register('moved', port);
    const native = { ...at, instanceId: `127.0.0.1:${port}` };
    await observed.until(() => observed.instance(native), limit.timeout);
    value(await observed.driver.removeInstance(at, 'south', never));
    expect(value(await observed.driver.readInstance(native, never))).toBeDefined();
    await untilFound('moved', port);
  });

  it('loses a persistent copy that nobody renews, although Nacos would keep it', async () => {
    const observed = await start({ copyType: 'persistent' });
    const { port, service, copy, at, put } = await copyIn('forgotten');
    await put(observed);
    await untilFound('forgotten', port);
    const healthCheck = { mode: 'push', port: 0, interval: 1, times: 1, url: '' } as const;
    value(await observed.driver.putInstance(service, { ...copy, healthCheck }, never));
    await untilFound('forgotten');
    expect(value(await observed.driver.readInstance(at, never))).toBeUndefined();
  });

  it('gets one of two copies with the same address, and none that an operator has disabled', async () => {
    const observed = await start();
    const first = await copyIn('twice');
    await first.put(observed);
    const service = { ...first.service, version: '2.0.0' };
    const second = { ...first.copy, serviceId: 'twice:::2.0.0', instanceId: 'second' };
    value(await observed.driver.putInstance(service, second, never));
    const defects = () => [
      first.defectsAt(observed),
      observed.driver.consumerView?.(second, service).defects?.map(({ reason }) => reason.key),
    ];
    await expect.poll(defects, limit).toEqual([undefined, ['reason.view-nacos-shared']]);
    await untilFound('twice', first.port);

    const form = { serviceName: 'twice', ip: '127.0.0.1', port: `${first.port}`, enabled: 'false' };
    const body = new URLSearchParams(form);
    const edited = await fetch(`${server.url}/v3/admin/ns/instance`, { method: 'PUT', body });
    expect(edited.status).toBe(200);
    await untilFound('twice');
    await expect
      .poll(defects, limit)
      .toEqual([['reason.view-nacos-disabled'], ['reason.view-nacos-displaced']]);
  });

  it('gets no copy of a Dubbo provider whose essential keys do not fit', async () => {
    const { driver } = await start();
    const { service, copy } = await copyIn('too-large');
    const provider = { side: 'provider', interface: 'com.acme.Api', token: 'x'.repeat(1_000) };
    const large = { ...copy, properties: { ...copy.properties, ...provider } };
    expect(await driver.putInstance(service, large, never)).toMatchObject({
      failure: { code: 'too-large', detail: expect.stringContaining('cannot be left out') },
    });
    expect(await client.ask('select', { service: 'too-large' })).toEqual([]);
  });
});
