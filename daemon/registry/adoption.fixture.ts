// A driver whose registry is a map, and whose reads a test triggers itself.

import type { Instance } from '../model/service.ts';
import { readInstanceStamp, stampAdopted } from '../model/stamp.ts';
import { fenced } from './background-writes.fixture.ts';
import type {
  RegistryChange,
  RegistryDriver,
  RegistryObserver,
  BuiltInFeatures,
} from './driver.ts';
import { done, failedAs, notOurs } from './write-failure.ts';
import { service } from './writer/writer.fixture.ts';

export function scriptedDriver(kind = 'servicecenter', serviceId = 'orders') {
  const registry = new Map<string, Instance>();
  const writes: string[] = [];
  const state = { isReachable: true };
  const { background, term } = fenced();
  let observer: RegistryObserver | undefined;
  const ifCopy = (what: string, id: string) => {
    if (readInstanceStamp(registry.get(id)?.properties ?? {}) === undefined) return notOurs(id);
    writes.push(`${what} ${id}`);
    return done;
  };
  const builtIn: Partial<BuiltInFeatures> = {
    adoptInstance(_key, { instanceId }, origin) {
      if (!state.isReachable) return Promise.resolve(failedAs('unreachable', 'away'));
      const found = registry.get(instanceId);
      if (found !== undefined) registry.set(instanceId, stampAdopted(found, origin));
      writes.push(`adopt ${instanceId}`);
      return Promise.resolve(done);
    },
  };
  const calls: Partial<RegistryDriver> = {
    kind,
    background,
    start: (given) => void (observer = given),
    stop: () => Promise.resolve(),
    builtIn: builtIn as BuiltInFeatures,
    putInstance: (_key, { instanceId }) => Promise.resolve(ifCopy('put', instanceId)),
    removeInstance: ({ instanceId }) => Promise.resolve(ifCopy('remove', instanceId)),
    readInstance: ({ instanceId }) =>
      Promise.resolve({ ok: true, value: registry.get(instanceId) }),
  };
  /** Reports a read, which need not match the registry. */
  const report = (change: Partial<RegistryChange>): void =>
    observer?.changed({
      services: [{ ...service, serviceId }],
      instances: [],
      removedInstances: [],
      removedServices: [],
      seenAtMs: 0,
      ...change,
    });
  return { driver: calls as RegistryDriver, registry, writes, state, term, report };
}
