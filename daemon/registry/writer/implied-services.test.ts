import { expect, it } from 'vitest';
import { done } from '../write-failure.ts';
import { copyOf, native, refOf, service, setUp, signal } from './writer.fixture.ts';

const changed = { ...service, description: 'new' };

it('creates a service without a write, and its copies carry the content', async () => {
  const { calls, put, carried, requests } = setUp();
  const ensure = () => calls.ensureService(changed, 'south', signal);
  expect(await ensure()).toMatchObject({
    value: { serviceId: 'orders', created: true, ours: true },
  });
  expect(await ensure()).toMatchObject({ value: { created: false, ours: true } });
  expect(requests).toEqual([]);
  await put(copyOf());
  expect(carried.get('i')).toBe('{"description":"new","from":"south"}');
});

it('takes a current cache for the list only among very many new services', async () => {
  const { calls, instances, cachedServices, state, clock } = setUp();
  // Only a list shows this instance, in any service.
  instances.set('i', native);
  const isListed = async (name: string): Promise<boolean> => {
    const result = await calls.ensureService({ ...service, name }, 'south', signal);
    return result.ok && !result.value.ours;
  };
  const listed = await Promise.all(Array.from({ length: 100 }, (_, at) => isListed(`new-${at}`)));
  expect(listed.filter(Boolean)).toHaveLength(32);

  cachedServices.add('cached');
  expect(await isListed('cached')).toBe(true);
  state.answering = false;
  expect(await isListed('while-reads-fail')).toBe(true);
  state.answering = true;
  expect(await isListed('at-once')).toBe(false);
  clock.advance(1_000);
  expect(await isListed('later')).toBe(true);
});

it('rewrites only the copies that carry other content', async () => {
  const { calls, put, carried, requests } = setUp();
  await calls.ensureService(service, 'south', signal);
  for (const id of ['a', 'b']) await put(copyOf({ id }));
  carried.set('b', '{"description":"new","from":"south"}');
  requests.length = 0;
  expect(await calls.updateService(changed, 'south', signal)).toEqual(done);
  expect(requests).toEqual(['put a']);
  expect(carried.get('a')).toBe(carried.get('b'));
});

it('neither changes nor removes a service with a native instance', async () => {
  const { calls, instances, requests } = setUp();
  instances.set('i', native).set('a', copyOf({ id: 'a' }));
  const notOurs = { failure: { code: 'not-ours' } };
  expect(await calls.ensureService(service, 'south', signal)).toMatchObject({
    value: { ours: false },
  });
  expect(await calls.updateService(changed, 'south', signal)).toMatchObject(notOurs);
  expect(await calls.removeService(refOf(), signal)).toMatchObject(notOurs);
  expect(requests).toEqual([]);
});

it('releases a service only after an application has registered in it', async () => {
  const { calls, put, instances, carried } = setUp();
  await calls.ensureService(service, 'south', signal);
  await put(copyOf({ id: 'a' }));
  expect(await calls.releaseService(refOf(), signal)).toMatchObject({
    failure: { code: 'conflict' },
  });
  instances.set('i', native);
  expect(await calls.releaseService(refOf(), signal)).toEqual(done);
  await put(copyOf({ id: 'a' }));
  expect(carried.get('a')).toBeUndefined();
});

it('removes a service only when it is empty', async () => {
  const { calls, put, remove } = setUp();
  await calls.ensureService(service, 'south', signal);
  await put(copyOf());
  expect(await calls.removeService(refOf(), signal)).toMatchObject({
    failure: { code: 'conflict' },
  });
  await remove();
  expect(await calls.removeService(refOf(), signal)).toEqual(done);
  expect(await calls.updateService(changed, 'south', signal)).toMatchObject({
    failure: { code: 'service-gone' },
  });
});
