import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { followDismissal } from './dismissal.ts';

it('sets no timer until the pool dismisses this syncer, and then stops it for good', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'dismissal-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const clock = new VirtualClock();
  const after = vi.spyOn(clock, 'after');
  const requestExit = vi.fn();
  const onChange = vi.fn((_listener: () => void) => () => undefined);
  const pool = { expulsion: undefined as object | undefined, onChange };
  const config = { mode: 'cluster', dataDir };
  const context = { config, clock, logger: silentLogger, onStop: vi.fn(), requestExit };
  const leaveSite = vi.fn();
  followDismissal(context as never, pool as never, {} as never, { leaveSite });
  const [changed] = onChange.mock.calls[0]!;

  changed();
  expect(after).not.toHaveBeenCalled();

  pool.expulsion = { dismissal: 'replica', by: 'one', atMs: 1 };
  changed();
  changed();
  await clock.advanceAsync(5_000);
  expect(leaveSite).toHaveBeenCalledOnce();
  expect(requestExit.mock.calls).toEqual([['dismissed']]);
  expect(readdirSync(dataDir)).toHaveLength(1);
});
