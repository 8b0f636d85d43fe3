// A large loss is put to a person, however late it can be judged.

import { expect, it } from 'vitest';
import { MemoryDisk } from './memory-store.ts';
import { setUp } from './one-engine.ts';

const minuteMs = 60_000;

it('after a pause', async () => {
  const { clock, start, snapshot, beat, copies } = setUp();
  const engine = await start();
  snapshot(engine, 10);
  await clock.advanceAsync(minuteMs);
  engine.pause('b');
  snapshot(engine, 3, 'e2');
  for (let minute = 0; minute < 5; minute++) {
    await clock.advanceAsync(minuteMs);
    beat(engine, 'e2');
  }
  engine.resume('b');
  await clock.advanceAsync(minuteMs);
  expect(copies()).toBe(10);
  expect(engine.held()).toHaveLength(7);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('after a person kept the copies for some time', async () => {
  const { clock, start, snapshot, beat, copies } = setUp();
  const engine = await start();
  snapshot(engine, 10);
  await clock.advanceAsync(minuteMs);
  snapshot(engine, 3, 'e2');
  await clock.advanceAsync(10_000);
  const [first, ...rest] = engine.held();
  await engine.keep({ ids: [first!.id] }, clock.nowMs() + 5 * minuteMs);
  await clock.advanceAsync(2 * minuteMs);
  beat(engine, 'e2');
  await engine.approve({ ids: rest.map(({ id }) => id) });
  for (let minute = 0; minute < 10; minute++) {
    await clock.advanceAsync(minuteMs);
    beat(engine, 'e2');
  }
  expect(copies()).toBe(4);
  expect(engine.held()).toMatchObject([{ id: first!.id, decision: 'waiting' }]);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('after the site was silent', async () => {
  const { clock, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 10);
  await clock.advanceAsync(minuteMs);
  snapshot(engine, 3, 'e2');
  await clock.advanceAsync(2 * minuteMs);
  engine.peer('b').setStreamState('silent', 'nothing heard');
  await clock.advanceAsync(5 * minuteMs);
  snapshot(engine, 3, 'e3');
  await clock.advanceAsync(minuteMs);
  expect(copies()).toBe(10);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('after a start long before the site is heard', async () => {
  const disk = new MemoryDisk();
  const { clock, start, snapshot, copies } = setUp(disk);
  const before = await start();
  snapshot(before, 10);
  await clock.advanceAsync(minuteMs);
  const stopped = before.stop(0);
  await clock.advanceAsync(1000);
  await stopped;
  const engine = await start();
  await clock.advanceAsync(5 * minuteMs);
  snapshot(engine, 3, 'e3');
  await clock.advanceAsync(minuteMs);
  expect(copies()).toBe(10);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});
