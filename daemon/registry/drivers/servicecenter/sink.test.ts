// Replaces a copy at a registry that takes a registration for a heartbeat of the lease that it has just ended.

import { expect, it } from 'vitest';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import type { Instance } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { codes } from './api.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';
import { FakeRegistry } from './fake-registry.fixture.ts';
import { decodeInstance } from './wire.ts';

const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
const copy: Instance = {
  ...sampleInstance({ instanceId: 'copy', serviceId: 's' }),
  properties: stampInstance({}, stamp, undefined),
};

/** Changes the host of the copy, while the registry ignores so many registrations of it. */
async function replace(ignored: number, tries = 1, ofRemoval = ok(), removesStandIn = false) {
  const ref = { domain: 'default', project: 'default', serviceId: 's', instanceId: 'next-copy' };
  const removeStandIn = () => driver.removeInstance(ref, 'south', new AbortController().signal);
  let removal: Promise<unknown> | undefined;
  const stored = new Map([['copy', copy]]);
  let [left, fewest] = [ignored, 1];
  const { driver } = driverWith(({ method, path, body }) => {
    const id = /\/instances\/([^/?]+)/.exec(path)?.[1] ?? '';
    if (method === 'GET') {
      return stored.has(id) ? ok({ instance: stored.get(id) }) : refused(400, codes.instanceGone);
    }
    if (method === 'DELETE' && id === 'copy' && removesStandIn) removal = removeStandIn();
    if (method === 'DELETE') stored.delete(id);
    else {
      const instance = decodeInstance({ ...JSON.parse(String(body)).instance, serviceId: 's' });
      if (instance.instanceId === 'copy' && left > 0) left -= 1;
      else stored.set(instance.instanceId, instance);
    }
    fewest = Math.min(fewest, stored.size);
    return method === 'DELETE' ? ofRemoval : ok();
  });
  const moved = { ...copy, hostName: 'moved' };
  const put = () => driver.putInstance(sampleService(), moved, new AbortController().signal);
  let result = await put();
  for (let count = 1; count < tries; count += 1) result = await put();
  await removal;
  // The write queue repeats what has failed.
  if (removesStandIn) await removeStandIn();
  return { result, fewest, hosts: [...stored].map(([id, { hostName }]) => `${id} ${hostName}`) };
}

it('registers the copy again, and consumers find it all the time', async () => {
  expect(await replace(1)).toMatchObject({
    result: { ok: true },
    fewest: 1,
    hosts: ['copy moved'],
  });
});

it('also does that if the old copy expired just before its removal', async () => {
  const gone = refused(400, codes.instanceGone);
  expect(await replace(1, 1, gone)).toMatchObject({ result: { ok: true }, hosts: ['copy moved'] });
});

it('leaves the stand-in and asks for a retry if the copy is never stored', async () => {
  expect(await replace(Infinity)).toMatchObject({
    result: { ok: false, failure: { code: 'server-error', retry: true } },
    fewest: 1,
    hosts: ['next-copy moved'],
  });
});

it('also makes sure of a later registration, while the old lease may be cached', async () => {
  expect(await replace(4, 2)).toMatchObject({
    result: { ok: true },
    hosts: ['next-copy moved', 'copy moved'],
  });
});

it('keeps the stand-in until the copy is back, although the engine wants to remove that duplicate', async () => {
  expect(await replace(2, 1, ok(), true)).toMatchObject({
    result: { ok: true },
    fewest: 1,
    hosts: ['copy moved'],
  });
});

it('also keeps the stand-in if the replacement fails after the removal of the copy', async () => {
  expect(await replace(Infinity, 1, ok(), true)).toMatchObject({
    fewest: 1,
    hosts: ['next-copy moved'],
  });
});

it('leaves the connections for reads to the source while it removes a copy', async () => {
  const calls: string[] = [];
  const { driver } = driverWith(({ method, use }) => {
    calls.push(`${method} ${use}`);
    return ok({ instance: copy });
  });
  const ref = { domain: 'default', project: 'default', serviceId: 's', instanceId: 'copy' };
  await driver.removeInstance(ref, 'south', new AbortController().signal);
  expect(calls).toEqual(['GET write', 'DELETE write']);
});

