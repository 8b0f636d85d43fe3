import { describe, expect, it } from 'vitest';
import { MicroServiceSchema, SyncData } from '../../../proto/gen/syncer/go/v1/sync.ts';
import { nativesIn, recordsOf } from './decode.ts';
import { formatOf, unwrap, wrap, type Dialect } from './dialect.ts';
import { orders, recorded } from './exchange.fixture.ts';

const schemaText = 'swagger: "2.0"\ninfo:\n  title: orders\n';

describe.each<Dialect>(['1.3', '1.4'])('a recorded answer of version %s', (dialect) => {
  it('shows its format', () => {
    expect(formatOf(recorded(dialect))).toEqual({ dialect, plugin: 'servicecenter' });
  });

  it('gives what the registry held', () => {
    const [stock, found] = nativesIn(recorded(dialect));
    expect(stock?.instance).toMatchObject({
      endpoints: ['rest://[fd00::3]:9090'],
      healthCheck: { mode: 'pull', port: 9090, url: 'http://10.0.0.3:9090/health' },
    });
    expect(found?.instance).toEqual({
      serviceId: orders.service.serviceId,
      instanceId: 'inst-up-1',
      endpoints: ['rest://10.0.0.1:8080?sslEnabled=false', 'highway://10.0.0.1:7070'],
      hostName: 'host-1',
      status: 'UP',
      properties: { zone: 'a', weight: '10' },
      healthCheck: { mode: 'push', port: 0, interval: 40, times: 3, url: '' },
      dataCenterInfo: { name: 'dc1', region: 'north', availableZone: 'az1' },
      version: '1.2.0',
    });
    expect(found?.service).toMatchObject({
      domain: 'default',
      project: 'default',
      environment: 'development',
      app: 'shop',
      name: 'orders',
      alias: 'orders-alias',
      level: 'MIDDLE',
      framework: { name: 'java-chassis', version: '2.8.21' },
      properties: { allowCrossApp: 'true', team: 'red' },
      paths: [{ path: '/orders', property: { auth: 'yes' } }],
      schemas: [{ id: 'order.api', text: dialect === '1.4' ? schemaText : undefined }],
    });
  });
});

it('gives equal instances for both versions, whatever their time stamps and the order of their maps', () => {
  const instances = (dialect: Dialect) =>
    [...recordsOf(nativesIn(recorded(dialect))).values()].filter(({ kind }) => kind === 'instance');
  expect(instances('1.3')).toEqual(instances('1.4'));
});

it('takes no schema text if another service has a different one with that id', () => {
  const data = recorded('1.4');
  const entry = data.services[1]!;
  const { object = Buffer.alloc(0), schemas } = unwrap(entry.expansions, '1.4');
  const other = MicroServiceSchema.encode({ schemaId: 'order.api', summary: 'x', schema: 'other' });
  entry.expansions = wrap(object, [other.finish(), ...schemas], '1.4');
  expect(nativesIn(data)[1]?.service.schemas).toEqual([
    { id: 'order.api', summary: '', text: undefined },
  ]);
});

it('refuses a whole answer if one instance is unreadable', () => {
  const data = recorded('1.3');
  data.instances[0]!.expansions = [Buffer.from([0x0a, 0x7f])];
  expect(() => nativesIn(data)).toThrow();
});

describe('an answer of the Eureka plugin', () => {
  const answer = (metadata: object): SyncData => {
    const instance = {
      instanceId: 'host:orders:8080',
      hostName: '10.0.0.5',
      app: 'ORDERS',
      ipAddr: '10.0.0.5',
      status: 'UP',
      port: { $: 8080, '@enabled': 'true' },
      vipAddress: 'orders',
      metadata,
    };
    const expansions = wrap(Buffer.from(JSON.stringify(instance)), [], '1.4');
    return SyncData.fromPartial({
      services: [{ serviceId: 'orders', app: 'eureka', name: 'orders', pluginName: 'eureka' }],
      instances: [{ serviceId: 'orders', pluginName: 'eureka', expansions }],
    });
  };

  it('has the ids and the names of our own driver', () => {
    const data = answer({ zone: 'a' });
    expect(formatOf(data)).toEqual({ dialect: '1.4', plugin: 'eureka' });
    expect(nativesIn(data)).toMatchObject([
      {
        service: { serviceId: 'ORDERS', app: 'default', name: 'orders' },
        instance: {
          instanceId: 'host:orders:8080',
          endpoints: ['rest://10.0.0.5:8080'],
          properties: { zone: 'a' },
        },
      },
    ]);
  });

  it('leaves out a copy that it made from the common fields of one of our instances', () => {
    expect(nativesIn(answer({ instanceId: 'a~0123:4567:89ab' }))).toEqual([]);
  });
});
