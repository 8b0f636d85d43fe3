import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { defaultRules, type Rule, type Rules } from '../../model/rules.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { compilePattern } from './patterns.ts';
import { choiceFor, compileMatch, compileRules } from './rules.ts';

const key: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: 'production',
  app: 'shop',
  name: 'orders-api',
  version: '1.0.0',
};

describe('compilePattern', () => {
  it('agrees with a regular expression on every glob', () => {
    const alphabet = fc.constantFrom('a', 'b', '-', '.', '*', '?');
    const glob = fc.string({ unit: alphabet, maxLength: 8 });
    const text = fc.string({ unit: fc.constantFrom('a', 'b', '-', '.'), maxLength: 10 });
    fc.assert(
      fc.property(glob, text, (pattern, subject) => {
        const source = pattern
          .split('')
          .map((letter) => ({ '*': '(.*?)', '?': '.', '.': '[.]' })[letter] ?? letter)
          .join('');
        const stars = new RegExp(`^${source}$`).exec(subject)?.slice(1);
        expect(compilePattern(pattern)(subject)).toEqual(stars);
      }),
    );
  });

  it('is fast for a pattern that would make a regular expression backtrack', () => {
    expect(compilePattern('*a'.repeat(40))(`${'a'.repeat(5000)}b`)).toBeUndefined();
  });
});

describe('compileRules', () => {
  const rules: Rules = {
    ...defaultRules,
    export: [{ match: { app: 'lab-*' }, action: 'exclude' }],
    import: [
      { match: { service: 'orders-*', cluster: 'b' }, action: 'exclude', name: 'no-orders' },
      { match: { service: 'orders-*' }, action: 'include', absence: { kind: 'keep' } },
      { match: {}, action: 'exclude' },
    ],
  };

  it('uses the first matching rule', () => {
    const compiled = compileRules(rules);
    expect(compiled.importVerdict(key, 'b')).toMatchObject({
      included: false,
      ruleName: 'no-orders',
    });
    expect(compiled.importVerdict(key, 'c')).toMatchObject({
      included: true,
      absence: { kind: 'keep' },
    });
    expect(compiled.importVerdict({ ...key, name: 'carts' }, 'c')).toMatchObject({
      included: false,
      ruleName: 'rules.import[2]',
    });
  });

  it('lets everything through that no rule matches', () => {
    expect(compileRules(rules).exportVerdict(key)).toMatchObject({ included: true, ruleName: '' });
    expect(compileRules(rules).exportVerdict({ ...key, app: 'lab-1' }).included).toBe(false);
  });
});

describe('the absence policies of copies whose origin is silent', () => {
  it('include those of rules that may have renamed the service', () => {
    const [drop, keep] = [{ kind: 'drop' }, { kind: 'keep' }] as const;
    const match = { cluster: 'b', service: 'orders-*', environment: 'production' };
    const rename = { service: '{cluster}-{service.1:upper}', environment: '' };
    const rule: Rule = { match, action: 'include', rename, absence: keep };
    const { policiesOf } = compileRules({ ...defaultRules, import: [rule], absence: drop });
    const renamed = { ...key, name: 'b-API', environment: '' };
    expect(policiesOf(renamed, 'b')).toEqual([drop, keep]);
    expect(policiesOf(renamed, 'c')).toEqual([drop]);
    expect(policiesOf({ ...renamed, name: 'carts' }, 'b')).toEqual([drop]);
  });
});

