// A real ServiceCenter whose settings change every instance.

import { setTimeout as wait } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { leaseSecondsOf } from '../../../daemon/model/service.ts';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import { observe } from '../../contract/observed-driver.ts';
import { serviceCenterBinary, type ServiceCenterSettings } from '../../support/servicecenter.ts';
import { realFixture } from './fixture.ts';

const { signal } = new AbortController();
const missing = 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined;
const is2x = 'is2x' in serviceCenterBinary && serviceCenterBinary.is2x;

const begin = async (settings: ServiceCenterSettings) => {
  const fixture = await realFixture(settings);
  onTestFinished(() => fixture.close());
  const observed = observe(fixture.createDriver());
  onTestFinished(() => observed.stop());
  await observed.until(() => (observed.changes.length > 0 ? true : undefined));
  const { driver } = observed;
  const service = sampleService();
  const { serviceId } = value(await driver.ensureService(service, 'west', signal));
  const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
  const original = sampleInstance();
  const copy = () =>
    driver.normalise({
      ...original,
      serviceId,
      properties: stampInstance(original.properties, stamp, undefined),
      healthCheck: { mode: 'push', port: 0, interval: 50, times: 3, url: '' },
    });
  const ref = { ...service, serviceId, instanceId: original.instanceId };
  return { observed, service, copy, ref };
};

it(
  'keeps copies alive if the registry sets the lease of all instances',
  { timeout: 120_000 },
  async ({ skip }) => {
    if (missing !== undefined) skip(missing);
    const { observed, service, copy, ref } = await begin({
      env: { INSTANCE_TTL: '4' },
      instance: { ttl: 4 },
    });
    const put = async () => value(await observed.driver.putInstance(service, copy(), signal));
    await put();
    // If the registry does not show the lease, the driver learns it when a copy disappears twice after the same time.
    while (is2x && leaseSecondsOf(copy()) > 20) {
      await wait(200);
      if (value(await observed.driver.readInstance(ref, signal)) === undefined) {
        await wait(500);
        await put();
      }
    }
    expect(leaseSecondsOf(copy())).toBeLessThan(8);
  },
);

it('does not treat properties that the registry adds as a change', async ({ skip }) => {
  if (missing !== undefined) skip(missing);
  if (!is2x) skip('1.x adds none');
  const { observed, service, copy, ref } = await begin({
    instance: { properties: { engineID: 'e1' } },
  });
  value(await observed.driver.putInstance(service, copy(), signal));
  const reported = await observed.until(() => observed.instance(ref));
  expect(reported.properties).toEqual(copy().properties);
  const read = value(await observed.driver.readInstance(ref, signal));
  expect(read?.properties.engineID).toBe('e1');
});

it('does not replace a copy because the registry raises its health check', async ({ skip }) => {
  if (missing !== undefined) skip(missing);
  if (!is2x) skip('1.x raises none');
  const { observed, service, copy, ref } = await begin({ instance: { minInterval: '70s' } });
  expect(copy().healthCheck?.interval).toBe(70);
  value(await observed.driver.putInstance(service, copy(), signal));
  const reported = await observed.until(() => observed.instance(ref));
  expect(reported.healthCheck).toEqual(copy().healthCheck);
});
