// What a run notes about its registry, so that the next one can prove which instances left in between.

import { expect, it } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import { recallRegistry } from '../../daemon/sync/registry-memory.ts';
import { MemoryDisk } from './memory-store.ts';
import { instanceRecord, service, setUp } from './one-engine.ts';

it('notes the newest registrations every few seconds in case of a crash, and at a stop', async () => {
  const disk = new MemoryDisk();
  const { clock, registry, start } = setUp(disk);
  const engine = await start();
  const serviceId = registry.putService(service);
  const register = (index: number): void => {
    registry.register(serviceId, { ...decodeInstance(instanceRecord(index).payload), serviceId });
  };
  const noted = () => recallRegistry(disk.state, 0, []).witnesses;

  register(1);
  await clock.advanceAsync(5_500);
  expect(noted()).toEqual([expect.stringContaining('instance-1')]);

  register(2);
  await clock.advanceAsync(500);
  expect(noted()).toHaveLength(1);
  void engine.stop(0);
  await clock.advanceAsync(500);
  expect(noted()).toContainEqual(expect.stringContaining('instance-2'));
});
