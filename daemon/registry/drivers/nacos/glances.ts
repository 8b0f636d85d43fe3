// Between two full readings, reads only the services that changed: those that the registry reports,
// and those whose number of instances differs from the last count. That is enough while the
// registry pushes its changes.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import { eachLimited } from '../../each-limited.ts';
import { createRoundLoop } from '../../informer/poll-loop.ts';
import type { NacosSettings } from './options.ts';
import type { ClusterReader } from './cluster-reader.ts';
import {
  locationKey,
  type NacosInstance,
  type ServiceCount,
  type ServiceLocation,
} from './wire.ts';

/** Shortest time between two counts. With a higher value, new services are found later. */
const countsMinMs = 500;
/** Counting takes at most a tenth of the time, like rounds (poll-loop.ts). */
const countsFactor = 10;
const countsMaxMs = 5_000;
/** If more services have changed, a full reading costs less than reading each of them. */
const mostAlone = 32;
const parallel = 4;

/**
 * Returns the most time of a reading that counts as work of the server. The rest is waiting. With higher values, one
 * slow answer delays the next reading for longer.
 */
export function mostWorkMs(calls: number, items: number): number {
  return 20 * calls + 0.1 * items;
}

/** By `locationKey`. */
type Counts = ReadonlyMap<string, ServiceCount>;

export interface Glances {
  start(): void;
  stop(): Promise<void>;
  /** Something changed in this service. */
  changed(location: ServiceLocation): void;
  /** Called before a full reading. Notes the counts, with which later ones are compared. */
  wholeReading(): Promise<void>;
}

export interface GlancesParts {
  readonly servers: Pick<ClusterReader, 'counts' | 'service'>;
  readonly settings: Pick<NacosSettings, 'projects'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Returns whether a glance is enough, because the registry pushes and works normally. */
  enough(): boolean;
  /** Runs `work` while nothing else reads, so that no older result is applied later. */
  alone(work: () => Promise<void>): Promise<void>;
  /** Applies the current lists of these services. */
  seen(locations: readonly ServiceLocation[], instances: readonly NacosInstance[]): Promise<void>;
  /**
   * Called when everything that changed before `beganMs` was read. Without `all`, that is only what
   * the registry reported.
   */
  looked(beganMs: number, all: boolean): void;
  /** Called if a glance is not enough. Reads everything as soon as that is allowed again. */
  readAll(): void;
}

/** Returns the glances. They begin after `start`. */
export function createGlances(parts: GlancesParts): Glances {
  const { servers, clock } = parts;
  const now = (): number => clock.monotonicMs();
  let changed = new Map<string, ServiceLocation>();
  let counts: Counts | undefined;
  let countsDueMs = 0;
  /** The most that the present glance can have cost the server. */
  let mostMs = 0;

  /** Returns `undefined` if the counts cannot be read. */
  const count = async (): Promise<Counts | undefined> => {
    const startedMs = now();
    const all: [string, ServiceCount][] = [];
    for (const project of parts.settings.projects) {
      const read = await servers.counts(project);
      if (!read.ok) return undefined;
      for (const each of read.value) all.push([locationKey(each.location), each]);
    }
    const workMs = Math.min(
      now() - startedMs,
      mostWorkMs(parts.settings.projects.length, all.length),
    );
    mostMs += workMs;
    const pauseMs = Math.min(countsMaxMs, workMs * countsFactor);
    countsDueMs = startedMs + Math.max(countsMinMs, pauseMs);
    return new Map(all);
  };

  /** Reads what changed. Returns false if only a full reading can show that. */
  const glance = async (): Promise<boolean> => {
    const beganMs = now();
    const counting = beganMs >= countsDueMs;
    if (counting) {
      const before = counts;
      counts = await count();
      if (before === undefined || counts === undefined) return false;
      for (const [key, location] of differing(before, counts)) changed.set(key, location);
    }
    // The changed services stay noted until the full reading.
    if (changed.size > mostAlone) return false;
    const locations = [...changed.values()];
    changed = new Map();
    const instances: NacosInstance[] = [];
    const unread: ServiceLocation[] = [];
    await eachLimited(locations, parallel, async (location) => {
      const read = await servers.service(location);
      if (read.ok) instances.push(...read.value);
      else unread.push(location);
    });
    mostMs += mostWorkMs(locations.length, instances.length);
    for (const location of unread) changed.set(locationKey(location), location);
    if (unread.length > 0) return false;
    if (locations.length > 0) await parts.seen(locations, instances);
    parts.looked(beganMs, counting);
    return true;
  };

  const loop = createRoundLoop({
    ...parts,
    pollMinMs: countsMinMs,
    round: () =>
      parts.alone(async () => {
        const startedMs = now();
        mostMs = 0;
        if (parts.enough() && !(await glance())) parts.readAll();
        loop.succeeded(now() - startedMs, { mostMs });
      }),
  });

  return {
    start: () => loop.start(),
    stop: () => loop.stop(),
    changed(location) {
      changed.set(locationKey(location), location);
      loop.wake();
    },
    async wholeReading() {
      changed = new Map();
      counts = await count();
    },
  };
}

/** Returns the services that are new, gone, or have another number of instances. */
function differing(before: Counts, after: Counts): readonly (readonly [string, ServiceLocation])[] {
  const changed = [...after].filter(([key, { text }]) => before.get(key)?.text !== text);
  const gone = [...before].filter(([key]) => !after.has(key));
  return [...changed, ...gone].map(([key, { location }]) => [key, location]);
}
