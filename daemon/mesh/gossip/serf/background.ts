// The periodic tasks of a member: it removes members that are long gone, reconnects to failed ones,
// and shortens the queues (serf.md §8 "Background").

import { every, type Clock } from '../../../support/clock.ts';
import { randomInt, type Random } from '../../../support/random.ts';
import type { TransmitLimitedQueue } from '../memberlist/broadcast-queue.ts';
import type { Member, MemberTable } from './members.ts';

/** serf's ReapInterval. With a higher value, members stay in the list a little longer. */
const reapIntervalMs = 15_000;
/**
 * serf's ReconnectInterval. A lower value heals a partition sooner, but dials dead members more
 * often.
 */
const reconnectIntervalMs = 30_000;
const queueCheckIntervalMs = 30_000;
/** serf's MaxQueueDepth. Messages beyond it would not spread in time anyway. */
const maxQueueDepth = 4096;

interface BackgroundOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly members: MemberTable;
  readonly queues: readonly TransmitLimitedQueue[];
  readonly reconnect: (member: Member) => void;
  readonly count: (counter: string, amount: number) => void;
}

/** Starts the periodic tasks. Returns the function that stops them. */
export function startBackground(options: BackgroundOptions): () => void {
  const { clock, members, queues, random } = options;

  const reaper = every(clock, reapIntervalMs, () => members.reap());

  const reconnector = every(clock, reconnectIntervalMs, () => {
    const failed = members.withStatus('failed');
    const left = members.withStatus('left').length;
    const alive = Math.max(1, members.size - failed.length - left);
    // The fewer members are alive, the more often each of them dials, so that the pool dials at a
    // steady rate.
    if (random.next() > failed.length / alive) return;
    const chosen = failed[randomInt(random, failed.length)];
    if (chosen !== undefined) options.reconnect(chosen);
  });

  const pruner = every(clock, queueCheckIntervalMs, () => {
    for (const queue of queues) {
      const excess = queue.numQueued - maxQueueDepth;
      if (excess <= 0) continue;
      queue.prune(maxQueueDepth);
      options.count('broadcasts_pruned', excess);
    }
  });

  return () => {
    for (const timer of [reaper, reconnector, pruner]) timer.cancel();
  };
}
