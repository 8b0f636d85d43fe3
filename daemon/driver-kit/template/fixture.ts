// Starts a registry for each group of tests, with an application that uses it without the driver.

import { setTimeout as wait } from 'node:timers/promises';
import type { Instance, InstanceRef, Service } from '@servicecenter-syncer/driver-kit';
import {
  targetIn,
  type DriverFixture,
  type NativeApplication,
} from '@servicecenter-syncer/driver-kit/testing';
import { FakeRegistry } from './fake-registry.ts';
import { serviceIdOf } from './sink.ts';

/** Longer than the longest time between two readings (5 s), so that the driver notices even on a busy machine. */
const downMs = 7_000;

export async function makeFixture(): Promise<DriverFixture> {
  const registry = new FakeRegistry();
  await registry.open();
  return {
    native: applicationAt(registry),
    refusedService: { name: '' },
    // Short, because some tests wait until it expires.
    shortLease: { mode: 'push', port: 0, interval: 2, times: 4, url: '' },
    options: ({ pollMinMs = 100 }) => ({
      address: registry.address,
      everyMs: pollMinMs,
      ownersWaitMs: downMs,
    }),
    async restart(data) {
      await registry.shut();
      if (data === 'lose') registry.lose();
      await wait(downMs);
      await registry.open();
    },
    async outage(meanwhile) {
      await registry.shut();
      try {
        await meanwhile();
      } finally {
        await registry.open();
      }
    },
    async pause(forMs) {
      registry.freeze();
      await wait(forMs);
      registry.thaw();
    },
    async answerWrites(status) {
      registry.writeStatus = status;
    },
    close: () => registry.close(),
  };
}

function applicationAt(registry: FakeRegistry): NativeApplication {
  const { services, instances } = registry;
  const keyOf = ({ serviceId, instanceId }: InstanceRef): string => `${serviceId}/${instanceId}`;
  const change = (ref: InstanceRef, part: Partial<Instance>): void => {
    const there = instances.get(keyOf(ref));
    if (there === undefined) throw new Error(`there is no ${ref.instanceId}`);
    registry.put({ ...there.instance, ...part });
  };
  const changeService = (serviceId: string, part: Partial<Service>): void => {
    const there = services.get(serviceId);
    if (there === undefined) throw new Error(`there is no ${serviceId}`);
    services.set(serviceId, { ...there, ...part });
  };
  return {
    async registerService(service) {
      const serviceId = serviceIdOf(service);
      services.set(serviceId, { ...service, serviceId });
      return { domain: service.domain, project: service.project, serviceId };
    },
    async registerInstance(ref, instance) {
      const version = services.get(ref.serviceId)?.version ?? instance.version;
      registry.put({ ...instance, serviceId: ref.serviceId, version });
      return { ...ref, instanceId: instance.instanceId };
    },
    async renew(ref) {
      if (!registry.renew(keyOf(ref))) throw new Error(`there is no ${ref.instanceId}`);
    },
    async removeInstance(ref) {
      instances.delete(keyOf(ref));
    },
    setStatus: async (ref, status) => change(ref, { status }),
    setProperties: async (ref, properties) => change(ref, { properties }),
    setServiceProperties: async (ref, properties) => changeService(ref.serviceId, { properties }),
    setTags: async (ref, tags) => changeService(ref.serviceId, { tags }),
    async setSchema(ref, id, text, summary) {
      const { schemas = [] } = services.get(ref.serviceId) ?? {};
      changeService(ref.serviceId, {
        schemas: schemas.map((schema) => (schema.id === id ? { id, text, summary } : schema)),
      });
    },
    async removeService(ref) {
      services.delete(ref.serviceId);
      for (const [key, { instance }] of instances) {
        if (instance.serviceId === ref.serviceId) instances.delete(key);
      }
    },
    instanceIds: async (ref) =>
      [...instances.values()]
        .filter(({ instance }) => instance.serviceId === ref.serviceId)
        .map(({ instance }) => instance.instanceId),
    lookUp: async (name) =>
      [...instances.values()]
        .map(({ instance }) => instance)
        .filter(
          ({ serviceId, status }) => status === 'UP' && services.get(serviceId)?.name === name,
        )
        .flatMap(({ endpoints }) => endpoints.slice(0, 1).map(targetIn)),
  };
}
