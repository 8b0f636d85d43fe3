// Services that are apart at home and share a name here, and spellings that are one name at home.

import { describe, expect, it } from 'vitest';
import type { Service } from '../../daemon/model/service.ts';
import { byName, started } from './offered-services.ts';

const api = 'providers:com.acme.Api:1.0.0:';
const ofZooKeeper = (group: string) => ({
  name: ['com.acme.Api', group].filter(Boolean).join('-'),
  properties: { 'dubbo-service': `com.acme.Api:1.0.0:${group}` },
});

describe('services with one name here', () => {
  it.for<[string, string, Partial<Service>, string, Partial<Service>, string]>([
    ['namespaces', 'kubernetes', { app: 'shop' }, 'kubernetes', { app: 'store' }, 'pay-store'],
    ['two clusters', 'kubernetes-1', {}, 'kubernetes-2', { app: 'bank' }, 'pay-bank'],
    ['groups', 'nacos', { app: 'BANK' }, 'servicecenter', { app: 'SHOP' }, 'pay-shop'],
  ])('of different %s are a merge, which the offered rule ends', async (row) => {
    const [, oneSite, one, otherSite, other, name] = row;
    const { offer, engine, found, importRules } = await started();
    const [first, second] = [
      { ...one, at: 1 },
      { ...other, at: 2 },
    ];
    await offer(oneSite, [first]);
    await offer(otherSite, oneSite === otherSite ? [first, second] : [second]);
    const { merges = [] } = engine().status();
    expect(merges).toMatchObject([{ name: 'pay', oneSite, otherSite, position: 1 }]);
    expect([...engine().differences(undefined)].map(({ kind }) => kind)).toEqual([
      'merged',
      'merged',
    ]);
    await importRules(merges[0]?.rule ?? '');
    expect(found()).toEqual({ pay: [1], [name]: [2] });
    expect(engine().status().merges).toEqual([]);
    expect([...engine().differences(undefined)]).toEqual([]);
  });

  it.for([[[]], [['no address']]])(
    'are a merge if the first instance has the endpoints %j',
    async ([after = []]) => {
      const { offer, engine } = await started();
      await offer('kubernetes', [{ at: 1 }, { app: 'bank', at: 2, after }]);
      expect(engine().status().merges).toMatchObject([{ one: 'default/pay', other: 'bank/pay' }]);
    },
  );

  it('are copied although the driver fails to name them', async () => {
    const { offer, found } = await started({
      consumerView: () => {
        throw new Error('broken');
      },
    });
    await offer('kubernetes', [{ at: 1 }, { app: 'bank', at: 2 }]);
    await offer('nacos', [{ name: 'stock', at: 3 }]);
    expect(found()).toEqual({ pay: [1, 2], stock: [3] });
  });

  it('keep what their present rule does when they are separated, and avoid a name that is taken', async () => {
    const { offer, engine, found, importRules } = await started();
    const rewrite = '{ action: include, endpoints: [{ from: 10.0.0.2, to: 10.0.0.7 }] }';
    await importRules(rewrite);
    await offer('kubernetes', [{ at: 1 }, { app: 'bank', at: 2 }, { name: 'pay-bank', at: 3 }]);
    await importRules(engine().status().merges?.[0]?.rule ?? '', rewrite);
    expect(found()).toEqual({ pay: [1], 'pay-bank': [3], 'pay-bank-2': [7] });
  });

  it('are separated by leaving one out if they are Dubbo’s', async () => {
    const { offer, engine, found, importRules } = await started();
    await offer('nacos', [
      { name: api, app: 'BANK', at: 1 },
      { name: api, app: 'SHOP', at: 2 },
    ]);
    await importRules(engine().status().merges?.[0]?.rule ?? '');
    expect(found()).toEqual({ [api]: [1] });
  });

  it('are a merge if they differ in case at home and not here, until one leaves', async () => {
    const { offer, engine, leave } = await started({ ...byName, ignoresCase: true });
    await offer('zookeeper', [{ name: 'Pay', at: 1 }, { at: 2 }]);
    expect(engine().status().merges).toMatchObject([{ one: 'default/pay', other: 'default/Pay' }]);
    await leave('zookeeper', 1);
    expect(engine().status().merges).toEqual([]);
    expect([...engine().differences(undefined)]).toEqual([]);
  });

  it.for<[string, string, Partial<Service>, string, Partial<Service>]>([
    ['versions', 'servicecenter-1', {}, 'servicecenter-2', { version: '2.0.0' }],
    ['an app, and a kind without apps', 'kubernetes', { app: 'shop' }, 'eureka', { app: 'x' }],
    ['an app, and the default of another kind', 'servicecenter', { app: 'shop' }, 'nacos', {}],
    ['an app, and the default of an older syncer', 'servicecenter', { app: 'shop' }, 'old', {}],
    [
      'providers of one interface',
      'zookeeper',
      { ...ofZooKeeper(''), app: 'a' },
      'nacos',
      { name: api, app: 'PROD' },
    ],
    ['groups in Dubbo’s URL', 'zookeeper-1', ofZooKeeper('a'), 'zookeeper-2', ofZooKeeper('b')],
  ])('are no merge: %s', async ([, oneSite, one, otherSite, other]) => {
    const { offer, engine } = await started();
    await offer(oneSite, [{ ...one, at: 1 }]);
    await offer(otherSite, [{ ...other, at: 2 }]);
    expect(engine().status()).toMatchObject({ merges: [], foreignInstances: 2 });
  });

  it.for([
    '{ match: { app: test }, action: include, merge: true }',
    '{ match: { app: test }, action: include, rename: { app: default } }',
  ])('are no merge under the rule %s', async (rule) => {
    const { offer, engine, found, importRules } = await started();
    await offer('kubernetes', [{ at: 1 }, { app: 'test', at: 2 }]);
    await importRules(rule);
    expect(found()).toEqual({ pay: [1, 2] });
    expect(engine().status().merges).toEqual([]);
  });
});

