import { describe, expect, it } from 'vitest';
import { defaultRules, type Rule, type Rules } from '../../model/rules.ts';
import { serviceTitle, type Service } from '../../model/service.ts';
import type { FormerNames, MoveContext } from '../../model/succession.ts';
import { dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import { admits, awaitsCalls, awaitsGrant } from './audience.ts';
import { blankService } from './copy.ts';
import { asFormer, nameText } from './former-names.ts';
import { compileRules, nameUnder } from './rules.ts';
import { sharingEdits } from './sharing.ts';

const stock = (more: Partial<Service> = {}): Service => ({
  ...blankService,
  ...defaultKey,
  name: 'stock',
  ...more,
});
const shop = stock({ app: 'shop', version: '1.2.0' });
const remembered = (services: readonly Service[]) => services.map((one) => asFormer(one, one));
const rulesWith = (moves: Partial<MoveContext>, rules: Partial<Rules> = {}) =>
  compileRules({ ...defaultRules, ...rules, moves: { successions: new Map(), ...moves } });
const after = (old: readonly Service[], more: Partial<FormerNames> = {}) => ({
  isSuccessor: true,
  formerNames: { services: remembered(old), isOtherKind: true, hasMoved: {}, ...more },
});

describe('a service that has moved', () => {
  const grouped = stock({ app: 'SHOP' });
  const dubbo = stock({ app: 'shop', name: 'a.Api', properties: { [dubboServiceKey]: 'a.Api::' } });

  it.each<[string, Service[], Service, Partial<FormerNames>, string, number]>([
    ['app and version', [shop], stock(), {}, 'shop/stock 1.2.0', 0],
    ['a version of its own', [shop], stock({ version: '2.0' }), {}, 'shop/stock 2.0', 0],
    [
      'environment',
      [stock({ environment: 'testing' })],
      stock(),
      {},
      'default/stock 0.0.1 (testing)',
      0,
    ],
    ['spelling', [stock()], stock({ name: 'STOCK' }), {}, 'default/stock 0.0.1', 0],
    ['Dubbo', [dubbo], stock({ name: 'providers:a.Api::' }), {}, 'shop/a.Api 0.0.1', 0],
    [
      'a new group',
      [stock()],
      grouped,
      { hasMoved: { [nameText(grouped)]: true } },
      'default/stock 0.0.1',
      0,
    ],
    ['the same name in another group', [stock()], grouped, {}, 'SHOP/stock 0.0.1', 1],
    ['one of two apps', [shop, stock({ app: 'bank' })], stock(), {}, 'default/stock 0.0.1', 2],
    [
      'one of two versions',
      [shop, { ...shop, version: '2.0' }],
      stock(),
      {},
      'shop/stock 0.0.1',
      2,
    ],
    [
      'another environment',
      [shop],
      stock({ environment: 'testing' }),
      {},
      'default/stock 0.0.1 (testing)',
      1,
    ],
    ['the same kind', [shop], stock(), { isOtherKind: false }, 'default/stock 0.0.1', 1],
  ])('is named by what is certain: %s', (_, old, service, more, title, alternatives) => {
    const rules = rulesWith(after(old, more));
    expect(serviceTitle(nameUnder(rules, service, ''))).toBe(title);
    expect(rules.former.alternativesOf(service)).toHaveLength(alternatives);
  });

  it('stays visible to other apps', () => {
    const properties = { allowCrossApp: 'true' };
    expect(nameUnder(rulesWith(after([{ ...shop, properties }])), stock(), '').properties).toEqual(
      properties,
    );
  });

  it.each<[Rule['match'], boolean]>([
    [{ app: 'shop' }, false],
    [{ app: 'default' }, true],
    [{ app: 'default', service: 'stock' }, false],
  ])('is exported despite the exclusion of %j: %s', (match, included) => {
    const rules = rulesWith(after([shop]), { export: [{ match, action: 'exclude' }] });
    expect(rules.exportVerdict(stock()).included).toBe(included);
  });

  it('stays hidden while it may be a service that was', () => {
    const rules = rulesWith(after([shop, stock({ app: 'bank' })]), {
      export: [{ match: { app: 'bank' }, action: 'exclude' }],
    });
    expect([stock(), shop].map((one) => rules.exportVerdict(one).included)).toEqual([false, true]);
  });

  it('is shared with a successor by a rule with its former name', () => {
    const successions = new Map([['new', { predecessors: ['old'], isProven: true }]]);
    const { source } = rulesWith(
      { ...after([shop]), successions },
      { export: [{ match: { app: 'shop' }, action: 'include', except: ['old'] }] },
    );
    const sharing = {
      direction: 'export',
      site: 'new',
      share: true,
      name: 'stock',
      app: 'default',
    };
    const subject = { cluster: '', service: stock(), size: 1, instances: () => [] };
    expect(sharingEdits(source, sharing, [subject])).toMatchObject([
      { index: 0, rule: { match: { service: 'stock', app: 'shop' }, to: ['*', 'new'] } },
    ]);
  });

  it('returns to the old registry under its own name, whatever the rules say', () => {
    const rules: Partial<Rules> = {
      export: [{ match: {}, action: 'include', to: ['far'], rename: { app: 'east-{app}' } }],
      import: [{ match: {}, action: 'exclude' }],
    };
    const second = rulesWith({ ...after([shop]), predecessor: 'old' }, rules);
    const first = rulesWith({ successor: { site: 'new', services: remembered([shop]) } }, rules);
    const sent = nameUnder(second, stock(), '');
    expect(sent.app).toBe('east-shop');
    expect(second.exportVerdict(stock()).offeredTo).toEqual(['far', 'old']);
    expect(second.exportVerdict(stock({ name: 'other' })).offeredTo).toEqual(['far']);
    expect(['new', 'far'].map((site) => first.importVerdict(sent, site).included)).toEqual([
      true,
      false,
    ]);
    expect(nameUnder(first, sent, 'new')).toEqual(shop);
  });
});

describe('rules that name the predecessor of a site', () => {
  const predecessors = ['middle', 'old'];
  const moves = (isProven = true) => ({
    successions: new Map([['new', { predecessors, isProven }]]),
  });

  it.each<[Partial<Rule>, boolean, string | undefined]>([
    [{ except: ['old'] }, false, undefined],
    [{ except: ['far'] }, true, undefined],
    [{ to: ['n*'] }, false, undefined],
    [{ to: ['*', 'new'], except: ['old'] }, true, undefined],
    [{ to: ['old'] }, false, 'old'],
    [{ to: ['old'], except: ['new'] }, false, undefined],
    [{ to: ['old', 'new'] }, true, undefined],
  ])('offer with %j: %s, and wait for a grant: %s', (audience, isOffered, named) => {
    const rule: Rule = { match: {}, action: 'include', ...audience };
    const { offeredTo } = rulesWith(moves(false), { export: [rule] }).exportVerdict(shop);
    expect(admits(offeredTo, 'new')).toBe(isOffered);
    expect(awaitsGrant(rule, 'new', predecessors)).toBe(named);
  });

  it.each([
    [true, 'old-shop'],
    [false, 'shop'],
  ])('exclude from it, and include only with proof: %s', (isProven, app) => {
    const rules = rulesWith(moves(isProven), {
      import: [
        { match: { cluster: 'old', app: 'default' }, action: 'exclude' },
        { match: { cluster: 'old' }, action: 'include', rename: { app: '{cluster}-{app}' } },
      ],
    });
    expect(rules.importVerdict(stock(), 'new').included).toBe(false);
    expect(nameUnder(rules, shop, 'new').app).toBe(app);
  });
});

it.each([{ predecessor: 'other' }, { successor: { site: 'other', services: [] } }])(
  'calls the other site of a move directly, unless the rule names it (%j)',
  (move) => {
    const viaUnder = (siteName: string, site: string) =>
      compileRules({
        ...defaultRules,
        import: [{ match: { cluster: siteName }, action: 'include', via: 'pool' }],
        moves: { successions: new Map(), ...move },
      }).importVerdict(blankService, site).via;
    expect([viaUnder('*', 'other'), viaUnder('*', 'edge'), viaUnder('other', 'other')]).toEqual([
      undefined,
      'pool',
      'pool',
    ]);
  },
);

it.each([
  [{ calls: ['old'] }, 'old'],
  [{ calls: ['old', 'new'] }, undefined],
  [{ calls: ['old'], except: ['new'] }, undefined],
  [{ calls: ['old'], to: ['new'] }, undefined],
  [{ to: ['old'] }, undefined],
])('offers a successor only the calls that its predecessor has: %j', (more, named) => {
  expect(awaitsCalls({ match: {}, action: 'include', ...more }, 'new', ['old'])).toBe(named);
});
