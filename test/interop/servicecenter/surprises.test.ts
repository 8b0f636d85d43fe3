// Undocumented behaviour of a real ServiceCenter (servicecenter.md §0, §10, §12): a cache that a
// console damages, a disabled cache, several addresses.

import { setTimeout as wait } from 'node:timers/promises';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { stampInstance, stampKeys } from '../../../daemon/model/stamp.ts';
import type { RegistryDriver } from '../../../daemon/registry/driver.ts';
import { driver as servicecenter } from '../../../daemon/registry/drivers/servicecenter/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import {
  failureCode,
  sampleInstance,
  sampleService,
  value,
} from '../../contract/native-application.ts';
import { observe, type ObservedDriver } from '../../contract/observed-driver.ts';
import { serviceCenterBinary, startServiceCenter } from '../../support/servicecenter.ts';
import { copyUnder } from '../driver-under-test.ts';
import { realFixture } from './fixture.ts';

const never = new AbortController().signal;
type Fixture = Awaited<ReturnType<typeof realFixture>>;

async function fixtureWith(
  conf: Record<string, number> = {},
  env: Record<string, string> = {},
): Promise<Fixture> {
  const fixture = await realFixture({ conf, env });
  onTestFinished(() => fixture.close());
  return fixture;
}

function observed(fixture: Fixture): ObservedDriver {
  const driver = observe(fixture.createDriver());
  onTestFinished(() => driver.stop());
  return driver;
}

/** Does what a web console does to show its list of services. In 1.x, this damages the cache. */
async function openConsole({ address }: Fixture): Promise<void> {
  await (await fetch(`${address}/v4/default/govern/microservices?options=all`)).arrayBuffer();
}

