import { expect, it } from 'vitest';
import { RuleEffects } from '../../../proto/gen/syncer/control/v1/rules.ts';
import { planParts, confirmationOf } from '../../../proto/rules/plan-text.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { defaultRules, type Rules } from '../../model/rules.ts';
import { finish } from '../../support/steps.ts';
import { inventoryOf, subjectAt } from './rule-inventory.fixture.ts';
import { reviewRules } from './rule-review.ts';
import { idleRules } from './rule-uses.ts';

const t = createTranslator('en');
const subjects = [
  subjectAt('', 'bank/payments', '10.1.0.1', '10.1.0.2'),
  subjectAt('', 'bank/ledger', '10.1.0.3'),
  subjectAt('', 'shop/orders 1', '10.1.0.4', '10.9.0.1'),
  subjectAt('', 'shop/orders 2', '10.1.0.5'),
  subjectAt('shanghai', 'shop/orders 1', '10.2.0.1'),
  subjectAt('wuxi', 'plant/stock', '192.168.8.40'),
];

function review(
  before: Partial<Rules>,
  after: Partial<Rules>,
  sites = ['frankfurt', 'shanghai', 'wuxi'],
) {
  const inventory = inventoryOf({ rules: { ...defaultRules, ...before }, subjects, sites });
  const effects = finish(reviewRules(inventory, { ...defaultRules, ...after }));
  const said = planParts(effects, t).map(({ title, lines }) =>
    [title, ...lines.map((line) => `${line.name} ${line.before} → ${line.after}`)].join('; '),
  );
  return {
    effects,
    said,
    typed: confirmationOf(effects, { site: 'beijing', changesImport: false }, t)?.word,
  };
}

const bankTo = (...to: string[]): Partial<Rules> => ({
  export: [{ match: { app: 'bank' }, action: 'include', to }],
});

it('says which site loses and which gains, and asks for the number of lost copies', () => {
  const { effects, said, typed } = review(
    bankTo('shanghai', 'wuxi'),
    bankTo('shanghai', 'frankfurt'),
  );
  expect(said).toEqual([
    'wuxi loses 2 services; payments 2 → none left; ledger 1 → none left',
    'frankfurt gains 2 services; payments 0 → 2; ledger 0 → 1',
  ]);
  expect([effects.unchangedSites, typed]).toEqual([['shanghai'], '3']);
  expect(effects.exportUses).toMatchObject({
    rules: [{ services: 2, instances: 3 }],
    rest: { services: 2, instances: 3 },
  });
});

it('tells a mistyped site from the right one, and suggests the right one', () => {
  const { effects, said, typed } = review({}, bankTo('shangai'));
  expect(said[0]).toMatch(/^frankfurt, shanghai, wuxi lose 2 services/);
  expect(typed).toBe('9');
  expect(effects.warnings).toMatchObject([
    { kind: 'name', field: 'to', value: 'shangai', suggestion: 'shanghai' },
  ]);
});

it('does not call this site unknown', () => {
  const { effects } = review({}, bankTo('beijing'));
  expect(effects.warnings).toMatchObject([{ kind: 'own', field: 'to', value: 'beijing' }]);
});

it('shows that deleting a rule opens its services, even if only to sites that join later', () => {
  expect(review(bankTo('shanghai'), {}).effects.changes).toMatchObject([
    { sites: ['frankfurt', 'wuxi'], laterSites: true },
  ]);
  const { said, typed } = review(bankTo('shanghai'), {}, ['shanghai']);
  expect([said, typed]).toEqual([
    ['Sites that join later gain 2 services; payments 0 → 2; ledger 0 → 1'],
    undefined,
  ]);
});

it('shows old and new addresses, here and at other sites', () => {
  const { said, typed } = review(
    {},
    {
      export: [
        {
          match: { service: 'ledger' },
          action: 'include',
          endpoints: [{ from: '10.1.', to: '10.7.' }],
        },
      ],
      import: [
        {
          match: {},
          action: 'include',
          endpoints: [{ from: '192.168.8.0/24', to: '10.91.8.0/24' }],
        },
      ],
    },
    ['wuxi'],
  );
  expect(said).toEqual([
    '1 address changes at wuxi; ledger 10.1.0.3:8080 → 10.7.0.3:8080',
    '1 address changes here; stock 192.168.8.40:8080 → 10.91.8.40:8080',
  ]);
  expect(typed).toBeUndefined();
});

it('says “none left” only if no version and no known site provides the service', () => {
  const hide = (match: object): Partial<Rules> => ({ export: [{ match, action: 'exclude' }] });
  expect(review({}, hide({ service: 'orders', version: '2' }), ['wuxi']).said).toEqual([
    'wuxi loses 1 service; orders 1 → 0',
  ]);
  expect(review({}, hide({ address: '10.9.0.0/16' }), ['wuxi']).said).toEqual([
    'wuxi loses instances of 1 service; orders 2 → 1',
  ]);
  expect(review({}, { import: [{ match: {}, action: 'exclude' }] }).said).toEqual([
    'beijing loses instances of 2 services; stock 1 → none left; orders 3 → 2',
  ]);
});

