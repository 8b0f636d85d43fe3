// A registry returns to a backup while its syncer is down. Only what the stored continuity markers cover has provably left.

import { expect, it } from 'vitest';
import { MemoryDisk } from './memory-store.ts';
import { ownersWaitMs, range, startReading } from './reading-engine.ts';

async function killedAfterNewInstances(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const { read } = await startReading(disk);
  await read(range(1, 10), 6_000);
  await read(range(1, 70), 1_000);
  return disk;
}

it('takes what was exported after the last continuity markers for absent, not for seen leaving', async () => {
  const { engine, read, proven } = await startReading(await killedAfterNewInstances());
  await read(range(2, 10), ownersWaitMs);
  expect(engine.exportSource.size).toBe(10);
  expect(proven()).toEqual(['i/s/1']);
});

it('proves nothing after a change of the leader', async () => {
  const election = { isLeader: true, epoch: 2, onChange: () => () => undefined } as const;
  const { engine, read, proven } = await startReading(await killedAfterNewInstances(), {
    election,
  });
  await read(range(2, 10), ownersWaitMs);
  expect([engine.exportSource.size, proven()]).toEqual([10, []]);
});

it('stores the continuity markers when it stops, so that an update of the syncer costs no proof', async () => {
  const disk = new MemoryDisk();
  const first = await startReading(disk);
  await first.read(range(1, 10), 1_000);
  await first.stop();
  const { read, proven } = await startReading(disk);
  await read(range(3, 10), 1_000);
  expect(proven()).toEqual(['i/s/1', 'i/s/2']);
});
