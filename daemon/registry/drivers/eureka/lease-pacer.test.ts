import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fenced } from '../../writer/background-writes.fixture.ts';
import type { InstanceRef } from '../../driver.ts';
import { createLeasePacer } from './lease-pacer.ts';

const ref: InstanceRef = { domain: 'd', project: 'p', serviceId: 'A', instanceId: 'i' };

function pacerAt(clock: VirtualClock, missing: readonly InstanceRef[] = []) {
  const renewedAtMs: number[] = [];
  const lost: InstanceRef[] = [];
  const { background, term } = fenced();
  const pacer = createLeasePacer({
    everyMs: 25_000,
    background,
    clock,
    registeredMs: () => 86_400_000,
    async renew() {
      renewedAtMs.push(clock.monotonicMs());
      return missing;
    },
    lost: (each) => lost.push(each),
  });
  return { pacer, renewedAtMs, lost, term };
}

describe('the lease pacer', () => {
  it('renews at least every 30 s, until the caller has not renewed for one lease', async () => {
    const clock = new VirtualClock();
    const { pacer, renewedAtMs } = pacerAt(clock);
    const beganMs = clock.monotonicMs();
    pacer.kept(ref, 600_000);
    await clock.advanceAsync(700_000);
    const times = [beganMs, ...renewedAtMs];
    const gaps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? 0));
    expect(Math.max(...gaps)).toBeLessThanOrEqual(30_000);
    const last = renewedAtMs.at(-1) ?? 0;
    expect(last - beganMs).toBeLessThan(600_000);
    expect(last - beganMs).toBeGreaterThan(560_000);
    expect(pacer.knows(ref)).toBe(false);
  });

  it('continues if the caller renews, even without the length of the lease', async () => {
    const clock = new VirtualClock();
    const { pacer, renewedAtMs } = pacerAt(clock);
    pacer.kept(ref, 600_000);
    await clock.advanceAsync(400_000);
    pacer.kept(ref, undefined);
    const before = renewedAtMs.length;
    await clock.advanceAsync(400_000);
    expect(renewedAtMs.length).toBeGreaterThan(before + 10);
    expect(pacer.knows(ref)).toBe(true);
    pacer.stop();
  });

  it('renews a copy that an earlier run wrote, for as long as it is registered', async () => {
    const clock = new VirtualClock();
    const { pacer, renewedAtMs } = pacerAt(clock);
    pacer.kept(ref, undefined);
    await clock.advanceAsync(600_000);
    expect(renewedAtMs.length).toBeGreaterThan(20);
    pacer.stop();
  });

  it('forgets what the registry does not know, and reports it', async () => {
    const clock = new VirtualClock();
    const { pacer, lost, renewedAtMs } = pacerAt(clock, [ref]);
    pacer.kept(ref, 600_000);
    await clock.advanceAsync(100_000);
    expect(lost).toEqual([ref]);
    expect(renewedAtMs).toHaveLength(1);
  });
});

it('renews nothing in a former leader', async () => {
  const clock = new VirtualClock();
  const { pacer, renewedAtMs, term } = pacerAt(clock);
  pacer.kept(ref, 600_000);
  term.leads = false;
  await clock.advanceAsync(120_000);
  expect(renewedAtMs).toEqual([]);
});
