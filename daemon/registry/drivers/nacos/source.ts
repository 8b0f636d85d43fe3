// The change feed. Each round reads everything, and determines the condition. While the registry
// pushes its changes, glances at the changed services replace most rounds.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import type { Applied } from '../../informer/listed-view.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { Result, RegistryError } from '../../result.ts';
import { settleMs } from '../../informer/trust.ts';
import { ViewFeed } from '../../informer/view-feed.ts';
import type { RegistryMemory, RegistryObserver } from '../../driver.ts';
import type { NacosApi } from './api.ts';
import { createGlances, mostWorkMs } from './glances.ts';
import type { Entry, Mirror } from './mirror.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import { createSecondLook } from './lookup.ts';
import type { Subscriptions } from './push/subscriptions.ts';
import { ClusterReader } from './cluster-reader.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';

/**
 * Time between two full readings while the registry pushes. They find what the pushes missed. A
 * higher value costs the registry less.
 */
const repairMs = 30_000;
/**
 * The shortest time between two full readings that pushes cause: `pauseFactor` times the cost of
 * one, but at most `maxPauseMs`.
 */
const pauseFactor = 10;
const maxPauseMs = 5_000;

/**
 * After a push, the other servers of a cluster list the change within this time. With a lower value,
 * it can be missed behind a common address, until the next full reading.
 */
const othersListMs = 2_000;

export interface Reader {
  readonly feed: ViewFeed<Entry>;
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  /** A connection was refused or interrupted, or another server is in use. */
  interrupted(): void;
  /** The registry reported a change in this service. */
  changed(location: ServiceLocation): void;
  /** The version that the server reports. */
  readonly version: string;
  /** Number of applications that only other servers of the cluster list. */
  readonly elsewhere: number;
}

export interface ReaderParts {
  readonly api: NacosApi;
  readonly mirror: Mirror;
  readonly push: Pick<Subscriptions, 'covers' | 'want'>;
  readonly settings: NacosSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The address in use, for people. */
  address(): string;
  /** The servers that are not in use. */
  others(): readonly NacosAddress[];
  /** Called with a copy that only they list. */
  stray(copy: NacosInstance): void;
}

/** Returns the reader. It sends no calls before `start`. */
export function createReader(parts: ReaderParts): Reader {
  const { api, mirror, push, settings, clock } = parts;
  const now = (): number => clock.monotonicMs();
  const isCommonAddress = (): boolean => isClustered && settings.addresses.length === 1;
  const secondLook = createSecondLook({
    ...parts,
    isCommonAddress,
    found: (instances) => feed.took(mirror.applyUnlisted(instances)),
  });
  const lock = createKeyedLock();
  const alone = (work: () => Promise<void>): Promise<void> => lock.run('reading', work);
  const feed = new ViewFeed<Entry>({
    ...settings,
    ...parts,
    view: mirror,
    look: secondLook.look,
    round: () => alone(round),
    servicesChanged: () => push.want(mirror.locations()),
  });
  const { loop } = feed;
  let version: string | undefined;
  let isClustered = false;
  /** Before this time, many changes do not cause a full reading. */
  let readAgainMs = -Infinity;

  /** A server that does not say what it is, is asked again in each round. */
  let isStateDue = true;
  const servers = new ClusterReader({
    ...parts,
    async others() {
      if (isStateDue && version === undefined) {
        isStateDue = false;
        const state = await api.state();
        version = state?.version;
        isClustered = state?.isClustered ?? isClustered;
      }
      // The others of a server that stands alone are other registries.
      return isClustered ? parts.others() : [];
    },
    changed: (location) => glances.changed(location),
  });

  const readAll = async (): Promise<Result<readonly NacosInstance[]>> => {
    const all: NacosInstance[] = [];
    for (const project of settings.projects) {
      const read = await servers.all(project);
      if (!read.ok) return read;
      for (const instance of read.value) all.push(instance);
    }
    return { ok: true, value: all };
  };

  const round = async (): Promise<void> => {
    isStateDue = true;
    // Count before reading, so that the next glance finds changes during the reading.
    if (push.covers) await glances.wholeReading();
    const beganMs = now();
    const read = await readAll();
    const readMs = now() - beganMs;
    const trouble = read.ok ? await take(mirror.applyAll(read.value), beganMs) : read.error;
    if (trouble !== undefined) {
      feed.failed(trouble);
      return;
    }
    const mostMs = mostWorkMs(1, mirror.listed);
    readAgainMs = beganMs + Math.min(maxPauseMs, pauseFactor * Math.min(readMs, mostMs));
    feed.readWhole(beganMs);
    loop.succeeded(readMs, { mostMs, shortestMs: glancesDo() ? repairMs : 0 });
  };

  /**
   * Returns whether glances are enough: the registry pushes and answers, and everything was read
   * after the last interruption.
   */
  const glancesDo = (): boolean => {
    const { continuity, lastWholeMs, answering } = feed;
    const cut = continuity.gaps.findLast((gap) => gap.interrupted);
    const seenSince = cut === undefined || lastWholeMs > cut.endMs + settleMs;
    return push.covers && answering && !continuity.interrupted && seenSince;
  };

  const glances = createGlances({
    ...parts,
    servers,
    enough: glancesDo,
    readAll() {
      // Many changes at once, for example an import, must not cost the registry more than polling.
      if (now() >= readAgainMs) loop.wake();
    },
    alone,
    looked(beganMs, all) {
      if (all) feed.times.readAll(beganMs);
      else feed.times.readNews(beganMs);
    },
    async seen(locations, instances) {
      // A glance is not a full reading, so this passes the time of the last one.
      const trouble = await take(mirror.applyServices(locations, instances), feed.lastWholeMs);
      if (trouble === undefined) feed.judge();
      if (trouble !== undefined || !feed.answering) loop.wake();
    },
  });

  /**
   * Reports the changes of a reading and the proven removals. Returns the trouble that prevented a
   * decision, if any.
   */
  const take = async (applied: Applied, lastFullMs: number): Promise<RegistryError | undefined> => {
    // Several servers may share one address, and some may not know a recent change yet.
    if (isClustered) secondLook.noteNews(applied.instances);
    feed.took(applied);
    const trouble = await feed.settle(lastFullMs);
    if (secondLook.isLagging) loop.wake();
    return trouble;
  };

  return {
    feed,
    start(given, memory) {
      feed.start(given, memory);
      glances.start();
    },
    async stop() {
      feed.stop();
      await Promise.all([loop.stop(), glances.stop()]);
      servers.stop();
    },
    interrupted() {
      feed.interrupted();
      // The server may return with another version.
      version = undefined;
      // Earlier readings prove nothing now.
      if (feed.answering) loop.wake();
    },
    changed(location) {
      feed.times.told();
      glances.changed(location);
      // Behind a common address, another server than the one that pushes may answer.
      if (isCommonAddress()) clock.after(othersListMs, () => glances.changed(location));
    },
    get version() {
      return version ?? 'unknown';
    },
    get elsewhere() {
      return servers.elsewhere;
    },
  };
}
