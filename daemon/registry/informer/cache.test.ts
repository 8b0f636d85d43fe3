import { expect, it } from 'vitest';
import { InstanceRecord } from './cache-records.ts';
import { Cache } from './cache.ts';

const key = { domain: '', project: '', environment: '', app: '', name: 'orders', version: '' };

it('finds instances by their own keys and by their ids, which may contain slashes', () => {
  const cache = new Cache<undefined>();
  const add = (serviceId: string, instanceId: string, ownKey?: string) => {
    const parent = cache.serviceRecord(serviceId) ?? cache.addService(serviceId, key);
    const record = new InstanceRecord(ownKey, instanceId, parent, 0);
    cache.add(record, '');
    return record;
  };
  const records = [add('a', '1', 'own'), add('a', 'b/2'), add('a/b', '3')];
  expect(records.map((each) => each.key)).toEqual(['own', 'a/b/2', 'a/b/3']);
  expect([...cache.entries()]).toEqual(records);
  expect([cache.get('a/1'), cache.get('a/b'), cache.get('a')]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);

  for (const [index, record] of records.entries()) {
    expect(cache.get(record.key)).toBe(record);
    cache.remove(record);
    cache.remove(record);
    expect([cache.get(record.key), cache.size]).toEqual([undefined, 2 - index]);
  }
});
