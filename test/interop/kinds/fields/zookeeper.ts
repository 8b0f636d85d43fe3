// Every field in the nodes of Spring Cloud, java-chassis and Dubbo.

import { ZooKeeperClient } from '../../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { zookeeperMissing } from '../../servers/servers.ts';
import { startZooKeeper } from '../../zookeeper/zookeeper-server.ts';
import type { FieldCase } from './pair.ts';

const folders = {
  spring: '/services/orders',
  chassis: '/servicecomb/registry/testing/shop/stock',
  dubbo: '/dubbo/com.acme.Api/providers',
};
const curator = { id: 'one', registrationTimeUTC: 1, serviceType: 'DYNAMIC' };
const spring = {
  ...curator,
  name: 'orders',
  address: '192.0.2.7',
  port: 8080,
  sslPort: 8443,
  enabled: false,
  uriSpec: { parts: [{ value: 'https://192.0.2.7:8443/shop', variable: false }] },
  payload: {
    '@class': 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance',
    id: 'application-1',
    name: 'orders',
    metadata: { instance_status: 'UP', zone: 'north' },
  },
};
const chassis = {
  ...curator,
  name: 'stock',
  address: '192.0.2.8',
  payload: {
    '@class': 'org.apache.servicecomb.registry.zookeeper.ZookeeperInstance',
    serviceId: 'stock',
    instanceId: 'one',
    environment: 'testing',
    application: 'shop',
    serviceName: 'stock',
    alias: 'store',
    version: '1.2.3',
    description: 'counts goods',
    dataCenterInfo: { name: 'dc', region: 'north', availableZone: 'north-1' },
    endpoints: ['rest://192.0.2.8:8080?urlPrefix=%2Fapi', 'highway://192.0.2.8:7070'],
    schemas: { stock: 'openapi: 3.0.1' },
    properties: { zone: 'north' },
    status: 'UP',
  },
};
const dubbo =
  'dubbo://guest@192.0.2.9:20880/shop/com.acme.Api?application=shop&interface=com.acme.Api&side=provider' +
  '&version=1.2.3&group=blue&dubbo=2.0.2&release=3.2.0&methods=find,save&find.timeout=500&retries=0&weight=50' +
  '&warmup=1000&timestamp=1700000000000&serialization=hessian2&dubbo.tag=gray&token=abc&dynamic=true';

export const zookeeper: FieldCase = {
  kind: 'zookeeper',
  missing: zookeeperMissing,
  named: {
    'spring.port': 'port,',
    'spring.uriSpec': 'uriSpec',
    'spring.enabled': 'enabled',
    'dubbo.username': 'username',
  },
  exempt: {
    'identifies the entry': [
      ...['spring.id', 'spring.registrationTimeUTC', 'spring.payload.id'],
      ...['chassis.id', 'chassis.registrationTimeUTC'],
      ...['chassis.payload.serviceId', 'chassis.payload.instanceId'],
    ],
  },
  async start(own) {
    const start = async () => {
      const { address } = own(await startZooKeeper());
      const client = own(new ZooKeeperClient({ servers: address, sessionTimeoutMs: 40_000 }));
      await client.connected();
      return { address: `http://${address}`, client };
    };
    const sites = [await start(), await start()] as const;
    const create = async (path: string, data = ''): Promise<void> => {
      const { client } = sites[0];
      const parent = path.slice(0, path.lastIndexOf('/'));
      if (parent !== '' && (await client.exists(parent)) === undefined) await create(parent);
      await client.write({ kind: 'create', path, data: Buffer.from(data) });
    };
    return {
      sites,
      async register() {
        await create(`${folders.spring}/one`, JSON.stringify(spring));
        await create(`${folders.chassis}/one`, JSON.stringify(chassis));
        await create(`${folders.dubbo}/${encodeURIComponent(dubbo)}`);
      },
      async read(side) {
        const { client } = sites[side];
        const first = async (folder: string) => (await client.children(folder))[0]!;
        const dataIn = async (folder: string): Promise<unknown> =>
          JSON.parse((await client.get(`${folder}/${await first(folder)}`)).data.toString());
        const { protocol, username, host, pathname, searchParams } = new URL(
          decodeURIComponent(await first(folders.dubbo)),
        );
        return {
          spring: await dataIn(folders.spring),
          chassis: await dataIn(folders.chassis),
          dubbo: { protocol, username, host, pathname, query: Object.fromEntries(searchParams) },
        };
      },
    };
  },
};
