// Every field of an instance at Nacos, as its clients get it.

import { fastLists, startNacos } from '../../nacos/nacos-server.ts';
import { nacosMissing } from '../../servers/servers.ts';
import { get, send, type FieldCase } from './pair.ts';

const service = { serviceName: 'Orders', groupName: 'SHOP' };
const lease = {
  'preserved.heart.beat.timeout': '3600000',
  'preserved.ip.delete.timeout': '3600000',
};
const metadata = {
  ...lease,
  version: '1.2.3',
  secure: 'true',
  gRPC_port: '9090',
  'preserved.register.source': 'SPRING_CLOUD',
};
const instance = {
  ...service,
  ip: '192.0.2.7',
  port: '8443',
  clusterName: 'north',
  weight: '2.5',
  healthy: 'true',
  enabled: 'true',
  ephemeral: 'true',
  metadata: JSON.stringify(metadata),
};

export const nacos: FieldCase = {
  kind: 'nacos',
  missing: nacosMissing,
  named: {},
  exempt: {
    'the lease of a copy is the syncer’s': [
      ...['instanceHeartBeatInterval', 'instanceHeartBeatTimeOut', 'ipDeleteTimeout'],
      ...Object.keys(lease).map((key) => `metadata.${key}`),
    ],
  },
  async start(own) {
    const start = async () => own(await startNacos({ properties: fastLists }));
    const servers = [await start(), await start()] as const;
    return {
      sites: servers.map(({ url }) => ({ address: url })),
      async register() {
        await send(
          'POST',
          `${servers[0].url}/v3/client/ns/instance`,
          new URLSearchParams(instance),
        );
      },
      async read(side) {
        const query = new URLSearchParams({
          ...service,
          clusterName: instance.clusterName,
        }).toString();
        return (
          await get<{ data: unknown[] }>(`${servers[side].url}/v3/client/ns/instance/list?${query}`)
        ).data[0];
      },
    };
  },
};