it('shows a new name as a rename, which callers of the old name notice', () => {
  const { effects, said, typed } = review(
    {},
    { import: [{ match: { service: 'stock' }, action: 'include', rename: { app: 'shop' } }] },
  );
  expect(said).toEqual(['1 service is renamed at beijing; stock plant/stock 1 → shop/stock 1']);
  expect(typed).toBe('beijing');
  expect(effects.changes).toMatchObject([
    { losses: { instanceCount: 1 }, gains: { instanceCount: 1 } },
  ]);
});

it('keeps a loss apart from a rename in the same change', () => {
  const rules: Rules['export'] = [
    { match: { service: 'ledger' }, action: 'exclude' },
    { match: { app: 'bank' }, action: 'include', rename: { app: 'pay' } },
  ];
  expect(review({}, { export: rules }, ['wuxi']).said).toEqual([
    'wuxi loses 1 service; ledger 1 → none left',
    '1 service is renamed at wuxi; payments bank/payments 1 → pay/payments 1',
  ]);
});

it('says why a rule decides nothing', () => {
  const matches = [
    { app: 'bank' },
    { service: 'ledger' },
    { service: 'paymnets' },
    { app: 'shop', service: 'ledger' },
  ];
  const { effects } = review(
    {},
    { export: matches.map((match) => ({ match, action: 'include' })) },
  );
  expect(effects.changes).toEqual([]);
  expect(effects.warnings).toMatchObject([
    { index: 1, kind: 'shadowed', earlier: 0 },
    { index: 2, kind: 'name', field: 'service', suggestion: 'payments' },
    { index: 3, kind: 'idle' },
  ]);
});

it('asks for a confirmation while it is unknown what would be removed', () => {
  const typed = (unknownSites: string[], changesImport: boolean) => {
    const effects = finish(reviewRules(inventoryOf({ unknownSites }), defaultRules));
    return confirmationOf(effects, { site: 'beijing', changesImport }, t)?.word;
  };
  expect([typed(['beijing'], false), typed(['wuxi'], true), typed(['wuxi'], false)]).toEqual([
    'beijing',
    'beijing',
    undefined,
  ]);
});

it.each([
  [{ except: ['wuxi'] }, { to: ['shanghai'] }, true],
  [{}, { to: ['shanghai'] }, true],
  [{ except: ['wuxi'] }, { except: ['shanghai'] }, true],
  [{ except: ['wuxi'] }, { action: 'exclude' }, true],
  [{ to: ['shanghai'] }, { to: ['shanghai', 'wuxi'] }, false],
  [{ action: 'exclude' }, { to: ['shanghai'] }, false],
  [{}, { action: 'exclude' }, false],
] as const)('warns of %j for one service above %j for its app: %s', (first, second, warns) => {
  const rules: Rules['export'] = [
    { match: { service: 'payments' }, action: 'include', ...first },
    { match: { app: 'bank' }, action: 'include', ...second },
  ];
  expect(review({}, { export: rules }, ['shanghai', 'wuxi']).effects.warnings).toMatchObject(
    warns ? [{ kind: 'wider', index: 1, earlier: 0, value: 'payments' }] : [],
  );
});

it('says who may newly call through the pool, and who no longer, although no copy changes', () => {
  const calledBy = (...calls: string[]): Partial<Rules> => ({
    export: [{ match: { service: 'ledger' }, action: 'include', calls }],
  });
  const { effects, said } = review(calledBy('wuxi'), calledBy('shanghai', 'frankfrut'));
  expect(said).toEqual([
    'shanghai may call 1 service through the pool; ledger not allowed → allowed',
    'wuxi may no longer call 1 service through the pool; ledger allowed → not allowed',
  ]);
  expect(effects.unchangedSites).toEqual(['frankfurt']);
  expect(effects.warnings).toMatchObject([{ field: 'calls', suggestion: 'frankfurt' }]);
});

it('names no port that a copy has yet to get', () => {
  const addresses = [{ name: 'orders', before: ['rest://10.0.0.1:80'], after: ['rest://pool:0'] }];
  const effects = RuleEffects.create({ changes: [{ here: true, addresses, addressCount: 1 }] });
  expect(planParts(effects, t)[0]?.lines).toMatchObject([{ after: 'a port of this syncer' }]);
});

it('does not say that a rule matches nothing while a site that it may meet is unheard', () => {
  const known = inventoryOf({ rules: defaultRules, subjects, sites: ['frankfurt', 'wuxi'] });
  const rules: Rules = {
    ...defaultRules,
    import: [
      { match: { service: 'mix' }, action: 'exclude' },
      { match: { service: 'mix', cluster: 'wuxi' }, action: 'exclude' },
    ],
  };
  const effects = finish(reviewRules({ ...known, unknownSites: ['frankfurt'] }, rules));
  expect(effects.warnings).toMatchObject([{ index: 1, kind: 'name', value: 'mix' }]);
  expect(idleRules(rules, effects)).toEqual(['rules.import[1]']);
});
