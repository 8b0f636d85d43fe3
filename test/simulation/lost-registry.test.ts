// A registry that keeps its content in memory restarts. Copies that no site exports now have to come back, too.

import { expect, it } from 'vitest';
import { decodeInstance } from '../../daemon/model/record-codec.ts';
import { instanceRecord, service, setUp } from './one-engine.ts';

it('gets back the copies of a site that has been silent since the syncer started', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const first = await start();
  snapshot(first, 3);
  await clock.advanceAsync(3000);
  void first.stop(0);
  await clock.advanceAsync(1000);
  const second = await start();
  registry.restart(false);
  await clock.advanceAsync(15_000);
  expect(copies()).toBe(3);
  // The site returns, and one of its instances has left.
  snapshot(second, 2, 'e2');
  await clock.advanceAsync(60_000);
  expect(copies()).toBe(2);
  void second.stop(0);
  await clock.advanceAsync(1000);
});

it('gets back the copies about which a person has to decide, or has decided', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const engine = await start();
  // Their leases are renewed in several calls.
  snapshot(engine, 120);
  await clock.advanceAsync(3000);
  snapshot(engine, 2, 'e2');
  await clock.advanceAsync(5000);
  const kept = engine.held().at(-1);
  await engine.keep({ ids: [kept!.id] }, undefined);
  registry.restart(false);
  // It takes a minute to write them all.
  registry.latencyMs = 15_000;
  await clock.advanceAsync(60_000);
  registry.latencyMs = 1;
  await clock.advanceAsync(60_000);
  expect(copies()).toBe(120);
  await clock.advanceAsync(120_000);
  expect(copies()).toBe(120);
  expect(engine.held().map(({ decision }) => decision)).toContain('keep');
  expect(await engine.approve({ cluster: 'b' })).toBe(117);
  await clock.advanceAsync(5000);
  expect(copies()).toBe(3);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('gets back the copies of a paused site as they were, and no change of theirs', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 3);
  await clock.advanceAsync(3000);
  engine.pause('b');
  snapshot(engine, 5, 'e2');
  registry.restart(false);
  await clock.advanceAsync(60_000);
  expect(copies()).toBe(3);
  engine.resume('b');
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(5);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('keeps a native whose service a write has found gone, because its return is no change', async () => {
  const { clock, registry, start, snapshot, copies } = setUp();
  const native = decodeInstance(instanceRecord(9).payload);
  const register = () => registry.register(registry.putService(service), native);
  register();
  const engine = await start();
  snapshot(engine, 1);
  await clock.advanceAsync(3000);
  registry.restart(false);
  await clock.advanceAsync(5000);
  expect(copies()).toBe(1);
  register();
  await clock.advanceAsync(60_000);
  expect([engine.status().nativeInstances, engine.exportSource.size]).toEqual([1, 2]);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});
