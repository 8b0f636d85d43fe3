import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { because } from '../model/reason.ts';
import type { Store } from '../store/ports.ts';
import { openLocalValues } from '../store/leader-values.ts';
import { openDatabase } from '../store/sqlite/open-database.ts';
import { operationWriter, readAudit, readState } from '../store/sqlite/rows.ts';
import { openSqlite } from '../support/sqlite/open.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { DecisionLog } from '../sync/history/decision-log.ts';
import { Objectives } from '../sync/measure/objectives.ts';
import { SiteHistory } from '../sync/measure/site-history.ts';
import { carryHistory } from './carry-history.ts';

const sites = { from: 'old', to: 'new' };
const stepMs = 600_000;

/** The parts of a daemon that record its history. */
async function run(name: string, directory: string, clock: VirtualClock) {
  const file = join(directory, 'state.db');
  const { database, origin } = openDatabase({
    file,
    maxAuditEntries: 99,
    maxPages: undefined,
    nowMs: 0,
  });
  const writer = operationWriter(database);
  const store: Pick<Store, 'audit' | 'flush' | 'loadState' | 'putState' | 'deleteState'> = {
    loadState: async () => new Map(readState(database)),
    flush: async () => undefined,
    putState: (key, value) => writer.apply({ type: 'put-state', key, value }),
    deleteState: (key) => writer.apply({ type: 'delete-state', key }),
    audit: {
      append: (entry) => writer.apply({ type: 'append-audit', entry }),
      read: async (filter) => [...readAudit(database, filter)],
    },
  };
  const log = new DecisionLog(store, clock);
  await log.load(await store.loadState());
  const objectives = new Objectives({ '*': { share: 0.9, withinMs: 1, days: 9 } }, store, clock);
  objectives.load(await store.loadState());
  const history = new SiteHistory(await openLocalValues('site-history', store), clock, name);
  const figures = { delayInMs: 1, delayOutMs: 1, copiesIn: 1, copiesOut: 1 };
  const stopHistory = history.start(() => {
    objectives.tick([{ cluster: 'b', works: true, delays: [] }]);
    return { sites: [name, 'b'].map((site) => ({ site, state: 'good', ...figures })), retired: [] };
  });
  return {
    origin,
    log,
    history,
    objectives,
    actions: () => Array.from(readAudit(database, { limit: 99 }), ({ action }) => action).reverse(),
    note: (action: string, site: string, reason = because('said-goodbye')) =>
      log.add({ action, cluster: site, service: '', instance: '', reason }),
    stop: () => {
      stopHistory();
      objectives.save();
      log.stop(true);
      database.close();
    },
  };
}

function temporary(): string {
  const directory = mkdtempSync(join(tmpdir(), 'syncer-history-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function moved() {
  const [backup, dataDir, clock] = [temporary(), temporary(), new VirtualClock()];
  const beganMs = clock.nowMs();
  const old = await run('old', backup, clock);
  old.note('created', 'b');
  old.note('held', 'b');
  old.note('silent', 'c');
  await clock.advanceAsync(stepMs);
  const second = await run('new', dataDir, clock);
  second.note('silent', 'c');
  for (const each of [old, second]) each.note('left', 'b');
  await clock.advanceAsync(stepMs);
  for (const each of [old, second]) each.note('heard', 'b');
  old.note('withdrawn', '');
  old.note('removed', 'b', because('withdrawn', { cluster: 'b' }));
  old.note('left', 'new');
  for (const each of [old, second]) each.stop();
  const restart = async () => {
    const site = await run('new', dataDir, clock);
    onTestFinished(site.stop);
    expect(site.origin.kind).toBe('opened');
    return site;
  };
  return { backup, dataDir, beganMs, restart };
}

it('gives the successor the whole history once, however often it is repeated', async () => {
  const { backup, dataDir, beganMs, restart } = await moved();
  expect(carryHistory(backup, dataDir, sites)).toBeUndefined();
  expect(carryHistory(backup, dataDir, sites)).toBeUndefined();
  const { actions, log, history, objectives, note } = await restart();
  expect(actions().join(' ')).toBe('created held silent silent left heard withdrawn started');
  const step = (timeMs = Infinity) => (timeMs - beganMs) / stepMs;
  expect(
    log.incidents.map((one) => [one.kind, one.cluster, step(one.fromMs), step(one.toMs)]),
  ).toEqual([
    ['closed', '', 2, 2],
    ['away', 'b', 1, 2],
    ['silent', 'c', 0, Infinity],
    ['held', 'b', 0, 2],
    ['changes', 'b', 0, 0],
  ]);
  note('heard', 'c');
  expect(log.incidents.filter(({ toMs }) => toMs === undefined)).toEqual([]);
  for (const site of ['new', 'b']) {
    const { spans, samples } = history.read(site);
    expect(spans).toMatchObject([
      { seconds: 600, count: 1 },
      { seconds: 600, count: 0 },
    ]);
    expect(step(samples[0]?.timeMs)).toBeLessThan(1);
  }
  expect(objectives.status('b')?.measuredMs).toBe(2 * stepMs);
});

const execute = (sql: string) => (file: string) => {
  const database = openSqlite(file, { timeoutMs: 0 });
  database.exec(sql);
  database.close();
};

it.for<[string, (file: string) => void]>([
  ['is missing', (file) => rmSync(file)],
  ['is no database', (file) => writeFileSync(file, 'text')],
  ['has a damaged row', execute('UPDATE state SET sum = 0')],
  ['fails in the middle of the merge', execute('DROP TABLE audit')],
])('changes nothing if the old file %s', async ([, damage]) => {
  const { backup, dataDir, restart } = await moved();
  damage(join(backup, 'state.db'));
  expect(carryHistory(backup, dataDir, sites)).toBeTypeOf('string');
  const { actions, log } = await restart();
  expect(actions()).toEqual(['silent', 'left', 'heard', 'started']);
  expect(log.incidents).toHaveLength(2);
});
