// A registry loses its data, and a person at one of its replicas ends the wait for the applications.

import { expect, it } from 'vitest';
import { MemoryDisk } from './memory-store.ts';
import { range, startReading } from './reading-engine.ts';

it('exports what has not come back as absent, at every replica', async () => {
  const listeners = new Set<(key: string, value: string) => void>();
  const given: [string, string][] = [];
  const overrides = {
    putState: (key: string, value: string) => void given.push([key, value]),
    deleteState: () => undefined,
    onChange(listener: (key: string, value: string) => void) {
      listeners.add(listener);
      return () => undefined;
    },
  };
  const here = await startReading(new MemoryDisk(), { overrides });
  const there = await startReading(new MemoryDisk(), { overrides });
  const lose = async ({ read, feed }: typeof here, before: number, after: number) => {
    await read(range(1, before), 1_000);
    feed.failed({ reason: 'unreachable', detail: '', interrupts: true });
    for (let round = 0; round < 2; round += 1) await read(range(1, after), 500);
  };
  expect(await here.engine.stopWaiting()).toBe(false);
  for (const replica of [here, there]) await lose(replica, 10, 3);
  expect(there.engine.condition).toMatchObject({ missing: { instances: 7 } });

  const ended = here.engine.stopWaiting();
  const deliver = () => given.forEach((override) => listeners.forEach((each) => each(...override)));
  deliver();
  for (const { read, engine, proven } of [here, there]) {
    await read(range(1, 3), 500);
    expect([engine.condition.state, engine.status().exportedInstances]).toEqual(['answering', 3]);
    expect(proven()).toEqual([]);
  }
  expect(await ended).toBe(true);

  // A replica that learns of the order late does not take it for the next wait.
  await lose(there, 10, 3);
  deliver();
  await there.read(range(1, 3), 500);
  expect(there.engine.status().exportedInstances).toBe(10);
});

it('does not report success while the driver goes on waiting', async () => {
  const { engine, read, feed, clock } = await startReading(new MemoryDisk());
  await read(range(1, 10), 1_000);
  feed.failed({ reason: 'suspicious-loss', detail: '', interrupts: false });
  await Promise.all([
    expect(engine.stopWaiting()).rejects.toMatchObject({ code: 'registry.still-waiting' }),
    clock.advanceAsync(10_000),
  ]);
});
