// A registry keeps a copy that should go. Consumers still get it, so nothing may say that it is gone.

import { expect, it, onTestFinished, vi } from 'vitest';
import { failedAs } from '../../daemon/registry/write-failure.ts';
import { instanceRecord, setUp } from './one-engine.ts';

async function withOneCopy() {
  const site = setUp();
  const { clock } = site;
  const engine = await site.start();
  onTestFinished(async () => {
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  });
  site.snapshot(engine, 1);
  await clock.advanceAsync(3_000);
  const deregister = async (): Promise<void> => {
    const { kind, key } = instanceRecord(0);
    const removal = { kind, key, revision: 101, proof: 'tombstone', originTimeMs: 1 } as const;
    engine.peer('b').remove([removal], clock.nowMs());
    engine.peer('b').advance({ epoch: 'e', revision: 101 });
    await clock.advanceAsync(40_000);
  };
  return { ...site, engine, deregister };
}

it.for(['invalid', 'conflict', 'too-large', 'rights'] as const)(
  'a removal that fails as %s is shown, counted and tried again',
  async (code) => {
    const { clock, engine, driver, copies, deregister } = await withOneCopy();
    const remove = vi.spyOn(driver(), 'removeInstance').mockResolvedValue(failedAs(code, 'no'));
    await deregister();
    expect(engine.status().refusedWrites).toMatchObject([{ cluster: 'b', count: 1, code }]);
    expect([...engine.differences('b')]).toMatchObject([
      { kind: 'refused', reason: { key: `reason.failed-${code}` } },
    ]);
    expect([...engine.instances({})]).toMatchObject([{ hasLeft: true }]);
    expect(engine.closing(undefined)).toMatchObject([{ copies: 1 }]);

    remove.mockRestore();
    await clock.advanceAsync(40_000);
    expect(copies()).toBe(0);
    expect(engine.status().refusedWrites).toEqual([]);
  },
);

it('an instance that is not ours is left alone after one attempt', async () => {
  const { driver, deregister } = await withOneCopy();
  const remove = vi.spyOn(driver(), 'removeInstance').mockResolvedValue(failedAs('not-ours', ''));
  await deregister();
  expect(remove).toHaveBeenCalledTimes(1);
});

it('a copy that a renewal has wrongly reported as missing is still removed', async () => {
  const { clock, driver, copies, deregister } = await withOneCopy();
  vi.spyOn(driver(), 'putInstance').mockResolvedValue(failedAs('invalid', 'no'));
  const renew = vi
    .spyOn(driver(), 'renew')
    .mockImplementation((missing) => Promise.resolve({ ok: true, value: { missing } }));
  while (renew.mock.calls.length === 0) await clock.advanceAsync(5_000);
  expect(copies()).toBe(1);
  await deregister();
  expect(copies()).toBe(0);
});

it.for(['rights', 'invalid', 'server-error', 'unreachable'] as const)(
  'renewals that fail as %s are shown until one succeeds',
  async (code) => {
    const { clock, engine, driver } = await withOneCopy();
    const renew = vi.spyOn(driver(), 'renew').mockResolvedValue(failedAs(code, 'no'));
    // After a sleep, all leases are renewed.
    clock.jumpWallClock(60_000);
    await clock.advanceAsync(15_000);
    expect(engine.status().leases.failing).toMatchObject({
      count: 1,
      reason: { key: `reason.failed-${code}` },
    });
    renew.mockRestore();
    await clock.advanceAsync(5_000);
    expect(engine.status().leases.failing).toBeUndefined();
  },
);
