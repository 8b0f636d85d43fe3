// Copies that callers never get, because of their environment, their protocol or their name, and those of coordinators.

import { describe, expect, it } from 'vitest';
import type { Service } from '../../daemon/model/service.ts';
import { textArgument } from '../../proto/status/health.ts';
import { byName, started } from './offered-services.ts';

async function site(kind = 'consul') {
  const all = await started({ ...byName, kind });
  const barred = () => all.engine().status().barred ?? [];
  return {
    ...all,
    causes: () => barred().map(({ key }) => key),
    applyOfferedRule: () => all.importRules(textArgument(barred()[0], 'rule') ?? ''),
  };
}

const production = { environment: 'production', at: 1 };
const testing = { environment: 'testing', at: 2 };

describe('two environments under one name', () => {
  const cases: [string, Partial<Service>, string, Partial<Service>, string][] = [
    ['servicecenter', production, 'servicecenter', testing, 'pay-testing'],
    ['servicecenter-2', production, 'servicecenter-1', {}, 'pay-servicecenter-1'],
    ['servicecenter', {}, 'servicecenter', { domain: 'second' }, 'pay-second'],
    ['kubernetes', { app: 'shop' }, 'kubernetes', { app: 'staging' }, 'pay-staging'],
    ['nacos', { app: 'PROD' }, 'nacos', { app: 'DEV_GROUP' }, 'pay-dev-group'],
    ['nacos', {}, 'nacos', { project: 'a81f' }, 'pay-a81f'],
    ['eureka', {}, 'zookeeper', testing, 'pay-testing'],
    ['old', production, 'old', testing, 'pay-testing'],
  ];
  it.for(cases.flatMap((row) => [true, false].map((isFirst) => [...row, isFirst] as const)))(
    '%s %j keeps it from %s %j, until a rule names that %s (it comes first: %s)',
    async ([oneSite, one, otherSite, other, name, isFirst]) => {
      const { offer, found, causes, applyOfferedRule, engine } = await site();
      const both = [
        [oneSite, { ...one, at: 1 }],
        [otherSite, { ...other, at: 2 }],
      ] as const;
      const [[early, first], [late, second]] = isFirst ? both : [both[1], both[0]];
      await offer(early, [first]);
      await offer(late, early === late ? [first, second] : [second]);
      expect(found()).toEqual({ pay: [1] });
      expect(causes()).toEqual(['reason.barred-environment']);
      expect(engine().status().merges).toEqual([]);
      await applyOfferedRule();
      expect(found()).toEqual({ pay: [1], [name]: [2] });
      expect(causes()).toEqual([]);
    },
  );

  it('are not mixed for a moment by the order of an export', async () => {
    const { offer, found, clock } = await site();
    const seen: number[] = [];
    clock.after(2_000, () => seen.push(...(found().pay ?? [])));
    await offer('servicecenter', [testing, production], true);
    expect([seen, found()]).toEqual([[], { pay: [1] }]);
  });

  it('are not mixed after a restart, while the site of production is silent', async () => {
    const { offer, restart, found } = await site();
    await offer('servicecenter-1', [production]);
    await restart();
    await offer('servicecenter-2', [testing]);
    expect(found()).toEqual({ pay: [1] });
  });

  it('are not mixed by a native that comes after a restart, while the other site is silent', async () => {
    const { offer, restart, found, native, clock, engine } = await site();
    await offer('servicecenter', [testing]);
    // A site that has announced its stop is not dark, so nothing else withholds its copy.
    engine().peer('servicecenter').setStreamState('left', '');
    await clock.advanceAsync(10_000);
    await restart();
    await clock.advanceAsync(10_000);
    await native({ at: 9 });
    expect(found()).toEqual({ pay: [9] });
  });

  it('do not change places while production restarts', async () => {
    const { offer, leave, found, clock, engine } = await site();
    const hasLeft = () => textArgument(engine().status().barred?.[0], 'left');
    await offer('servicecenter', [production, testing]);
    expect(hasLeft()).toBe('false');
    await leave('servicecenter', 1);
    await clock.advanceAsync(240_000);
    expect([found(), hasLeft()]).toEqual([{}, 'true']);
    await clock.advanceAsync(360_000);
    expect(found()).toEqual({ pay: [2] });
  });

  it('leave it to a native, which comes later', async () => {
    const { offer, found, native } = await site();
    await offer('servicecenter', [testing]);
    expect(found()).toEqual({ pay: [2] });
    await native({ at: 9 });
    expect(found()).toEqual({ pay: [9] });
  });

  it('lose the copies of a former merge without a hold', async () => {
    const { offer, found, importRules } = await site();
    const many = [2, 3, 4, 5, 6, 7].map((at) => ({ ...testing, at, version: `${at}.0.0` }));
    await importRules('{ match: { environment: testing }, action: include, merge: true }');
    await offer('servicecenter', [production, ...many]);
    expect(found().pay).toHaveLength(7);
    await importRules();
    expect(found()).toEqual({ pay: [1] });
  });
});

