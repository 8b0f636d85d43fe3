import { expect, it } from 'vitest';
import type { Write } from './client/protocol.ts';
import { FakeServer } from './fake-server.fixture.ts';
import { createStore } from './store.ts';

it('creates nothing that other users need and could not read', async () => {
  const server = new FakeServer();
  const folders = ['/services/stock', '/dubbo/com.example.Api/providers'];
  for (const folder of folders) server.put(folder, '');
  // Without the right `admin`, a server shows no passwords, so that these entries cannot be copied.
  const user = { permissions: 15, scheme: 'digest' };
  const storeFor = (...names: readonly string[]) => {
    server.permissions = names.map((name) => ({ ...user, id: `${name}:x` }));
    return createStore({
      client: server,
      user: 'syncer',
      roots: { own: '/syncer', dubbo: '/dubbo' },
      tree: {
        get: (path) => (server.paths.includes(path) ? ({} as never) : undefined),
        isLegacy: false,
        wrote: () => undefined,
      },
    });
  };
  const node = (path: string, data = 'x'): Write => ({
    kind: 'create',
    path,
    data: Buffer.from(data),
  });
  const shared = storeFor('applications', 'syncer');
  await expect(shared.write([node('/services/stock/1')])).rejects.toThrow(/'admin'/);
  await expect(shared.write([node('/dubbo/com.example.Other/providers/1', '')])).rejects.toThrow(
    /'admin'/,
  );
  await shared.write([node('/syncer/keeper'), node('/dubbo/com.example.Api/providers/1', '')]);
  await storeFor('syncer').write([node('/services/orders/1')]);
  // Everybody can read the node here, whatever other users there are.
  const open = storeFor('applications', 'syncer');
  server.permissions = [...server.permissions, { permissions: 1, scheme: 'world', id: 'anyone' }];
  await open.write([node('/services/stock/2')]);
  await expect(open.write([node('/services/users/1')])).rejects.toThrow(/'admin'/);
});
