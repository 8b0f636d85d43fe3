import { expect, it } from 'vitest';
import { serviceFrom } from '../../codec/service-content.ts';
import { createTenantView } from './tenant-view.ts';
import { decodeService } from './wire.ts';

it('looks for witnesses again only if a registration has changed', () => {
  const tenant = { domain: 'default', project: 'default' };
  const key = { ...tenant, environment: '', app: 'shop', name: 'orders', version: '1.0.0' };
  const view = createTenantView(tenant);
  const service = serviceFrom(key, 's', undefined, undefined);
  view.putService({ ...service, schemaIds: [] }, service, 0);
  const witnessesAfter = (timestamp: string): readonly string[] => {
    view.applyFound(view.entryOf('s')!, [{ serviceId: 's', instanceId: 'i', timestamp }], '1', 0);
    return view.witnesses();
  };
  const first = witnessesAfter('100');
  expect(witnessesAfter('100')).toBe(first);
  expect([first, witnessesAfter('200')]).toEqual([['100 s/i'], ['200 s/i']]);
  view.removeInstance({ ...tenant, serviceId: 's', instanceId: 'i' });
  expect(view.witnesses()).toEqual([]);
  witnessesAfter('300');
  view.removeService({ ...tenant, serviceId: 's' });
  expect(view.witnesses()).toEqual([]);
});

it('keeps a name until its last version is removed, however often each was read', () => {
  const home = { domain: 'default', project: 'default' };
  const view = createTenantView(home);
  for (const version of ['1', '2', '2']) {
    const service = decodeService({ serviceId: version, serviceName: 'orders', version }, home);
    view.putService(service, { tags: {}, schemas: [] }, 0);
  }
  const namesAfter = (serviceId: string): number => {
    view.removeService({ ...home, serviceId });
    return view.names.size;
  };
  expect(['1', '1', '2'].map(namesAfter)).toEqual([1, 1, 0]);
});
