import { expect, it } from 'vitest';
import { serviceKeyText } from '../../model/service.ts';
import { canaryService } from '../measure/canary.ts';
import { buildCopy } from '../rules/copy.ts';
import { roughName } from '../rules/dubbo-names.ts';
import { LocalView } from './local-view.ts';

const copy = buildCopy(
  {
    serviceId: 's',
    instanceId: 'i',
    hostName: 'h',
    status: 'UP',
    version: '',
    endpoints: [],
    properties: {},
    healthCheck: undefined,
    dataCenterInfo: undefined,
  },
  {
    cluster: 'west',
    endpoints: [],
    leaseSeconds: 60,
    quarantined: false,
    epoch: 1,
    localServiceId: 'first',
  },
);

it('finds the other one of two services with the same key when one leaves', () => {
  const view = new LocalView();
  for (const serviceId of ['first', 'second']) view.putService({ ...canaryService, serviceId });
  view.removeService('second');
  expect(view.byKey(serviceKeyText(canaryService))?.service.serviceId).toBe('first');
});

it.each([
  ['before', ['first', 'copy', 'second']],
  ['after', ['first', 'second', 'copy']],
])('keeps a key with the service that gets copies %s another one has it', (_when, steps) => {
  const view = new LocalView();
  for (const step of steps) {
    if (step === 'copy') view.putInstance(copy);
    else view.putService({ ...canaryService, serviceId: step });
  }
  expect(view.byKey(serviceKeyText(canaryService))?.copies.size).toBe(1);
});

it('passes a key on to the service that still has copies', () => {
  const view = new LocalView();
  for (const serviceId of ['first', 'second']) {
    view.putService({ ...canaryService, serviceId });
    view.putInstance({ ...copy, serviceId });
  }
  view.removeInstance('first', copy.instanceId);
  expect(view.byKey(serviceKeyText(canaryService))?.service.serviceId).toBe('second');
});

it('remembers that a copy had another address, also if a read misses it for a moment', () => {
  const view = new LocalView();
  view.putService({ ...canaryService, serviceId: 'first' });
  view.putInstance(copy);
  view.noteReplaced({ ...copy, status: 'DOWN' }, copy);
  expect(view.byId('first')?.readdressed).toBeUndefined();
  view.noteReplaced({ ...copy, endpoints: ['rest://10.0.0.1:21000'] }, copy);
  view.removeInstance('first', copy.instanceId);
  view.putInstance(copy);
  expect(view.byId('first')?.readdressed).toEqual(new Set([copy.instanceId]));
});

it('shares only an equal copy, and keeps what the registry has set', () => {
  const view = new LocalView();
  view.putService({ ...canaryService, serviceId: 'first' });
  const read = { ...structuredClone(copy), version: '1.0.0' };
  view.putInstance(read);
  view.share({ ...copy, status: 'DOWN' });
  view.share({ ...copy, instanceId: 'other' });
  expect([...view.byId('first')!.copies.values()].map(({ instance }) => instance)).toEqual([read]);
  view.share(copy);
  expect(view.copy(copy)?.instance).toEqual(read);
  expect(view.copy(copy)?.instance.properties).toBe(copy.properties);
});

it('knows which namesakes have natives', () => {
  const view = new LocalView();
  const found = () => [...view.nativeNamesakes(roughName(canaryService))];
  const first = { ...canaryService, version: '1.0.0' };
  const second = { ...canaryService, version: '2.0.0' };
  view.putService({ ...first, serviceId: 'first' });
  view.putInstance(copy);
  expect(found()).toEqual([]);
  view.putInstance({ ...copy, instanceId: 'native', properties: {} });
  expect(found()).toEqual([serviceKeyText(first)]);
  view.putService({ ...second, serviceId: 'first' });
  expect(found()).toEqual([serviceKeyText(second)]);
  view.removeInstance('first', 'native');
  expect(found()).toEqual([]);
});
