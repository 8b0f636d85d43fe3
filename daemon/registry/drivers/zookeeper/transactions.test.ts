import { expect, it, vi } from 'vitest';
import { errors, ZooKeeperError, type Write } from './client/protocol.ts';
import { FakeServer } from './fake-server.fixture.ts';
import { copyOf, never, plain, restInstance, syncerAt } from './site.fixture.ts';
import { combineCalls } from './transactions.ts';

/** Submits a node for each path at once. Calls with `/bad` fail with `error`. */
async function submit(paths: readonly string[], error = new Error('lost'), bytes = 1) {
  const calls: string[] = [];
  const send = combineCalls(async (writes) => {
    calls.push(writes.map(({ path }) => path).join(''));
    if (writes.some(({ path }) => path === '/bad')) throw error;
  });
  const node = (path: string): Write => ({ kind: 'create', path, data: Buffer.alloc(bytes) });
  const results = await Promise.allSettled(paths.map((path) => send([node(path)])));
  return { calls, written: paths.filter((_path, at) => results[at]?.status === 'fulfilled') };
}

it('limits the size of a call', async () => {
  expect((await submit(['/a', '/b', '/c'], undefined, 40_000)).calls).toEqual(['/a/b', '/c']);
});

it('fails only the write that the server rejects', async () => {
  const exists = new ZooKeeperError(errors.nodeExists, 'create');
  expect((await submit(['/a', '/bad', '/c'], exists)).written).toEqual(['/a', '/c']);
});

it('does not repeat a call that may have been applied', async () => {
  expect(await submit(['/a', '/bad'])).toEqual({ calls: ['/a/bad'], written: [] });
});

async function siteWithCopy() {
  const server = new FakeServer();
  const syncer = syncerAt(server, ['spring-cloud']);
  await syncer.put(plain, restInstance);
  const copy = copyOf(restInstance, syncer.services()[0]!.serviceId);
  const put = (_none: unknown, at: number) =>
    syncer.putInstance(plain, { ...copy, instanceId: `copy-${at}` }, never);
  const putMany = async (length: number): Promise<number> =>
    (await Promise.all(Array.from({ length }, put))).filter(({ ok }) => ok).length;
  return { server, syncer, putMany };
}

it('writes concurrent copies in one call', async () => {
  const { server, putMany } = await siteWithCopy();
  const write = vi.spyOn(server, 'write');
  expect(await putMany(20)).toBe(20);
  expect(write).toHaveBeenCalledOnce();
});

it('keeps the list of a folder readable, however many copies are written at once', async () => {
  const { syncer, putMany } = await siteWithCopy();
  const bytesIn = syncer.index.bytesIn.bind(syncer.index);
  vi.spyOn(syncer.index, 'bytesIn').mockImplementation((folder) => bytesIn(folder) + 999_500);
  expect(await putMany(100)).toBeGreaterThan(0);
  expect(bytesIn('/services/stock')).toBeLessThanOrEqual(500);
});
