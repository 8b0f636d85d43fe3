// A writer on the virtual clock, with a registry in memory behind its sink.

import { onTestFinished } from 'vitest';
import { leaseSecondsOf, type Instance, type ServiceKey } from '../../model/service.ts';
import { stampInstance } from '../../model/stamp.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { serviceFrom } from '../codec/service-content.ts';
import type { InstanceRef } from '../driver.ts';
import { done } from '../write-failure.ts';
import { fenced } from '../background-writes.fixture.ts';
import type { ImpliedServices, Sink } from './sink.ts';
import { createWriter } from './writer.ts';

export const key: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'shop',
  name: 'orders',
  version: '1.0.0',
};
export const service = serviceFrom(key, 'at-origin', undefined, undefined);
export const { signal } = new AbortController();

export const ok = <T>(value: T) => Promise.resolve({ ok: true, value } as const);

export function refOf(instanceId = 'i'): InstanceRef {
  return { domain: 'default', project: 'default', serviceId: 'orders', instanceId };
}

/** Has a lease of 20 s. */
export const native: Instance = {
  serviceId: 'orders',
  instanceId: 'i',
  endpoints: [],
  hostName: 'h',
  status: 'UP',
  properties: {},
  healthCheck: { mode: 'push', port: 0, interval: 5, times: 3, url: '' },
  dataCenterInfo: undefined,
  version: '',
};

export function copyOf({ id = 'i', origin = 'south/i', epoch = 1 } = {}): Instance {
  const [originCluster = '', originInstance = ''] = origin.split('/');
  const stamp = { originCluster, originInstance, originService: 's', epoch };
  return { ...native, instanceId: id, properties: stampInstance({}, stamp, undefined) };
}

export function setUp(changes: Partial<Sink<Instance>> = {}) {
  const instances = new Map<string, Instance>();
  /** The content of its service that each copy carries. */
  const carried = new Map<string, string | undefined>();
  const requests: string[] = [];
  const cachedServices = new Set<string>();
  /** `overtaken`: how many of the next writes somebody else wins. */
  const state = { overtaken: 0, answering: true };
  const write = (request: string, apply: () => unknown) => {
    requests.push(request);
    if (state.overtaken > 0) {
      state.overtaken -= 1;
      return Promise.resolve('overtaken' as const);
    }
    apply();
    return Promise.resolve(done);
  };
  const services: ImpliedServices<Instance> = {
    kind: 'implied',
    idOf: ({ name }) => name,
    keyOf: (serviceId) => (serviceId === 'orders' ? key : undefined),
    list: () => ok([...instances.values()]),
    carries: ({ instanceId }, { text }) => carried.get(instanceId) === text,
  };
  const sink: Sink<Instance> = {
    get: ({ instanceId }) => ok([instances.get(instanceId) ?? []].flat()),
    decode: (instance) => instance,
    put: ({ copy, service: content }) =>
      write(`put ${copy.instanceId}`, () => {
        instances.set(copy.instanceId, copy);
        carried.set(copy.instanceId, content?.text);
      }),
    delete: ({ instanceId }) => write(`delete ${instanceId}`, () => instances.delete(instanceId)),
    renew(refs) {
      requests.push(...refs.map(({ instanceId }) => `renew ${instanceId}`));
      return ok(refs.filter(({ instanceId }) => !instances.has(instanceId)));
    },
    services,
    ...changes,
  };
  const leaseMsOf = (): number => leaseSecondsOf(native) * 1_000;
  const clock = new VirtualClock();
  const { background, term } = fenced();
  const writer = createWriter({
    sink,
    traits: {},
    background,
    clock,
    logger: silentLogger,
    cache: {
      get answering() {
        return state.answering;
      },
      copies: () =>
        [...instances.keys()].map((id) => ({ ...refOf(id), ref: refOf(id), leaseMs: leaseMsOf() })),
      leaseMsOf,
      lacks: (_key, serviceId) => state.answering && !cachedServices.has(serviceId),
      service: () => undefined,
      serviceIdOf: () => undefined,
      wrote: () => undefined,
      deleted: () => undefined,
      serviceWritten: () => undefined,
    },
  });
  writer.start();
  onTestFinished(() => writer.stop());
  return {
    writer,
    calls: writer.calls,
    put: (copy: Instance) => writer.calls.putInstance(key, copy, signal),
    remove: (id = 'i', origin = 'south') => writer.calls.removeInstance(refOf(id), origin, signal),
    instances,
    carried,
    requests,
    cachedServices,
    state,
    clock,
    term,
  };
}
