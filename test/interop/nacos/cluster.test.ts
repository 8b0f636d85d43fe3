// A cluster of two Nacos servers like in production: default settings, a required login, and a user with the fewest
// rights that work. daemon/registry/drivers/nacos/cluster.test.ts is a quick test with a simulated cluster.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import type { Instance } from '../../../daemon/model/service.ts';
import type { WriteResult } from '../../../daemon/registry/driver.ts';
import { driver as nacosDriver } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { startGateway } from '../../support/gateway.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { never, runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { startLimitMs, startNacosCluster, type NacosServer } from './nacos-server.ts';

const limitMs = 60_000;
/** How long a client may be silent. The default is three minutes. */
const silenceSeconds = 15;
const password = 'a-password-of-the-test';

const missing = skipNote(
  process.env.TEST_NIGHTLY === '1' ? nacosMissing : 'two servers are started at night',
);

describe.skipIf(missing !== '')(`a cluster of two Nacos servers${missing}`, () => {
  let servers: readonly NacosServer[];
  let token = '';

  const admin = async (path: string, form: Readonly<Record<string, string>>): Promise<any> => {
    const answer = await fetch(`${servers[0]?.url}${path}`, {
      method: 'POST',
      headers: { accessToken: token },
      body: new URLSearchParams(form),
    });
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return answer.json();
  };

  beforeAll(async () => {
    servers = await startNacosCluster(2, {
      auth: true,
      asShipped: true,
      properties: [`--nacos.naming.client.expired.time=${silenceSeconds * 1_000}`],
    });
    // For some seconds after the election of a leader, servers refuse calls.
    await poll(() => admin('/v3/auth/user/admin', { password }).catch(() => undefined), limitMs);
    const login = { username: 'nacos', password };
    token = await poll(
      () =>
        admin('/v3/auth/user/login', login).then(
          ({ accessToken }) => accessToken,
          () => undefined,
        ),
      limitMs,
    );
    await admin('/v3/admin/core/namespace', { namespaceId: 'dev', namespaceName: 'Development' });
    await admin('/v3/auth/user', { username: 'syncer', password });
    await admin('/v3/auth/role', { role: 'SYNCER', username: 'syncer' });
    const permission = { role: 'SYNCER', resource: 'dev:*:naming/*', action: 'rw' };
    await admin('/v3/auth/permission', permission);
  }, startLimitMs);
  afterAll(() => Promise.all(servers.map((server) => server.close())));

  const driverWith = (options: object): ObservedDriver =>
    runDriver(nacosDriver, {
      addresses: servers.map(({ url }) => url),
      credentials: { name: 'syncer', password },
      namespace: 'dev',
      longestSilenceSeconds: silenceSeconds,
      ...options,
    });
  /** Returns how many instances consumers find at each server. */
  const consumed = async (): Promise<readonly number[]> =>
    Promise.all(
      servers.map(async ({ url }) => {
        const query = 'namespaceId=dev&groupName=DEFAULT_GROUP&serviceName=orders';
        const answer = await fetch(`${url}/v3/client/ns/instance/list?${query}`, {
          headers: { accessToken: token },
        });
        return ((await answer.json()) as { data: unknown[] }).data.length;
      }),
    );

  /**
   * Repeats a write that may succeed later, like the engine. A server forwards some calls to the other one, and waits
   * only 2 s for it.
   */
  const insist = async <T>(write: () => Promise<WriteResult<T>>): Promise<T> => {
    const done = await poll(async () => {
      const result = await write();
      return !result.ok && result.failure.retry ? undefined : result;
    }, limitMs);
    return value(done);
  };

  it(
    'keeps every copy at both servers while it is renewed, with only these rights',
    async () => {
      const { driver, ...observed } = driverWith({});
      await observed.untilCondition('answering', limitMs);
      const service = sampleService({
        name: 'orders',
        environment: '',
        app: 'default',
        version: '0.0.1',
      });
      const copies = Array.from({ length: 12 }, (_each, index): Instance => {
        const base = sampleInstance({
          endpoints: [`rest://10.6.0.${index + 1}:80`],
          properties: {},
        });
        const stamp = {
          originCluster: 'sc',
          originService: 's',
          originInstance: base.instanceId,
          epoch: 1,
        };
        const properties = stampInstance({}, stamp, base.healthCheck);
        return { ...base, serviceId: 'orders', properties };
      });
      for (const copy of copies) await insist(() => driver.putInstance(service, copy, never));
      await poll(
        async () => ((await consumed()).every((found) => found === 12) ? true : undefined),
        limitMs,
      );

      const refs = copies.map(({ instanceId }) => ({
        domain: 'default',
        project: 'default',
        serviceId: 'orders',
        instanceId,
      }));
      await observed.until(
        () => (refs.every((ref) => observed.instance(ref) !== undefined) ? true : undefined),
        limitMs,
      );
      const untilMs = Date.now() + 3 * silenceSeconds * 1_000;
      while (Date.now() < untilMs) {
        expect((await insist(() => driver.renew(refs, never))).missing).toEqual([]);
        for (let look = 0; look < 10; look += 1) {
          expect(await consumed()).toEqual([12, 12]);
          await wait(300);
        }
      }

      for (const ref of refs) await insist(() => driver.removeInstance(ref, 'sc', never));
      await poll(
        async () => ((await consumed()).every((found) => found === 0) ? true : undefined),
        limitMs,
      );
    },
    5 * limitMs,
  );

  it('reports applications that only the server not in use lists, with only these rights', async () => {
    const observed = driverWith({});
    await observed.untilCondition('answering', limitMs);
    const addresses = Array.from({ length: 12 }, (_each, index) => `10.7.0.${index + 1}`);
    for (const ip of addresses) {
      const body = new URLSearchParams({
        namespaceId: 'dev',
        serviceName: 'billing',
        ip,
        port: '80',
      });
      const url = `${servers[1]?.url}/v3/client/ns/instance`;
      const answer = await fetch(url, { method: 'POST', headers: { accessToken: token }, body });
      expect(await answer.json()).toMatchObject({ code: 0 });
    }
    const told = () => observed.changes.flatMap(({ instances }) => instances);
    await observed.until(
      () => addresses.every((ip) => told().some(({ hostName }) => hostName === ip)) || undefined,
      limitMs,
    );
    // That server is responsible for about half of them, and keeps the others to itself.
    const elsewhere = () => Number(observed.driver.facts().findings['only-at-other-servers']);
    await observed.until(() => elsewhere() > 0 || undefined, limitMs);
  });

  it('keeps such applications behind a load balancer, until they leave', async () => {
    const ports = servers.map(({ url }) => Number(new URL(url).port));
    let turn = 0;
    const gateway = await startGateway(() => ports[turn++ % ports.length]!);
    const observed = driverWith({ addresses: [`${gateway}/nacos`] });
    const addresses = Array.from({ length: 6 }, (_each, index) => `10.8.0.${index + 1}`);
    const send = async (method: string, ip: string): Promise<void> => {
      const query = new URLSearchParams({
        namespaceId: 'dev',
        serviceName: 'mail',
        ip,
        port: '80',
      });
      const url = `${servers[1]?.url}/v3/client/ns/instance?${query.toString()}`;
      const answer = await fetch(url, { method, headers: { accessToken: token } });
      expect(await answer.json()).toMatchObject({ code: 0 });
    };
    const mail = { domain: 'default', project: 'default', serviceId: 'mail' };
    const known = () =>
      addresses.filter((ip) => observed.instance({ ...mail, instanceId: `${ip}:80` }));
    // Repeating the registration is its heartbeat.
    const beat = () => Promise.all(addresses.map((ip) => send('POST', ip)));
    await poll(() => beat().then(() => known().length === 6 || undefined), limitMs, 1_000);
    for (let second = 0; second < 20; second += 1) await beat().then(() => wait(1_000));
    expect(observed.removed.filter(({ serviceId }) => serviceId === 'mail')).toEqual([]);
    for (const ip of addresses) await send('DELETE', ip);
    await observed.until(() => known().length === 0 || undefined, limitMs);
  });

  it('suggests the id of a namespace that was configured by its name', async () => {
    const wrong = driverWith({
      namespace: 'Development',
      credentials: { name: 'nacos', password },
    });
    await wrong.until(() => {
      const last = wrong.conditions.at(-1);
      return last?.state === 'unknown' && last.detail.includes("its id, which is 'dev'")
        ? true
        : undefined;
    }, limitMs);
  });

  // The last test, because a cluster needs time to recover.
  it('reports a new application while the server that was in use is frozen', async () => {
    const observed = driverWith({});
    await observed.untilCondition('answering', limitMs);
    const inUse = servers.find(({ url }) => url === observed.driver.facts().address)!;
    const other = servers.find((server) => server !== inUse)!;
    inUse.freeze();
    onTestFinished(() => inUse.thaw());
    const form = { namespaceId: 'dev', serviceName: 'stock', ip: '10.7.1.1', port: '80' };
    const init = {
      method: 'POST',
      headers: { accessToken: token },
      body: new URLSearchParams(form),
    };
    const stock = { domain: 'default', project: 'default', serviceId: 'stock' };
    await poll(
      async () => {
        // Repeating the registration is its heartbeat.
        await fetch(`${other.url}/v3/client/ns/instance`, init);
        return observed.instance({ ...stock, instanceId: '10.7.1.1:80' });
      },
      limitMs,
      1_000,
    );
    // A reading that began before the freeze asks the other server too, so the report can precede the failover.
    await observed.until(() => observed.driver.facts().address === other.url || undefined, limitMs);
  });
});
