// Every field of an instance at Nacos, as its clients get it, and the settings of its service.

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
const settings = {
  ...service,
  ephemeral: 'true',
  protectThreshold: '0.5',
  selector: JSON.stringify({ type: 'label', expression: 'CONSUMER.label.a = PROVIDER.label.a' }),
  metadata: JSON.stringify({ owner: 'shop' }),
};

export const nacos: FieldCase = {
  kind: 'nacos',
  missing: nacosMissing,
  named: { 'service.protectThreshold': 'protectThreshold', 'service.selector': 'selector' },
  // No lookup returns it.
  limits: ['service.metadata'],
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
        await send('PUT', `${servers[0].url}/v3/admin/ns/service`, new URLSearchParams(settings));
      },
      async read(side) {
        const query = new URLSearchParams({
          ...service,
          clusterName: instance.clusterName,
        }).toString();
        const { url } = servers[side];
        const found = await get<{ data: object[] }>(`${url}/v3/client/ns/instance/list?${query}`);
        const { data } = await get<{ data: Record<string, unknown> }>(
          `${url}/v3/admin/ns/service?${query}`,
        );
        const { protectThreshold, selector } = data;
        return {
          ...found.data[0],
          service: { protectThreshold, selector, metadata: data.metadata },
        };
      },
    };
  },
};
