import { expect, it } from 'vitest';
import { FakeServer } from './fake-server.fixture.ts';
import { otherFolders } from './other-content.ts';
import { providers, springInstance, syncerAt, url } from './site.fixture.ts';

const foundAt = (server: FakeServer, chroot = '') =>
  otherFolders(server, syncerAt(server).context.roots, chroot, { of: () => undefined });

it('ignores what is read, empty folders, copies and plain data', async () => {
  const server = new FakeServer();
  server.put(`${providers}/${url(1)}`, '');
  server.put('/zookeeper/config', 'server.1');
  server.put('/config/orders', '');
  server.put(`/prod/a.Api/providers/${url(1, '&syncer-copy=c')}`, '');
  server.put('/discovery/stock/syncer-copy-c', springInstance);
  server.put('/dubbo/config/mapping/a.Api/orders', '1');
  expect(await foundAt(server)).toEqual([]);
});

it('names folders with registrations, sessions or configuration, and those that are denied', async () => {
  const server = new FakeServer();
  server.put('/config/orders/timeout', '5');
  server.put('/discovery/stock/1', springInstance);
  server.put('/kafka', '');
  await server.write({
    kind: 'create',
    path: '/kafka/1',
    data: Buffer.alloc(0),
    mode: 'ephemeral',
  });
  server.put(`/prod/a.Api/providers/${url(1)}`, '');
  server.put('/team/private', '');
  server.denied.add('/team/private');
  expect(await foundAt(server)).toEqual([
    { kind: 'configuration', name: '/config' },
    { kind: 'instances', name: '/discovery' },
    { kind: 'instances', name: '/kafka' },
    { kind: 'instances', name: '/prod' },
    { kind: 'unreadable', name: '/team' },
  ]);
});

it.for(['/settings', '/dubbo/config'])('names configuration in %s', async (name) => {
  const server = new FakeServer();
  server.put(`${name}/orders/timeout`, '5');
  expect(await foundAt(server)).toEqual([{ kind: 'configuration', name }]);
});

it('looks outside the chroot', async () => {
  const server = new FakeServer();
  for (const root of ['', '/site']) server.put(`${root}${providers}/${url(1)}`, '');
  expect(await foundAt(server, '/site')).toEqual([{ kind: 'instances', name: '/dubbo' }]);
});