describe("a real ServiceCenter's surprises", () => {
  beforeEach(({ skip }) => {
    if ('missing' in serviceCenterBinary) skip(serviceCenterBinary.missing);
  });

  it('a console that empties the cache changes nothing, and copies keep their stamp', async () => {
    const fixture = await fixtureWith();
    const service = sampleService();
    const ref = await fixture.native.registerService(service);
    const native = await fixture.native.registerInstance(ref, sampleInstance());
    const stamp = { originCluster: 'c', originService: 's', originInstance: 'i', epoch: 1 };
    const base = sampleInstance();
    const copy = {
      ...base,
      serviceId: ref.serviceId,
      properties: stampInstance(base.properties, stamp, base.healthCheck),
    };
    const driver = observed(fixture);
    await driver.until(() => driver.instance(native));
    value(await driver.driver.putInstance(service, copy, never));
    const at = { ...ref, instanceId: copy.instanceId };
    await driver.until(() => driver.instance(at));
    const before = [driver.service(ref), driver.instance(native), driver.instance(at)];

    await openConsole(fixture);
    await wait(3_000);
    expect([driver.service(ref), driver.instance(native), driver.instance(at)]).toEqual(before);
    // To change only the status, the server would take the rest from the empty cache, and the stamp would be lost.
    value(await driver.driver.putInstance(service, { ...copy, status: 'DOWN' }, never));
    const read = value(await driver.driver.readInstance(at, never));
    expect(read?.properties).toEqual(copy.properties);
    expect(read?.status).toBe('DOWN');
    expect(driver.removed).toEqual([]);
  });

  it.each([
    ['properties', { properties: { other: 'value' } }],
    ['schemas', { schemas: [{ id: 'order', summary: 'abc', text: 'another' }] }],
    ['schemas without summaries', { schemas: [{ id: 'order', summary: '', text: 'another' }] }],
  ])('loses nothing of a service when its %s change after a console', async (_, change) => {
    const fixture = await fixtureWith();
    const driver = observed(fixture);
    const service = sampleService();
    const made = value(await driver.driver.ensureService(service, 'south', never));
    await driver.until(() => driver.service({ ...service, ...made }));
    await openConsole(fixture);
    const wanted = { ...service, ...change };
    value(await driver.driver.updateService(wanted, 'south', never));
    const headers = { 'x-domain-name': service.domain };
    const all = `${fixture.address}/v4/${service.project}/registry/microservices?noCache=1`;
    const { services } = (await (await fetch(all, { headers })).json()) as {
      services: { serviceName: string }[];
    };
    expect(services.find(({ serviceName }) => serviceName === service.name)).toMatchObject({
      properties: { ...wanted.properties, [stampKeys.originCluster]: 'south' },
      schemas: expect.arrayContaining(wanted.schemas.map(({ id }) => id)),
    });
  });

  it('reads correctly if the cache is disabled', async () => {
    const fixture = await fixtureWith({ enable_cache: 0 });
    const ref = await fixture.native.registerService(sampleService());
    const stays = await fixture.native.registerInstance(ref, sampleInstance());
    const goes = await fixture.native.registerInstance(ref, sampleInstance());
    const driver = observed(fixture);
    await driver.until(() => driver.instance(stays));
    // 1.x reports this at once. With 2.x, the driver has to conclude it from the dump.
    const said = (): string | undefined => driver.driver.facts().findings.cache;
    await driver.until(() => (said()?.startsWith('off') === true ? true : undefined));
    await fixture.native.setProperties(stays, { after: 'change' });
    await driver.until(() => driver.instance(stays)?.properties.after);
    await fixture.native.removeInstance(goes);
    const removal = await driver.until(() => driver.removal(goes));
    expect(removal.proof).toBe('tombstone');
    expect(driver.instance(stays)).toBeDefined();
  });

  it('does not report the service of the registry itself', async () => {
    const fixture = await fixtureWith({ self_register: 1 });
    const ref = await fixture.native.registerService(sampleService());
    const driver = observed(fixture);
    await driver.until(() => driver.service(ref));
    const names = driver.changes.flatMap(({ services }) => services.map(({ name }) => name));
    expect(names).not.toContain('SERVICECENTER');
  });

  it('reports an exhausted quota, and still finds existing services', async () => {
    const fixture = await fixtureWith({}, { QUOTA_SERVICE: '1' });
    const service = sampleService();
    const driver = observed(fixture);
    expect(value(await driver.driver.ensureService(service, 'south', never)).created).toBe(true);
    await wait(1_500);
    const again = value(await driver.driver.ensureService(service, 'south', never));
    expect(again.created).toBe(false);
    const second = await driver.driver.ensureService(sampleService(), 'south', never);
    expect(failureCode(second)).toBe('quota');
  });

  it('leaves room in its quota for applications', async () => {
    const fixture = await fixtureWith({}, { QUOTA_INSTANCE: '20' });
    const service = sampleService();
    const ref = await fixture.native.registerService(service);
    const driver = observed(fixture);
    await driver.until(() => driver.service(ref));
    for (let count = 0; count < 30; count++) {
      await driver.driver.putInstance(service, copyUnder(ref.serviceId), never);
    }
    expect(await fixture.native.instanceIds(ref)).toHaveLength(15);
    await fixture.native.registerInstance(ref, sampleInstance());
  });

  it('uses the second address if the first is down', async () => {
    const [away, fixture] = await Promise.all([fixtureWith(), fixtureWith()]);
    const ref = await fixture.native.registerService(sampleService());
    const driver = observe(driverOf([away.address, fixture.address]));
    onTestFinished(() => driver.stop());
    await away.outage(async () => {
      await driver.until(() => driver.service(ref));
      expect(driver.driver.facts().address).toBe(fixture.address);
    });
  });

  it('uses the second address while the first is frozen', async () => {
    const [frozen, fixture] = await Promise.all([startServiceCenter(), fixtureWith()]);
    onTestFinished(() => frozen.close());
    const driver = observe(driverOf([frozen.address, fixture.address]));
    onTestFinished(() => driver.stop());
    await driver.until(() => (driver.changes.length > 0 ? true : undefined));
    frozen.freeze();
    onTestFinished(() => frozen.thaw());
    const service = sampleService();
    let made = await driver.driver.ensureService(service, 'south', never);
    while (!made.ok) made = await driver.driver.ensureService(service, 'south', never);
    await driver.until(() => driver.service({ ...service, ...value(made) }));
    expect(driver.driver.facts().address).toBe(fixture.address);
  });

  it('reports a removal at once after a restart that kept the data', async () => {
    const fixture = await fixtureWith();
    const ref = await fixture.native.registerService(sampleService());
    const stays = await fixture.native.registerInstance(ref, sampleInstance());
    const leaves = await fixture.native.registerInstance(ref, sampleInstance());
    const driver = observed(fixture);
    await driver.until(() => driver.instance(stays) && driver.instance(leaves));
    await fixture.restart('keep');
    await fixture.native.removeInstance(leaves);
    // Long before its lease of two minutes would expire.
    await driver.until(() => (driver.instance(leaves) === undefined ? true : undefined), 20_000);
    expect(driver.instance(stays)).toBeDefined();
  });

  it('reports no removals while two addresses lead to different registries', async () => {
    const [first, second] = await Promise.all([fixtureWith(), fixtureWith()]);
    const ref = await first.native.registerService(sampleService());
    const instance = await first.native.registerInstance(ref, sampleInstance());
    await second.native.registerService(sampleService());
    const driver = observe(driverOf([first.address, second.address]));
    onTestFinished(() => driver.stop());
    await driver.untilCondition('differing-nodes', 60_000);
    await first.native.removeInstance(instance);
    await wait(2_000);
    expect(driver.removed).toEqual([]);
  });
});

function driverOf(addresses: readonly string[]): RegistryDriver {
  return runInProcess(servicecenter)(
    { addresses, requestTimeoutMs: 2_000, ownersWaitMs: 2_000, auditMs: 3_000 },
    { clock: systemClock, random: systemRandom, logger: silentLogger },
  );
}