describe('rules on single instances', () => {
  const instance = (host: string, properties = {}): Instance =>
    ({
      endpoints: [`rest://${host}:80`],
      properties,
    }) as unknown as Instance;
  const service = { ...key, tags: { tier: 'gold' }, properties: { owner: 'ada' } };
  const decide = (rules: readonly Rule[], one: Instance): string => {
    const verdict = compileRules({ ...defaultRules, import: rules }).importVerdict(service, 'b');
    const { included, ruleName } = choiceFor(verdict, one, service);
    return `${included ? 'in' : 'out'} ${ruleName}`;
  };
  const only = (match: Rule['match']): readonly Rule[] => [
    { name: 'these', match, action: 'include' },
    { name: 'no more', match: { service: 'orders-*' }, action: 'exclude' },
  ];

  it.each<[Rule['match'], Instance, string]>([
    [{ address: '10.0.0.0/8' }, instance('10.9.0.1'), 'in these'],
    [{ address: '10.0.0.0/8' }, instance('11.9.0.1'), 'out no more'],
    [{ address: 'fd00::/16' }, instance('[fd00::1]'), 'in these'],
    [{ address: '*.shop.example' }, instance('a.shop.example'), 'in these'],
    [{ property: { zone: 'a*' } }, instance('h', { zone: 'a1' }), 'in these'],
    [{ property: { zone: 'a*' } }, instance('h'), 'out no more'],
    [{ property: { canary: '' } }, instance('h'), 'in these'],
    [{ property: { owner: 'ada' } }, instance('h'), 'in these'],
    [{ tag: { tier: 'gold' } }, instance('h'), 'in these'],
    [{ tag: { tier: 'silver' } }, instance('h'), 'out no more'],
    [{ cluster: 'c', address: '*' }, instance('h'), 'out no more'],
  ])('%j', (match, one, expected) => {
    expect(decide(only(match), one)).toBe(expected);
  });

  const at = (...endpoints: string[]): Instance => ({ ...instance(''), endpoints });

  it.each([
    ['10.2.0.0/16', ['rest://10.2.0.6:80', 'highway://10.2.0.6:7070'], 'in these'],
    ['10.2.0.0/16', ['rest://10.3.0.6:80', 'highway://10.2.0.6:7070'], 'out no more'],
    ['10.2.0.0/16', ['rest://10.2.0.6:80', 'rest://[fd00::1]:80'], 'out no more'],
    ['10.2.0.0/16', ['rest://10.2.0.6:80', '10.3.0.6:80'], 'out no more'],
    ['10.2.0.0/16', ['rest://10.2.0.6:80', 'rest://evil.example'], 'out no more'],
    ['10.2.0.0/16', ['rest://10.2.0.6@evil.example:80'], 'out no more'],
    ['10.2.0.0/16', ['rest://010.2.0.6:80'], 'out no more'],
    ['10.2.0.0/16', [], 'out no more'],
    ['*.shop.lan', ['rest://A.Shop.LAN.:80'], 'in these'],
    ['*.shop.lan', ['rest://evil.example\\.shop.lan'], 'out no more'],
    ['*.shop.lan', ['rest://evil.example:80:.shop.lan'], 'out no more'],
    ['10.2.*', ['rest://10.2.evil.example'], 'out no more'],
  ])('include %s only if every endpoint is there: %j', (address, endpoints, expected) => {
    expect(decide(only({ address }), at(...endpoints))).toBe(expected);
  });

  it.each([
    ['10.2.0.0/16', 'highway://10.2.0.6:7070', 'out'],
    ['10.2.0.0/16', '10.2.0.6:7070', 'out'],
    ['10.2.0.0/16', 'rest://[::ffff:10.2.0.6]:80', 'out'],
    ['10.2.0.0/16', 'rest://[::FFFF:a02:6]:80', 'out'],
    ['10.2.0.0/16', 'rest://user:word@10.2.0.6:80', 'out'],
    ['10.2.0.0/16', 'rest://167903238:80', 'out'],
    ['fe80::/10', 'rest://[fe80::1%25eth0]:80', 'out'],
    ['db.shop.lan', 'rest://DB.shop.lan.:80', 'out'],
    ['10.2.0.0/16', 'rest://10.4.0.6:80', 'in'],
  ])(
    'exclude %s if any endpoint is there, however it is written: %s',
    (address, endpoint, expected) => {
      const rules: readonly Rule[] = [{ match: { address }, action: 'exclude' }];
      expect(decide(rules, at('rest://10.3.0.6:80', endpoint)).split(' ')[0]).toBe(expected);
    },
  );

  it('are distinguished even if they have the same name', () => {
    const both = (address: string, name: string): Rule => ({
      name: 'partner',
      match: { service: name, address },
      action: 'include',
    });
    const rules = [both('10.0.0.1', 'orders-api'), both('10.0.0.2', 'carts')];
    const none: Rule = { match: {}, action: 'exclude' };
    const compiled = compileRules({ ...defaultRules, import: [...rules, none] });
    const chosen = ['orders-api', 'carts'].map((name) => {
      const one = { ...service, name };
      const verdict = compiled.importVerdict(one, 'b');
      return ['10.0.0.1', '10.0.0.2'].map((at) => choiceFor(verdict, instance(at), one).included);
    });
    expect(chosen).toEqual([
      [true, false],
      [false, true],
    ]);
  });

  it('return the same verdict for services that they treat alike', () => {
    const compiled = compileRules({ ...defaultRules, import: only({ address: '10.0.0.0/8' }) });
    const verdict = compiled.importVerdict(service, 'b');
    expect(verdict.included).toBe(true);
    expect(compiled.importVerdict({ ...key, version: '2.0.0' }, 'b')).toBe(verdict);
  });
});

