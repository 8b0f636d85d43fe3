import { expect, it } from 'vitest';
import { instanceRecord, setUp } from './one-engine.ts';

it('restores a copy each time that somebody deletes it, and reports tampering, not a delay', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 0);
  engine.peer('b').upsert([{ ...instanceRecord(0), originTimeMs: clock.nowMs() }], clock.nowMs());
  await clock.advanceAsync(1_000);
  for (let time = 0; time < 10; time += 1) {
    for (const [serviceId, { instances }] of registry.services) {
      for (const instanceId of instances.keys()) registry.unregister(serviceId, instanceId);
    }
    expect(copies()).toBe(0);
    await clock.advanceAsync(2_000);
    expect(copies()).toBe(1);
  }
  const { contested, peers } = engine.status();
  expect(contested).toMatchObject({ copies: 1, times: 10 });
  expect(peers[0]?.lag).toMatchObject({ samples: 1 });
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
