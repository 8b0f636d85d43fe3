// Returns to the pool after a crash: restores the clocks from the snapshot, and dials its members in
// random order until one answers.

import type { Logger } from '../../../support/logger.ts';
import { randomInt, type Random } from '../../../support/random.ts';
import type { JoinResult } from '../pool.ts';
import type { Clocks } from './delegate.ts';
import type { QueryEngine } from './query.ts';
import { Snapshot, type SnapshotOptions } from './snapshot.ts';
import type { UserEventBuffer } from './user-events.ts';

/** Opens the snapshot and restores the clocks. Also returns the members that were alive. */
export async function restore(
  options: Omit<SnapshotOptions, 'times'>,
  parts: {
    readonly clocks: Clocks;
    readonly events: UserEventBuffer;
    readonly queries: QueryEngine;
  },
): Promise<{ readonly snapshot: Snapshot; readonly alive: ReadonlyMap<string, string> }> {
  const { clocks, events, queries } = parts;
  const { snapshot, found } = await Snapshot.open({
    ...options,
    times: () => ({
      clock: clocks.member.time - 1,
      eventClock: clocks.event.time - 1,
      queryClock: clocks.query.time - 1,
    }),
  });
  clocks.member.witness(found.clock);
  clocks.event.witness(found.eventClock);
  clocks.query.witness(found.queryClock);
  for (const clock of [clocks.member, clocks.event, clocks.query]) {
    clock.onAdvance = () => snapshot.changed();
  }
  if (found.eventClock > 0) events.raiseMinTime(found.eventClock + 1);
  if (found.queryClock > 0) queries.raiseMinTime(found.queryClock + 1);
  return { snapshot, alive: found.alive };
}

interface RejoinPort {
  readonly self: string;
  /** It may have been that of another member, and joining ourselves would succeed. */
  readonly ownAddress: string;
  readonly random: Random;
  readonly logger: Logger;
  join(addresses: readonly string[]): Promise<JoinResult>;
  /** False when the member stops. */
  isRunning(): boolean;
}

/** Joins one of the members that were alive. Never rejects. */
export async function rejoin(alive: ReadonlyMap<string, string>, port: RejoinPort): Promise<void> {
  const left = [...alive].flatMap(([name, address]) =>
    name === port.self || address === port.ownAddress ? [] : [address],
  );
  while (left.length > 0 && port.isRunning()) {
    const [address = ''] = left.splice(randomInt(port.random, left.length), 1);
    try {
      if ((await port.join([address])).joined === 0) continue;
      port.logger.info({ address }, 'rejoined the pool from the snapshot');
      return;
    } catch {
      // The member was shut down meanwhile, which ends the loop.
    }
  }
}
