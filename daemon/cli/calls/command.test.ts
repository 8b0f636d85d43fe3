import { beforeEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { directions, readRules } from '../../../proto/rules/rules-text.ts';
import { instanceRow } from '../../api/control/samples.fixture.ts';
import type { CallFailure } from '../../model/calls.ts';
import { because } from '../../model/reason.ts';
import type { RuleSubject } from '../../model/rule-inventory.ts';
import { defaultRules } from '../../model/rules.ts';
import {
  calledSite,
  importedCalls,
  requestFor,
  traffic,
} from '../../monitor/health/calls.fixture.ts';
import type { CallChain } from '../../sync/types.ts';
import { inventoryOf, subjectAt } from '../../sync/views/rule-inventory.fixture.ts';
import { cliFixture } from '../run-cli.fixture.ts';

const { backend, directory, run } = cliFixture();
const say = (line: string) => run(line.split(' '));
const orders = subjectAt('', 'shop/orders 1', '192.168.1.10');
const stock = subjectAt('', 'shop/stock 1', '192.168.1.11');
let text: string;
let serve: string[];
let subjects: RuleSubject[];
let failure: CallFailure | undefined;
let portState: 'open' | 'failed';

beforeEach(() => {
  vi.restoreAllMocks();
  [text, serve, failure, portState] = ['rules:\n', [], undefined, 'open'];
  subjects = [orders, stock, subjectAt('shanghai', 'bank/pay 1', '10.0.0.1')];
  const gateway: typeof backend.gateway = {
    traffic: [traffic({ direction: 'in', open: 7 }), traffic({ open: 2 })],
    pathTo: () => ({ state: 'up', relays: ['hub'], roundTripMs: 12 }),
    probe: async () => 'own',
    portState: () => portState,
    try: async () => ({ relays: failure?.code === 'no-relay' ? [] : ['hub'], failure }),
  };
  Object.assign(backend, { gateway });
  vi.spyOn(backend.engine, 'ruleInventory').mockImplementation(() =>
    inventoryOf({ subjects, rules: { ...defaultRules, serve } }),
  );
  vi.spyOn(backend.config, 'rulesText').mockImplementation(() => text);
  const view = backend.config.view();
  vi.spyOn(backend.config, 'view').mockImplementation(() => ({
    ...view,
    values: directions.map((name) => ({
      key: `rules.${name}`,
      value: readRules(text)?.[name],
      source: 'syncer.yaml:1',
      locked: false,
      live: true,
    })),
  }));
  vi.spyOn(backend.config, 'apply').mockImplementation(async (version, [rules, list]) => {
    text = rules?.yaml ?? '';
    if (list !== undefined) serve = (list.value ?? []) as string[];
    return { version, problems: [], restartKeys: [] };
  });
});

const asksFor = (...wanted: RuleSubject[]) =>
  vi.spyOn(backend.engine, 'callRequests').mockReturnValue([requestFor(wanted)]);

it('adds nothing to the output of a site without calls', async () => {
  for (const line of ['status --json', 'impact shanghai --json', 'leave --json'])
    expect((await say(line)).out).not.toMatch(/calls"/i);
  expect((await say('calls')).out).toContain('No calls');
});

it('allows all that is exported within a range, and takes that back', async () => {
  const before = (text =
    'rules:\n  export:\n    - { match: { service: stock }, action: exclude }\n');
  expect(await say('calls allow shanghai --all --yes')).toMatchObject({
    error: expect.stringContaining('--serve'),
  });
  const { out } = await say('calls allow shanghai --all --serve 192.168.1.0/24:80-8999 --yes');
  expect(out).toMatch(/affects 1 service.*orders.*exported\s+later/s);
  expect(parse(text).rules.export).toEqual([
    { match: { service: 'stock' }, action: 'exclude' },
    { match: {}, action: 'include', calls: ['shanghai'] },
  ]);
  await say('calls revoke shanghai --yes');
  expect([parse(text), serve]).toEqual([parse(before), []]);
});

it('marks an address on loopback in the consent', async () => {
  subjects.push(subjectAt('', 'shop/ssh 1', '127.0.0.1'));
  expect((await say('calls allow shanghai --service orders')).out).not.toContain('loopback');
  expect((await say('calls allow shanghai --service ssh')).out).toContain(
    '! On loopback: 127.0.0.1:',
  );
});

it('says in the plan of a request that ports are missing', async () => {
  vi.spyOn(backend.engine, 'importedCalls').mockReturnValue(importedCalls({ freePorts: 0 }));
  expect((await say('calls request shanghai')).out).toContain('has 1 port too few');
});

it('requests only when confirmed, and names the command for the other site', async () => {
  expect((await say('calls request shanghai')).out).toContain('--yes');
  await say('calls request shanghai --yes --dry-run');
  expect(text).toBe('rules:\n');
  expect((await say('calls request shanghai --yes')).out).toContain('syncer calls allow beijing');
  expect(readRules(text)?.import).toEqual([
    { match: { cluster: 'shanghai' }, action: 'include', via: 'pool' },
  ]);
});

it('allows exactly what was requested, except for names that are patterns and forbidden addresses', async () => {
  const added = [
    subjectAt('', 'shop/* 1', '192.168.1.66'),
    subjectAt('', 'shop/odd 1', '224.0.0.1'),
  ];
  subjects.push(...added);
  asksFor(orders, ...added);
  const { out } = await say('calls allow shanghai --yes');
  expect(out).toMatch(/not be dialled: 224.0.0.1:8080.*192.168.1.10:8080.*by hand: shop\/\*/s);
  expect(serve).toEqual(['192.168.1.10:8080']);
  expect(readRules(text)?.export).toMatchObject([
    { match: { service: 'orders' }, calls: ['shanghai'] },
    { match: { service: 'odd' } },
  ]);
});

it('takes several services, and the networks of the operator', async () => {
  const { out } = await say(
    'calls allow shanghai --service orders --service stock --serve 192.168.1.10:8000-8999 --json',
  );
  expect(JSON.parse(out)).toMatchObject({
    done: false,
    serve: ['192.168.1.10:8000-8999'],
    services: [{ addresses: ['192.168.1.10:8080'] }, { refusedAddresses: ['192.168.1.11:8080'] }],
  });
});

it('refuses a plan to which an address has been added since it was shown', async () => {
  const client = await connectControl(controlAddress(directory), { version: '9.9.9' });
  const change = { action: 'allow', site: 'shanghai', services: ['orders'], serve: [] };
  const { version: expectedVersion } = await client.call('planCalls', change);
  subjects = [subjectAt('', 'shop/orders 1', '192.168.1.10', '192.168.1.66')];
  await expect(client.call('changeCalls', { change, expectedVersion })).rejects.toMatchObject({
    code: 'request.calls-changed',
  });
  client.close();
});

it('says how many calls a revocation ends, and keeps the addresses that others may need', async () => {
  text = `rules:
  export:
    - { match: { service: orders }, action: include, calls: [shanghai] }
    - { match: { service: stock }, action: include, calls: [shanghai, wuhan] }`;
  serve = ['192.168.1.10:8080', '192.168.1.11:8080', '192.168.2.0/24:80'];
  asksFor(orders);
  expect((await say('calls revoke shanghai --yes')).out).toContain('ends 7 open calls');
  expect(serve).toEqual(['192.168.1.11:8080', '192.168.2.0/24:80']);
  await say('calls revoke wuhan --yes');
  expect([readRules(text)?.export, serve]).toEqual([[], []]);
});

it.each([
  ['allow shanghai', 'Start the services here'],
  ['allow shanghai --service ord*', 'without * and ?'],
  ['allow shanghai --serve 10.0.0.0/8', 'NETWORK:PORTS'],
  ['request shanghai --service orders', 'No service orders'],
  ['request beijing', 'no site beijing'],
])('refuses %s', async (line, message) => {
  expect((await say(`calls ${line} --yes`)).error).toContain(message);
});

describe('with called copies', () => {
  const chainWith = (more: Partial<CallChain> = {}) =>
    vi.spyOn(backend.engine, 'callChains').mockReturnValue([
      {
        local: { host: '10.0.0.5', port: 21_001 },
        destination: { site: 'shanghai', target: 't' },
        original: '192.168.1.10:8080',
        isAllowed: true,
        obstacle: undefined,
        ...more,
      },
    ]);
  const row = instanceRow(1);
  const why = () => say(`why ${row.key.name}`);
  beforeEach(() => {
    backend.rows = [row];
    vi.spyOn(backend.engine, 'importedCalls').mockReturnValue(importedCalls());
    chainWith();
  });

  it('shows the path, and the calls that a stop ends', async () => {
    expect((await say('status')).out).toMatch(/→ hub → shanghai +● up +12\sms +2 /);
    expect((await say('impact shanghai')).out).toContain('9 open calls');
    expect((await say('leave')).out).toContain('9 open calls');
  });

  it('does not show a site as in sync while its calls cannot work', async () => {
    vi.spyOn(backend.engine, 'importedCalls').mockReturnValue(
      importedCalls({ sites: [calledSite(false)] }),
    );
    expect((await say('status')).out).toMatch(/shanghai +▲ .*not allowed yet/s);
  });

  it('tries the whole chain', async () => {
    const { code, out } = await why();
    expect(code).toBe(0);
    expect(out).toContain('10.0.0.5:21001 → beijing → hub → shanghai → 192.168.1.10:8080');
  });

  it.each([
    ['no-relay', 'hub', /peers.relayCalls.*fails at hub/s],
    ['not-listed', 'shanghai', /fails at shanghai.*syncer calls allow beijing/s],
    ['refused', 'shanghai', /fails at 192.168.1.10:8080/],
  ] as const)('names the step of %s', async (code, site, expected) => {
    failure = { code, site, detail: '' };
    const answer = await why();
    expect(answer.code).toBe(1);
    expect(answer.out).toMatch(expected);
  });

  it.each([
    ['own', 0, /accepted the connection\.(?! 10)/],
    ['open', 0, /10.0.0.5:21001 was tried separately/],
    ['silent', 1, /calls.advertise.*fails at 10.0.0.5:21001/],
  ])('says what the address of the copy has answered: %s', async (result, code, expected) => {
    Object.assign(backend.gateway!, { probe: async () => result });
    const answer = await why();
    expect(answer.code).toBe(code);
    expect(answer.out.replaceAll(/\s+/g, ' ')).toMatch(expected);
  });

  it('begins with its own port', async () => {
    portState = 'failed';
    expect((await why()).out).toMatch(/fails\s+at\s+10.0.0.5:21001/);
  });

  it('does not ask for consent to an instance that its site has lost', async () => {
    failure = { code: 'not-allowed', site: 'shanghai', detail: '' };
    chainWith({ obstacle: because('pool-not-exported', { cluster: 'shanghai' }) });
    expect((await why()).out).toMatch(/no\s+longer\s+exports/);
  });

  it('names the missing consent instead of the missing gateway', async () => {
    failure = { code: 'no-gateway', site: 'shanghai', detail: '' };
    const obstacle = because('pool-not-allowed', { cluster: 'shanghai' });
    chainWith({ obstacle });
    backend.rows = [{ ...row, state: 'quarantined', stateReason: obstacle }];
    expect((await why()).out).toMatch(/syncer calls allow beijing.*1 out of service here/s);
  });
});
