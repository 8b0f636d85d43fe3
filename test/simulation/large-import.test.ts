// A large import is queued in portions, and its log has decisions about services, not about copies.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { largeSiteInstances } from '../../daemon/sync/apply/large-imports.ts';
import { WriteQueue } from '../../daemon/sync/apply/write-queue.ts';
import { MemoryDisk } from './memory-store.ts';
import { instanceRecord, setUp } from './one-engine.ts';

it('records a large import by service with all its copies counted, and later changes by copy', async () => {
  const disk = new MemoryDisk();
  const { clock, start, snapshot, beat, copies } = setUp(disk);
  const engine = await start();
  snapshot(engine, largeSiteInstances);
  for (let second = 0; second < 120 && copies() < largeSiteInstances; second += 1) {
    beat(engine);
    await clock.advanceAsync(1_000);
  }
  engine
    .peer('b')
    .upsert([{ ...instanceRecord(largeSiteInstances), revision: 101 }], clock.nowMs());
  await clock.advanceAsync(2_000);

  const entries = Object.groupBy(disk.audit, ({ action }) => action);
  expect(entries.created).toHaveLength(1);
  expect(entries.imported!.length).toBeLessThan(100);
  expect(disk.mappings.size).toBe(largeSiteInstances + 1);
  const changes = engine.incidents.find(({ kind }) => kind === 'changes');
  expect(changes?.counters.added?.count).toBe(largeSiteInstances + 1);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});

describe('an import that is larger than a portion', () => {
  const size = 7_000;

  async function importing(prepare?: (world: ReturnType<typeof setUp>) => void) {
    const world = setUp();
    prepare?.(world);
    const { clock, registry, start, snapshot, beat } = world;
    const engine = await start();
    onTestFinished(async () => {
      void engine.stop(0);
      await clock.advanceAsync(1_000);
    });
    registry.callsPerSecond = 100;
    snapshot(engine, size);
    const pass = async (seconds: number): Promise<void> => {
      for (let second = 0; second < seconds; second += 1) {
        beat(engine);
        await clock.advanceAsync(1_000);
      }
    };
    const open = (): number => engine.status().queue.waiting + engine.status().queue.inFlight;
    return { ...world, engine, pass, open };
  }

  it('queues a part of its writes, and shows them all as waiting', async () => {
    const put = vi.spyOn(WriteQueue.prototype, 'put');
    onTestFinished(() => put.mockRestore());
    const { engine, registry, pass, open, copies } = await importing();
    await pass(12);
    expect(new Set(put.mock.calls.map(([{ key }]) => key)).size).toBeLessThan(size - 500);
    const { inFlight, etaMs, backlogMs } = engine.status().queue;
    expect(Math.abs(open() + copies() - size)).toBeLessThanOrEqual(inFlight);
    expect(engine.peer('b').report()?.backlogWrites).toBe(open());
    expect(backlogMs).toBeGreaterThan(11_000);
    expect(etaMs! / (10 * open())).toBeCloseTo(1, 0);

    registry.callsPerSecond = Infinity;
    await pass(10);
    expect([copies(), open()]).toEqual([size, 0]);
  });

  it('has nothing waiting during a pause, and ends after it', async () => {
    const { engine, registry, pass, open, copies } = await importing();
    await pass(1);
    engine.pause('b');
    await pass(2);
    expect([copies() < 200, open()]).toEqual([true, 0]);

    registry.callsPerSecond = Infinity;
    engine.resume('b');
    await pass(10);
    expect([copies(), open()]).toEqual([size, 0]);
  });

  it('writes no instance that has left before its turn', async () => {
    const { engine, clock, registry, pass, open, copies } = await importing();
    await pass(1);
    const removals = Array.from({ length: 1_000 }, (_, index) => {
      const { kind, key } = instanceRecord(size - 1 - index);
      return { kind, key, revision: 101 + index, originTimeMs: 1, proof: 'tombstone' as const };
    });
    engine.peer('b').remove(removals, clock.nowMs());
    await pass(1);
    expect(open()).toBeLessThan(size - 1_000);

    registry.callsPerSecond = Infinity;
    await pass(10);
    expect([copies(), open()]).toEqual([size - 1_000, 0]);
  });

  it('is not held up by more than a portion of writes that keep failing', async () => {
    const failing = 5_500;
    const failure = { code: 'server-error', retry: true, detail: 'no' } as const;
    const { registry, pass, open, copies } = await importing(({ driverExtras, driver }) => {
      driverExtras.putInstance = (key, copy, signal) =>
        Number(copy.properties['syncer-origin-instance']?.replace('instance-', '')) < failing
          ? Promise.resolve({ ok: false, failure })
          : driver().putInstance(key, copy, signal);
    });
    registry.callsPerSecond = Infinity;
    await pass(5);
    expect([copies(), open()]).toEqual([size - failing, failing]);
  });
});
