// What must not happen when a clock is set.

import { expect, it } from 'vitest';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { instanceRecord, setUp } from './one-engine.ts';

it('measures no delay with a clock offset from before our clock was set', async () => {
  const clock = new VirtualClock();
  const { start, snapshot, beat } = setUp(undefined, clock);
  const engine = await start();
  snapshot(engine, 2);
  const peer = engine.peer('b');
  const change = async (index: number, originTimeMs: number) => {
    peer.upsert([{ ...instanceRecord(index), originTimeMs }], clock.nowMs());
    peer.advance({ epoch: 'e', revision: 100 + index });
    await clock.advanceAsync(3000);
    return engine.status().peers[0]!.lag;
  };
  expect(await change(3, clock.nowMs())).toMatchObject({ samples: 1 });
  clock.jumpWallClock(600_000);
  // The peer's clock is as before, and its next heartbeat still has the old offset.
  beat(engine);
  const { samples, worstMs } = await change(4, clock.nowMs() - 600_000);
  expect(samples).toBe(1);
  expect(worstMs).toBeLessThan(1000);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('writes a copy although the registry hangs at that moment', async () => {
  const clock = new VirtualClock();
  const { registry, start, snapshot, copies } = setUp(undefined, clock);
  const engine = await start();
  snapshot(engine, 2);
  await clock.advanceAsync(3000);
  // The change seems to be older than this syncer, which therefore looks whether an earlier one has written it.
  clock.jumpWallClock(-600_000);
  registry.manner = 'hanging';
  engine.peer('b').upsert([instanceRecord(3)], clock.nowMs());
  await clock.advanceAsync(3000);
  registry.manner = 'well';
  await clock.advanceAsync(60_000);
  expect(copies()).toBe(3);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});
