import { afterEach, expect, it, vi } from 'vitest';
import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { defineRunes } from '../lib/runes.fixture.ts';

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('has nothing applied before the daemon has said which copies that removes', async () => {
  vi.useFakeTimers();
  defineRunes();
  const { draftsOf } = await import('./drafts.svelte.ts');
  const losses = [{ service: 'orders', cluster: 'shanghai', count: 18 }];
  const validateConfig = vi
    .fn()
    .mockRejectedValueOnce(new Error('no answer'))
    .mockResolvedValue({ problems: [], restartKeys: [], losses });
  const drafts = draftsOf({ validateConfig } as unknown as DaemonClient);
  const entry = { key: 'rules.absence', valueJson: '"keep"' } as ConfigEntry;
  drafts.write(entry, 'drop');
  await vi.advanceTimersByTimeAsync(500);
  expect(drafts).toMatchObject({ checking: true, error: new Error('no answer'), losses: [] });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(drafts).toMatchObject({ checking: false, error: undefined, losses });
});

it('forgets with the changes that they could not be checked', async () => {
  vi.useFakeTimers();
  defineRunes();
  const { draftsOf } = await import('./drafts.svelte.ts');
  const validateConfig = vi.fn().mockRejectedValue(new Error('no answer'));
  const drafts = draftsOf({ validateConfig } as unknown as DaemonClient);
  drafts.write({ key: 'guard.count', valueJson: '50' } as ConfigEntry, '80');
  await vi.advanceTimersByTimeAsync(500);
  drafts.discard();
  expect(drafts).toMatchObject({ checking: false, error: undefined });
  expect(vi.getTimerCount()).toBe(0);
});
