import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import type { HeldList, HeldRemoval } from '../../store/ports.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { HeldRemovals } from './held-removals.ts';

it.each([
  ['waiting', 0],
  ['keep', 1],
] as const)(
  'a new leader drops what it found moot as a follower, unless it is kept (%s)',
  (decision, left) => {
    const removal: HeldRemoval = {
      id: 'c',
      cluster: 'b',
      originServiceId: 's',
      originInstanceId: 'i',
      heldSinceMs: 1,
      reason: because('held-settled'),
      decision: 'waiting',
    };
    const all = new Map([['c', removal]]);
    let notify = (_clusters: ReadonlySet<string>): void => undefined;
    const list = {
      all,
      isOpen: false,
      delete: (id: string) => all.delete(id),
      onChange: (listener: typeof notify) => void (notify = listener),
    };
    const held = new HeldRemovals(new VirtualClock(), () => undefined, {
      namesOf: () => new Map(),
    });
    held.use(list as unknown as HeldList, () => undefined);
    held.release('c');
    all.set('c', { ...removal, decision });
    list.isOpen = true;
    notify(new Set());
    expect(all.size).toBe(left);
  },
);
