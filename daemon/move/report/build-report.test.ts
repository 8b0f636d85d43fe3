import { describe, expect, it } from 'vitest';
import type { MoveReport } from '../../../proto/gen/syncer/control/v1/move.ts';
import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { moveColumns } from '../../../proto/text/move-columns.ts';
import * as words from '../../../proto/text/move-text.ts';
import { createTranslator, locales } from '../../../proto/text/translate.ts';
import type { Instance } from '../../model/service.ts';
import type { ReportSide } from './build-report.ts';
import { originDigest } from './content.ts';
import { registered, reportOf, serviceOf, telling } from './report.fixture.ts';

const states = ({ services }: MoveReport) => services.map(({ name, state }) => `${name} ${state}`);
const verdictOf = ({ verdict, obstacles }: MoveReport): string =>
  [verdict, ...obstacles.map(({ code }) => code)].join(' ');
const moved = { services: [registered('orders', '10.0.0.1:80')] };

/** Every text of a report, in which no placeholder or key may be left. */
function textsOf(report: MoveReport): string {
  const texts = locales
    .map(createTranslatorOf)
    .flatMap((t) => [
      words.moveVerdict(report, t),
      words.moveChecks(report, t),
      words.unseenCallersText(report, t),
      report.obstacles.map((obstacle) => words.obstacleText(obstacle, report, t)),
      [...report.services, words.movedSummary(report)].map((service) => [
        words.asksText(service, report, t),
        words.nextStepText(service, report, t),
      ]),
    ]);
  return leavesOf(texts).join('\n');
}
const createTranslatorOf = (locale: (typeof locales)[number]) => createTranslator(locale);
const leavesOf = (tree: unknown): readonly string[] =>
  typeof tree === 'string' ? [tree] : Object.values(tree as object).flatMap(leavesOf);

describe('a move from Eureka to Nacos', () => {
  const report = reportOf(
    {
      services: [
        registered('invoices', '10.0.1.1:80', '10.0.1.2:80'),
        registered('prices', '10.0.2.1:80', '10.0.2.2:80'),
        registered('routes', '10.0.3.1:80'),
        registered('coupons', '10.0.4.1:80', '10.0.4.2:80'),
      ],
    },
    {
      services: [
        registered('prices', '10.0.2.2:80', '10.0.2.3:80'),
        registered('routes', '10.0.3.1:80'),
        registered('coupons', '10.0.4.1:80', '10.0.4.2:80'),
        registered('stock', '10.0.5.1:80'),
      ],
      facts: telling('new', { stock: ['10.0.4.1', '10.0.4.2'], routes: ['10.0.3.1'] }),
    },
  );

  it('gives each service its state, what it asks, and its next step', () => {
    const t = createTranslator('en');
    const lines = report.services.map((service) => {
      const { answer, basis } = words.asksText(service, report, t);
      const { name, state, atOld, atNew } = service;
      return [
        name,
        state,
        atOld,
        atNew,
        answer,
        basis,
        words.nextStepText(service, report, t),
      ].join(' | ');
    });
    expect(lines).toEqual([
      'invoices | not-moved | 2 | 0 | Probably | registered only there | Point it at Nacos and restart it',
      'prices | moving | 2 | 2 | Probably | 1 of its 3 instances | Restart 10.0.2.1:80',
      'routes | twice | 1 | 1 | Unknown | not seen to subscribe at Nacos | Let it look up at Nacos',
      'coupons | twice | 2 | 2 | Unlikely | all 2 subscribe at Nacos | Turn off its Eureka client',
      'stock | moved | 0 | 1 | Unknown | not seen to subscribe at Nacos | Nothing',
    ]);
    expect(words.moveVerdict(report, t)).toEqual({
      state: 'warn',
      headline: 'Do not switch Eureka off yet',
      detail: '1 service would be gone, and 1 more would lose some of its instances.',
    });
    expect(report.counts).toMatchObject({ onlyOld: 3, onlyNew: 2 });
    expect(textsOf(report)).not.toMatch(/[{}%]/);
  });

  it('is saved with words in CSV, and with codes in JSON', () => {
    const state = moveColumns(report, createTranslator('en')).find(({ id }) => id === 'state');
    const row = report.services[0]!;
    expect([state?.value(row), state?.json?.(row)]).toEqual(['Not moved', 'not-moved']);
  });

  it('ends with a yes that says what it cannot see', () => {
    const done = reportOf({}, moved);
    expect(verdictOf(done)).toBe('yes');
    expect(words.moveVerdict(done, createTranslator('en')).detail).toContain(
      'does not report its clients',
    );
  });

  it('filters and pages the services, and not the figures', () => {
    const services = Array.from({ length: 5_000 }, (_, at) => registered(`s${at}`, `h${at}:80`));
    const page = reportOf(
      { services },
      { services: services.slice(10) },
      { states: ['not-moved'], offset: 8, limit: 5 },
    );
    expect(states(page)).toEqual(['s8 not-moved', 's9 not-moved']);
    expect(page).toMatchObject({ total: 10, counts: { twice: 4_990, notMoved: 10 } });
  });
});

