// Tests how the nodes of applications are found, on old and new servers.

import { beforeEach, expect, it } from 'vitest';
import { errors, ZooKeeperError } from './client/protocol.ts';
import { FakeServer } from './fake-server.fixture.ts';
import { never, plain, providers, springInstance, syncerAt, url } from './site.fixture.ts';

let server: FakeServer;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  server = new FakeServer();
  syncer = syncerAt(server);
});

it('an application of Spring Cloud with an empty status is UP, as for its own consumers', async () => {
  server.put('/services/stock/6a156682', springInstance.replace('"UP"', '""'));
  await syncer.reconcile();
  expect(syncer.instances()).toMatchObject([{ status: 'UP' }]);
});

it('a read ends although others change something all the time', async () => {
  await syncer.reconcile();
  const exists = server.exists.bind(server);
  let port = 1;
  server.exists = async (path, watch) => {
    if (port < 100) server.put(`${providers}/${url((port += 1))}`, '');
    return exists(path, watch);
  };
  server.put(`${providers}/${url(1)}`, '');
  await syncer.tree.refresh();
  expect(port).toBeLessThan(100);
  expect(syncer.instances()).not.toEqual([]);
});

it('a folder that does not exist is reported, and nothing is written there', async () => {
  server.remove('/');
  await expect(syncer.reconcile()).rejects.toThrow('registry.addresses');
  expect(await syncer.ensureService(plain, 'b', never)).toMatchObject({ ok: false });
});

it.each([false, true])(
  'an application of Spring Cloud with a prefix is found (server before 3.6: %s)',
  async (isLegacy) => {
    server.isLegacy = isLegacy;
    if (isLegacy) await expect(syncer.reconcile()).rejects.toThrow('closed the connection');
    const put = (id: string): void =>
      server.put(
        `/services/prod/stock/${id}`,
        springInstance.replace('"stock"', '"/prod/stock"').replace('6a156682', id),
      );
    const found = async (): Promise<readonly string[]> => {
      await syncer.reconcile();
      return syncer.instances().map(({ serviceId, instanceId }) => `${serviceId} ${instanceId}`);
    };
    put('1');
    expect(await found()).toEqual(['prod%2Fstock 1']);
    put('2');
    expect(await found()).toEqual(['prod%2Fstock 1', 'prod%2Fstock 2']);
    expect(syncer.services()).toMatchObject([{ name: 'prod/stock' }]);
    expect(syncer.index.others).toBe(0);
    server.remove('/services/prod/stock/1');
    expect(await found()).toEqual(['prod%2Fstock 2']);
  },
);

it('a server without recursive watches is read with one watch for each node', async () => {
  server.isLegacy = true;
  await expect(syncer.reconcile()).rejects.toThrow('closed the connection');
  await syncer.reconcile();
  const idsAfter = async (change: () => void): Promise<readonly string[]> => {
    change();
    await syncer.reconcile();
    return syncer.instances().map(({ instanceId, status }) => `${instanceId} ${status}`);
  };
  const path = '/services/stock/6a156682';
  const away = springInstance.replace('"UP"', '"DOWN"');
  expect(await idsAfter(() => server.put(path, springInstance))).toEqual(['6a156682 UP']);
  expect(await idsAfter(() => server.put(path, away))).toEqual(['6a156682 DOWN']);
  expect(await idsAfter(() => server.put(path, springInstance))).toEqual(['6a156682 UP']);
  expect(await idsAfter(() => server.remove(path))).toEqual([]);
  expect(await idsAfter(() => server.put(path, away))).toEqual(['6a156682 DOWN']);
});

it('a new server whose watch manager has no recursive watches is read too, and is not taken for an old one', async () => {
  server.isLegacy = true;
  server.watchTree = () => Promise.reject(new ZooKeeperError(errors.marshalling, 'watch'));
  await syncer.reconcile();
  server.put('/services/stock/6a156682', springInstance);
  await syncer.reconcile();
  expect(syncer.instances()).toMatchObject([{ status: 'UP' }]);
  expect(syncer.tree).toMatchObject({ watching: 'a watch for each node', isLegacy: false });
});
