import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { systemClock } from '../support/clock.ts';
import { silentLogger } from '../support/logger.ts';
import { systemRandom } from '../support/random.ts';
import { describeHeldContract, sampleHeld } from './held-contract.fixture.ts';
import { openHeldList } from './held-list.ts';
import type { Store } from './ports.ts';
import { openSqliteStore } from './sqlite/store.ts';

const parts = { clock: systemClock, random: systemRandom, logger: silentLogger };

describeHeldContract('SQLite', async () => {
  const directory = mkdtempSync(path.join(os.tmpdir(), 'syncer-held-'));
  let store: Store | undefined;
  return {
    async open() {
      await store?.close();
      store = await openSqliteStore({ directory }, parts);
      return openHeldList(store);
    },
    async end() {
      await store?.close();
      rmSync(directory, { recursive: true });
    },
  };
});

it('refuses a decision that cannot be stored', async () => {
  const kept = new Map([[sampleHeld(1).id, sampleHeld(1)]]);
  const list = await openHeldList({
    loadHeld: () => Promise.resolve([...kept.values()]),
    putHeld: (held) => void kept.set(held.id, held),
    deleteHeld: (id) => void kept.delete(id),
    flush: () => Promise.reject(new Error('the disk is full')),
  });
  const decision = { ...sampleHeld(1), decision: 'approved' } as const;
  await expect(list.decide([decision])).rejects.toThrow('the disk is full');
  expect([...list.all.values()]).toEqual([sampleHeld(1)]);
  // The pending write is the held removal, not the refused decision.
  expect([...kept.values()]).toEqual([sampleHeld(1)]);
});
