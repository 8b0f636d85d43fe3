// The change feed. Rounds read deltas, or everything if the hash shows that the mirror is wrong.
// They also determine the condition (eureka.md).

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import type { Gone } from '../../informer/absences.ts';
import { Cost } from '../../informer/cost.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import { ViewFeed } from '../../informer/view-feed.ts';
import type { RegistryMemory, RegistryObserver } from '../../driver.ts';
import type { EurekaApi } from './api.ts';
import { formerRefOf, type Entry, type Mirror } from './mirror.ts';
import type { EurekaAddress, EurekaSettings } from './options.ts';
import { createOwnRegion } from './own-region.ts';
import { createSecondLook } from './lookup.ts';
import { createServerWatch, type ServerWatch } from './server-watch.ts';
import { hashOf, type EurekaStatus, type Listing } from './wire.ts';

/** Full readings may use a tenth of the time. */
const fullCostFactor = 10;
/** A delta contains the changes of 180 s. After this long without one, everything is read. */
const deltaReachMs = 150_000;
/**
 * The hash can stay wrong, if a server's lists are from different moments. Full readings must not
 * follow each other endlessly then, so there is at most one in ten times its own duration, and in
 * this time.
 */
const shortestFullMs = 500;

export interface Reader {
  readonly feed: ViewFeed<Entry>;
  readonly watch: ServerWatch;
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  /** A connection was refused or cut, or another server answers now. */
  interrupted(): void;
}

export interface ReaderParts {
  readonly api: EurekaApi;
  readonly mirror: Mirror;
  readonly settings: EurekaSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Returns the address in use, for people. */
  address(): string;
  /** Returns the servers that are not in use. */
  others(): readonly EurekaAddress[];
}

/** Sends nothing before `start`. */
export function createReader(parts: ReaderParts): Reader {
  const { api, mirror, settings, clock, logger } = parts;
  const now = (): number => clock.monotonicMs();
  const region = createOwnRegion(api, settings.auditMs, clock, logger);
  const watch = createServerWatch(api, settings, clock, logger);
  const feed = new ViewFeed<Entry>({
    ...settings,
    ...parts,
    view: mirror,
    look: createSecondLook({
      ...parts,
      isCommonAddress: () => settings.addresses.length === 1 && watch.mayHavePeers,
      found: (instances) => feed.took(mirror.applyUnlisted(instances)),
    }),
    round: () => round(),
    failed(trouble) {
      if (trouble.kind === 'failed') forgotten = true;
    },
  });
  const { loop } = feed;
  let forgotten = true;
  /**
   * No deltas are requested before this time. Some servers never have any, and a Netflix server has
   * none for five minutes after a start.
   */
  let deltasFromMs = -Infinity;
  const fullCost = new Cost();
  let fullTriedAtMs = -Infinity;
  let lastFullMs = -Infinity;
  /** These were reported until now, but belong to another region. */
  let strangers: readonly Gone<Entry>[] = [];

  /**
   * Reads everything. An answer that does not match its own hash is incomplete, and is ignored as a
   * whole.
   */
  const readAll = async (): Promise<RegistryError | undefined> => {
    const beganMs = now();
    fullTriedAtMs = beganMs;
    const listing = await region.all();
    if (!listing.ok) return listing.error;
    const { entries, hash, others } = listing.value;
    const found = hashOfListing(listing.value);
    if (found !== hash) {
      return badAnswer(`GET /apps: its hash is '${hash}', what it lists gives '${found}'`);
    }
    fullCost.note(now() - beganMs);
    const isFirst = lastFullMs === -Infinity;
    forgotten = false;
    lastFullMs = beganMs;
    const instances = entries.map(({ instance }) => instance);
    const applied = mirror.applyAll(instances);
    feed.took(applied);
    if (isFirst) {
      const taken = new Set(applied.instances.map(instanceKey));
      const former = instances.flatMap((instance) => formerRefOf(instance) ?? []);
      const moved = former.filter((ref) => !taken.has(instanceKey(ref)));
      feed.took({ instances: [], moved, touched: new Set() });
    }
    strangers = others.flatMap(({ app, id }) => {
      const entry = mirror.entry(app, id);
      if (entry?.listed !== false) return [];
      mirror.remove(entry);
      return [{ entry, proof: 'tombstone' as const }];
    });
    return undefined;
  };

  /** Updates the mirror to what the server lists, or returns why that failed. */
  const read = async (): Promise<RegistryError | undefined> => {
    const nowMs = now();
    const suspiciousMs = feed.suspiciousSinceMs;
    const fullDue =
      forgotten ||
      nowMs < deltasFromMs ||
      nowMs - feed.lastWholeMs > deltaReachMs ||
      nowMs - lastFullMs > settings.fullReadMs ||
      (suspiciousMs !== undefined && lastFullMs <= suspiciousMs);
    if (!fullDue) {
      const delta = await region.delta();
      if (!delta.ok) return delta.error;
      if (delta.value === undefined) {
        deltasFromMs = nowMs + settings.auditMs;
        logger.info({}, 'this Eureka gives no deltas: everything is read each round');
      } else {
        feed.took(mirror.applyDelta(delta.value.entries));
        if (mirror.hash === delta.value.hash) return undefined;
        watch.repaired();
        const pauseMs = Math.max(shortestFullMs, fullCost.ms * fullCostFactor);
        if (nowMs - fullTriedAtMs < pauseMs) return undefined;
      }
    }
    return readAll();
  };

  const round = async (): Promise<void> => {
    const beganMs = now();
    strangers = [];
    const unread = await read();
    const readMs = now() - beganMs;
    if (unread === undefined) watch.listed(mirror);
    const trouble = unread ?? (await feed.settle(lastFullMs, strangers));
    if (trouble !== undefined) {
      feed.failed(trouble);
      return;
    }
    feed.readWhole(beganMs);
    loop.succeeded(readMs, { shortestMs: watch.shortestIntervalMs });
    watch.look();
  };

  return {
    feed,
    watch,
    start: (given, memory) => feed.start(given, memory),
    async stop() {
      feed.stop();
      await loop.stop();
      await watch.idle();
    },
    interrupted() {
      feed.interrupted();
      region.forget();
      deltasFromMs = -Infinity;
      forgotten = true;
    },
  };
}

function hashOfListing({ entries }: Listing): string {
  const counts = new Map<EurekaStatus, number>();
  for (const { instance } of entries) {
    counts.set(instance.status, (counts.get(instance.status) ?? 0) + 1);
  }
  return hashOf(counts);
}
