import { describe, expect, it } from 'vitest';
import type { RegistryChange } from '../../driver.ts';
import { Scene } from './source.fixture.ts';

describe('the source of a large registry', () => {
  const isOf = (service: string) => (change: RegistryChange) =>
    change.instances.some(({ serviceId }) => serviceId === service);

  it('asks for few names at first, and then for as many as fit into an answer', async () => {
    const scene = new Scene(200);
    for (const service of scene.instances.keys()) {
      scene.change(service, { ids: Array.from({ length: 100 }, (_, at) => `${service}-${at}`) });
    }
    await scene.clock.advanceAsync(1_000);
    expect(scene.finds.slice(0, 4)).toEqual([20, 40, 40, 40]);
    await scene.stop();
  });

  it('notices repeated changes at once, and all others within a poll', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    expect(scene.intervalMs).toBeGreaterThan(200);

    const first = await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf('s7'));
    expect(first).toBeLessThan(scene.intervalMs + 100);
    for (let again = 0; again < 5; again += 1) {
      await scene.clock.advanceAsync(90 + again * 13);
      const status = again % 2 === 0 ? 'UP' : 'DOWN';
      const delayMs = await scene.delay(scene.change('s7', { status }), isOf('s7'));
      // Either a read of hot names, every 20 ms, or the find of a poll in progress.
      expect(delayMs).toBeLessThan(65);
    }
    await scene.stop();
  });

  it.each([
    ['copies', false],
    ['applications', true],
  ] as const)('reads a name early after new instances of %s: %s', async (by, isHot) => {
    const scene = new Scene(1_200, by);
    scene.change('s7', { ids: [] });
    await scene.settle();
    await scene.delay(scene.change('s7', { ids: ['new'] }), isOf('s7'));
    await scene.clock.advanceAsync(1_000);
    expect(scene.finds.includes(1)).toBe(isHot);
    await scene.stop();
  });

  it('lists the services only every three seconds while we create one after the other', async () => {
    const scene = new Scene(50);
    await scene.settle();
    scene.lists = 0;
    for (let count = 0; count < 40; count += 1) {
      await scene.createService();
      await scene.clock.advanceAsync(100);
    }
    expect(scene.lists).toBe(1);
    await scene.clock.advanceAsync(600);
    expect(scene.lists).toBeGreaterThan(1);
    await scene.stop();
  });

  it('reads names that changed recently before each poll', async () => {
    const scene = new Scene(500, 'applications');
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.settle();
    scene.change('s7', { status: 'UP' });
    await scene.clock.advanceAsync(1_000);
    expect(scene.finds.slice(-6).join(' ')).toMatch(/^(1 500 1 500 1 500|500 1 500 1 500 1)$/);
    await scene.stop();
  });

  it('notices changes of other services soon while applications change something', async () => {
    const scene = new Scene(1_200, 'applications');
    await scene.settle();
    await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf('s7'));
    // The poll in progress still sets the interval.
    await scene.clock.advanceAsync(100);
    for (let other = 100; other < 1_200; other += 130) {
      const service = `s${other}`;
      const delayMs = await scene.delay(scene.change(service, { status: 'DOWN' }), isOf(service));
      // A poll takes 42 ms, and the pause takes half of that.
      expect(delayMs).toBeLessThan(120);
      await scene.clock.advanceAsync(other);
    }
    await scene.clock.advanceAsync(15_000);
    expect(scene.intervalMs).toBeGreaterThan(200);
    await scene.stop();
  });

  describe('with large services that change all the time', () => {
    const large = Array.from({ length: 100 }, (_, index) => `s${index}`);
    const ids = Array.from({ length: 100 }, (_, index) => `i${index}`);

    async function churn(scene: Scene, forMs: number): Promise<void> {
      for (let atMs = 0; atMs < forMs; atMs += 100) {
        for (const name of large) scene.change(name, { ids });
        await scene.clock.advanceAsync(100);
      }
    }

    it('limits how much it reads of them, but reads each within five seconds, and notices others at once', async () => {
      const scene = new Scene();
      await scene.settle();
      await churn(scene, 10_000);
      scene.answered = 0;
      scene.reports.length = 0;
      await churn(scene, 20_000);
      // Without a budget, each of about a hundred polls would read 10,000 instances.
      expect(scene.answered).toBeLessThan(80_000);
      const lastMs = scene.clock.monotonicMs();
      for (const name of large) {
        const reportedMs = scene.reports
          .filter(({ change }) => change.instances.some(({ serviceId }) => serviceId === name))
          .map(({ atMs }) => atMs);
        const gaps = [...reportedMs, lastMs].map(
          (atMs, index) => atMs - (reportedMs[index - 1] ?? atMs),
        );
        expect(Math.max(...gaps)).toBeLessThan(6_000);
      }
      const isQuiet = (change: RegistryChange): boolean =>
        change.instances.some(({ serviceId }) => serviceId === 's490');
      const delayMs = await scene.delay(scene.change('s490', { status: 'DOWN' }), isQuiet);
      expect(delayMs).toBeLessThan(scene.intervalMs * 1.5);
      await scene.stop();
    });

    it('reports no removal if the rest of the registry is lost meanwhile', async () => {
      const scene = new Scene();
      await scene.settle();
      await churn(scene, 10_000);
      for (const name of scene.instances.keys()) scene.change(name, { ids: [] });
      await scene.clock.advanceAsync(20_000);
      expect(scene.reports.flatMap(({ change }) => change.removedInstances)).toEqual([]);
      await scene.stop();
    });
  });

  it('notices the loss of a copy that somebody removed before any read contained it', async () => {
    const scene = new Scene();
    await scene.settle();
    const isGone = ({ removedInstances }: RegistryChange): boolean =>
      removedInstances.some(({ instanceId }) => instanceId === 'copy');
    for (let time = 0; time < 3; time++) {
      const delayMs = await scene.delay(await scene.comeAndGo('s7'), isGone);
      expect(delayMs).toBeLessThan(scene.intervalMs * 1.5);
    }
    await scene.stop();
  });

  it('reads rarely while nobody waits, and at once when somebody does', async () => {
    const scene = new Scene();
    await scene.settle();
    scene.awaited(false);
    await scene.clock.advanceAsync(60_000);
    scene.calls.length = 0;
    await scene.clock.advanceAsync(120_000);
    expect(scene.calls.length).toBe(15);
    scene.awaited(true);
    const isOf = (change: RegistryChange): boolean => change.instances.length > 0;
    const delayMs = await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf);
    expect(delayMs).toBeLessThan(100);
    await scene.stop();
  });

  it('lists the services of a small registry with only some of its polls', async () => {
    const scene = new Scene(10);
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.clock.advanceAsync(1_000);
    scene.lists = 0;
    await scene.clock.advanceAsync(10_000);
    expect(scene.intervalMs).toBeLessThan(50);
    expect(scene.lists).toBeGreaterThan(40);
    expect(scene.lists).toBeLessThanOrEqual(50);
    await scene.stop();
  });

  it('notices that the server was updated, even if it was never seen away', async () => {
    const scene = new Scene(5);
    await scene.settle();
    expect(scene.foundVersion).toBe('1');
    scene.version = '2';
    scene.interrupt();
    await scene.settle();
    expect(scene.foundVersion).toBe('2');
    await scene.stop();
  });

  it('reads only in polls again when nothing changes', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.clock.advanceAsync(5_000);
    expect(scene.finds).toContain(1);
    await scene.clock.advanceAsync(30_000);
    scene.finds.length = 0;
    await scene.clock.advanceAsync(3_000);
    expect(scene.finds.length).toBeGreaterThan(0);
    expect(scene.finds).not.toContain(1);
    await scene.stop();
  });

  it('reports a removal early if the totals show that nothing else is missing', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.clock.advanceAsync(1_000);
    const isGone = ({ removedInstances }: RegistryChange): boolean => removedInstances.length > 0;
    for (let again = 0; again < 5; again += 1) {
      await scene.clock.advanceAsync(80 + again * 17);
      const delayMs = await scene.delay(scene.change('s7', { ids: [] }), isGone);
      // A poll in progress reports it at its end.
      expect(delayMs).toBeLessThan(75);
      await scene.clock.advanceAsync(80);
      scene.change('s7', { ids: ['i7'] });
    }
    // The totals are not needed for removals that a poll decides anyway.
    expect(scene.totalsAsked).toBeGreaterThan(0);
    await scene.stop();
  });

  it.each([
    ['a read of hot names', 'copies'],
    ['a burst of changes', 'applications'],
  ] as const)('reports no removal after %s if the registry has lost everything', async (_, by) => {
    const scene = new Scene(500, by);
    await scene.settle();
    for (const name of ['s1', 's2', 's3']) scene.change(name, { status: 'DOWN' });
    await scene.clock.advanceAsync(1_000);
    for (const name of scene.instances.keys()) scene.change(name, { ids: [] });
    await scene.clock.advanceAsync(30_000);
    expect(scene.reports.flatMap(({ change }) => change.removedInstances)).toEqual([]);
    await scene.stop();
  });
});
