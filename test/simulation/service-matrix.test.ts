// The matrix of services at one of three sites: every cell says what is so at its site, or that this is unknown.

import { afterEach, expect, it } from 'vitest';
import { missingHere } from '../../daemon/api/control/missing-here.ts';
import { listServices } from '../../daemon/api/control/services/service-list.ts';
import { serviceMatrix } from '../../daemon/api/control/services/service-matrix.ts';
import { expandCells } from '../../proto/control/compact-matrix.ts';
import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { maxGaps, type ImportReport } from '../../daemon/model/import-report.ts';
import { defaultGuardLimits, defaultRules, type Rules } from '../../daemon/model/rules.ts';
import { serviceKeyText, withoutVersion } from '../../daemon/model/service.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine, type ReplicaEngine } from '../../daemon/sync/engine.ts';
import { finish } from '../../daemon/support/steps.ts';
import { Application } from './application.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryStream } from './memory-stream.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { ModelRegistry } from './model-registry.ts';
import { service } from './one-engine.ts';

const names = ['a', 'b', 'c'] as const;
type Site = (typeof names)[number];

const links = new Map<string, MemoryStream>();
afterEach(() => links.forEach((link) => link.stop()));

async function startSites(rules: Partial<Record<Site, Partial<Rules>>> = {}) {
  const clock = new VirtualClock();
  const registries = {} as Record<Site, ModelRegistry>;
  const engines = {} as Record<Site, ReplicaEngine>;
  for (const site of names) {
    const registry = (registries[site] = new ModelRegistry(clock));
    engines[site] = createSyncEngine({
      cluster: site,
      clock,
      rules: { ...defaultRules, ...rules[site] },
      limits: defaultGuardLimits,
      driver: driverOver(registry, clock),
      coordinator: createSingleCoordinator(new MemoryStore(new MemoryDisk(), clock)),
      random: seededRandom(1),
      logger: silentLogger,
    });
    await engines[site].start();
  }
  for (const from of names) {
    for (const to of names.filter((name) => name !== from)) {
      const { exportSource } = engines[from];
      const link = new MemoryStream({
        clock,
        random: seededRandom(2),
        clockOffsetMs: () => 0,
        toWallMs: () => clock.nowMs(),
        source: () => exportSource.offerFor?.(to) ?? exportSource,
        sink: () => engines[to].peer(from),
      });
      links.set(from + to, link);
    }
  }
  // A registry is only trusted some time after the start.
  await clock.advanceAsync(40_000);
  let count = 0;
  const setDown = (application: Application): void => {
    application.change();
    application.change();
  };
  return {
    engines,
    registries,
    setDown,
    settle: (forMs = 10_000) => clock.advanceAsync(forMs),
    run(site: Site, name: string, { isUp = true, version = '1.0.0', host = '' } = {}): Application {
      count += 1;
      const application = new Application({
        clock,
        registry: registries[site],
        site: 0,
        service: { ...service, name, version },
        instanceId: `i-${count}`,
        endpoint: `rest://${host || `10.0.0.${count}`}:80`,
      });
      if (!isUp) setDown(application);
      application.start();
      return application;
    },
    /** Returns the rows at site `a`: name, health, and the cells of the three sites. */
    lines(view = '', received = (report: ImportReport) => report): readonly string[] {
      const reports = (['b', 'c'] as const).map((site) => ({
        cluster: site,
        state: links.get(`a${site}`)?.cut ? ('silent' as const) : ('connected' as const),
        report: received(engines[site].peer('a').report()!),
      }));
      const request = { offset: 0, limit: 0, text: '', app: '', site: '', view, id: '' };
      const { rows } = serviceMatrix(engines.a.presence(), reports, request);
      const unknown = { kind: 'unknown', instances: 0, up: 0, sources: [] };
      const compact = serviceMatrix(engines.a.presence(), reports, { ...request, compact: true });
      const cellsOf = ({ cells }: MatrixRow) => names.map((site) => cells[site] ?? unknown);
      expect(expandCells(compact).rows.map(cellsOf)).toEqual(rows.map(cellsOf));
      return rows.map(({ name, health, cells }) => {
        const texts = names.map((site) => {
          const { kind = '?', instances = 0, up = 0 } = cells[site] ?? {};
          return instances === 0 ? kind : `${kind} ${up}/${instances}`;
        });
        return `${name} ${health}: ${texts.join(', ')}`;
      });
    },
  };
}