const dubbo = {
  'dubbo.metadata.revision': 'a1',
  'dubbo.endpoints': '[{"port":20880,"protocol":"dubbo"}]',
};
const speaking = (at: number, scheme: string, port: number) => ({
  at,
  endpoints: [`${scheme}://10.0.0.${at}:${port}`],
});

describe('two protocols under one name', () => {
  it.for(['servicecenter', 'eureka', 'consul', 'nacos', 'kubernetes'])(
    'give callers of a native at %s no port of Dubbo, also from a site with 0.5.0',
    async (kind) => {
      const { offer, found, native, causes, applyOfferedRule } = await site(kind);
      await native({ at: 9 });
      await offer('nacos', [{ ...speaking(1, 'dubbo', 20_880), metadata: dubbo }, { at: 3 }]);
      await offer('old', [{ ...speaking(2, 'rest', 20_880), metadata: dubbo }]);
      expect(found()).toEqual({ pay: [3, 9] });
      expect(causes()).toEqual(['reason.barred-protocol']);
      await offer('old', []);
      await applyOfferedRule();
      expect([found(), causes()]).toEqual([{ pay: [3, 9] }, []]);
    },
  );

  it.for(['eureka', 'consul', 'nacos'])(
    'leave it to Dubbo at %s until HTTP comes',
    async (kind) => {
      const { offer, found } = await site(kind);
      await offer('nacos', [{ ...speaking(1, 'dubbo', 20_880), metadata: dubbo }]);
      expect(found()).toEqual({ pay: [1] });
      await offer('zookeeper', [{ at: 2 }]);
      expect(found()).toEqual({ pay: [2] });
    },
  );

  it('do not leave it to a copy that cannot work', async () => {
    const { offer, found } = await site();
    await offer('nacos', [speaking(1, 'grpc', 9_000)]);
    await offer('eureka', [{ at: 2, endpoints: ['rest://127.0.0.2:80'] }]);
    expect(found()).toEqual({ pay: [1] });
  });

  it('are both there at a ServiceCenter whose own instance speaks both', async () => {
    const { offer, found, native } = await site('servicecenter');
    await native({ at: 9, endpoints: ['rest://10.0.0.9:80', 'grpc://10.0.0.9:9090'] });
    await offer('nacos', [speaking(1, 'grpc', 9_000)]);
    expect(found()).toEqual({ pay: [1, 9] });
  });

  it('are not mixed during a pause', async () => {
    const { offer, found, native, engine } = await site();
    await offer('eureka', [{ at: 2 }]);
    engine().pause('eureka');
    await native(speaking(9, 'grpc', 9_000));
    expect(found()).toEqual({ pay: [9] });
  });

  it('leave it to HTTP among copies, in whichever version that arrives later', async () => {
    const { offer, found, applyOfferedRule } = await site('zookeeper');
    await offer('nacos', [speaking(1, 'grpc', 9_000)]);
    expect(found()).toEqual({ pay: [1] });
    await offer('eureka', [{ at: 2, version: '7.0.0' }]);
    expect(found()).toEqual({ pay: [2] });
    await applyOfferedRule();
    expect(found()).toEqual({ pay: [2], 'pay-grpc': [1] });
  });

  it.for([
    ['consul', ['rest://10.0.0.1:8080'], [9]],
    ['consul', ['rest://10.0.0.1:8080', 'grpc://10.0.0.1:9000'], [9]],
    ['servicecenter', ['rest://10.0.0.1:8080', 'grpc://10.0.0.1:9000'], [1, 9]],
    ['consul', ['tcp://10.0.0.1:7000'], [1, 9]],
    ['consul', ['rest://10.0.0.1:9000'], [1, 9]],
  ] as const)('at %s, a native with gRPC and %j are %j', async ([kind, endpoints, pay]) => {
    const { offer, found, native } = await site(kind);
    await native(speaking(9, 'grpc', 9_000));
    await offer('kubernetes', [{ at: 1, endpoints }]);
    expect(found()).toEqual({ pay });
  });

  it('are mixed by a rule', async () => {
    const { offer, found, importRules } = await site();
    await offer('nacos', [speaking(1, 'grpc', 9_000), { at: 2 }]);
    await importRules('{ action: include, merge: true }');
    expect(found()).toEqual({ pay: [1, 2] });
  });
});

