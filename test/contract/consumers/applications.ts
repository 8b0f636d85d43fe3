// Generated applications for pairs.test.ts, before they register at any kind of registry.

import fc from 'fast-check';
import type { Target } from '../../../daemon/model/consumer-view.ts';
import type { StringMap } from '../../../daemon/model/service.ts';

export type Port = Omit<Target, 'host'>;

export interface Provider {
  readonly interface: string;
  readonly version: string;
  readonly group: string;
}

export interface Application {
  readonly name: string;
  readonly host: string;
  /** The port that it wants to be called at. */
  readonly main: Port;
  /** Registered where the registry has room for them. */
  readonly others: readonly Port[];
  readonly metadata: StringMap;
  /** Set for a provider of Dubbo. */
  readonly provider: Provider | undefined;
}

export const ordinary: Application = {
  name: 'orders',
  host: '10.1.0.1',
  main: { protocol: 'http', port: 8080 },
  others: [],
  metadata: { zone: 'north' },
  provider: undefined,
};

const text = (characters: string, maxLength: number): fc.Arbitrary<string> =>
  fc.string({
    unit: fc.constantFrom(...characters.split('')),
    minLength: 1,
    maxLength,
    size: 'max',
  });

const name = fc.oneof(
  { arbitrary: fc.constantFrom('orders', 'user-center'), weight: 3 },
  fc.constantFrom(
    'OrderService',
    'user_center',
    '3d-render',
    'com.acme.pay',
    'consul',
    '订单',
    'straße',
  ),
  text('abAB01-_.:/|,@% ', 8),
  fc.constantFrom(63, 64, 129, 300).map((length) => 'n'.repeat(length)),
);

const key = fc.oneof(
  text('abc_-', 6),
  fc.constantFrom('a.b', 'a:b', 'a b', 'pay.retries', 'pay.timeout'),
);
const value = fc.oneof(
  { arbitrary: text('ab01', 8), weight: 6 },
  text('a &=?"区', 8),
  fc.constantFrom(300, 600).map((length) => 'v'.repeat(length)),
);
const many = fc
  .constantFrom(16, 40, 70)
  .map((count) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, index) => [`method${index}-timeout`, `${index}000`]),
    ),
  );
const metadata = fc.oneof(
  { arbitrary: fc.constant({}), weight: 2 },
  { arbitrary: fc.dictionary(key, value, { maxKeys: 4, noNullPrototype: true }), weight: 2 },
  many,
);

const portOf = (...protocols: string[]): fc.Arbitrary<Port> =>
  fc.record({
    protocol: fc.constantFrom(...protocols),
    port: fc.constantFrom(80, 7070, 8080, 9000, 9443),
  });
const host = fc.oneof({ arbitrary: fc.constant('10.1.0.1'), weight: 2 }, fc.constant('fd00:1::1'));

const plain: fc.Arbitrary<Application> = fc
  .record({
    name,
    host,
    metadata,
    main: portOf('http', 'http', 'https', 'grpc', 'highway', 'udp'),
    others: fc.uniqueArray(portOf('http', 'https', 'grpc', 'highway'), {
      maxLength: 2,
      selector: ({ port }) => port,
    }),
  })
  .map(({ others, ...rest }) => ({
    ...rest,
    others: others.filter(({ port }) => port !== rest.main.port),
    provider: undefined,
  }));

const ofDubbo: fc.Arbitrary<Application> = fc.record({
  name: fc.constant('shop'),
  host,
  metadata,
  main: portOf('dubbo', 'tri'),
  others: fc.constant([]),
  provider: fc.record({
    interface: fc.constantFrom(
      'com.acme.OrderApi',
      'com.acme.Shop$Api',
      `com.acme.${'long.'.repeat(20)}Api`,
    ),
    version: fc.constantFrom('', '1.0.0', '2.0-beta'),
    group: fc.constantFrom('', 'blue'),
  }),
});

export const anyApplication = fc.oneof({ arbitrary: plain, weight: 3 }, ofDubbo);

/** Returns what Dubbo registers for a provider, in a URL or as metadata. */
export function parametersOf(
  { name: application, main, metadata: own }: Application,
  provider: Provider,
): StringMap {
  const given = Object.entries(provider).filter(([, each]) => each !== '');
  return {
    ...own,
    ...(Object.fromEntries(given) as StringMap),
    application,
    side: 'provider',
    category: 'providers',
    path: provider.interface,
    protocol: main.protocol,
  };
}