describe('one instance at two registries', () => {
  const named = {
    endpoints: ['rest://a.example.com:80'],
    properties: { 'eureka-address': '10.0.0.1 80 -443' },
  };
  it.each<[string, Partial<Instance>, Partial<Instance>, string]>([
    ['another scheme', { endpoints: ['https://10.0.0.1:80?a=b'] }, {}, 'twice'],
    ['a host name and its address', named, {}, 'twice'],
    ['a short host name', { hostName: 'Box1' }, { endpoints: ['rest://box1:80'] }, 'twice'],
    ['a URL without its port', { endpoints: ['http://10.0.0.1/'] }, {}, 'twice'],
    [
      'IPv6 in two spellings',
      { endpoints: ['rest://[FD00:0:0:0:0:0:0:1%2]:80'] },
      { endpoints: ['rest://[fd00::1]:80'] },
      'twice',
    ],
    ['another port', { endpoints: ['rest://10.0.0.1:81'] }, {}, 'moving'],
    ['the same host name on two machines', { endpoints: ['rest://10.0.0.2:80'] }, {}, 'moving'],
    ['down at the old one', { status: 'DOWN' }, {}, 'twice'],
    ['starting at the new one', {}, { status: 'STARTING' }, 'moving'],
    ['no address', { endpoints: [] }, { endpoints: [] }, 'moving'],
  ])('%s', (_, atOld, atNew, state) => {
    const side = (more: Partial<Instance>) => ({
      services: [registered('orders', { endpoints: ['rest://10.0.0.1:80'], ...more })],
    });
    expect(states(reportOf(side(atOld), side(atNew)))).toEqual([`orders ${state}`]);
  });

  it.each([
    ['DOWN', 'UP', 1],
    ['DOWN', 'DOWN', 0],
    ['UP', 'UP', 0],
  ] as const)(
    'is %s at the old one and %s at the new one: going back loses %i',
    (atOld, atNew, lost) => {
      const side = (status: Instance['status']) => ({
        services: [registered('orders', { endpoints: ['rest://10.0.0.1:80'], status })],
      });
      expect(reportOf(side(atOld), side(atNew)).counts?.onlyNew).toBe(lost);
    },
  );

  it('is not concluded from an address that two containers have', () => {
    const other = { ...named, endpoints: ['rest://b.example.com:80'] };
    expect(
      reportOf({ services: [registered('orders', named, other)] }, moved).counts?.onlyOld,
    ).toBe(2);
  });
});

