// The held removals of a single syncer, in memory and in its store.

import type { HeldList, HeldRemoval, HeldStore } from './ports.ts';

/** Returns the list of the last run. */
export async function openHeldList(
  store: HeldStore & { flush(): Promise<void> },
): Promise<HeldList> {
  const all = new Map((await store.loadHeld()).map((held) => [held.id, held]));
  /** Undoes a decision in the store. */
  const restore = ({ id }: HeldRemoval): void => {
    const held = all.get(id);
    if (held === undefined) store.deleteHeld(id);
    else store.putHeld(held);
  };
  const isHeld = (decision: HeldRemoval): boolean => isSameRemoval(all.get(decision.id), decision);
  return {
    all,
    isOpen: true,
    put(held) {
      all.set(held.id, held);
      store.putHeld(held);
    },
    delete(id) {
      if (all.delete(id)) store.deleteHeld(id);
    },
    async decide(decisions) {
      const asked = decisions.filter(isHeld);
      for (const decision of asked) store.putHeld(decision);
      try {
        await store.flush();
      } catch (error) {
        // The caller learns that the decision failed, so it must not take effect.
        for (const decision of asked) restore(decision);
        throw error;
      }
      const taken = asked.filter(isHeld);
      for (const decision of taken) all.set(decision.id, decision);
      for (const decision of asked) if (!taken.includes(decision)) restore(decision);
      return taken;
    },
    // Only this syncer changes it.
    onChange: () => () => undefined,
  };
}

/** Returns whether this is the same removal. If an instance returns and is missing again, a new decision is needed. */
export function isSameRemoval(held: HeldRemoval | undefined, other: HeldRemoval): boolean {
  return held?.id === other.id && held.heldSinceMs === other.heldSinceMs;
}
