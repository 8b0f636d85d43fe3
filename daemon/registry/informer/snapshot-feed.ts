// The change feed of a registry that is read completely each time. It compares each reading with the view, reports the
// differences, and removes only what is proven gone (trust.ts). A driver calls it after each event of a watch, or after
// each poll. If a watch is lost, the next reading repairs everything.

import { isDeepStrictEqual } from 'node:util';
import { isCanary, isCanaryService } from '../../model/canary.ts';
import { leaseSecondsOf, type Instance, type Service } from '../../model/service.ts';
import { readInstanceStamp, readServiceStamp } from '../../model/stamp.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { RegistryMemory, RegistryObserver, ServiceRef, UnknownReason } from '../driver.ts';
import { ChangeTeller } from './change-reporter.ts';
import { Absences, type Gone, type Leaver } from './absences.ts';
import { heldTogether } from './condition.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { Circumstances } from './trust.ts';
import { hasKept, hasKeptNewest, newestOf } from './markers.ts';

/** Everything that a registry holds, at one moment. */
export interface Snapshot {
  readonly services: readonly Service[];
  readonly instances: readonly Instance[];
  /**
   * Returns a text that differs between two registrations of the same instance, if the registry shows that
   * (markers.ts).
   */
  readonly registered?: ((instance: Instance) => string | undefined) | undefined;
  /**
   * Whether the registry has reported every change since the last reading. Then all that is missing was removed, however
   * much it is.
   */
  readonly lossless?: boolean;
}

/** Why a reading gave nothing. */
export interface ReadingTrouble {
  readonly reason: UnknownReason;
  readonly detail: string;
  /** The registry may have been replaced meanwhile (a refused or cut connection, a missing file). */
  readonly interrupts: boolean;
}

export interface SnapshotFeedParts {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Where the registry is, for people. */
  address(): string;
  /** How long owners get to come back where no lease is known. */
  readonly ownersWaitMs: number;
  /** Asks for another reading soon: something is missing, and is to be looked at twice. */
  again(): void;
}

export interface SnapshotFeed {
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  /** The registry has told that something changed. */
  told(): void;
  /**
   * Call this after a complete reading, and `failed` after an incomplete one. `beganMs` is when the reading began, on
   * the monotonic clock. The default is now. `lack` is why something in the snapshot may be out of date.
   */
  seen(snapshot: Snapshot, beganMs?: number, lack?: ReadingTrouble): void;
  failed(trouble: ReadingTrouble): void;
  /** Ends the wait for owners: the next reading reports what is missing now as absent. */
  stopWaiting(): void;
  /** Some registrations, for a later run. */
  witnesses(): readonly string[];
  /** Tells nothing any more. */
  stop(): void;
}

/** Lease of a service whose instances are not known. */
const serviceLeaseMs = 120_000;

interface Entry<T> extends Leaver {
  readonly item: T;
}

/** One kind of thing in the view: services, or instances. */
class Shelf<T> {
  readonly items = new Map<string, T>();
  readonly absences = new Absences<Entry<T>>();
  readonly #leaseMs: (item: T) => number;
  readonly #from: (item: T) => string | undefined;
  readonly #isCanary: (item: T) => boolean;

  /** `from`: the cluster that one was copied from; `undefined`: an application's own. */
  constructor(
    leaseMs: (item: T) => number,
    from: (item: T) => string | undefined,
    isCanary: (item: T) => boolean,
  ) {
    this.#isCanary = isCanary;
    this.#leaseMs = leaseMs;
    this.#from = from;
  }