it('puts problems first, and counts the versions of a service together', async () => {
  const { run, settle, lines, setDown, engines } = await startSites();
  const cart = run('b', 'cart');
  run('a', 'refunds', { isUp: false });
  run('a', 'stock', { isUp: false });
  run('c', 'stock', { version: '2.0.0' });
  run('c', 'local', { host: '127.0.0.1' });
  const old = run('a', 'old');
  await settle();
  old.stop();
  await settle();
  expect(lines()).toEqual([
    'refunds down: home 0/1, copies 0/1, copies 0/1',
    'local unreachable: copies 1/1, copies 1/1, home 1/1',
    'stock partial: home 0/1, copies 1/2, home 1/1',
    'old empty: none, none, none',
    'cart well: copies 1/1, home 1/1, copies 1/1',
  ]);
  expect(lines('attention')).toHaveLength(3);
  expect(lines('single').map((line) => line.split(' ')[0])).toEqual(['refunds', 'local', 'cart']);
  const stock = withoutVersion(serviceKeyText({ ...service, name: 'stock' }));
  const instances = [...engines.a.instances({ service: stock })];
  expect(instances.map(({ originCluster }) => originCluster)).toEqual(['a', 'c']);
  const page = { offset: 0, limit: 0, sortBy: 'health', descending: false };
  const { rows } = finish(
    listServices(engines.a, engines.a.presence(), { text: '', cluster: '', page }),
  );
  expect(rows.slice(0, 2).map(({ name, version, found }) => [name, version, found.health])).toEqual(
    [
      ['refunds', '1.0.0', 'down'],
      ['stock', '1.0.0', 'down'],
    ],
  );

  setDown(cart);
  await settle();
  expect(lines()[0]).toBe('cart down: copies 0/1, home 0/1, copies 0/1');
});

it('does not call a service well whose only site is silent', async () => {
  const { run, settle, lines } = await startSites();
  run('b', 'tax');
  run('b', 'cart');
  run('a', 'cart');
  run('a', 'ledger');
  await settle();
  for (const [name, link] of links) link.cut = name.includes('b');
  await settle();
  expect(lines()).toEqual([
    'tax unknown: copies 1/1, kept 1/1, ?',
    'cart well: home 1/1, kept 1/1, some-copies 1/1',
    'ledger well: home 1/1, ?, copies 1/1',
  ]);
});

it('shows the rules of every site that it can know of', async () => {
  const exclude = (name: string) => ({ match: { service: name }, action: 'exclude' }) as const;
  const onlyTo = (name: string, to: string) =>
    ({ match: { service: name }, action: 'include', to: [to] }) as const;
  const { run, settle, lines } = await startSites({
    a: { export: [exclude('private'), onlyTo('bank', 'b')], import: [exclude('games')] },
    b: { import: [exclude('ledger')] },
    c: { import: [exclude('cart')], export: [onlyTo('secret', 'a')] },
  });
  for (const name of ['private', 'bank', 'ledger']) run('a', name);
  for (const name of ['games', 'cart']) run('b', name);
  run('c', 'secret');
  await settle();
  expect(lines()).toEqual([
    'bank well: home 1/1, copies 1/1, left-out',
    'cart well: copies 1/1, home 1/1, left-out',
    'ledger well: home 1/1, left-out, copies 1/1',
    'private well: home 1/1, left-out, left-out',
    // Nobody tells this site who else gets it.
    'secret well: copies 1/1, ?, home 1/1',
    'games left-out: left-out, home 1/1, copies 1/1',
  ]);
  expect(lines('left-out')).toHaveLength(5);
});

it('counts the copies of a site that withholds some of them', async () => {
  const { run, settle, lines } = await startSites();
  run('a', 'cart');
  run('a', 'cart', { host: '127.0.0.1' });
  run('a', 'tax', { host: '127.0.0.2' });
  run('b', 'tax');
  await settle();
  expect(lines()).toEqual([
    'cart well: home 2/2, copies 1/1, copies 1/1',
    'tax well: home 1/1, home 1/1, copies 1/1',
  ]);
});

it('follows neither a paused import here nor one there', async () => {
  const { run, settle, lines, engines, setDown } = await startSites();
  const cart = run('b', 'cart');
  await settle();
  engines.a.pause('b');
  engines.c.pause(undefined);
  setDown(cart);
  run('b', 'new');
  await settle();
  expect(lines()).toEqual([
    'new missing: none, home 1/1, ?',
    'cart unknown: copies 1/1, home 0/1, ?',
  ]);
});

it('does not show an export rule as done where a pause keeps the copies', async () => {
  const { run, settle, lines, engines } = await startSites();
  run('a', 'users');
  await settle();
  engines.b.pause('a');
  const rule = { match: {}, action: 'exclude' } as const;
  engines.a.setRules({ ...defaultRules, export: [rule] }, defaultGuardLimits);
  await settle();
  expect(lines()).toEqual(['users well: home 1/1, ?, left-out']);
  // `why` there names the pause for such rows.
  expect([...engines.b.instances({})]).toMatchObject([{ state: 'pending', probe: {} }]);
  engines.b.resume('a');
  await settle();
  expect(lines()).toEqual(['users well: home 1/1, left-out, left-out']);
});

