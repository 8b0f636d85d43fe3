// Every field of Eureka's `InstanceInfo`, for an application that is named in capitals.

import { startEureka } from '../../eureka/eureka-server.ts';
import { eurekaMissing } from '../../servers/servers.ts';
import { get, send, type FieldCase } from './pair.ts';

const instance = {
  instanceId: 'orders-1',
  app: 'ORDER-SERVICE',
  appGroupName: 'SHOP',
  hostName: 'orders-1.example.test',
  ipAddr: '192.0.2.7',
  sid: 'seven',
  status: 'UP',
  overriddenStatus: 'UNKNOWN',
  port: { $: 8080, '@enabled': 'true' },
  securePort: { $: 8443, '@enabled': 'true' },
  vipAddress: 'ORDER-SERVICE,orders',
  secureVipAddress: 'ORDER-SERVICE-TLS',
  homePageUrl: 'http://192.0.2.7:8080/',
  statusPageUrl: 'http://192.0.2.7:8081/info',
  healthCheckUrl: 'http://192.0.2.7:8081/health',
  secureHealthCheckUrl: 'https://192.0.2.7:8443/health',
  countryId: 86,
  isCoordinatingDiscoveryServer: false,
  dataCenterInfo: {
    '@class': 'com.netflix.appinfo.AmazonInfo',
    name: 'Amazon',
    metadata: { 'availability-zone': 'us-east-1c', 'instance-id': 'i-07', 'ami-id': 'ami-07' },
  },
  leaseInfo: { renewalIntervalInSecs: 30, durationInSecs: 3_600 },
  metadata: { zone: 'north', 'management.port': '8081', version: '1.2.3' },
};

export const eureka: FieldCase = {
  kind: 'eureka',
  missing: eurekaMissing,
  named: { dataCenterInfo: 'dataCenterInfo' },
  exempt: {
    'identifies the entry': [
      'instanceId',
      'leaseInfo',
      'lastUpdatedTimestamp',
      'lastDirtyTimestamp',
      'actionType',
    ],
    'deprecated, and no client reads it': ['sid'],
    'the server would ask Amazon about the group': ['asgName'],
  },
  async start(own) {
    const servers = [own(await startEureka()), own(await startEureka())] as const;
    return {
      sites: servers.map(({ url }) => ({ address: url })),
      async register() {
        await send('POST', `${servers[0].url}/apps/${instance.app}`, { instance });
      },
      async read(side) {
        const { application } = await get<{ application: { instance: unknown[] } }>(
          `${servers[side].url}/apps/${instance.app}`,
        );
        return application.instance[0];
      },
    };
  },
};
