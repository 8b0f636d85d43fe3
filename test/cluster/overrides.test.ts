import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { EtcdOverrides, overridesPrefix } from '../../daemon/store/etcd/overrides.ts';
import { isOverride } from '../../daemon/store/overrides.ts';

let clock: VirtualClock;
let etcd: ModelEtcd;
beforeEach(() => {
  clock = new VirtualClock();
  etcd = new ModelEtcd(clock);
});

async function replica(state = new Map<string, string>(), watchHangs = false) {
  const store = {
    loadState: async () => state,
    putState: (key: string, value: string) => void state.set(key, value),
    deleteState: (key: string) => void state.delete(key),
  };
  const context = { clock, random: seededRandom(1), logger: silentLogger };
  const overrides = await EtcdOverrides.open(store, context);
  onTestFinished(() => overrides.close());
  const changes: unknown[] = [];
  overrides.onChange((key, value) => changes.push([key, value]));
  overrides.attach(etcd.directClient(() => watchHangs));
  return { overrides, state, changes };
}

it('an override set at one replica applies at all of them, and so does its end', async () => {
  const [one, other] = [await replica(), await replica()];
  await clock.advanceAsync(5_000);
  one.overrides.putState('paused/beijing', '{}');
  await clock.advanceAsync(3_000);
  expect(other.changes).toEqual([['paused/beijing', '{}']]);
  expect(other.state.get('paused/beijing')).toBe('{}');
  other.overrides.deleteState('paused/beijing');
  await clock.advanceAsync(3_000);
  expect(one.changes).toEqual([['paused/beijing', undefined]]);
  expect(one.state.has('paused/beijing')).toBe(false);
});

it('the overrides of a single syncer become those of its cluster', async () => {
  const first = await replica(
    new Map([
      ['withdrawn', 'true'],
      ['peer-heard/x', '1'],
    ]),
  );
  await clock.advanceAsync(5_000);
  const second = await replica(new Map([['retired/old', 'true']]));
  await clock.advanceAsync(5_000);
  expect([...second.state].filter(([key]) => isOverride(key))).toEqual([['withdrawn', 'true']]);
  expect(first.changes).toEqual([]);
});

it('an override of the single syncer that they replace applies at all replicas', async () => {
  const [one, other] = [await replica(), await replica()];
  await clock.advanceAsync(5_000);
  for (let times = 0; times < 2; times++) one.overrides.adopt('paused/beijing', '{}');
  await clock.advanceAsync(3_000);
  expect([one.changes, other.changes]).toEqual([
    [['paused/beijing', '{}']],
    [['paused/beijing', '{}']],
  ]);
});

it('an override set while etcd is away applies here at once, and at the others once etcd is back', async () => {
  const [one, other] = [await replica(), await replica()];
  await clock.advanceAsync(5_000);
  etcd.failsCalls = true;
  one.overrides.putState('paused-all', '{}');
  await clock.advanceAsync(10_000);
  expect(one.state.get('paused-all')).toBe('{}');
  etcd.failsCalls = false;
  await clock.advanceAsync(3_000);
  expect(other.state.get('paused-all')).toBe('{}');
});

it('a replica that returns does not count as current before it knows which overrides have ended', async () => {
  await replica();
  await clock.advanceAsync(5_000);
  etcd.failsCalls = true;
  const { overrides, changes } = await replica(new Map([['withdrawn', 'true']]));
  await clock.advanceAsync(5_000);
  expect(overrides.isCurrent).toBe(false);
  etcd.failsCalls = false;
  await clock.advanceAsync(300);
  expect([overrides.isCurrent, changes]).toEqual([true, [['withdrawn', undefined]]]);
});

it('an override that etcd has not confirmed is reported, and survives a restart', async () => {
  const [one, other] = [await replica(), await replica()];
  await clock.advanceAsync(5_000);
  etcd.failsCalls = true;
  one.overrides.putState('paused-all', '{}');
  const flushed = one.overrides.flush().catch(String);
  await clock.advanceAsync(5_000);
  expect(await flushed).toContain('timed out');
  one.overrides.close();
  etcd.failsCalls = false;
  await replica(one.state);
  await clock.advanceAsync(3_000);
  expect([one.state.get('paused-all'), other.state.get('paused-all')]).toEqual(['{}', '{}']);
});

it('a new leader knows an override that was set just before its term', async () => {
  const [one, other] = [await replica(), await replica(new Map(), true)];
  await clock.advanceAsync(4_500);
  one.overrides.putState('paused-all', '{}');
  await clock.advanceAsync(50);
  expect(other.changes).toEqual([]);
  const known: unknown[] = [];
  other.overrides.lead({ key: 'leader', createdRevision: 7 }, () => known.push(...other.changes));
  expect(other.overrides.isReadInTerm).toBe(false);
  await clock.advanceAsync(50);
  expect([other.overrides.isReadInTerm, known]).toEqual([true, [['paused-all', '{}']]]);
});

it('a pause survives the loss of etcd, even if a new replica is the first in the new one', async () => {
  const old = await replica();
  await clock.advanceAsync(1_000);
  old.overrides.putState('paused-all', '{}');
  await clock.advanceAsync(1_000);
  old.overrides.close();
  etcd = new ModelEtcd(clock);
  const fresh = await replica();
  await clock.advanceAsync(1_000);
  await replica(old.state);
  await clock.advanceAsync(3_000);
  expect([old.state.get('paused-all'), fresh.state.get('paused-all')]).toEqual(['{}', '{}']);
});

it('a current etcd confirms a restored replica, and a new one passes its wait on', async () => {
  const restored = () => replica(new Map([['unconfirmed', 'restored']]));
  const first = await restored();
  await clock.advanceAsync(5_000);
  const second = await restored();
  await clock.advanceAsync(5_000);
  expect([first, second].map(({ state }) => state.has('unconfirmed'))).toEqual([true, true]);
  second.overrides.deleteState('unconfirmed');
  await clock.advanceAsync(3_000);
  const third = await restored();
  await clock.advanceAsync(5_000);
  for (const { changes } of [first, third]) expect(changes).toEqual([['unconfirmed', undefined]]);
});

it('a pause survives the deletion of all keys under running replicas', async () => {
  const [one, other] = [await replica(), await replica()];
  await clock.advanceAsync(1_000);
  one.overrides.putState('paused-all', '{}');
  await clock.advanceAsync(1_000);
  const keys = [overridesPrefix, `${overridesPrefix}paused-all`];
  const deletions = keys.map((key) => ({ type: 'delete', key }) as const);
  void etcd.directClient().commit([], deletions);
  await clock.advanceAsync(3_000);
  expect([one.changes, other.changes]).toEqual([[], [['paused-all', '{}']]]);
  expect(etcd.value(`${overridesPrefix}paused-all`)).toBe('{}');
});
