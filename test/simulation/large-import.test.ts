// The log of a large import has decisions about services, not about copies.

import { expect, it } from 'vitest';
import { largeSiteInstances } from '../../daemon/sync/apply/large-imports.ts';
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
