// Instances restart with new addresses faster than the registry here takes writes.

import { expect, it } from 'vitest';
import { backlogConditions } from '../../daemon/monitor/health/sync-conditions.ts';
import { readInstanceStamp } from '../../daemon/model/stamp.ts';
import { instanceRecord, setUp } from './one-engine.ts';

const running = 100;
const restartsPerSecond = 5;

it('removes dead copies oldest first within a bounded time, and reports the backlog', async () => {
  const { clock, registry, start, snapshot, beat, copies } = setUp();
  const engine = await start();
  const peer = engine.peer('b');
  snapshot(engine, running);
  await clock.advanceAsync(5_000);
  registry.callsPerSecond = 6;
  const listed = (): readonly number[] =>
    [...registry.services.values()].flatMap(({ instances }) =>
      [...instances.values()].map(({ instance }) =>
        Number(readInstanceStamp(instance.properties)?.originInstance.replace('instance-', '')),
      ),
    );
  const restart = (index: number): void => {
    const { kind, key } = instanceRecord(index);
    const revision = 1_000 + 2 * index;
    const endpoints = [`rest://10.1.0.1:${1 + index}`];
    peer.upsert([{ ...instanceRecord(running + index, { endpoints }), revision }], clock.nowMs());
    const removal = { kind, key, revision: revision + 1, originTimeMs: 1 };
    peer.remove([{ ...removal, proof: 'tombstone' }], clock.nowMs());
  };

  let left = 0;
  const worst = { deadSeconds: 0, copies: 0, providers: Infinity };
  for (let second = 0; second < 120; second += 1) {
    for (let count = 0; count < restartsPerSecond; count += 1) restart(left++);
    beat(engine);
    await clock.advanceAsync(1_000);
    const oldest = Math.min(left, ...listed());
    worst.deadSeconds = Math.max(worst.deadSeconds, (left - oldest) / restartsPerSecond);
    worst.copies = Math.max(worst.copies, copies());
    worst.providers = Math.min(worst.providers, listed().filter((index) => index >= left).length);
  }
  // Removing the first hundred copies alone takes the registry half a minute.
  expect(worst.deadSeconds).toBeLessThan(45);
  expect(worst.copies).toBeLessThan(running + 2 * restartsPerSecond);
  // New instances are not starved either.
  expect(worst.providers).toBeGreaterThan(0);

  const conditions = () =>
    backlogConditions(engine.status().queue, [
      { cluster: 'a', state: 'connected', report: peer.report() },
    ]).map(({ code }) => code);
  expect(peer.report()?.backlogMs).toBeGreaterThan(10_000);
  expect(conditions()).toEqual(['queue-backlog', 'backlog-there']);

  await clock.advanceAsync(60_000);
  expect([copies(), Math.min(...listed()), conditions()]).toEqual([running, left, []]);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
