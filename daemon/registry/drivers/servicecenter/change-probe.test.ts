import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { RegistryChange } from '../../driver.ts';
import { ChangeGauge } from './change-gauge.ts';
import { Scene } from './source.fixture.ts';

it('tries the metrics without failover, until they have answered', async () => {
  const addresses: (string | undefined)[] = [];
  const value = 'service_center_db_backend_event_total{prefix="/cse-sr/inst/files/"} 1';
  const metrics = (address?: string) => {
    addresses.push(address);
    return Promise.resolve({ ok: true as const, value });
  };
  const gauge = new ChangeGauge({ address: 'http://a', metrics }, new VirtualClock());
  expect([await gauge.hasMoved(), await gauge.hasMoved()]).toEqual([true, false]);
  expect(addresses).toEqual(['http://a', undefined]);
});

describe('a registry whose metrics show changes', () => {
  const hasInstances = ({ instances }: RegistryChange): boolean => instances.length > 0;

  /** Returns a quiet registry, just after a check. */
  async function quiet(): Promise<Scene> {
    const scene = new Scene(20, 'applications');
    scene.events = 0;
    await scene.clock.advanceAsync(20_000);
    scene.finds.length = 0;
    await scene.clock.runUntil(() => scene.finds.length > 0, 11_000);
    await scene.clock.advanceAsync(600);
    scene.finds.length = 0;
    return scene;
  }

  it('is rarely asked for all names, and a change is still seen and dated within a probe', async () => {
    const scene = await quiet();
    await scene.clock.advanceAsync(22_000);
    expect(scene.finds).toHaveLength(2);
    expect(scene.feed).toBe('metrics');

    const changedMs = scene.clock.nowMs();
    expect(await scene.delay(scene.change('s7', { status: 'DOWN' }), hasInstances)).toBeLessThan(
      260,
    );
    const { fromMs, toMs } = scene.reports.at(-1)!.spans[0]!;
    expect(fromMs).toBeLessThanOrEqual(changedMs);
    expect(toMs - fromMs).toBeLessThan(260);
    await scene.stop();
  });

  it('shows a change that the metrics have missed at the next check, without a wrong date', async () => {
    const scene = await quiet();
    const changedMs = scene.clock.nowMs();
    const sinceMs = scene.change('s7', { status: 'DOWN' });
    scene.events = 0;
    expect(await scene.delay(sinceMs, hasInstances)).toBeLessThan(10_300);
    expect(scene.reports.at(-1)!.spans[0]!.fromMs).toBeLessThanOrEqual(changedMs);
    await scene.stop();
  });

  it('is polled again when the metrics are gone, and probed when they are back', async () => {
    const scene = await quiet();
    scene.events = undefined;
    await scene.clock.advanceAsync(1_000);
    expect(scene.feed).toBe('polling');
    expect(await scene.delay(scene.change('s7', { status: 'DOWN' }), hasInstances)).toBeLessThan(
      150,
    );
    scene.events = 0;
    await scene.clock.advanceAsync(61_000);
    expect(scene.feed).toBe('metrics');
    await scene.stop();
  });

  it('is read after our own write, which the metrics need not show', async () => {
    const scene = await quiet();
    const isGone = ({ removedInstances }: RegistryChange): boolean => removedInstances.length > 0;
    expect(await scene.delay(await scene.comeAndGo('s7'), isGone)).toBeLessThan(600);
    await scene.stop();
  });
});
