import { describe, expect, it } from 'vitest';
import { stampKeys } from '../../model/stamp.ts';
import { BackgroundWrites } from '../../registry/background-writes.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { systemClock } from '../../support/clock.ts';
import { fenceDriver } from './fence.ts';
import { WritePermits } from './permits.ts';

const { signal } = new AbortController();
const epoch = 7;

/** A driver that records the calls that reach it. */
function setUp(may: { write: boolean; renew: boolean; late?: boolean }) {
  const reached: string[] = [];
  let ended = 0;
  const values = ['kind', 'renewBatchSize', 'writesPerCall', 'longestLeaseSeconds'];
  const driver = Object.fromEntries([
    ...values.map((name) => [name, name] as const),
    ...[...Object.keys(writes), ...Object.keys(others), 'renew'].map((name) => [
      name,
      () => {
        reached.push(name);
        return { ok: true, value: undefined };
      },
    ]),
  ]) as unknown as RegistryDriver;
  const asked: AbortSignal[] = [];
  const fenced = fenceDriver(driver, {
    begin: (asking) => {
      asked.push(asking);
      const isLate = may.late === true;
      const permit = { epoch, signal: asking, isLate, end: () => (ended += 1) };
      return Promise.resolve(may.write ? permit : undefined);
    },
    mayRenew: () => may.renew,
  });
  return { fenced, reached, asked, ended: () => ended };
}

type Call = (driver: RegistryDriver) => unknown;
const nothing = {} as never;
const copy = (stamped: number): never =>
  ({
    properties: {
      [stampKeys.originCluster]: 'east',
      [stampKeys.originInstance]: 'i',
      [stampKeys.epoch]: String(stamped),
    },
  }) as never;
const writes: Readonly<Record<string, Call>> = {
  ensureService: (driver) => driver.ensureService(nothing, nothing, signal),
  updateService: (driver) => driver.updateService(nothing, nothing, signal),
  releaseService: (driver) => driver.releaseService(nothing, signal),
  removeService: (driver) => driver.removeService(nothing, signal),
  putInstance: (driver) => driver.putInstance(nothing, copy(epoch), signal),
  removeInstance: (driver) => driver.removeInstance(nothing, nothing, signal),
};
const others: Readonly<Record<string, Call>> = {
  facts: (driver) => driver.facts(),
  start: (driver) => driver.start(nothing),
  stop: (driver) => driver.stop(),
  wake: (driver) => driver.wake(),
  witnesses: (driver) => driver.witnesses?.(),
  awaited: (driver) => driver.awaited?.(true),
  normalise: (driver) => driver.normalise(nothing),
  losses: (driver) => driver.losses(nothing, nothing),
  readInstance: (driver) => driver.readInstance(nothing, signal),
};

describe('the fence', () => {
  it.each(Object.entries(writes))('lets %s through when it may write', async (name, call) => {
    const { fenced, reached, asked, ended } = setUp({ write: true, renew: false });
    expect(await call(fenced)).toMatchObject({ ok: true });
    expect(reached).toEqual([name]);
    expect(asked).toEqual([signal]);
    expect(ended()).toBe(1);
  });

  it.each(Object.entries(writes))('keeps %s back otherwise, to be retried', async (_, call) => {
    const { fenced, reached } = setUp({ write: false, renew: true });
    expect(await call(fenced)).toMatchObject({ ok: false, failure: { retry: true } });
    expect(reached).toEqual([]);
  });

  it('asks again for each write', async () => {
    const may = { write: true, renew: true };
    const { fenced, reached } = setUp(may);
    await writes.putInstance?.(fenced);
    may.write = false;
    await writes.putInstance?.(fenced);
    expect(reached).toEqual(['putInstance']);
  });

  it('keeps back a copy with the stamp of another term', async () => {
    const { fenced, reached, ended } = setUp({ write: true, renew: true });
    expect(await fenced.putInstance(nothing, copy(epoch - 1), signal)).toMatchObject({
      ok: false,
      failure: { retry: true },
    });
    expect(reached).toEqual([]);
    expect(ended()).toBe(1);
  });

  it.each(Object.entries(writes))('removes nothing after a wait (%s)', async (name, call) => {
    const { fenced, reached, ended } = setUp({ write: true, renew: true, late: true });
    const isRemoval = name.startsWith('remove');
    expect(await call(fenced)).toMatchObject(
      isRemoval ? { ok: false, failure: { retry: true } } : { ok: true },
    );
    expect(reached).toEqual(isRemoval ? [] : [name]);
    expect(ended()).toBe(1);
  });

  it('renews leases while it may, even if it may not write', async () => {
    const may = { write: false, renew: true };
    const { fenced, reached } = setUp(may);
    expect(await fenced.renew([], signal)).toMatchObject({ ok: true });
    may.renew = false;
    expect(await fenced.renew([], signal)).toMatchObject({ ok: false });
    expect(reached).toEqual(['renew']);
  });

  it.each(Object.entries(others))('passes %s on', async (name, call) => {
    const { fenced, reached, asked } = setUp({ write: false, renew: false });
    await call(fenced);
    expect(reached).toEqual([name]);
    expect(asked).toEqual([]);
  });

  it('covers every call that a driver has', () => {
    const known = [
      ...Object.keys(writes),
      ...Object.keys(others),
      'renew',
      'kind',
      'renewBatchSize',
      'writesPerCall',
      'longestLeaseSeconds',
    ];
    expect(Object.keys(setUp({ write: true, renew: true }).fenced).sort()).toEqual(known.sort());
  });
});

describe('a background write of a driver', () => {
  function replica() {
    const state = { leads: true, hasEtcd: true };
    const permits = new WritePermits({
      term: () => (state.leads ? { epoch, lease: 'lease' } : undefined),
      mayBegin: () => state.hasEtcd,
      mayContinue: () => state.leads,
      clock: systemClock,
    });
    const background = new BackgroundWrites();
    fenceDriver({ background } as RegistryDriver, {
      begin: (asking) => permits.begin(asking),
      mayRenew: () => state.leads,
    });
    return { state, permits, background };
  }

  it('runs in the leader, with the epoch of its term, and delays a hand-over', async () => {
    const { permits, background } = replica();
    const seen = await background.run(async (permit) => [permit.epoch, await permits.drained(0)]);
    expect(seen).toEqual([epoch, false]);
    expect(await permits.drained(0)).toBe(true);
  });

  it.each([
    ['in a former leader', { leads: false }, false],
    ['without etcd', { hasEtcd: false }, true],
  ])('is refused %s', async (_, change, mayRenew) => {
    const { state, background } = replica();
    Object.assign(state, change);
    expect(await background.run(async () => 'written')).toBe('fenced');
    expect(background.mayRenew()).toBe(mayRenew);
  });

  it('sends no further request when the term has ended', async () => {
    const { state, background } = replica();
    const result = await background.run(async (permit) => {
      state.leads = false;
      return permit.signal.aborted ? Promise.reject(permit.signal.reason as Error) : 'written';
    });
    expect(result).toBe('fenced');
  });
});