describe('one service at two registries', () => {
  const shop = serviceOf('orders', { app: 'shop', version: '1.2.0' });
  const dubbo = serviceOf('com.x.Tax-1.0', {
    app: 'tax',
    properties: { 'dubbo-service': 'com.x.Tax:1.0:' },
  });
  it.each([
    [
      'Eureka ignores case and app',
      'eureka',
      serviceOf('orders'),
      'nacos',
      { ...shop, name: 'Orders' },
      1,
    ],
    ['Nacos does not ignore case', 'nacos', serviceOf('orders'), 'nacos', serviceOf('Orders'), 2],
    ['the default group of another kind', 'servicecenter', shop, 'nacos', serviceOf('orders'), 1],
    ['two groups of one kind', 'nacos', shop, 'nacos', serviceOf('orders'), 2],
    ['two apps', 'servicecenter', shop, 'nacos', { ...shop, app: 'billing' }, 2],
    ['Dubbo', 'zookeeper', dubbo, 'nacos', serviceOf('providers:com.x.Tax:1.0:'), 1],
    [
      'two versions of Dubbo',
      'zookeeper',
      dubbo,
      'nacos',
      serviceOf('providers:com.x.Tax:2.0:'),
      2,
    ],
  ])('%s', (_, oldKind, atOld, newKind, atNew, rows) => {
    const report = reportOf(
      { kind: oldKind, services: [registered(atOld, '10.0.0.1:80')] },
      { kind: newKind, services: [registered(atNew, '10.0.0.2:80')] },
    );
    expect(report.total).toBe(rows);
  });

  it('is found through a rule of this site, or of one of the two', () => {
    const old = registered('legacy', '10.0.0.1:80');
    expect(
      states(reportOf({ services: [{ ...old, exported: serviceOf('orders') }] }, moved)),
    ).toEqual(['legacy twice']);
    const origins = [originDigest('old', 'legacy'), originDigest('new', 'orders')];
    const facts = MoveFacts.create({ services: [{ origins }] });
    expect(states(reportOf({ services: [old] }, { ...moved, facts }))).toEqual(['legacy twice']);
  });
});

