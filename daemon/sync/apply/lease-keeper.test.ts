import { describe, expect, it } from 'vitest';
import type { InstanceRef, RegistryDriver } from '../../registry/driver.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { LeaseKeeper } from './lease-keeper.ts';

const ref = (index: number): InstanceRef => ({
  domain: 'default',
  project: 'default',
  serviceId: 'service',
  instanceId: `copy-${index}`,
});

function setUp(
  count: number,
  leaseSeconds: number,
  longestLeaseSeconds: number | (() => number | undefined) = Infinity,
  renewEveryMs?: () => number,
) {
  const clock = new VirtualClock();
  const limit = typeof longestLeaseSeconds === 'number' ? longestLeaseSeconds : Infinity;
  const keptMs = Math.min(leaseSeconds, limit) * 1000;
  const endsMs = new Map<string, number>();
  const perSecond = new Map<number, number>();
  const gone = new Set<string>();
  const left = new Set<string>();
  const missing: InstanceRef[] = [];
  let answering = true;
  const renew: RegistryDriver['renew'] = async (refs) => {
    if (!answering) {
      return { ok: false, failure: { code: 'unreachable', retry: true, detail: 'down' } };
    }
    const second = Math.floor(clock.monotonicMs() / 1000);
    perSecond.set(second, (perSecond.get(second) ?? 0) + refs.length);
    const lost = refs.filter(({ instanceId }) => gone.has(instanceId));
    for (const { instanceId } of refs) {
      endsMs.set(instanceId, clock.monotonicMs() + keptMs);
    }
    return { ok: true, value: { missing: lost } };
  };
  const keeper = new LeaseKeeper({
    driver: { renew, renewBatchSize: 100, longestLeaseSeconds, renewEveryMs },
    clock,
    random: seededRandom(1),
    isOrphaned: ({ instanceId }) => left.has(instanceId),
    missing: (refs) => missing.push(...refs),
  });
  for (let index = 0; index < count; index++) {
    keeper.keep(ref(index), leaseSeconds, false);
    endsMs.set(`copy-${index}`, clock.monotonicMs() + keptMs);
  }
  keeper.setRunning(true);
  return {
    clock,
    keeper,
    endsMs,
    perSecond,
    gone,
    left,
    missing,
    setAnswering: (value: boolean) => (answering = value),
  };
}

const expired = (endsMs: ReadonlyMap<string, number>, nowMs: number): number =>
  [...endsMs.values()].filter((endMs) => endMs <= nowMs).length;

/** Returns the number of renewals since the last call. */
function takeRenewals(perSecond: Map<number, number>): number {
  const sum = [...perSecond.values()].reduce((total, count) => total + count, 0);
  perSecond.clear();
  return sum;
}

