import { describe, expect, it } from 'vitest';
import { editedRules } from '../../../proto/rules/rules-text.ts';
import { loadRules } from '../../config/rules-file.ts';
import { defaultRules, type Rule } from '../../model/rules.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { serviceFrom } from '../../registry/codec/service-content.ts';
import { subjectAt } from '../views/rule-inventory.fixture.ts';
import { compileRules, nameUnder } from './rules.ts';
import { narrowed, sharingEdits } from './sharing.ts';

const named = (name: string, properties = {}) => ({
  ...serviceFrom({ ...defaultKey, name }, 's', undefined, undefined),
  properties,
});
const parts = { 'dubbo-service': 'com.acme.PayoutApi:1.0.0:blue' };
const ofNacos = named('providers:com.acme.PayoutApi:1.0.0:blue');
const ofZooKeeper = named('com.acme.PayoutApi-blue', parts);
const under = (...rules: Rule[]) => compileRules({ ...defaultRules, export: rules, import: rules });

function exporting(text: string) {
  const loaded = loadRules(text, 'rules');
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return loaded.rules;
}

describe('an export rule that matches only the interface', () => {
  const pattern = "{ match: { service: '*Api' }, action: include }";
  const nothing = '{ action: exclude }';
  const verdictOf = (text: string, service = ofNacos) =>
    compileRules(exporting(text)).exportVerdict(service);

  it.each([
    [pattern, nothing],
    [pattern, '{ action: include, to: [a] }'],
    [pattern, '{ action: include, except: [a] }'],
    [pattern, '{ match: { address: 10.0.0.0/8 }, action: exclude }'],
    ["{ match: { service: '*Api', address: 10.0.0.0/8 }, action: include }", nothing],
  ])('does not publish more with a pattern: %s, %s', (first, second) => {
    const text = `export: [${first}, ${second}]`;
    for (const service of [ofNacos, ofZooKeeper]) {
      expect(verdictOf(text, service).sources).toEqual(exporting(text).export.slice(1));
    }
  });

  it.each([
    ["{ match: { service: '*Api' }, action: include, to: [a] }"],
    [`${pattern}, { match: { service: 'com.acme.*' }, action: exclude }`],
    [`{ match: { service: com.acme.PayoutApi }, action: include }, ${nothing}`],
  ])('decides if it publishes no more, or has no wildcard: %s', (rules) => {
    expect(verdictOf(`export: [${rules}]`)).toMatchObject({ included: true, position: 0 });
  });

  it.each([
    [true, ['a']],
    [false, undefined],
  ])('is passed over when sharing with one site is set to %s', (share, offeredTo) => {
    const text = `export:\n  - ${pattern}\n  - ${nothing}\n`;
    const subjects = [{ ...subjectAt('', 'default/x 1'), service: ofNacos }];
    const sharing = { direction: 'export', site: 'a', share, name: ofNacos.name, app: 'default' };
    const edited = editedRules(text, sharingEdits(exporting(text), sharing, subjects));
    expect(verdictOf(edited)).toMatchObject({ included: share, offeredTo });
  });
});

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
    const narrow = narrowed(rule, { service: ofNacos.name }, ofNacos);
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