describe('a name that breaks gateways', () => {
  it.for(['eureka', 'consul', 'nacos', 'zookeeper'])('gets no copy at %s', async (kind) => {
    const { offer, found, causes, applyOfferedRule } = await site(kind);
    await offer('zookeeper', [{ name: 'Report Service', at: 1 }]);
    expect([found(), causes()]).toEqual([{}, ['reason.barred-name']]);
    await applyOfferedRule();
    expect([found(), causes()]).toEqual([{ 'report-service': [1] }, []]);
  });

  it('is one that Java cannot use in a URI or a pattern', async () => {
    const { offer, found } = await site();
    const fine = ['pay_v2', '支付', 'providers:a.B$C:1.0:'];
    const names = [...fine, 'a|b', 'a{x', 'a(', '50%', 'a\u3000b', 'a^b'];
    await offer(
      'zookeeper',
      names.map((name, index) => ({ name, at: index + 1 })),
    );
    expect(Object.keys(found()).sort()).toEqual(fine.sort());
  });

  it('is copied if a rule names it', async () => {
    const { offer, found, importRules } = await site();
    await offer('zookeeper', [
      { name: 'a b', at: 1 },
      { name: 'c d', at: 2 },
    ]);
    await importRules('{ match: { service: a b }, action: include }', '{ action: include }');
    expect(found()).toEqual({ 'a b': [1] });
  });
});

describe('a coordinator', () => {
  const seata = { name: 'seata-server', app: 'SEATA_GROUP', at: 1 };

  it.for([
    ['nacos', 'SEATA_GROUP'],
    ['eureka', 'default'],
  ])('is copied to %s only while that has none', async ([kind, app = '']) => {
    const { offer, found, native, importRules } = await site(kind);
    await importRules('{ action: include, absence: keep }');
    await native({ ...seata, app, at: 9 });
    await offer('nacos', [seata, { name: 'seata-order-service', at: 2 }]);
    expect(found()).toEqual({ 'seata-server': [9], 'seata-order-service': [2] });
    await native({ ...seata, app, at: 9, status: 'DOWN' });
    expect(found()['seata-server']).toEqual([1, 9]);
  });

  it.for(['merge: true', 'reserve: 2'])('is copied under a rule with %s', async (key) => {
    const { offer, found, native, importRules } = await site('nacos');
    await native({ ...seata, at: 9 });
    await offer('nacos', [seata]);
    await importRules(`{ action: include, ${key} }`);
    expect(found()).toEqual({ 'seata-server': [1, 9] });
  });
});