  /**
   * Compares a reading with the view. Returns what changed, and what is gone: two readings in a row did not contain it,
   * and its removal is proven.
   */
  take(
    read: ReadonlyMap<string, T>,
    around: Circumstances,
    lastWholeMs: number,
    lossless: boolean,
  ): {
    readonly changed: readonly T[];
    readonly gone: readonly Gone<Entry<T>>[];
    /** Something was not named for the first time. */
    readonly unconfirmed: boolean;
  } {
    const { absences, items } = this;
    const changed: T[] = [];
    let counted = 0;
    for (const [key, item] of read) {
      if (!this.#isCanary(item)) counted += 1;
      const known = items.get(key);
      if (known !== item && !isDeepStrictEqual(known, item)) changed.push(item);
      items.set(key, item);
    }
    const missing = [...items].flatMap(([key, item]) =>
      read.has(key)
        ? []
        : [{ key, item, lossless, leaseMs: this.#leaseMs(item), from: this.#from(item) }],
    );
    absences.keepOnly(missing);
    absences.listed = counted;
    const { gone, matured } = absences.judge(() => around);
    const fresh = missing.filter((entry) => absences.of(entry) === undefined);
    // A registry that was replaced between two readings is empty, too.
    absences.noteLost(fresh, 'absent', { ...around, lastWholeMs, emptied: around.empty });
    const waited = matured.map((entry) => ({ entry, proof: 'absence' as const }));
    return { changed, gone: [...gone, ...waited], unconfirmed: fresh.length > 0 };
  }

  remove(key: string): void {
    this.items.delete(key);
    this.absences.forget({ key });
  }
}

/** Returns the feed; it tells nothing before `start`. */
export function createSnapshotFeed(parts: SnapshotFeedParts): SnapshotFeed {
  const { clock } = parts;
  const services = new Shelf<Service>(
    () => serviceLeaseMs,
    ({ properties }) => readServiceStamp(properties),
    isCanaryService,
  );
  const instances = new Shelf<Instance>(
    (instance) => leaseSecondsOf(instance) * 1_000,
    ({ properties }) => readInstanceStamp(properties)?.originCluster,
    isCanary,
  );
  const teller = new ChangeTeller(parts);
  let isStarted = false;
  let neverNamed = true;
  let lastSeenMs = -Infinity;
  let lastSnapshot: Snapshot | undefined;
  let lastEmptyMs: number | undefined;
  /** Whether the registry may have been replaced since the last reading. */
  let isAfterGap = false;

  const registered = (key: string): string | undefined => {
    const instance = instances.absences.of({ key }) ? undefined : instances.items.get(key);
    return registrationIn(lastSnapshot, instance);
  };
  let noted: { readonly of: Snapshot | undefined; readonly witnesses: readonly string[] } = {
    of: undefined,
    witnesses: [],
  };

  /** Returns some registrations, for a later run or for after an interruption. */
  const witnesses = (): readonly string[] => {
    if (noted.of !== lastSnapshot && lastSnapshot?.registered !== undefined) {
      const registrations = lastSnapshot.instances.flatMap((instance) => {
        const key = instanceKey(instance);
        const text = registered(key);
        return text === undefined ? [] : [[key, text] as const];
      });
      noted = { of: lastSnapshot, witnesses: newestOf(registrations) };
    }
    return noted.witnesses;
  };

  const wasRead = (beganMs: number, lack: ReadingTrouble | undefined): void => {
    lastSeenMs = beganMs;
    teller.times.readAll(beganMs);
    if (lack !== undefined) {
      teller.say({ state: 'unknown', reason: lack.reason, detail: lack.detail });
      return;
    }
    const held = heldTogether(instances.absences.holds(), services.absences.holds());
    teller.tellCondition({ held: held === undefined ? [] : [held], neverNamed });
  };

  return {
    start(observer, memory) {
      isStarted = true;
      teller.start(observer, memory);
    },

    seen(snapshot, beganMs = clock.monotonicMs(), lack?) {
      if (!isStarted) return;
      const nowMs = clock.monotonicMs();
      teller.answered();
      const empty = snapshot.services.every(isCanaryService) && snapshot.instances.every(isCanary);
      if (empty) lastEmptyMs = nowMs;
      else neverNamed = false;
      // The same object says the same: there is nothing to compare, and nothing waits to be decided.
      if (snapshot === lastSnapshot && services.absences.size + instances.absences.size === 0) {
        wasRead(beganMs, lack);
        return;
      }
      const read = new Map(snapshot.instances.map((instance) => [instanceKey(instance), instance]));
      if (isAfterGap) {
        const now = (key: string): string | undefined => registrationIn(snapshot, read.get(key));
        teller.readAfterGaps(hasKeptNewest(witnesses(), (one) => hasKept([one], now)));
        isAfterGap = false;
      }
      lastSnapshot = snapshot;
      const { continuity } = teller;
      const calm = { totalsAgree: true, nodesDiffer: false };
      const around = { nowMs, continuity, empty, lastEmptyMs, ...calm };
      const { lossless = false } = snapshot;
      const ofServices = services.take(
        new Map(snapshot.services.map((service) => [service.serviceId, service])),
        around,
        lastSeenMs,
        lossless,
      );
      const ofInstances = instances.take(read, around, lastSeenMs, lossless);
      const removedInstances = ofInstances.gone.flatMap(({ entry: { key, item }, proof }) => {
        const ref = refOf(services.items.get(item.serviceId));
        instances.remove(key);
        return ref === undefined ? [] : [{ ...ref, instanceId: item.instanceId, proof }];
      });
      const occupied = new Set([...instances.items.values()].map(({ serviceId }) => serviceId));
      const removedServices = ofServices.gone.flatMap(({ entry: { key, item }, proof }) => {
        if (occupied.has(key)) return [];
        services.remove(key);
        return [{ domain: item.domain, project: item.project, serviceId: key, proof }];
      });
      teller.tellChange(
        {
          services: ofServices.changed,
          instances: ofInstances.changed,
          removedInstances,
          removedServices,
        },
        (witnesses) => hasKept(witnesses, registered),
      );
      if (ofServices.unconfirmed || ofInstances.unconfirmed) parts.again();
      wasRead(beganMs, lack);
    },

    told: () => teller.times.told(),
    stopWaiting: () => teller.stopWaiting(),

    failed({ reason, detail, interrupts }) {
      if (interrupts) teller.interrupted();
      isAfterGap ||= interrupts;
      teller.say({ state: 'unknown', reason, detail });
    },

    witnesses,

    stop() {
      isStarted = false;
      teller.stop();
    },
  };
}

function registrationIn(
  snapshot: Snapshot | undefined,
  instance: Instance | undefined,
): string | undefined {
  return instance === undefined || isCanary(instance)
    ? undefined
    : snapshot?.registered?.(instance);
}

function refOf(service: Service | undefined): ServiceRef | undefined {
  if (service === undefined) return undefined;
  const { domain, project, serviceId } = service;
  return { domain, project, serviceId };
}
