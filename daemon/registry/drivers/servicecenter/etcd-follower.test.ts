import { describe, expect, it } from 'vitest';
import type { RegistryChange } from '../../driver.ts';
import { Scene } from './source.fixture.ts';

describe('the source that follows the etcd', () => {
  const following = async (): Promise<Scene> => {
    const scene = new Scene(500, 'applications', ['http://127.0.0.1:1']);
    await scene.settle();
    // Halfway between two polls.
    await scene.clock.runUntil(() => scene.finds.includes(500), 12_000);
    await scene.clock.advanceAsync(400);
    return scene;
  };
  const has =
    (service: string) =>
    ({ instances }: RegistryChange): boolean =>
      instances.some(({ serviceId }) => serviceId === service);

  it('reports changes in a row without a pause, before the cache of the registry has them', async () => {
    const scene = await following();
    for (const service of ['s1', 's2', 's3']) {
      expect(
        await scene.delay(scene.change(service, { status: 'DOWN' }), has(service)),
      ).toBeLessThan(0.1);
    }
    await scene.stop();
  });

  it('dates a change by the report, and not by the last poll', async () => {
    const scene = await following();
    const changedMs = scene.clock.nowMs();
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    const { spans } = scene.reports.findLast((report) => has('s1')(report.change))!;
    const { fromMs, toMs } = spans[0]!;
    expect(fromMs).toBeLessThanOrEqual(changedMs);
    expect(toMs).toBeGreaterThanOrEqual(changedMs);
    expect(toMs - fromMs).toBeLessThan(25);
    await scene.stop();
  });

  it('only checks now and then that nothing has changed', async () => {
    const scene = await following();
    scene.finds.length = 0;
    await scene.clock.advanceAsync(56_000);
    expect(scene.finds).toHaveLength(5);
    expect(scene.feed).toBe('etcd');
    await scene.stop();
  });

  it('does not trust the time of a report after polls were missed', async () => {
    const scene = await following();
    scene.stallMs = 5_000;
    await scene.clock.runUntil(() => scene.stallMs === 0, 12_000);
    await scene.clock.advanceAsync(3_500);
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    const { fromMs, toMs } = scene.reports.findLast((report) => has('s1')(report.change))!
      .spans[0]!;
    expect(toMs - fromMs).toBeGreaterThan(5_000);
    await scene.stop();
  });

  it('does not ask again for names that have just changed', async () => {
    const scene = await following();
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    scene.finds.length = 0;
    await scene.clock.advanceAsync(3_000);
    expect(new Set(scene.finds)).toEqual(new Set([500]));
    await scene.stop();
  });

  it('reads a name that was throttled as soon as it may, between two polls', async () => {
    const scene = await following();
    const ids = Array.from({ length: 4_100 }, (_, index) => `i${index}`);
    await scene.delay(scene.change('s1', { ids }), has('s1'));
    await scene.clock.advanceAsync(1);
    const delayMs = await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    expect(delayMs).toBeGreaterThan(20);
    expect(delayMs).toBeLessThan(100);
    await scene.stop();
  });
});
