// Asks the leader again and again whether it answers. If it freezes or is cut off, no stream ends,
// and gossip takes seconds to call it failed.

import type { Clock } from '../../support/clock.ts';
import type { Liveness } from './tcp-probe.ts';

/** How often the leader is asked. */
const probeIntervalMs = 250;

export interface LivenessWatch {
  /** Returns the result of the last probe, if that was of `node`. */
  of(node: string): Liveness | undefined;
}

/** Asks until `signal` aborts. `lost` is called each time the leader does not answer, and must confirm that. */
export function watchLiveness(
  options: {
    /** Returns the leader if it is another replica. */
    readonly leader: () => string | undefined;
    readonly probe: (node: string) => Promise<Liveness>;
    readonly lost: (node: string) => void;
    readonly clock: Clock;
  },
  signal: AbortSignal,
): LivenessWatch {
  const { leader, probe, clock } = options;
  let probed: string | undefined;
  let liveness: Liveness | undefined;
  const poll = async (): Promise<void> => {
    const node = leader();
    const found = node === undefined ? undefined : await probe(node);
    [probed, liveness] = [node, found];
    if (signal.aborted) return;
    if (node !== undefined && found !== 'answers') options.lost(node);
    clock.after(probeIntervalMs, () => void poll());
  };
  void poll();
  return { of: (node) => (node === probed ? liveness : undefined) };
}
