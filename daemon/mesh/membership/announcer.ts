// Sends the event `discovered` when the export has changed, and every 30 s, like the original. Go syncers then pull
// from us; ours take it as a hint. It carries no data.

import type { GossipPool } from '../gossip/pool.ts';
import type { ExportSource } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';

const discoveredEvent = 'discovered';

/** Shortest time between two announcements. A higher value saves gossip, and delays Go syncers. */
const minGapMs = 1_000;
const intervalMs = 30_000;

export interface Announcer {
  start(): void;
  stop(): void;
}

/** Returns the announcer of one cluster's export. Only the leader of a cluster announces. */
export function createAnnouncer(
  pool: Pick<GossipPool, 'sendEvent'>,
  source: Pick<ExportSource, 'cluster' | 'onChange' | 'revision'>,
  options: { readonly clock: Clock; readonly logger: Logger; readonly isLeader: () => boolean },
): Announcer {
  const payload = new TextEncoder().encode(source.cluster);
  let announcedRevision = -1;
  let lastMs = Number.NEGATIVE_INFINITY;
  let timer: Timer | undefined;
  let stop: (() => void) | undefined;

  const schedule = (delayMs: number): void => {
    timer?.cancel();
    timer = options.clock.after(delayMs, announce);
  };

  const announce = (): void => {
    lastMs = options.clock.monotonicMs();
    announcedRevision = source.revision;
    schedule(intervalMs);
    if (!options.isLeader()) return;
    pool.sendEvent(discoveredEvent, payload, true).catch((error: unknown) => {
      options.logger.debug({ error: String(error) }, 'the discovered event could not be sent');
    });
  };

  return {
    start() {
      stop = source.onChange(() => {
        if (source.revision === announcedRevision) return;
        schedule(Math.max(0, lastMs + minGapMs - options.clock.monotonicMs()));
      });
      schedule(0);
    },
    stop() {
      timer?.cancel();
      stop?.();
    },
  };
}
