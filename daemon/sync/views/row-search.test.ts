import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { systemClock } from '../../support/clock.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { InstanceRow } from '../types.ts';
import { LocalView } from '../local/local-view.ts';
import { RowSearch } from './row-search.ts';

const orders = { app: 'Shop', name: 'orders' } as ServiceKey;
const stock = { app: 'depot', name: 'stock' } as ServiceKey;

function row(key: ServiceKey, more: Partial<InstanceRow & Instance> = {}): InstanceRow {
  const { serviceId = 's-1', instanceId = 'i-1', hostName = 'web-1', endpoints = [] } = more;
  return {
    key,
    instance: { serviceId, instanceId, hostName, endpoints } as unknown as Instance,
    originCluster: 'beijing',
    originServiceId: 'os-1',
    originInstanceId: 'oi-1',
    state: 'native',
    stateReason: undefined,
    leaseUntilMs: undefined,
    expiresAtMs: undefined,
    sinceMs: 0,
    ...more,
  };
}

/** Returns the positions of the rows that are found. */
function found(rows: readonly InstanceRow[], text: string): readonly number[] {
  const pick = new RowSearch(systemClock).picking(text);
  return [...pick({ of: rows, revision: 0, rows: () => rows })].map((each) => rows.indexOf(each));
}

describe('the search among instances', () => {
  it('finds parts of every name, id and address, ignoring case', () => {
    const one = row(orders, {
      serviceId: 'svc-abc',
      instanceId: 'ins-def',
      hostName: 'Web-7',
      endpoints: ['rest://10.0.0.1:80', 'rest://[2001:DB8::1]:80?sslEnabled=true'],
      originServiceId: 'far-ghi',
      originInstanceId: 'far-jkl',
    });
    const deps = 'RDERS shop abc DEF web-7 0.1:8 [2001:db8:: ?ssl ghi JKL'.split(' ');
    expect(deps.filter((text) => found([one], text).length === 0)).toEqual([]);
    expect(found([one], 'w.b')).toEqual([]);
    expect(found([one], 'ins-def\nweb-7')).toEqual([]);
  });

  it('finds the same as searching each row by itself', () => {
    const name = fc.string({
      unit: fc.constantFrom('a', 'A', 'b', 'B', 'İ', '.', '*', '\\'),
      maxLength: 4,
    });
    const rows = fc.array(fc.tuple(fc.constantFrom(orders, stock), name, name));
    fc.assert(
      fc.property(rows, name, (made, text) => {
        const all = made.map(([key, instanceId, hostName]) => row(key, { instanceId, hostName }));
        const expected = all.flatMap(({ key, instance }, position) => {
          const { serviceId, instanceId, hostName } = instance;
          const fields = [key.name, key.app, serviceId, 'os-1', 'oi-1', instanceId, hostName];
          const isHeld = fields.some((each) => each.toLowerCase().includes(text.toLowerCase()));
          return isHeld ? [position] : [];
        });
        expect(found(all, text)).toEqual(expected);
      }),
    );
  });

  it('does not confuse what it knows of different services', () => {
    const rows = [row(orders), row(orders), row(stock), row(orders), row(stock)];
    expect(found(rows, 'orders')).toEqual([0, 1, 3]);
  });

  it('indexes listed rows before anybody searches them, and only once', () => {
    const clock = new VirtualClock();
    const search = new RowSearch(clock);
    let readings = 0;
    const blocks = [orders, stock].map((key) => ({
      of: key,
      revision: 1,
      rows: () => {
        readings += 1;
        return [row(key)];
      },
    }));
    const list = (text: string): void => {
      const pick = search.picking(text);
      for (const block of blocks) expect([...pick(block)]).toHaveLength(text === '' ? 1 : 0);
    };
    list('');
    expect(readings).toBe(2);
    clock.advance(1_000);
    expect(readings).toBe(4);
    list('nothing-like-this');
    expect(readings).toBe(4);
    // Long after, its memory is given back.
    clock.advance(100_000);
    list('nothing-like-this');
    expect(readings).toBe(6);
  });

  it('notices every change of a service and its instances', () => {
    const view = new LocalView();
    const service = { ...orders, version: '1', environment: '', serviceId: 's-1', properties: {} };
    const one = { serviceId: 's-1', instanceId: 'i-1', hostName: 'web-1', endpoints: [] };
    const search = new RowSearch(systemClock);
    const hosts = (text: string): readonly string[] => {
      const local = view.byId('s-1')!;
      const rows = (): readonly InstanceRow[] =>
        [...local.natives.values()].map((instance) => ({ ...row(local.service), instance }));
      const found = search.picking(text)({ of: local, revision: local.revision, rows });
      return [...found].map(({ instance }) => instance.hostName);
    };
    const put = (more: Partial<Instance>): void =>
      void view.putInstance({ ...one, properties: {}, ...more } as Instance);
    view.putService(service as unknown as Service);
    put({});
    expect(hosts('web')).toEqual(['web-1']);
    put({ hostName: 'web-2' });
    put({ instanceId: 'i-2', hostName: 'web-3' });
    expect(hosts('web')).toEqual(['web-2', 'web-3']);
    view.removeInstance('s-1', 'i-1');
    expect(hosts('web')).toEqual(['web-3']);
    view.putService({ ...service, name: 'stock' } as unknown as Service);
    expect(hosts('stock')).toEqual(['web-3']);
  });
});
