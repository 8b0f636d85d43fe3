import { expect, it } from 'vitest';
import { verbatim } from '../../model/reason.ts';
import { defaultRules, type Rule } from '../../model/rules.ts';
import type { UnexportedPlaces } from '../../registry/driver.ts';
import { compileRules } from '../rules/rules.ts';
import { Unexported, wantedOf } from './unexported.ts';

const reason = verbatim('it is an ExternalName');
const places: UnexportedPlaces = {
  unexported: [
    { name: 'shop/legacy', reason },
    { name: 'shop/private', reason, isIntended: true },
  ],
  unreachable: ['bank/ledger', 'shop/legacy', 'shop/private'],
  unreadable: ['/services/vault'],
};

function under(rules: readonly Rule[], given = places): Unexported {
  const unexported = new Unexported();
  unexported.update(given, compileRules({ ...defaultRules, export: rules }));
  return unexported;
}
const told = (rules: readonly Rule[], site?: string): readonly string[] | undefined =>
  under(rules)
    .listFor(site)
    ?.services.map(({ name }) => name);

it('names each service once, and none that is left out on purpose', () => {
  expect(told([])).toEqual(['/services/vault', 'shop/legacy', 'bank/ledger']);
  expect(under([]).services[1]?.reason).toEqual(reason);
});

it('takes what a rule excludes for no difference', () => {
  const rules: Rule[] = [
    { match: { service: 'vault' }, action: 'exclude' },
    { match: { app: 'bank' }, action: 'exclude' },
  ];
  expect(under(rules).services.map(({ name }) => name)).toEqual(['shop/legacy']);
  expect(told([{ match: {}, action: 'exclude' }])).toBeUndefined();
});

it('tells no name that a rule may withhold or rename, and still names it at its own site', () => {
  const byTag: Rule = { match: { tag: { secret: 'yes' } }, action: 'exclude' };
  expect(told([byTag])).toBeUndefined();
  expect(under([byTag]).services).toHaveLength(3);
  // The application of a path is not known.
  expect(told([{ match: { app: 'bank' }, action: 'exclude' }])).toEqual(['shop/legacy']);
  const renaming: Rule = { match: { service: 'le*' }, action: 'include', rename: { service: 'x' } };
  expect(told([renaming])).toEqual(['/services/vault']);
});

it('tells a name only to the sites that the service would be offered to', () => {
  const rules: Rule[] = [{ match: { service: 'ledger' }, action: 'include', to: ['b'] }];
  expect(told(rules, 'b')).toContain('bank/ledger');
  expect(told(rules, 'c')).not.toContain('bank/ledger');
  expect(told(rules)).not.toContain('bank/ledger');
});

it('misses a service without an outside address only if a rule includes it by name', () => {
  const countUnder = (service: string) =>
    under([{ match: { service }, action: 'include' }], { unreachable: ['bank/ledger'] }).listFor(
      'b',
    )?.count;
  expect([countUnder('*'), countUnder('ledger')]).toEqual([0, 1]);
});

it('names 200 services, and counts the rest', () => {
  const unreachable = Array.from({ length: 250 }, (_, index) => `shop/s${index}`);
  const list = under([], { unreachable }).listFor('b');
  expect([list?.count, list?.insideOnly, list?.services.length]).toEqual([0, 250, 200]);
});

it('misses nothing that an import rule excludes', () => {
  const list = under([]).listFor('b');
  const excluding = (match: Rule['match']) =>
    compileRules({ ...defaultRules, import: [{ match, action: 'exclude' }] });
  expect(wantedOf(list, excluding({ service: 'legacy' }), 'a')).toMatchObject({
    count: 1,
    insideOnly: 1,
  });
  expect(wantedOf(list, excluding({ cluster: 'a' }), 'a')).toBeUndefined();
});
