// A ServiceCenter changes neither the lease nor the endpoints of an instance: a copy is removed and registered
// again. An upgrade that gives all copies another lease must not be noticed.

import { expect, it, onTestFinished } from 'vitest';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { stampInstance } from '../../daemon/model/stamp.ts';
import { runInProcess } from '../../daemon/registry/plugin/in-process.ts';
import { driver as servicecenter } from '../../daemon/registry/drivers/servicecenter/index.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { startApplications } from '../support/application.ts';
import { sampleInstance, sampleService, value } from './native-application.ts';
import { observe } from './observed-driver.ts';

const { signal } = new AbortController();

it('changes the lease of the only copy of a service while consumers always find one', async () => {
  const lab = await startLabRegistry({ port: 0 });
  onTestFinished(() => lab.close());
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const { driver, stop } = observe(
    runInProcess(servicecenter)({ addresses: [lab.url] }, environment),
  );
  onTestFinished(() => stop());
  const service = sampleService();
  const { serviceId } = value(await driver.ensureService(service, 'west', signal));
  const original = sampleInstance();
  const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
  const properties = stampInstance(original.properties, stamp, original.healthCheck);
  const there = new Set<string>();
  for (const interval of [150, 21_600]) {
    const healthCheck = { mode: 'push', port: 0, interval, times: 3, url: '' } as const;
    const copy = { ...original, serviceId, properties, healthCheck };
    value(await driver.putInstance(service, copy, signal));
  }
  const counts = lab.history().entries.map(({ kind, instanceId = '' }) => {
    if (kind === 'instance-registered') there.add(instanceId);
    if (kind === 'instance-removed') there.delete(instanceId);
    return there.size;
  });
  expect(Math.min(...counts.slice(counts.indexOf(1)))).toBe(1);
  expect([...there]).toEqual([original.instanceId]);
  const { instances } = lab.registry.state();
  expect(instances.map(({ instance }) => instance.healthCheck.interval)).toEqual([21_600]);
});

it.each([
  ['Go-Chassis', false, false],
  ['Go-Chassis', true, true],
  ['ServiceComb', false, true],
])(
  'removes a service that %s has asked for (has an application: %s, stays: %s)',
  async (name, hasNative, stays) => {
    const lab = await startLabRegistry({ port: 0 });
    onTestFinished(() => lab.close());
    const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
    const { driver, stop } = observe(
      runInProcess(servicecenter)({ addresses: [lab.url] }, environment),
    );
    onTestFinished(() => stop());
    const applications = startApplications(lab.url);
    onTestFinished(() => applications.stop());
    const service = sampleService({ environment: '' });
    const { serviceId } = value(await driver.ensureService(service, 'west', signal));
    const consumer = await applications.service({
      appId: service.app,
      serviceName: 'cart',
      framework: { name, version: '' },
    });
    await applications.instance(consumer, {});
    const base = `${lab.url}/v4/default/registry`;
    await fetch(`${base}/instances?appId=${service.app}&serviceName=${service.name}&version=0%2B`, {
      headers: { 'x-consumerid': consumer },
    });
    await expect
      .poll(async () => (await fetch(`${base}/microservices/${serviceId}/consumers`)).text())
      .toContain('cart');
    if (hasNative) await applications.instance(serviceId, {});
    expect((await driver.removeService({ ...service, serviceId }, signal)).ok).toBe(!stays);
    expect((await fetch(`${base}/microservices/${serviceId}`)).ok).toBe(stays);
  },
);
