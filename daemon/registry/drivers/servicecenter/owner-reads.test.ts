import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { copyOf, ok, refOf, signal } from '../../writer/writer.fixture.ts';
import type { ServiceCenterApi } from './api.ts';
import { createOwnerReads } from './owner-reads.ts';

const ids = ['a', 'b', 'c', 'gone'];
const stored = ['a', 'b', 'c', 'gone-not'].map((instanceId) => ({ ...copyOf(), instanceId }));

function start(size: number | undefined) {
  const api = {
    instance: vi.fn<ServiceCenterApi['instance']>((_tenant, _serviceId, id) =>
      ok(stored.find(({ instanceId }) => instanceId === id)),
    ),
    instances: vi.fn<ServiceCenterApi['instances']>(() => ok(stored)),
  };
  const clock = new VirtualClock();
  const read = createOwnerReads(api, clock, () => size);
  const readAll = (serviceId = 's') =>
    Promise.all(ids.map((instanceId) => read({ ...refOf(), serviceId, instanceId }, signal)));
  return { api, clock, read, readAll };
}

it.each([
  { size: 20, lists: 1, singles: 0 },
  { size: 2_000, lists: 0, singles: 4 },
  { size: undefined, lists: 0, singles: 4 },
])('reads four of $size instances with $lists list', async ({ size, lists, singles }) => {
  const { api, readAll } = start(size);
  expect(await readAll()).toEqual(
    [...stored.slice(0, 3), undefined].map((value) => ({ ok: true, value })),
  );
  expect(api.instances).toHaveBeenCalledTimes(lists);
  expect(api.instance).toHaveBeenCalledTimes(singles);
});

it('shares a list among the reads that different answers have started in one turn of the event loop', async () => {
  const { api, read } = start(20);
  const reads = ids.map(async (instanceId) => {
    await setImmediate();
    return read({ ...refOf(), instanceId }, signal);
  });
  await Promise.all(reads);
  expect([api.instances.mock.calls.length, api.instance.mock.calls.length]).toEqual([1, 0]);
});

it('shares no list with another service, or with callers that come after its request', async () => {
  const { api, clock, readAll } = start(20);
  api.instances.mockReturnValueOnce(new Promise(() => undefined));
  void readAll();
  await readAll('other');
  await Promise.all([readAll(), clock.advanceAsync(10)]);
  expect(api.instances.mock.calls.map(([, serviceId]) => serviceId)).toEqual(['s', 'other', 's']);
});

it('gathers the reads of a few milliseconds while another one is under way', async () => {
  const { api, clock, read } = start(20);
  api.instance.mockReturnValueOnce(new Promise(() => undefined));
  void read({ ...refOf(), serviceId: 'other' }, signal);
  await setImmediate();
  const reads = [];
  for (const instanceId of ids) {
    reads.push(read({ ...refOf(), instanceId }, signal));
    await clock.advanceAsync(2);
  }
  await Promise.all(reads);
  expect([api.instances.mock.calls.length, api.instance.mock.calls.length]).toEqual([1, 1]);
});

it('does not take a failed list for an empty one', async () => {
  const { api, readAll } = start(20);
  const failed = {
    ok: false,
    error: { kind: 'refused', status: 500, code: '', message: '' },
  } as const;
  api.instances.mockResolvedValue(failed);
  expect(await readAll()).toEqual(ids.map(() => failed));
});
