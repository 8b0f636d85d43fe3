// The informer for a driver that runs its own loop and reads the whole registry each time. Each reading is one complete
// page, and the next reading confirms what it lacks. If a watch is lost, the next reading repairs everything.

import { isDeepStrictEqual } from 'node:util';
import type { Instance, Service } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { RegistryMemory, RegistryObserver } from '../driver.ts';
import type { Cached, CacheView, Entry, Page, ReadingTrouble } from './source.ts';
import { Store } from './store.ts';

export type { ReadingTrouble } from './source.ts';

/** Everything that a registry holds, at one moment. */
export interface Snapshot {
  readonly services: readonly Service[];
  readonly instances: readonly Instance[];
  /**
   * Returns a string that differs between two registrations of the same instance, if the registry shows that
   * (markers.ts).
   */
  readonly registered?: ((instance: Instance) => string | undefined) | undefined;
  /**
   * Whether the registry has reported every change since the last reading. Then all that is missing was removed, however
   * much it is.
   */
  readonly lossless?: boolean;
}

export interface SnapshotFeedParts {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Where the registry is, for people. */
  address(): string;
  /** How long owners get to come back where no lease is known. */
  readonly ownersWaitMs: number;
  /** Asks for another reading soon: something is missing, and the next reading has to confirm that. */
  again(): void;
}

export interface SnapshotFeed {
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  /** The registry has notified us of a change. */
  told(): void;
  /**
   * Takes a complete reading. `beganMs` is when the reading began, on
   * the monotonic clock. The default is now. `lack` is why something in the snapshot may be out of date.
   */
  seen(snapshot: Snapshot, beganMs?: number, lack?: ReadingTrouble): void;
  /** Takes the reason why a reading was incomplete. */
  failed(problem: ReadingTrouble): void;
  /** Ends the wait for owners: the next reading reports what is missing now as absent. */
  stopWaiting(): void;
  /** Returns the continuity markers, for a later run. */
  witnesses(): readonly string[];
  /** Stops all reports. */
  stop(): void;
}

/** Returns the feed; it reports nothing before `start`. */
export function createSnapshotFeed(parts: SnapshotFeedParts): SnapshotFeed {
  const { clock } = parts;
  const store = new Store<Instance>(parts, { realServices: true, markersProveContinuity: true });
  const { reporter } = store;
  const { tracker, removals } = store.partitionOf();
  let isStarted = false;
  let lastSnapshot: Snapshot | undefined;
  let serviceIds: ReadonlySet<string> = new Set();

  return {
    start(observer, memory) {
      isStarted = true;
      reporter.start(observer, memory);
    },
    seen(snapshot, beganMs = clock.monotonicMs(), lack?) {
      if (!isStarted) return;
      reporter.answered();
      if (snapshot !== lastSnapshot || removals.hasMissing) {
        const page = snapshotPage(snapshot, tracker.cache);
        serviceIds = page.serviceIds ?? serviceIds;
        store.apply(page, beganMs);
      } else {
        // Nothing has changed, but the reading shows that the services still exist.
        store.apply({ serviceIds }, beganMs);
      }
      lastSnapshot = snapshot;
      store.closeGaps();
      const { needsPoll } = removals.decideByPolls(store.evidence(beganMs, false));
      store.reportChanges();
      if (needsPoll) parts.again();
      store.readTimes.polled(beganMs, []);
      reporter.times.readAll(beganMs);
      store.reportCondition({ error: lack });
    },
    failed(problem) {
      if (problem.interrupts) store.interrupted();
      store.reportError(problem);
    },
    told: () => reporter.times.notified(),
    stopWaiting: () => reporter.stopWaiting(),
    witnesses: () => store.markers(),
    stop() {
      isStarted = false;
      reporter.stop();
    },
  };
}

/** Returns a snapshot as the page of a source with real services. The cache then keeps the instances themselves. */
function snapshotPage(snapshot: Snapshot, cache: CacheView<Instance>): Page<Instance> {
  const { lossless = false } = snapshot;
  // Of two services with the same id, the last one counts.
  const byId = new Map(snapshot.services.map((each) => [each.serviceId, each]));
  const services = [...byId.values()];
  const serviceIds = new Set(byId.keys());
  return {
    services,
    serviceIds,
    entries: snapshotEntries(snapshot, cache),
    complete: true,
    lossless,
  };
}

export function* snapshotEntries(
  snapshot: Snapshot,
  cache: CacheView<Instance>,
): Generator<Entry<Instance>> {
  // Of two instances with the same ids, the last one counts.
  const instances = new Map(snapshot.instances.map((each) => [instanceKey(each), each]));
  for (const [key, instance] of instances) {
    const hash = versionOf(instance, cache.get(key));
    yield { instance, key, hash, registration: snapshot.registered?.(instance), data: instance };
  }
}

/**
 * Returns `Entry.hash` for a source whose `data` is the instance. Most instances are the same objects as before, so a
 * comparison is much cheaper than a hash.
 */
export function versionOf(instance: Instance, cached: Cached<Instance> | undefined): number {
  if (cached === undefined) return 1;
  const isSame = cached.data === instance || isDeepStrictEqual(cached.data, instance);
  return Math.max(0, cached.hash + (isSame ? 0 : 1));
}
