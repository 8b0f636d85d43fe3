// Asks the leader again and again whether it answers. If it freezes or is cut off, no stream ends,
// and gossip takes seconds to call it failed.

import type { Clock } from '../../support/clock.ts';
import type { Liveness } from './tcp-probe.ts';

/**
 * How often the leader is asked. A higher value saves connections, but delays the replacement of a
 * silent leader.
 */
const everyMs = 250;

export interface LivenessWatch {
  /** Returns the result of the newest question if `node` was asked. */
  of(node: string): Liveness | undefined;
}

/**
 * Asks until `signal` aborts. `lost` is called each time the leader does not answer, and must look
 * for a second sign.
 */
export function watchLiveness(
  parts: {
    /** Returns the leader if it is another replica. */
    readonly leader: () => string | undefined;
    readonly probe: (node: string) => Promise<Liveness>;
    readonly lost: (node: string) => void;
    readonly clock: Clock;
  },
  signal: AbortSignal,
): LivenessWatch {
  const { leader, probe: ask, clock } = parts;
  let asked: string | undefined;
  let pulse: Liveness | undefined;
  const look = async (): Promise<void> => {
    const node = leader();
    const found = node === undefined ? undefined : await ask(node);
    [asked, pulse] = [node, found];
    if (signal.aborted) return;
    if (node !== undefined && found !== 'answers') parts.lost(node);
    clock.after(everyMs, () => void look());
  };
  void look();
  return { of: (node) => (node === asked ? pulse : undefined) };
}
