// A registry answers reads, and refuses or ignores writes. Nothing may say that consumers have the change.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { done, failedBy } from '../../daemon/registry/write-failure.ts';
import { instanceRecord, setUp } from './one-engine.ts';

const count = 30;

async function withCopies() {
  const site = setUp();
  const engine = await site.start();
  onTestFinished(async () => {
    void engine.stop(0);
    await site.clock.advanceAsync(1_000);
  });
  const read = vi.spyOn(site.driver(), 'readInstance');
  site.snapshot(engine, count);
  await site.clock.advanceAsync(10_000);
  return { ...site, engine, read };
}

const refused = (status: number) =>
  failedBy({ kind: 'refused', status, code: '', message: 'no' }, 'write');

describe.for([
  ['invalid', refused(400)],
  ['server-error', refused(500)],
  ['ignored', done],
] as const)('writes that end as %s', ([code, answer]) => {
  it('are shown without a break, and tried again', async () => {
    const { clock, engine, driver, copies } = await withCopies();
    const put = vi.spyOn(driver(), 'putInstance').mockResolvedValue(answer);
    const records = [instanceRecord(0, { status: 'DOWN' }), instanceRecord(count)];
    engine.peer('b').upsert(records, clock.nowMs());
    for (let round = 0; round < 5; round += 1) {
      await clock.advanceAsync(12_000);
      expect(engine.status().refusedWrites).toMatchObject([{ count: 2, code }]);
      expect([...engine.differences('b')].map(({ kind }) => kind)).toEqual(['refused', 'refused']);
    }

    put.mockRestore();
    await clock.advanceAsync(40_000);
    expect(copies()).toBe(count + 1);
    expect([...engine.differences('b')]).toEqual([]);
    expect(engine.status().refusedWrites).toEqual([]);
  });

  it('keep a withdrawal from ending', async () => {
    const { clock, engine, driver, copies } = await withCopies();
    const remove = vi.spyOn(driver(), 'removeInstance').mockResolvedValue(answer);
    engine.close(undefined);
    for (let second = 0; second < 15; second += 1) {
      await clock.advanceAsync(1_000);
      expect(engine.closing(undefined)).toMatchObject([{ copies: count }]);
    }
    expect(engine.status().refusedWrites).toMatchObject([{ count, code }]);

    remove.mockRestore();
    await clock.advanceAsync(60_000);
    expect(copies()).toBe(0);
    expect(engine.closing(undefined)).toEqual([]);
  });
});

it('a registry that works gets no read for a write', async () => {
  const { clock, engine, copies, read } = await withCopies();
  engine.close(undefined);
  await clock.advanceAsync(60_000);
  expect(copies()).toBe(0);
  expect(read).not.toHaveBeenCalled();
});
