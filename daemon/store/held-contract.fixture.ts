// The tests for every list of held removals, whether in the store of a single syncer or in the etcd
// of a cluster.

import { describe, expect, it } from 'vitest';
import { because } from '../model/reason.ts';
import type { HeldList, HeldRemoval } from './ports.ts';

/** Returns a waiting removal with ids made from a number. */
export function sampleHeld(number: number, heldSinceMs = 1_700_000_000_000): HeldRemoval {
  return {
    id: `copy/${number}`,
    cluster: number % 2 === 0 ? 'west' : 'east',
    originServiceId: 'origin-service',
    originInstanceId: `origin-${number}`,
    heldSinceMs,
    reason: because('absent', { cluster: 'west' }),
    decision: 'waiting',
  };
}

/** Keeps a list until `end`. */
export interface HeldFixture {
  /** Opens the list there as one that may hold removals. Ends the one that was opened before. */
  readonly open: () => Promise<HeldList>;
  readonly end: () => Promise<void>;
}

const listed = ({ all }: HeldList): readonly HeldRemoval[] =>
  [...all.values()].sort((one, other) => (one.id < other.id ? -1 : 1));

/** Declares the tests of the interface for one implementation. */
export function describeHeldContract(
  name: string,
  createFixture: () => Promise<HeldFixture>,
): void {
  describe(`${name} keeps the contract of held removals`, () => {
    it('still has its removals and decisions after reopening', async () => {
      const { open, end } = await createFixture();
      const list = await open();
      for (let number = 0; number < 300; number += 1) list.put(sampleHeld(number));
      const approved = { ...sampleHeld(1), decision: 'approved' } as const;
      const kept = { ...sampleHeld(2), decision: 'keep', keepUntilMs: 1_800_000_000_000 } as const;
      expect(await list.decide([approved, kept])).toEqual([approved, kept]);
      list.delete(sampleHeld(0).id);
      // Decided after all other writes, and so stored after them.
      const last = { ...sampleHeld(299), decision: 'keep' } as const;
      expect(await list.decide([last])).toEqual([last]);
      const before = listed(list);
      expect(before).toHaveLength(299);
      const again = await open();
      expect(listed(again)).toEqual(before);
      expect(again.all.get(approved.id)).toEqual(approved);
      expect(again.all.get(kept.id)).toEqual(kept);
      await end();
    });

    it('applies a decision only to the removal that it was made for', async () => {
      const { open, end } = await createFixture();
      const list = await open();
      list.put(sampleHeld(1));
      const late = { ...sampleHeld(1), decision: 'approved' } as const;
      // Its origin exports it again, and then misses it again.
      list.delete(late.id);
      expect(await list.decide([late])).toEqual([]);
      const other = sampleHeld(1, 1_700_000_100_000);
      list.put(other);
      expect(await list.decide([late, { ...sampleHeld(7), decision: 'keep' }])).toEqual([]);
      expect(listed(list)).toEqual([other]);
      expect(listed(await open())).toEqual([other]);
      await end();
    });

    it('lets people change their decision', async () => {
      const { open, end } = await createFixture();
      const list = await open();
      list.put(sampleHeld(1));
      await list.decide([{ ...sampleHeld(1), decision: 'keep', keepUntilMs: 5 }]);
      await list.decide([{ ...sampleHeld(1), decision: 'approved' }]);
      await list.decide([{ ...sampleHeld(1), decision: 'keep' }]);
      expect(listed(list)).toEqual([{ ...sampleHeld(1), decision: 'keep' }]);
      expect(listed(await open())).toEqual(listed(list));
      await end();
    });
  });
}
