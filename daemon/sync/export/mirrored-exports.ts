// The exports of other sites as we pass them on: the same records, with the epoch and the revisions of their origin, so
// that a site can change between two mirrors without a snapshot.

import { isDeepStrictEqual } from 'node:util';
import type { ExportHealth, ExportSource, ImportSink } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { ExportLog } from './export-log.ts';
import { FollowerLog } from './follower-log.ts';
import { nullStore } from './offers.ts';

/** The health of an export that we no longer follow, so that nobody takes our copy of it for the present one. */
const outdated = { state: 'unknown', reason: 'its relay has no memory for it' } as const;

/** The answer about calls, and the names in a limited export, are meant for this site alone. */
function factsForOthers(health: ExportHealth) {
  const { links, limited, registryVersion, registryNames, held, move } = health;
  const unexported = limited === true ? undefined : health.unexported;
  return { links, limited, registryVersion, registryNames, held, move, unexported };
}

export class MirroredExports {
  readonly #clock: Clock;
  readonly #logs = new Map<string, ExportLog>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the export of a site that we follow. */
  readonly of = (site: string): ExportSource | undefined => this.#logs.get(site);

  /** Returns a sink that keeps what it receives, and passes it to `sink`. */
  keep(sink: ImportSink): ImportSink {
    const log = new ExportLog(sink.cluster, nullStore);
    const mirror = new FollowerLog(log, () => true, this.#clock);
    this.#logs.set(sink.cluster, log);
    let isRefused = false;
    return {
      cluster: sink.cluster,
      get position() {
        const { position } = sink;
        return isDeepStrictEqual(position, mirror.position) ? position : undefined;
      },
      admit(size) {
        isRefused = sink.admit?.(size) === false;
        return !isRefused;
      },
      snapshotBegin(position) {
        sink.snapshotBegin(position);
        mirror.snapshotBegin(position);
      },
      upsert(records, receivedAtMs) {
        sink.upsert(records, receivedAtMs);
        mirror.upsert(records, receivedAtMs);
      },
      snapshotEnd(position, health) {
        sink.snapshotEnd(position, health);
        log.updateHealth(factsForOthers(health));
        mirror.snapshotEnd(position, health);
      },
      remove(removals, receivedAtMs) {
        sink.remove(removals, receivedAtMs);
        mirror.remove(removals, receivedAtMs);
      },
      advance(position) {
        sink.advance(position);
        mirror.advance(position);
      },
      heartbeat(beat) {
        sink.heartbeat(beat);
        // In whole hours, because forgetting costs a pass over the log.
        log.forgetOldRemovals(beat.receivedAtMs - (beat.receivedAtMs % 3_600_000));
        const isChanged = beat.health.limited !== log.health.limited;
        log.updateHealth(factsForOthers(beat.health));
        mirror.heartbeat(isRefused ? { ...beat, health: outdated } : beat);
        if (isChanged) log.notify();
      },
      setStreamState(state, reason) {
        sink.setStreamState(state, reason);
        mirror.setStreamState(state, reason);
      },
      away: (forMs) => sink.away?.(forMs),
      digests: () => sink.digests(),
      bucket: (index) => sink.bucket(index),
      get heedsAccessLists() {
        return sink.heedsAccessLists === true;
      },
      isAnswering: () => sink.isAnswering?.() !== false,
      report: () => sink.report(),
    };
  }
}
