import { describe, expect, it } from 'vitest';
import { defaultRules, type Rule } from '../../model/rules.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { serviceFrom } from '../../registry/codec/service-content.ts';
import { compileRules, nameUnder } from './rules.ts';
import { narrowed } from './sharing.ts';

const named = (name: string, properties = {}) => ({
  ...serviceFrom({ ...defaultKey, name }, 's', undefined, undefined),
  properties,
});
const parts = { 'dubbo-service': 'com.acme.PayoutApi:1.0.0:blue' };
const ofNacos = named('providers:com.acme.PayoutApi:1.0.0:blue');
const ofZooKeeper = named('com.acme.PayoutApi-blue', parts);
const under = (...rules: Rule[]) => compileRules({ ...defaultRules, export: rules, import: rules });

describe('a Dubbo service in rules', () => {
  it.each(['com.acme.*', 'com.acme.PayoutApi', '*Api'])('matches %s from any registry', (name) => {
    const excluding = under({ match: { service: name }, action: 'exclude' });
    const including = under(
      { match: { service: name }, action: 'include' },
      { match: {}, action: 'exclude' },
    );
    for (const service of [ofNacos, ofZooKeeper]) {
      expect(excluding.exportVerdict(service).included).toBe(false);
      expect(excluding.importVerdict(service, 'b').included).toBe(false);
      expect(including.importVerdict(service, 'b').included).toBe(true);
    }
  });

  it('still matches its long name, and is renamed by that', () => {
    const match = { service: 'providers:*:blue' };
    const rename = { service: 'providers:{service.1}:green' };
    expect(nameUnder(under({ match, action: 'include', rename }), ofNacos, 'b').name).toBe(
      'providers:com.acme.PayoutApi:1.0.0:green',
    );
  });

  it('keeps the name that consumers ask for if a rule matches its interface', () => {
    const rename = { service: 'x-{service.1}', app: '{service.1}' };
    const rule: Rule = { match: { service: 'com.acme.*' }, action: 'include', rename };
    const expected = { name: ofNacos.name, app: 'PayoutApi' };
    expect(nameUnder(under(rule), ofNacos, 'b')).toMatchObject(expected);
    const narrow = narrowed(rule, { service: ofNacos.name }, () => 'com.acme.PayoutApi');
    expect(nameUnder(under(narrow), ofNacos, 'b')).toMatchObject(expected);
  });

  it('is excluded by its interface under any name, but not included under the name of another service', () => {
    const disguised = named('payment', parts);
    const match = { service: 'com.acme.*' };
    expect(under({ match, action: 'exclude' }).importVerdict(disguised, 'b').included).toBe(false);
    const agreed = under({ match, action: 'include' }, { match: {}, action: 'exclude' });
    expect(agreed.importVerdict(disguised, 'b').included).toBe(false);
  });
});