describe('LeaseKeeper', () => {
  it('shortens all leases when the driver learns of a limit', async () => {
    let limit: number | undefined = undefined;
    const { clock, keeper, perSecond } = setUp(10, 86_400, () => limit);
    await clock.advanceAsync(60_000);
    expect(keeper.endingWithin(600_000)).toBe(0);
    takeRenewals(perSecond);
    limit = 300;
    await clock.advanceAsync(300_000);
    expect(takeRenewals(perSecond)).toBeGreaterThanOrEqual(30);
    expect(keeper.endingWithin(600_000)).toBe(10);
  });

  it('lets no lease expire, and spreads renewals over a third of the lease', async () => {
    const { clock, keeper, endsMs, perSecond } = setUp(3000, 60);
    for (let second = 0; second < 600; second += 5) {
      await clock.advanceAsync(5000);
      expect(expired(endsMs, clock.monotonicMs())).toBe(0);
    }
    // 3,000 leases over 20 s are 150 a second; no second may carry many times that.
    const late = [...perSecond].filter(([second]) => second > 60).map(([, renewals]) => renewals);
    expect(Math.max(...late)).toBeLessThan(900);
    expect(keeper.figures()).toMatchObject({ kept: 3000, inTimeShare: 1 });
    keeper.stop();
  });

  it('follows the registry’s own limit if that is shorter than the lease', async () => {
    const { clock, keeper, endsMs } = setUp(100, 600, 180);
    for (let second = 0; second < 900; second += 5) {
      await clock.advanceAsync(5000);
      expect(expired(endsMs, clock.monotonicMs())).toBe(0);
    }
    expect(keeper.endsAtMonotonicMs(ref(0))).toBeLessThanOrEqual(clock.monotonicMs() + 180_000);
    keeper.stop();
  });

  it('renews as often as the registry expects, also when that changes', async () => {
    let everyMs = 25_000;
    const { clock, keeper, perSecond } = setUp(100, 86_400, Infinity, () => everyMs);
    await clock.advanceAsync(25_000);
    expect(takeRenewals(perSecond)).toBeGreaterThanOrEqual(100);
    await clock.advanceAsync(250_000);
    expect(takeRenewals(perSecond)).toBe(1_000);
    everyMs = 5_000;
    await clock.advanceAsync(25_000);
    perSecond.clear();
    await clock.advanceAsync(50_000);
    expect(takeRenewals(perSecond)).toBe(1_000);
    keeper.setRunning(false);
    await clock.advanceAsync(50_000);
    expect(takeRenewals(perSecond)).toBe(0);
  });

  it('spreads the renewals of copies that were imported together, and then sends no more than expected', async () => {
    const { clock, keeper, perSecond } = setUp(0, 86_400, Infinity, () => 25_000);
    for (let index = 0; index < 1_000; index++) keeper.keep(ref(index), 86_400, true);
    await clock.advanceAsync(25_000);
    expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(80);
    expect(takeRenewals(perSecond)).toBe(1_000);
    await clock.advanceAsync(250_000);
    expect(Math.max(...perSecond.values())).toBeLessThanOrEqual(80);
    expect(takeRenewals(perSecond)).toBe(10_000);
  });

  it.each([
    ['renews a canary if the registry expects renewals', () => 25_000, 10],
    ['does not renew a canary otherwise', undefined, 0],
  ])('%s, and counts it nowhere', async (_name, renewEveryMs, renewals) => {
    const { clock, keeper, perSecond } = setUp(0, 60, Infinity, renewEveryMs);
    keeper.keepCanary(ref(0));
    await clock.advanceAsync(250_000);
    expect(takeRenewals(perSecond)).toBe(renewals);
    expect(keeper.figures()).toMatchObject({ kept: 0, renewed: undefined });
    expect(keeper.endingWithin(1)).toBe(0);
    keeper.forget(ref(0));
    await clock.advanceAsync(250_000);
    expect([takeRenewals(perSecond), keeper.figures().kept]).toEqual([0, 0]);
  });

  it('survives a registry that does not answer for half a lease', async () => {
    const { clock, keeper, endsMs, setAnswering } = setUp(500, 60);
    await clock.advanceAsync(30_000);
    setAnswering(false);
    await clock.advanceAsync(30_000);
    setAnswering(true);
    await clock.advanceAsync(5000);
    expect(expired(endsMs, clock.monotonicMs())).toBe(0);
    keeper.stop();
  });

  it('renews all leases soon after the machine was asleep', async () => {
    const { clock, keeper, perSecond } = setUp(500, 600);
    await clock.advanceAsync(60_000);
    perSecond.clear();
    // Meanwhile, the monotonic clock stands still.
    clock.jumpWallClock(300_000);
    await clock.advanceAsync(5_000);
    expect([...perSecond.values()].reduce((sum, renewed) => sum + renewed, 0)).toBe(500);
    keeper.stop();
  });

  it('reports once which copies the registry no longer knows, and forgets them', async () => {
    const { clock, keeper, gone, missing } = setUp(50, 60);
    gone.add('copy-7');
    await clock.advanceAsync(60_000);
    expect(missing.map(({ instanceId }) => instanceId)).toEqual(['copy-7']);
    expect(keeper.figures().kept).toBe(49);
    // Somebody removed it, so no renewal was late.
    expect(keeper.figures().inTimeShare).toBe(1);
    keeper.stop();
  });

  it('reports no renewals when no lease is left', async () => {
    const { clock, keeper, gone } = setUp(2, 60);
    await clock.advanceAsync(30_000);
    for (const index of [0, 1]) gone.add(`copy-${index}`);
    await clock.advanceAsync(60_000);
    expect(keeper.figures()).toMatchObject({ kept: 0, inTimeShare: undefined });
  });

  it('no longer reports its last cycle once another replica leads', async () => {
    const { clock, keeper } = setUp(2, 60);
    await clock.advanceAsync(30_000);
    expect(keeper.figures().inTimeShare).toBe(1);
    keeper.setRunning(false);
    expect(keeper.figures()).toMatchObject({ kept: 2, inTimeShare: undefined });
  });

  it('renews nothing while it does not run', async () => {
    const { clock, keeper, perSecond } = setUp(10, 60);
    keeper.setRunning(false);
    perSecond.clear();
    await clock.advanceAsync(120_000);
    expect(perSecond.size).toBe(0);
  });

  it('does not renew copies that are not ours, until they are', async () => {
    const { clock, left, endsMs } = setUp(10, 600);
    left.add('copy-3');
    await clock.advanceAsync(580_000);
    expect(endsMs.get('copy-3')).toBe(600_000);
    left.delete('copy-3');
    await clock.advanceAsync(12_000);
    expect(endsMs.get('copy-3')).toBeGreaterThan(1_100_000);
    expect(expired(endsMs, clock.monotonicMs())).toBe(0);
  });
});
