// A real Nacos 2.2.4, whose lists do not say whether an instance is ephemeral.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { driver as nacos } from '../../../daemon/registry/drivers/nacos/index.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import { javaMissing } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

const limit = { timeout: 30_000, interval: 200 };
const missing = skipNote(javaMissing);

describe.skipIf(missing !== '')(`a Nacos 2.2.4${missing}`, () => {
  let server: NacosServer;
  beforeAll(async () => {
    server = await startNacos({ version: 2 });
  }, startLimitMs);
  afterAll(() => server.close());

  async function start(copyType: string) {
    const observed = runDriver(nacos, { addresses: [server.url], pollMinMs: 200, copyType });
    await observed.untilCondition('answering', limit.timeout);
    return observed;
  }
  async function consumed(query: string): Promise<unknown> {
    const answer = await fetch(`${server.url}/v1/ns/instance/list?${query}`);
    return ((await answer.json()) as { hosts: unknown }).hosts;
  }

  it.for([
    ['persistent', 'persistent'],
    ['ephemeral', 'persistent'],
    ['persistent', 'ephemeral'],
  ] as const)('renews and removes a copy that was %s, and is to be %s', async ([was, wanted]) => {
    const name = `${was}-${wanted}`;
    const service = sampleService({ name, environment: '', app: 'default', version: '0.0.1' });
    // Nacos connects to a persistent instance to check it.
    const endpoints = [`rest://127.0.0.1:${server.port}`];
    const copy = copyUnder(name, { properties: {}, endpoints });
    const { instanceId } = copy;
    const at = { domain: 'default', project: 'default', serviceId: name, instanceId };
    const hosts = () => consumed(`serviceName=${name}`);
    const before = await start(was);
    value(await before.driver.putInstance(service, copy, never));
    await before.until(() => before.instance(at), limit.timeout);
    await before.stop();

    const { driver } = await start(wanted);
    expect(value(await driver.renew([at], never))).toEqual({ missing: [] });
    expect(driver.facts().warnings?.map(({ key }) => key)).not.toContain(
      'reason.nacos-unconverted',
    );
    await expect.poll(hosts, limit).toMatchObject([{ ephemeral: wanted === 'ephemeral' }]);
    value(await driver.removeInstance(at, 'south', never));
    await expect.poll(hosts, limit).toEqual([]);
  });

  it('does not take a dead persistent instance for an application that has yet to move', async () => {
    // Nothing listens there, because the server has bound another address.
    const dead = `serviceName=dead&namespaceId=old&ip=127.0.0.2&port=${server.port}&healthy=false`;
    const live = `serviceName=live&namespaceId=used&ip=127.0.0.1&port=${server.port}`;
    for (const query of [dead, live]) {
      await fetch(`${server.url}/v1/ns/instance?${query}&ephemeral=false`, { method: 'POST' });
      await expect.poll(() => consumed(query), limit).toHaveLength(1);
    }
    const { driver } = await start('ephemeral');
    const content = await driver.builtIn!.otherContent(never);
    expect(content.filter(({ kind }) => kind === 'instances')).toMatchObject([{ name: 'used' }]);
  });
});