describe('two spellings at a registry that ignores case', () => {
  const both = [
    { name: 'Pay', at: 1 },
    { version: '2.0.0', at: 2 },
  ];
  const together = { Pay: [1, 2], pay: [1, 2] };

  it('arrive together under each, and count once', async () => {
    const { offer, engine, found } = await started();
    await offer('eureka', both);
    expect(found()).toEqual(together);
    expect(engine().status()).toMatchObject({ merges: [], peers: [{ instances: 2, copies: 2 }] });
    expect([...engine().differences(undefined)]).toEqual([]);
  });

  it('arrive once at a registry that ignores case, too', async () => {
    const { offer, engine, found } = await started({ ...byName, ignoresCase: true });
    await offer('eureka', both);
    expect(found()).toEqual({ Pay: [1], pay: [2] });
    expect(engine().status().merges).toEqual([]);
  });

  it('stay apart if their origin tells them apart', async () => {
    const { offer, found } = await started();
    await offer('nacos', both);
    expect(found()).toEqual({ Pay: [1], pay: [2] });
  });

  it('outlast the restart of an instance, and end when a spelling is out of use', async () => {
    const { offer, leave, clock, found } = await started();
    await offer('eureka', both);
    await leave('eureka', 1);
    expect(found()).toEqual({ Pay: [2], pay: [2] });
    await clock.advanceAsync(600_000);
    expect(found()).toEqual({ pay: [2] });
  });

  it('keep the one in lower case at a Kubernetes, where consumers of both ask for it', async () => {
    const { offer, leave, restart, found } = await started({ ...byName, kind: 'kubernetes' });
    await offer('eureka', both);
    await leave('eureka', 2);
    await restart();
    await offer('eureka', both.slice(0, 1));
    expect(found()).toEqual({ Pay: [1], pay: [1] });
  });

  it('lose nothing while the exports of two sites arrive after a restart', async () => {
    const { offer, restart, found } = await started();
    await offer('eureka-1', both.slice(0, 1));
    await offer('eureka-2', both.slice(1));
    expect(found()).toEqual(together);
    await restart();
    await offer('eureka-1', both.slice(0, 1), true);
    expect(found()).toEqual(together);
  });

  it('are no mass loss if one instance is missing without a tombstone', async () => {
    const { offer, clock, found } = await started();
    await offer('eureka', both);
    await offer('eureka', both.slice(1));
    await clock.advanceAsync(5_000);
    expect(found()).toEqual({ Pay: [2], pay: [2] });
  });

  it.for([
    ['{ match: { service: Pay }, action: exclude }', { pay: [2] }],
    ['{ match: { address: 10.0.0.1 }, action: exclude }', { Pay: [2], pay: [2] }],
    ['{ action: include, rename: { service: "{service:lower}" } }', { pay: [1, 2] }],
  ] as const)('follow the rule %s', async ([rule, expected]) => {
    const { offer, found, importRules } = await started();
    await offer('eureka', both);
    await importRules(rule);
    expect(found()).toEqual(expected);
  });
});

it('a name in capitals at a Eureka is copied in both spellings', async () => {
  const { offer, found, engine } = await started();
  await offer('eureka', [{ at: 1, serviceId: 'PAY', metadata: { 'eureka-vip': 'PAY' } }]);
  expect(found()).toEqual({ pay: [1], PAY: [1] });
  expect([...engine().differences(undefined)]).toEqual([]);
});