describe('the verdict', () => {
  const facts = (more: Parameters<typeof MoveFacts.fromPartial>[0]) =>
    MoveFacts.create({ callers: 'never', content: {}, ...more });
  const sites = [originDigest('beijing', '')];
  const hearing = { facts: facts({ content: { sites } }) };
  const ledger = (usable: number, needless = 0) => ({
    facts: facts({
      content: { copies: [{ origin: originDigest('beijing', 'ledger'), usable, needless }] },
    }),
  });
  const naming = (told: object) => ({
    facts: facts({
      content: { sites },
      services: [{ origins: [originDigest('new', 'orders')], ...told }],
    }),
  });
  const holding = (kind: string) => ({
    facts: facts({ content: { places: [{ kind, name: 'prod' }] } }),
  });
  const down = registered('tax', { endpoints: ['rest://10.0.0.9:80'], status: 'DOWN' });
  it.each<[Partial<ReportSide>, Partial<ReportSide>, string]>([
    [{ state: 'silent' }, {}, 'unknown silent'],
    [{}, { state: 'registry-away' }, 'unknown registry-away'],
    [{}, { state: 'paused' }, 'unknown paused'],
    [{ state: 'incomplete' }, {}, 'unknown incomplete'],
    [{ hidden: 1 }, {}, 'unknown hidden'],
    [{ hidden: undefined }, {}, 'unknown hidden-unknown'],
    [{ facts: facts({ instances: 1 }) }, {}, 'unknown incomplete'],
    [{ facts: facts({ blindSpots: 1 }) }, {}, 'unknown blind-spots'],
    [{ services: [down] }, {}, 'no only-old'],
    [{ services: [down] }, { hidden: 1 }, 'unknown maybe-hidden'],
    [{ kind: 'consul', services: [down] }, {}, 'yes'],
    [{ facts: facts({ content: undefined }) }, {}, 'unknown no-facts'],
    [ledger(2), ledger(2), 'yes'],
    [ledger(2), ledger(1), 'no lacking'],
    [ledger(2), ledger(1, 1), 'yes'],
    [ledger(2), {}, 'unknown uncompared'],
    [hearing, { facts: facts({}) }, 'no unreached'],
    [hearing, naming({ alternatives: ['shop/orders 1.0.0'] }), 'no renamed'],
    [{}, naming({ alternatives: ['shop/orders 1.0.0'] }), 'yes'],
    [{}, naming({ ownGroup: 'SHOP' }), 'no own-group'],
    [holding('instances'), {}, 'unknown other-instances'],
    [holding('configuration'), {}, 'unknown other-configuration'],
    [holding('unreadable'), {}, 'unknown other-unreadable'],
    [moved, {}, 'unknown may-ask'],
    [{}, { services: [] }, 'unknown empty'],
    [{ kind: 'consul', facts: undefined }, {}, 'unknown no-facts'],
    [{ kind: 'servicecenter', facts: undefined }, {}, 'unknown callers-not-asked'],
    [{ kind: 'nacos', facts: facts({ callers: 'failed' }) }, {}, 'unknown callers-failed'],
    [{ kind: 'nacos', facts: telling('new', { orders: ['10.9.9.9'] }) }, {}, 'no asked'],
    [{ ...moved, kind: 'nacos', facts: telling('new', {}) }, {}, 'yes'],
  ])('case %#', (old, fresh, expected) => {
    const report = reportOf(old, { ...moved, ...fresh });
    expect(verdictOf(report)).toBe(expected);
    expect(textsOf(report)).not.toMatch(/[{}%]/);
  });

  it('does not take the address of a machine with two applications for one of them', () => {
    const services = [registered('orders', '10.0.0.1:80'), registered('tax', '10.0.0.1:81')];
    const fresh = { services, facts: telling('new', { tax: ['10.0.0.1'] }) };
    expect(verdictOf(reportOf({ services: services.slice(0, 1) }, fresh))).toBe('unknown may-ask');
  });

  it('names who asks the old registry for a service that has moved', () => {
    const fresh = { services: [...moved.services, registered('shop', '10.0.0.2:80')] };
    const report = reportOf(
      { kind: 'nacos', facts: telling('new', { orders: ['shop', '10.9.9.9'] }) },
      fresh,
    );
    expect(report).toMatchObject({
      otherCallers: ['10.9.9.9'],
      services: [
        { name: 'shop', asks: 'yes', nextStep: 'look-up' },
        { name: 'orders', callers: { names: ['10.9.9.9', 'shop'] }, nextStep: 'move-callers' },
      ],
    });
  });

  it.each([
    [ledger(2), 'ledger (beijing)', 'ledger'],
    [holding('instances'), 'prod', 'prod'],
  ])('names what prevents a yes, until a person excepts it: %#', (old, shown, name) => {
    const fresh = { ...moved, ...ledger(0) };
    expect(reportOf(old, fresh).obstacles).toMatchObject([{ names: [shown] }]);
    expect(reportOf(old, fresh, { except: [name] }).verdict).toBe('yes');
  });

  it('does not advise to restart a dead entry', () => {
    const report = reportOf({ services: [down] }, { services: [registered('tax', '10.0.0.8:80')] });
    expect(report).toMatchObject({
      verdict: 'yes',
      services: [{ state: 'moved', nextStep: 'remove-dead', deadAddresses: ['10.0.0.9:80'] }],
    });
  });

  it('leaves out the server of Eureka, and what a person excepts', () => {
    const services = [registered('eureka', '10.0.0.5:8761'), registered('admin', '10.0.0.6:80')];
    const server = { origins: [originDigest('old', 'eureka')], callers: [], isRegistry: true };
    const report = reportOf(
      { services, facts: facts({ instances: 2, services: [server] }) },
      moved,
      { except: ['ADMIN'] },
    );
    expect(report).toMatchObject({ verdict: 'yes', leftOut: ['admin', 'eureka'] });
  });
});

it.for([
  ['shop/db', [], 'unknown'],
  ['shop/db', ['shop/db'], 'yes'],
  ['a,b', ['a', 'b'], 'yes'],
  ['orders', ['blind-spots:orders'], 'yes'],
  ['orders', ['other-instances:orders'], 'unknown'],
  ['', ['', 'blind-spots:'], 'unknown'],
] as const)('judges the blind spot %j, without %j, as %s', ([name, except, verdict]) => {
  const content = { places: [{ kind: 'blind-spot', name }] };
  const facts = MoveFacts.create({ answering: true, callers: 'never', blindSpots: 1, content });
  const services = [registered('orders', '10.0.0.1:80')];
  expect(reportOf({ facts }, { services }, { except: [...except] })).toMatchObject({
    verdict,
    leftOut: [],
  });
});
