// A server with two private networks, whose default route leads through the second.

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { createMachines, type Machine } from './machines.ts';

async function createServer(context: TestContext): Promise<Machine> {
  const [server] = await createMachines(context, 'server');
  server.ip('link add eth1 type veth peer name eth2');
  server.ip('addr add 192.168.77.2/24 dev eth1');
  for (const adapter of ['eth1', 'eth2']) server.ip(`link set ${adapter} up`);
  server.ip('route replace default via 192.168.77.1');
  return server;
}

it('keeps the address that its etcd was formed with', { tags: 'etcd' }, async (context) => {
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-'));
  context.onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
  const server = await createServer(context);
  const advertised = async (): Promise<string> => {
    await server.start([
      '--mode',
      'cluster',
      '--bind-addr',
      '0.0.0.0:30190',
      '--data-dir',
      dataDir,
    ]);
    await server.daemon.stop();
    return server.daemon.gossip;
  };
  context.expect(await advertised()).toBe('192.168.77.2:30190');

  // As version 0.1.0 leaves it, which took the first private address.
  const initialCluster = [{ name: 'server', peerUrl: `http://${server.address}:30192` }];
  const formed = { initialCluster, initialState: 'new' };
  await mkdir(join(dataDir, 'etcd'), { recursive: true });
  await writeFile(
    join(dataDir, 'etcd', 'formation.json'),
    JSON.stringify({ incarnation: 'first', founding: {}, formed, outside: false }),
  );
  context.expect(await advertised()).toBe(`${server.address}:30190`);
});
