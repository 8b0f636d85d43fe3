import fc from 'fast-check';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { editedRules } from '../../../proto/rules/rules-text.ts';
import { loadRules } from '../../config/rules-file.ts';
import type { RuleSubject } from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import { subjectAt } from '../views/rule-inventory.fixture.ts';
import { admits } from './audience.ts';
import { allowCalls, revokeCalls, routeCalls } from './call-edits.ts';
import { compileRules, nameUnder, verdictOn } from './rules.ts';

const sites = ['lab-1', 'lab-2'];
const at = (site: string) =>
  ['bank/pay-in 1', 'bank/pay-in 2', 'shop/pay-out 1', 'shop/orders 1'].map((title) =>
    subjectAt(site, title, '10.1.0.1'),
  );
const natives = at('').map(({ service }) => service);

function load(text: string): Rules {
  const loaded = loadRules(text, 'rules');
  if (!loaded.ok) throw new Error(`${JSON.stringify(loaded.problems)}\n${text}`);
  return loaded.rules;
}

function effects(rules: Rules, { service, cluster }: RuleSubject) {
  const compiled = compileRules(rules);
  const {
    included,
    offeredTo,
    absence,
    endpoints,
    via,
    calls = [],
  } = verdictOn(compiled, service, cluster);
  const callers = sites.filter((site) => admits(calls, site) && admits(offeredTo, site));
  return {
    included,
    offeredTo,
    absence,
    endpoints,
    via,
    callers,
    name: nameUnder(compiled, service, cluster),
  };
}

const anyRules = (direction: string, matches: object[], rest: object[]) =>
  fc
    .array(
      fc
        .tuple(
          fc.constantFrom<object>(
            {},
            { app: 'bank' },
            { service: 'pay-*' },
            { version: '2' },
            { service: 'pay-in' },
            ...matches,
          ),
          fc.constantFrom<object>(
            {},
            { action: 'exclude' },
            { name: 'mine' },
            { rename: { service: 'x-{service}' } },
            { endpoints: [{ from: '10.0.0.0/8', to: 'gateway' }] },
            ...rest,
          ),
        )
        .map(([match, more]) => ({ match, action: 'include', ...more })),
      { maxLength: 4 },
    )
    .map((list) => stringify({ rules: { [direction]: list } }));

it('routes only what was requested, and a cancellation restores the rest', () => {
  const texts = anyRules(
    'import',
    [{ cluster: 'lab-1' }, { cluster: 'lab-*' }],
    [{ absence: 'keep' }, { via: 'pool' }],
  );
  fc.assert(
    fc.property(texts, fc.boolean(), (text, isAll) => {
      const before = load(text);
      const services = isAll ? undefined : natives.slice(0, 2);
      const { edits, after } = routeCalls(before, 'lab-1', 'pool', services);
      expect(load(editedRules(text, edits))).toEqual(after);
      expect(routeCalls(after, 'lab-1', 'pool', services).edits).toEqual([]);
      const cancelled = routeCalls(after, 'lab-1', undefined).after;
      for (const subject of sites.flatMap(at)) {
        const was = effects(before, subject);
        const isOfSite = subject.cluster === 'lab-1';
        const isAsked = isOfSite && was.included && (isAll || subject.service.name === 'pay-in');
        expect(effects(after, subject)).toEqual(
          isAsked ? { ...was, via: 'pool', endpoints: [] } : was,
        );
        const now = effects(cancelled, subject);
        expect(now).toEqual(
          isOfSite && was.via ? { ...was, via: undefined, endpoints: now.endpoints } : was,
        );
      }
    }),
    { numRuns: 60 },
  );
});

it('allows and revokes one site, and changes nothing else', () => {
  const texts = anyRules('export', [], [{ to: ['lab-1'] }, { calls: true }, { calls: ['lab-2'] }]);
  fc.assert(
    fc.property(texts, (text) => {
      const before = load(text);
      const { edits, after } = allowCalls(before, 'lab-1', natives.slice(0, 2), natives);
      expect(load(editedRules(text, edits))).toEqual(after);
      const revoked = revokeCalls(after, 'lab-1', sites).after;
      for (const subject of at('')) {
        const was = effects(before, subject);
        const others = was.callers.filter((site) => site !== 'lab-1');
        const isAllowed = was.included && subject.service.name === 'pay-in';
        expect(effects(after, subject)).toEqual(
          isAllowed ? { ...was, callers: ['lab-1', ...others] } : was,
        );
        expect(effects(revoked, subject)).toEqual({ ...was, callers: others });
      }
    }),
    { numRuns: 60 },
  );
});

it('leaves no rule behind', () => {
  const rules = load('rules: {}');
  expect(routeCalls(routeCalls(rules, 'lab-1', 'pool').after, 'lab-1', undefined).after).toEqual(
    rules,
  );
  expect(
    revokeCalls(allowCalls(rules, 'lab-1', natives, natives).after, 'lab-1', sites).after,
  ).toEqual(rules);
});