it.each(['is disconnected', 'has a failing registry'])(
  'does not show an export rule as done at a site that %s',
  async (fault) => {
    const { run, settle, lines, engines, registries } = await startSites();
    run('a', 'users');
    await settle();
    if (fault === 'is disconnected') links.get('ab')!.cut = true;
    else registries.b.manner = 'failing';
    const rule = { match: {}, action: 'exclude' } as const;
    engines.a.setRules({ ...defaultRules, export: [rule] }, defaultGuardLimits);
    await settle();
    expect(lines()).toEqual(['users well: home 1/1, ?, left-out']);
  },
);

it('uses the totals of an older syncer only if they leave no doubt', async () => {
  const rule = { match: { service: 'other' }, action: 'exclude' } as const;
  const { run, settle, lines } = await startSites({ c: { import: [rule] } });
  run('a', 'ledger');
  run('a', 'other');
  run('b', 'cart');
  await settle();
  expect(lines('', (report) => ({ ...report, coverage: undefined }))).toEqual([
    'cart well: copies 1/1, home 1/1, ?',
    'ledger well: home 1/1, copies 1/1, ?',
    'other well: home 1/1, copies 1/1, ?',
  ]);
});

it('knows nothing of a site that leaves out more services than it may name', async () => {
  const { run, settle, lines } = await startSites({
    c: { import: [{ match: {}, action: 'exclude' }] },
  });
  for (let at = 0; at <= maxGaps; at++) run('a', `s${at}`);
  await settle();
  expect(new Set(lines().map((line) => line.split(', ').at(-1)))).toEqual(new Set(['?']));
});

it('counts a return at the same address, and shows what else a wiped registry has lost', async () => {
  const { run, settle, lines, engines, registries } = await startSites();
  const orders = (index: number) => run('a', 'orders', { host: `10.1.0.${index}` });
  const lost = Array.from({ length: 30 }, (_, index) =>
    index < 27 ? orders(index) : run('a', 'invoices'),
  );
  await settle(30_000);
  for (const application of lost) application.crash();
  registries.a.restart(false);
  const reports = () => [{ state: 'connected', report: engines.b.peer('a').report() }] as const;
  const missing = () => missingHere('a', engines.a.heldSources, reports());
  const atB = () => engines.b.status().peers.find(({ cluster }) => cluster === 'a');
  const expected = (back: number) => ({
    instances: 30 - back,
    services: [
      { name: 'shop/invoices', missing: 3, listed: 0 },
      { name: 'shop/orders', missing: 27 - back, listed: back },
    ],
  });

  for (const index of [0, 1]) orders(index);
  await settle(4_000);
  expect(engines.a.condition).toMatchObject({ missing: { instances: 28, services: 1 } });
  expect(missing()).toEqual(expected(2));
  expect(atB()?.copies).toBe(30);

  await Promise.all([engines.a.stopWaiting(), settle(15_000)]);
  expect(missing()).toEqual(expected(2));
  expect(engines.a.status().peers).toMatchObject([{ heldThere: 28 }, { heldThere: 28 }]);

  orders(2);
  const once = run('a', 'invoices');
  await settle();
  once.stop();
  await settle();
  expect(atB()).toMatchObject({ copies: 30, held: 27 });
  expect(missing()).toEqual(expected(3));
  const invoices = (all: readonly string[]) =>
    all.find((line) => line.startsWith('invoices'))?.split(': ')[1];
  expect(invoices(lines())).toBe('none, held 3/3, held 3/3');
  expect(invoices(lines('', (report) => ({ ...report, held: undefined })))).toBe('none, ?, ?');

  const own = (site: Site) => {
    const request = { offset: 0, limit: 0, text: 'invoices', app: '', site: '', view: '', id: '' };
    return serviceMatrix(engines[site].presence(), [], request).rows[0]?.cells[site]?.kind;
  };
  expect([own('b'), own('c')]).toEqual(['held', 'held']);
  engines.c.pause('a');
  const decided = [engines.b.keep({ all: true }, undefined), engines.c.approve({ all: true })];
  await Promise.all([...decided, settle()]);
  expect(invoices(lines())).toBe('none, held-kept 3/3, held-approved 3/3');
  expect([own('b'), own('c')]).toEqual(['held-kept', 'held-approved']);

  engines.c.resume('a');
  await Promise.all([engines.b.approve({ all: true, kept: true }), settle(20_000)]);
  expect(missing()).toBeUndefined();
  expect(invoices(lines())).toBe('none, none, none');
});
