// A real ZooKeeper with applications of Spring Cloud. Its bare reader is a session with one recursive watch.

import { once } from 'node:events';
import { ZooKeeperClient } from '../../../../daemon/registry/drivers/zookeeper/client/client.ts';
import type { Write } from '../../../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import { startZooKeeper as startServer } from '../../../interop/zookeeper/zookeeper-server.ts';
import { serverPids } from '../../process-tree.ts';
import { generated, metadata, type Registry } from '../registry.ts';

const root = '/services';
const payloadClass = 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance';
const connectLimitMs = 30_000;

export async function startZooKeeper(): Promise<Registry<Write>> {
  const server = await startServer();
  const connect = async (): Promise<ZooKeeperClient> => {
    const session = new ZooKeeperClient({ servers: server.address });
    await session.connected(AbortSignal.timeout(connectLimitMs));
    return session;
  };
  const client = await connect();
  await client.write(folderAt(root));
  const nodesOf = async (name: string) =>
    Promise.all(
      (await client.children(`${root}/${name}`)).map(async (id) => {
        const path = `${root}/${name}/${id}`;
        // A node may be deleted after the list was read.
        const found = await client.get(path).catch(() => undefined);
        return { kind: 'create', path, data: found?.data ?? Buffer.alloc(0) } as const;
      }),
    );
  return {
    pids: serverPids(server.port),
    daemon: { registries: [`http://${server.address}`], flags: ['--sc-plugin', 'zookeeper'] },
    createService: (name) => client.write(folderAt(`${root}/${name}`)),
    register({ name, host }) {
      const payload = { '@class': payloadClass, id: name, name, metadata };
      const instance = { name, id: host, address: host, port: 8_080, sslPort: null, payload };
      const data = Buffer.from(JSON.stringify({ ...instance, registrationTimeUTC: Date.now() }));
      const path = `${root}/${name}/${host}`;
      return client.write({ kind: 'create', path, data, mode: 'ephemeral' });
    },
    remove: ({ name, host }) => client.write({ kind: 'delete', path: `${root}/${name}/${host}` }),
    lookUp: async (name) => (await nodesOf(name)).map(({ data }) => data.toString()).join(),
    async readBare(_intervalMs, signal) {
      const reader = await connect();
      try {
        await reader.watchTree(root);
        if (!signal.aborted) await once(signal, 'abort');
      } finally {
        await reader.close();
      }
    },
    // Only the nodes that consumers read. The driver also writes a record of each copy.
    async readCopies() {
      const names = (await client.children(root)).filter((name) => name.includes(generated));
      const nodes = (await Promise.all(names.map(nodesOf))).flat();
      const folders = names.map((name) => folderAt(`${root}/${name}`));
      return { stages: [folders, nodes], instances: nodes.length };
    },
    send: (write) => client.write(write),
    async [Symbol.asyncDispose]() {
      await client.close();
      await server.close();
    },
  };
}

function folderAt(path: string): Write {
  return { kind: 'create', path, data: Buffer.alloc(0) };
}
