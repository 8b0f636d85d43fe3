// Applies the pool's gossip keys. A new key is accepted at once, and used a moment later, when the others have
// received it over their connections; then the old ones are forgotten. So there is no gap, and an expelled member,
// which gets no new key, is out within seconds.

import type { PlaintextPolicy } from '../gossip/pool.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { ClosedPool } from './closed-pool.ts';

/** Delay before a new key is used. A higher value tolerates slower members, and lets an expelled one stay longer. */
const useAfterMs = 2_000;
/** Delay before the old keys are forgotten. */
const forgetAfterMs = 6_000;

export interface Ring {
  readonly keys: readonly string[];
  readonly plain: PlaintextPolicy;
}

/**
 * Returns the ring that a member starts with. `isEncrypted` is true if the members had a key before they had
 * certificates.
 */
export function firstRing(pool: ClosedPool, isEncrypted: boolean): Ring {
  const [current] = pool.keys;
  const plain = pool.roster.isClosed || isEncrypted ? 'refused' : 'sent';
  return { keys: current === undefined ? [] : [current.key], plain };
}

/** Keeps the ring of this member up to date. `first` is the one that gossip began with. Returns a function to stop. */
export function keepRing(
  pool: ClosedPool,
  first: Ring,
  gossip: { setKeys(keys: readonly string[], plain: PlaintextPolicy): Promise<void> },
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => void {
  /** The ring at the end; all others are steps towards it. */
  let target: Ring = { keys: first.keys.slice(0, 1), plain: first.plain };
  let ring = first;
  let timers: readonly Timer[] = [];
  const set = (next: Ring): void => {
    ring = next;
    gossip.setKeys(next.keys, next.plain).catch((error: unknown) => {
      logger.warn({ error: String(error) }, 'the gossip keys could not be changed');
    });
  };
  const update = (): void => {
    const key = pool.keys[0]?.key ?? '';
    const plain = pool.roster.isClosed ? 'refused' : target.plain;
    if (key === target.keys[0] && plain === target.plain) return;
    target = { keys: [key], plain };
    for (const timer of timers) timer.cancel();
    const old = ring.keys.filter((one) => one !== key);
    // Others may not know yet that the pool is closed.
    const meanwhile = plain === ring.plain ? plain : 'taken';
    set({ keys: old.length === 0 ? [key] : [...old, key], plain: meanwhile });
    timers = [
      clock.after(useAfterMs, () => set({ keys: [key, ...old], plain: meanwhile })),
      clock.after(forgetAfterMs, () => set(target)),
    ];
  };
  const stop = pool.onChange(update);
  // Members can bring a new key while gossip is starting.
  update();
  return () => {
    stop();
    for (const timer of timers) timer.cancel();
  };
}
