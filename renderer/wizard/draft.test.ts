import { afterEach, expect, it, vi } from 'vitest';
import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import { defineRunes } from '../lib/runes.fixture.ts';

afterEach(() => vi.unstubAllGlobals());

it('writes the proposed name, because another registry would derive another one', async () => {
  defineRunes();
  const { draft } = await import('./draft.svelte.ts');
  const name = { key: 'clusterName', valueJson: '"shanghai"' };
  draft.fill([{ ...name, source: 'derived' } as ConfigEntry]);
  draft.registryAddress = 'http://10.99.0.20:30100';
  expect(draft.changes).toContainEqual(name);
});