describe('renaming', () => {
  const service = { ...key, serviceId: 's', alias: 'front', properties: {} } as Service;
  const named = (rule: Omit<Rule, 'action'>, site = 'east'): object => {
    const compiled = compileRules({ ...defaultRules, import: [{ ...rule, action: 'include' }] });
    const { rename } = compiled.importVerdict(service, site);
    return rename?.(service, site) ?? service;
  };

  it.each<[string, Omit<Rule, 'action'>, Partial<Service>]>([
    [
      'fixed text',
      { match: {}, rename: { app: 'bank', version: '2.0.0' } },
      { app: 'bank', version: '2.0.0' },
    ],
    [
      'a name made of other names',
      { match: {}, rename: { service: '{app}-{service}' } },
      { name: 'shop-orders-api' },
    ],
    [
      'the name of its cluster',
      { match: {}, rename: { app: '{cluster}.{app}' } },
      { app: 'east.shop' },
    ],
    [
      'a part of its name',
      { match: { service: '*-*' }, rename: { service: '{service.2}', app: '{service.1}' } },
      { name: 'api', app: 'orders' },
    ],
    [
      'another case',
      { match: { app: 's*' }, rename: { service: '{service:upper}', app: '{app.1:upper}' } },
      { name: 'ORDERS-API', app: 'HOP' },
    ],
    ['an empty environment', { match: {}, rename: { environment: '' } }, { environment: '' }],
    [
      'its old name, if nothing would be left',
      { match: { service: 'orders-api*' }, rename: { service: '{service.1}' } },
      {},
    ],
    [
      'both names at once',
      { match: {}, rename: { service: '{app}', app: '{service}' } },
      { name: 'shop', app: 'orders-api' },
    ],
  ])('gives %s', (_what, rule, expected) => {
    expect(named(rule)).toEqual({ ...service, ...expected });
  });
});

it.each([
  ['dubbo', 'dubbo'],
  ['{cluster}', 'b'],
  ['{cluster}-{app}', undefined],
])('takes the app %s of a Dubbo service for its registry group: %s', (app, group) => {
  const service = { ...key, properties: { 'dubbo-service': 'Api::' } } as unknown as Service;
  const rule: Rule = { match: {}, action: 'include', rename: { app } };
  const { rename } = compileRules({ ...defaultRules, import: [rule] }).importVerdict(service, 'b');
  expect(rename?.(service, 'b').properties['dubbo-registry-group']).toBe(group);
});

it('finds the first matching rule among many', () => {
  const part = fc.constantFrom('order', 's-api', 'shop', '-', 'x', '订单服务');
  const name = fc.string({ unit: part, minLength: 1, maxLength: 3 });
  const pattern = fc.string({
    unit: fc.oneof(part, part, fc.constantFrom('*', '?')),
    minLength: 2,
    maxLength: 4,
  });
  const match = fc.record({ service: pattern, app: pattern }, { requiredKeys: ['service'] });
  fc.assert(
    fc.property(
      fc.array(match, { minLength: 40, maxLength: 60 }),
      name,
      name,
      (matches, service, app) => {
        const rules = compileRules({
          ...defaultRules,
          import: matches.map((one) => ({ match: one, action: 'exclude' })),
        });
        const asked = { ...key, name: service, app };
        const first = matches.findIndex((one) => compileMatch(one)(asked, 'b'));
        expect(rules.importVerdict(asked, 'b').position ?? -1).toBe(first);
      },
    ),
  );
});
