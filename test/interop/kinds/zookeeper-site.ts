// A site with a real ZooKeeper. Its applications register like Spring Cloud.

import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import {
  ZooKeeperError,
  type Session,
} from '../../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import { readZooKeeper } from '../../support/checker/read-zookeeper.ts';
import { layLine } from '../eureka/cut-line.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';
import type { Applications, KindOfSite, NativeWish } from './kind-of-site.ts';
import { createNatives, type Native } from './natives.ts';

/** Starts a ZooKeeper and returns its site. */
export async function zookeeperSite(): Promise<KindOfSite> {
  const server = await startZooKeeper();
  const line = await layLine(server.port);
  const applications = zookeeperApplications(server.address);
  return {
    ...applications,
    kind: 'zookeeper',
    address: `http://127.0.0.1:${line.port}`,
    url: server.address,
    flags: ['--sc-plugin', 'zookeeper'],
    async forget() {
      await server.stop();
      await server.forget();
      await server.start();
    },
    cut: () => line.cut(),
    mend: () => line.mend(),
    async close() {
      applications.natives.stop();
      await line.close();
      await server.close();
    },
  };
}

/** Returns the applications of the ZooKeeper at `address`. */
export function zookeeperApplications(address: string, reviving = false): Applications {
  const natives = createNatives(reviving);
  return {
    natives,
    read: () => readZooKeeper(address),
    register: (wish) => natives.add(application(address, wish)),
  };
}

function application(address: string, wish: NativeWish): Native {
  const { name, host, port, version, leaseSeconds = 60 } = wish;
  const instanceId = `${host}-${port}`;
  const path = `/services/${name}/${instanceId}`;
  let session: Session | undefined;
  let before: Promise<unknown> = Promise.resolve();
  /** Makes one call after another, because a second connection to a session ends the first. */
  const connected = <T>(work: (client: ZooKeeperClient) => Promise<T>): Promise<T> => {
    const call = before.catch(() => undefined).then(() => connect(work));
    before = call;
    return call;
  };
  /** Opens a connection for each call. Between calls, only the session keeps the node. */
  const connect = async <T>(work: (client: ZooKeeperClient) => Promise<T>): Promise<T> => {
    const client = new ZooKeeperClient({
      servers: address,
      sessionTimeoutMs: leaseSeconds * 1_000,
      ...(session === undefined ? {} : { session }),
    });
    try {
      await client.connected(AbortSignal.timeout(10_000));
      return await work(client);
    } finally {
      await client.close({ keepSession: true });
      session = client.session;
    }
  };
  const dataOf = (metadata: Readonly<Record<string, string>>): Buffer => {
    const type = 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance';
    const payload = {
      '@class': type,
      id: name,
      name,
      metadata: { ...metadata, instance_status: 'UP' },
    };
    const instance = { name, id: instanceId, address: host, port, sslPort: null, payload };
    return Buffer.from(JSON.stringify({ ...instance, registrationTimeUTC: Date.now() }));
  };
  return {
    found: {
      serviceId: version === undefined ? name : `${name}:${version}`,
      instanceId,
      endpoints: [`rest://${host}:${port}`],
      hostName: host,
      status: 'UP',
      properties: { ...wish.properties, ...(version === undefined ? {} : { version }) },
      dataCenterInfo: undefined,
    },
    register: (metadata) =>
      connected(async (client) => {
        const data = dataOf(metadata);
        if ((await client.exists(path)) !== undefined) {
          await client.write({ kind: 'set', path, data });
          return;
        }
        for (const folder of ['/services', `/services/${name}`]) {
          await client
            .write({ kind: 'create', path: folder, data: Buffer.alloc(0) })
            .catch((error: unknown) => {
              if (!(error instanceof ZooKeeperError) || error.code !== -110) throw error;
            });
        }
        await client.write({ kind: 'create', path, data, mode: 'ephemeral' });
      }),
    renew: () =>
      connected(async (client) => {
        if ((await client.exists(path)) === undefined) throw new Error(`${path} is gone`);
      }),
    remove: () =>
      connected(async (client) => {
        if ((await client.exists(path)) !== undefined) await client.write({ kind: 'delete', path });
      }),
  };
}
