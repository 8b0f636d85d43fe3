// A registry accepts an update, and keeps what it had. No reading reports that, because nothing has changed.

import { expect, it, vi } from 'vitest';
import { instanceRecord, setUp } from './one-engine.ts';

it('an update that the registry has lost is written again', async () => {
  const { clock, registry, driver, start, snapshot } = setUp();
  const engine = await start();
  snapshot(engine, 1);
  await clock.advanceAsync(3_000);
  const put = vi.spyOn(driver(), 'putInstance');
  put.mockResolvedValueOnce({ ok: true, value: undefined });
  const statuses = () =>
    [...registry.services.values()].flatMap(({ instances }) =>
      [...instances.values()].map(({ instance }) => instance.status),
    );

  engine.peer('b').upsert([instanceRecord(0, { status: 'DOWN' })], clock.nowMs());
  await clock.advanceAsync(1_000);
  expect(statuses()).toEqual(['UP']);
  await clock.advanceAsync(60_000);
  expect(statuses()).toEqual(['DOWN']);
  expect(put).toHaveBeenCalledTimes(2);
  void engine.stop(0);
  await clock.advanceAsync(1_000);
});
