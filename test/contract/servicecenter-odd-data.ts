// Data from other sites that ServiceCenter does not accept as it is. Runs on the lab and on a real server.

import { expect, it, onTestFinished } from 'vitest';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { stampInstance } from '../../daemon/model/stamp.ts';
import type { InstanceRef } from '../../daemon/registry/driver.ts';
import { sampleInstance, sampleService, value } from './native-application.ts';
import { observe, type ObservedDriver } from './observed-driver.ts';
import type { RegistryFixture } from './registry-driver.ts';

const { signal } = new AbortController();

/** Defines the tests; `start` gives a fixture that the test ends. */
export function oddData(start: () => Promise<RegistryFixture>): void {
  const begin = async (): Promise<RegistryFixture & { readonly observed: ObservedDriver }> => {
    const fixture = await start();
    onTestFinished(() => fixture.close());
    const observed = observe(fixture.createDriver());
    onTestFinished(() => observed.stop());
    await observed.until(() => (observed.changes.length > 0 ? true : undefined));
    return { ...fixture, observed };
  };

  /** Puts a copy as the syncer does, and returns it as the informer reports it. */
  const copyOver = async (
    { driver, ...observed }: ObservedDriver,
    service: Service,
    original: Instance,
  ): Promise<{ service: Service; ref: InstanceRef; wanted: Instance; told: Instance }> => {
    const made = value(await driver.ensureService(service, 'west', signal));
    const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
    const wanted = driver.normalise({
      ...original,
      serviceId: made.serviceId,
      properties: stampInstance(original.properties, stamp, original.healthCheck),
    });
    value(await driver.putInstance(service, wanted, signal));
    const ref = { ...service, serviceId: made.serviceId, instanceId: wanted.instanceId };
    const told = await observed.until(() => observed.instance(ref));
    const seen = await observed.until(() => observed.service(ref));
    return { service: seen, ref, wanted, told };
  };

  it('takes names, versions and host names beyond its limits, and reports them unchanged', async () => {
    const { observed } = await begin();
    const hostName = `${'pay-6d5f7c9b8-x2x4z.'.repeat(5)}svc.cluster.local`;
    const service = sampleService({
      version: '1.4.40123',
      name: 'providers:com.acme.订单',
      environment: 'staging',
      description: 'é'.repeat(300),
      alias: 'a b',
    });
    const original = sampleInstance({ hostName, dataCenterInfo: undefined });
    const copied = await copyOver(observed, service, original);
    const { version, name, environment, description, alias, properties } = service;
    expect(copied.service).toMatchObject({ version, name, environment, description, alias });
    expect(copied.service.properties).toEqual({ ...properties, 'syncer-origin-cluster': 'west' });
    expect(copied.told.hostName).toBe(hostName.slice(0, 64));
    expect(copied.told.properties['syncer-host-name']).toBe(hostName);
    expect(copied.told.properties).toEqual(copied.wanted.properties);
    const other = await copyOver(observed, { ...service, version: '1.4.40124' }, sampleInstance());
    expect(other.ref.serviceId).not.toBe(copied.ref.serviceId);
    expect(value(await observed.driver.ensureService(service, 'west', signal))).toEqual({
      serviceId: copied.ref.serviceId,
      created: false,
      ours: true,
    });
  });

  it('takes a copy whose original fills the limit of an instance', async () => {
    const { observed } = await begin();
    const properties = Object.fromEntries(
      Array.from({ length: 47 }, (_, index) => [`key-${10 + index}`, 'v'.repeat(87)]),
    );
    const service = sampleService();
    const copied = await copyOver(observed, service, sampleInstance({ properties }));
    expect(copied.told.properties).toMatchObject(properties);
    const changed = { ...copied.wanted, properties: { ...copied.wanted.properties, more: 'x' } };
    value(await observed.driver.putInstance(service, changed, signal));
    await observed.until(() => observed.instance(copied.ref)?.properties.more);
  });

  it('changes a service whose properties are larger than a change may be', async () => {
    const { observed, native } = await begin();
    const properties = Object.fromEntries(
      Array.from({ length: 40 }, (_, index) => [`label-${index}`, 'v'.repeat(80)]),
    );
    const service = sampleService({ properties });
    const copied = await copyOver(observed, service, sampleInstance());
    const changed = { ...service, properties: { ...properties, more: 'x' } };
    value(await observed.driver.updateService(changed, 'west', signal));
    await observed.until(() => observed.service(copied.ref)?.properties.more);
    expect(await native.instanceIds(copied.ref)).toEqual([copied.ref.instanceId]);
  });

  it('replaces a contract by one of other schemas, in production too', async () => {
    const { observed, native } = await begin();
    for (const environment of ['production', '', 'development']) {
      const service = sampleService({ environment });
      const copied = await copyOver(observed, service, sampleInstance());
      const schemas = [
        { id: 'refund', summary: 'third', text: 'changed' },
        { id: 'invoice', summary: 'fourth', text: 'new' },
      ];
      value(await observed.driver.updateService({ ...service, schemas }, 'west', signal));
      await observed.until(() => {
        const seen = observed.service(copied.ref)?.schemas ?? [];
        const both =
          seen.length === 2 &&
          schemas.every(({ id, text }) =>
            seen.some((schema) => schema.id === id && schema.text === text),
          );
        return both ? true : undefined;
      });
      expect(await native.instanceIds(copied.ref)).toEqual([copied.ref.instanceId]);
    }
  });

  it('reports the first instance of a service with all of its schemas', async () => {
    const { observed, native } = await begin();
    const schemas = Array.from({ length: 10 }, (_, index) => {
      return { id: `schema-${index}`, summary: `sum${index}`, text: `text ${index}` };
    });
    // As java-chassis does: the service, its schemas one by one, then the instance.
    const service = await native.registerService(sampleService({ schemas: [] }));
    await observed.until(() => observed.service(service));
    for (const { id, text, summary } of schemas) {
      await native.setSchema(service, id, text, summary);
    }
    const ref = await native.registerInstance(service, sampleInstance());
    await observed.until(() => observed.instance(ref));
    const first = observed.changes.findIndex(({ instances }) =>
      instances.some(({ instanceId }) => instanceId === ref.instanceId),
    );
    const told = observed.changes
      .slice(0, first + 1)
      .flatMap(({ services }) => services)
      .findLast(({ serviceId }) => serviceId === service.serviceId);
    expect(told?.schemas.map(({ text }) => text).sort()).toEqual(schemas.map(({ text }) => text));
  });
}