it.each([
  ['that the cache has', false],
  ['that no list has shown yet', true],
])(
  'reads a copy before its second put, but not before its first, in a service %s',
  async (_, isNew) => {
    const registry = new FakeRegistry();
    registry.addService(isNew ? 'other' : 's');
    await registry.start();
    if (isNew) registry.addService('s');
    const service = sampleService({ environment: '', app: 'shop', name: 's', version: '1' });
    const methodsOfPut = async (): Promise<string[]> => {
      registry.calls.length = 0;
      await registry.driver.putInstance(service, copy, new AbortController().signal);
      return registry.calls.map(({ method }) => method);
    };
    expect([await methodsOfPut(), await methodsOfPut()]).toEqual([['POST'], ['GET']]);
    await registry.pass(1_000);
    expect([registry.reported('s'), registry.removed('s')]).toEqual([['copy'], []]);
  },
);

it('reads a copy before its first put in a tenant that is not read, where no poll shows a difference', async () => {
  const registry = new FakeRegistry();
  registry.addService('s');
  await registry.start();
  registry.calls.length = 0;
  const service = sampleService({ project: 'unread' });
  await registry.driver.putInstance(service, copy, new AbortController().signal);
  expect(registry.calls.map(({ method }) => method)).toEqual(['GET', 'POST']);
});

it('reads a copy before its first put in an unreadable service, where no poll shows a difference', async () => {
  const registry = new FakeRegistry();
  registry.addService('other');
  registry.register('s', ['copy'], { properties: copy.properties });
  registry.refuses = (path) => (/\/microservices\/s(\?|$|\/tags)/.test(path) ? 500 : undefined);
  await registry.start();
  expect(registry.driver.facts().findings['unreadable-services']).toBe('s 1 (HTTP 500)');
  registry.calls.length = 0;
  const service = sampleService({ environment: '', app: 'shop', name: 's', version: '1' });
  await registry.driver.putInstance(service, copy, new AbortController().signal);
  expect(registry.calls[0]?.method).toBe('GET');
});

it.each([403, 429])(
  'reports the removal of a copy that came and went while every read got HTTP %i for a minute',
  async (status) => {
    const registry = new FakeRegistry();
    registry.register('s', ['native']);
    await registry.start();
    const service = sampleService({ environment: '', app: 'shop', name: 's', version: '1' });
    await registry.driver.putInstance(service, copy, new AbortController().signal);
    registry.refuses = () => status;
    await registry.pass(60_000);
    registry.deregister('s', ['copy']);
    registry.refuses = () => undefined;
    await registry.pass(60_000);
    expect(registry.removed('s')).toHaveLength(1);
  },
);

async function registryWithoutService() {
  const registry = new FakeRegistry();
  registry.addService('other');
  await registry.start();
  const key = { environment: '', app: 'shop', name: 's', version: '1' } as const;
  const service = sampleService({ ...key, tags: { team: 'a' }, schemas: [] });
  const ensure = async () => {
    registry.calls.length = 0;
    const result = await registry.driver.ensureService(
      service,
      'south',
      new AbortController().signal,
    );
    return { ...result, methods: registry.calls.map(({ method }) => method).join(' ') };
  };
  return { registry, ensure };
}

it('creates a service that the cache lacks without looking for it, but only once', async () => {
  const { ensure } = await registryWithoutService();
  expect(await ensure()).toMatchObject({ value: { created: true }, methods: 'POST GET POST' });
  expect(await ensure()).toMatchObject({ value: { created: false }, methods: 'GET GET GET' });
});

it('writes no tags into a service that an application has created since the last list', async () => {
  const { registry, ensure } = await registryWithoutService();
  registry.addService('s');
  expect(await ensure()).toMatchObject({ value: { ours: false }, methods: 'POST GET' });
});

it('finds such a service although the registry refuses to create any', async () => {
  const { registry, ensure } = await registryWithoutService();
  registry.addService('s');
  registry.refuses = (path) => (path.endsWith('/microservices') ? 400 : undefined);
  expect(await ensure()).toMatchObject({ value: { serviceId: 's', ours: false } });
});
