// Every field of a service and an instance at ServiceCenter, as a consumer of another app gets them.

import { fullInstance, fullService } from '../../../e2e/full-content.ts';
import { startApplications } from '../../../support/application.ts';
import { registryUnavailable, startRegistry } from '../../../support/registry.ts';
import { get, send, type FieldCase } from './pair.ts';

const times = ['timestamp', 'modTimestamp'];
/** The lab has no blacklists. */
const isReal = registryUnavailable('servicecenter') === undefined;
const rules = [{ ruleType: 'BLACK', attribute: 'ServiceName', pattern: 'stranger' }];

export const servicecenter: FieldCase = {
  kind: 'servicecenter',
  missing: undefined,
  named: { hidden: 'invisible' },
  exempt: {
    'identifies the entry': [
      ...['serviceId', ...times].map((field) => `service.${field}`),
      ...(isReal ? ['ruleId', ...times].map((field) => `rules.0.${field}`) : []),
      ...['serviceId', 'instanceId', ...times].map((field) => `instance.${field}`),
    ],
    'the lease of a copy is the syncer’s': ['instance.healthCheck'],
  },
  async start(own) {
    const kind = isReal ? 'servicecenter' : 'lab';
    const start = async (appId: string) => {
      const { url } = own(await startRegistry(kind));
      const applications = startApplications(url);
      own({ close: () => applications.stop() });
      const consumer = await applications.service({
        serviceName: 'caller',
        appId,
        environment: 'development',
      });
      return { url, applications, consumer };
    };
    const sites = [await start('bank'), await start('travel')] as const;
    return {
      sites: sites.map(({ url }) => ({ address: url })),
      async register() {
        const { applications, url } = sites[0];
        const payment = await applications.service(fullService);
        if (isReal)
          await send('POST', `${url}/v4/default/registry/microservices/${payment}/rules`, {
            rules,
          });
        await applications.instance(payment, { ...fullInstance, status: 'UP' });
        const ledger = await applications.service({
          serviceName: 'ledger',
          appId: 'bank',
          environment: 'development',
        });
        await applications.instance(ledger, { endpoints: ['rest://192.0.2.8:80'] });
      },
      async read(side) {
        const base = `${sites[side].url}/v4/default/registry`;
        const find = async (app: string, name: string) => {
          const url = `${base}/instances?appId=${app}&serviceName=${name}&version=0%2B`;
          const found = await get<{ instances?: { serviceId: string }[] }>(url, {
            'x-consumerid': sites[side].consumer,
          });
          return found.instances?.[0];
        };
        const instance = await find('shop', 'payment');
        const service = `${base}/microservices/${instance!.serviceId}`;
        return {
          instance,
          ...(await get<object>(service)),
          ...(await get<object>(`${service}/tags`)),
          ...(await get<object>(`${service}/schemas?withSchema=1`)),
          ...(isReal && (await get<object>(`${service}/rules`))),
          hidden: (await find('bank', 'ledger')) === undefined,
        };
      },
    };
  },
};
