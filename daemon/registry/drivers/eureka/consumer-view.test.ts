import { expect, it } from 'vitest';
import { because } from '../../../model/reason.ts';
import type { Instance } from '../../../model/service.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import { defaultKey } from '../../codec/service-ids.ts';
import { lostNames } from '../../codec/virtual-addresses.ts';
import { consumerView } from './consumer-view.ts';

const service = serviceFrom({ ...defaultKey, name: 'payment' }, 's', undefined, undefined);
const elsewhere = { name: 'payment', target: undefined };

it('names the further virtual addresses that only a Eureka gets', () => {
  const properties = { 'eureka-vip': 'payment, billing,PAYMENT,pay.example:7001' };
  const reason = because('view-other-names', { name: 'payment', names: 'billing' });
  expect(lostNames(elsewhere, properties)).toEqual([{ kind: 'renamed', reason }]);
  const copy: Instance = {
    serviceId: 's',
    instanceId: 'i',
    endpoints: ['rest://10.0.0.1:80'],
    hostName: 'h',
    status: 'UP',
    properties,
    healthCheck: undefined,
    dataCenterInfo: undefined,
    version: service.version,
  };
  expect(lostNames(consumerView(copy, service), properties)).toEqual([]);
});

it.each(['payment,pay.example:7001', 'pay.example:7001,payment', 'pay.example:7001'])(
  'finds no lost name in %s',
  (address) => expect(lostNames(elsewhere, { 'eureka-vip': address })).toEqual([]),
);
