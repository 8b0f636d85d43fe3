import { expect, it } from 'vitest';
import type { Service } from '../../model/service.ts';
import { readServiceStamp, stampService } from '../../model/stamp.ts';
import { done } from '../write-failure.ts';
import type { StoredServices } from './sink.ts';
import { copyOf, ok, refOf, service, setUp, signal } from './writer.fixture.ts';

type Stored = Service & { readonly hasNatives?: boolean };

const native = { ...service, serviceId: 'orders' };
const ours = { ...native, properties: stampService({}, 'south') };
const notOurs = { failure: { code: 'not-ours' } };

function withService(existing: Stored | undefined, changes: Partial<StoredServices<Stored>> = {}) {
  const writes: [string, Service][] = [];
  const write = (name: string, written: Service) => ok(writes.push([name, written]));
  const services: StoredServices<Stored> = {
    kind: 'stored',
    find: () => ok(existing),
    get: () => ok(existing),
    create: (wanted) =>
      write('create', wanted).then(() => ok({ serviceId: 'orders', created: true, ours: true })),
    update: (_existing, wanted) => write('update', wanted),
    release: (found) => write('release', found),
    delete: (found) => write('delete', found),
    ...changes,
  };
  return { ...setUp({ services }), writes };
}

it('creates a missing service with our stamp', async () => {
  const { calls, writes } = withService(undefined);
  expect(await calls.ensureService(service, 'south', signal)).toMatchObject({
    value: { created: true },
  });
  expect(writes.map(([, { properties }]) => readServiceStamp(properties))).toEqual(['south']);
});

it('writes nothing of a native service', async () => {
  const { calls, writes } = withService(native);
  expect(await calls.ensureService(service, 'south', signal)).toMatchObject({
    value: { serviceId: 'orders', created: false, ours: false },
  });
  expect(await calls.updateService(service, 'south', signal)).toMatchObject(notOurs);
  expect(await calls.removeService(refOf(), signal)).toMatchObject(notOurs);
  expect(await calls.releaseService(refOf(), signal)).toEqual(done);
  expect(writes).toEqual([]);
});

it('releases, but does not update, a stamped service that has become native', async () => {
  const { calls, writes } = withService({ ...ours, hasNatives: true });
  expect(await calls.updateService(service, 'south', signal)).toMatchObject(notOurs);
  expect(await calls.releaseService(refOf(), signal)).toEqual(done);
  expect(writes.map(([name]) => name)).toEqual(['release']);
});

it('does not delete another service than the one it asked for', async () => {
  const { calls, writes } = withService({ ...ours, serviceId: 'orders-2' });
  expect(await calls.removeService(refOf(), signal)).toMatchObject(notOurs);
  expect(writes).toEqual([]);
});

it('reads a service that somebody else has just created', async () => {
  const { calls } = withService(native, {
    lacks: () => true,
    create: () => Promise.resolve('overtaken'),
  });
  expect(await calls.ensureService(service, 'south', signal)).toMatchObject({
    value: { created: false, ours: false },
  });
});

it('holds new copies back while their service is updated', async () => {
  const update = Promise.withResolvers<typeof done>();
  const { calls, put, clock, requests } = withService(ours, { update: () => update.promise });
  const both = Promise.all([calls.updateService(service, 'south', signal), put(copyOf())]);
  await clock.advanceAsync(1_000);
  expect(requests).toEqual([]);
  update.resolve(done);
  expect(await both).toEqual([done, done]);
});
