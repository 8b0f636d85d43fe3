// Single Nacos servers as sites set them up: with the defaults of the distribution, with another context path, and
// upgraded while the driver runs. Applications use the official client.

import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { driver as nacos } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { startGateway } from '../../support/gateway.ts';
import { startJavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

const limitMs = 120_000;
const credentials = { name: 'nacos', password: 'a-password-of-the-test' };
const clientFolder = fileURLToPath(new URL('../kinds/clients/nacos/', import.meta.url));
const missing = skipNote(process.env.TEST_NIGHTLY === '1' ? nacosMissing : 'runs at night');

/** Writes a copy of the service `name` at `endpoint`, and waits until the driver has read it. */
async function putCopy(observed: ObservedDriver, name: string, endpoint: string) {
  const service = sampleService({ name, environment: '', app: 'default', version: '0.0.1' });
  const copy = copyUnder(name, { properties: {}, endpoints: [endpoint] });
  const at = {
    domain: 'default',
    project: 'default',
    serviceId: name,
    instanceId: copy.instanceId,
  };
  value(await observed.driver.putInstance(service, copy, never));
  await observed.until(() => observed.instance(at), limitMs);
  return { service, copy, at };
}

describe.skipIf(missing !== '')(`a Nacos with the defaults of its distribution${missing}`, () => {
  let server: NacosServer;
  beforeAll(async () => {
    server = await startNacos({ asShipped: true });
    const body = new URLSearchParams({ password: credentials.password });
    const setPassword = () => fetch(`${server.url}/v3/auth/user/admin`, { method: 'POST', body });
    await poll(async () => (await setPassword()).ok || undefined, limitMs);
  }, startLimitMs);
  afterAll(() => server.close());

  it('is not readable without a login, and the driver says what to set', async () => {
    const observed = runDriver(nacos, { addresses: [server.url] });
    await observed.untilCondition('refused-rights', limitMs);
    expect(observed.conditions.at(-1)).toMatchObject({
      detail: expect.stringContaining('give registry.credentials.account'),
    });
  });

  it('lists an application once that registers over gRPC at the address of a copy', async () => {
    const observed = runDriver(nacos, { addresses: [server.url], credentials });
    await observed.untilCondition('answering', limitMs);
    const client = await startJavaProcess(clientFolder, [new URL(server.url).host]);
    onTestFinished(() => client.close());
    const { service, copy, at } = await putCopy(observed, 'orders', 'rest://10.8.0.1:80');
    await client.ask('register', { service: 'orders', ip: '10.8.0.1', port: 80 });
    await observed.until(() => observed.instance({ ...at, instanceId: '10.8.0.1:80' }), limitMs);
    value(await observed.driver.putInstance(service, copy, never));
    await expect
      .poll(() => client.ask('select', { service: 'orders' }), { timeout: limitMs })
      .toEqual([{ ip: '10.8.0.1', port: 80, healthy: true, metadata: {} }]);
  });

  it('is read and written without a restart if it replaces a server with the API of 2.x', async () => {
    // It plays a 2.x, but only while it is empty: a 3.1 fails to list instances with the old call.
    const old = await startNacos();
    onTestFinished(() => old.close());
    let isUpgraded = false;
    let hidden = 0;
    const gateway = await startGateway((path) => {
      if (isUpgraded) return server.port;
      if (!path.includes('/v3/')) return old.port;
      hidden += 1;
      return { status: 404 };
    });
    const observed = runDriver(nacos, { addresses: [`${gateway}/nacos`], credentials });
    await observed.untilCondition('answering', limitMs);
    expect(hidden).toBeGreaterThan(0);
    isUpgraded = true;
    await putCopy(observed, 'after', 'rest://10.8.0.3:80');
  });
});

it.skipIf(missing !== '')(`a Nacos with the context path / is found${missing}`, async () => {
  const server = await startNacos({ contextPath: '' });
  onTestFinished(() => server.close());
  const observed = runDriver(nacos, { addresses: [server.url] });
  await observed.untilCondition('answering', limitMs);
  await putCopy(observed, 'orders', 'rest://10.8.0.4:80');
  const answer = await fetch(`${server.url}/v3/client/ns/instance/list?serviceName=orders`);
  expect(await answer.json()).toMatchObject({ data: [{ ip: '10.8.0.4' }] });
});
