// Facts about the servers themselves: the age of their lists, their peers, and whether self-preservation is in force.
// They are for `status` and for the intervals of polls and renewals, and prove nothing about an instance.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { CacheView, Read, Step } from '../../assemble.ts';
import type { EurekaApi, ServerState } from './api.ts';
import type { EurekaSettings } from './options.ts';

/** The delay of the list is measured with at most this many writes at a time. */
const maxTimedWrites = 64;
/** A write that no list contains after this time was replaced by another, so it is not measured. */
const maxDelayMs = 120_000;
/** The longest of this many measured delays counts. */
const delaysKept = 32;
/** Lists with a longer delay come from the server's response cache (30 s by default). */
const cachedFromMs = 3_000;
/** Polling such a cache more often would not show anything earlier. */
const cachedIntervalMs = 1_000;
/** Copies are renewed in this part of the time that the server expects, so that a few late renewals do no harm. */
const renewalShare = 0.8;
const minRenewalMs = 5_000;
/** By default, a server wants 85 % of two renewals a minute from each instance. */
const usualRenewals = 1.7;

export interface ServerMonitor {
  /** Starts to measure how long the list takes to show a registration. */
  wrote(key: string, lastDirty: number): void;
  /** Ends the measurements that the cache shows, and reads the server's state in the background if that is due. */
  afterRead(
    read: Pick<Read, 'isDue' | 'run'>,
    cache: Pick<CacheView<unknown>, 'get'>,
    listedInstances: number,
  ): void;
  /** Resolves when the state is not being read. */
  idle(): Promise<void>;
  /** The shortest useful time between two polls. */
  readonly minIntervalMs: number;
  /** In this time, the server expects a renewal of each instance. `Infinity` if it does not say so. */
  readonly expectedRenewalMs: number;
  /**
   * With only this many instances, the server would evict above this many renewals a minute. `undefined` if it has no
   * self-preservation.
   */
  thresholdFor(instances: number): number | undefined;
  /** False only if the server says that it has none. */
  readonly mayHavePeers: boolean;
  readonly findings: Readonly<Record<string, string>>;
}

export function createServerMonitor(
  api: Pick<EurekaApi, 'state'>,
  settings: Pick<EurekaSettings, 'auditMs'>,
  clock: Clock,
  logger: Logger,
): ServerMonitor {
  const writes = new Map<string, { readonly lastDirty: number; readonly atMs: number }>();
  const delays: number[] = [];
  let state: ServerState | undefined;
  let instances = 0;
  /** The last two. After a mass removal, one may combine the new threshold with a list from before. */
  let thresholds = [thresholdOf(undefined, 0)];
  /** The dashboard lists every instance, so its time counts like that of a read. */
  const stateStep: Step = { share: 0.1, minIntervalMs: settings.auditMs, concurrent: true };
  let reading: Promise<void> | undefined;
  const listDelayMs = (): number | undefined =>
    delays.length === 0 ? undefined : Math.max(...delays);

  const readState = async (): Promise<void> => {
    const next = await api.state();
    if (next.selfPreservation === 'in-force' && state?.selfPreservation !== 'in-force') {
      logger.warn({}, 'the Eureka preserves itself: it evicts nobody, its list may name dead ones');
    }
    if (state?.selfPreservation === 'in-force' && next.selfPreservation === 'not-in-force') {
      logger.info({}, 'the Eureka no longer preserves itself: it evicts again');
    }
    thresholds = [...thresholds.slice(state === undefined ? 1 : -1), thresholdOf(next, instances)];
    state = next;
  };

  return {
    wrote(key, lastDirty) {
      if (writes.size < maxTimedWrites) writes.set(key, { lastDirty, atMs: clock.monotonicMs() });
    },
    afterRead(read, cache, listedInstances) {
      instances = listedInstances;
      const nowMs = clock.monotonicMs();
      for (const [key, write] of writes) {
        const cached = cache.get(key);
        const isShown = cached?.listed === true && cached.version >= write.lastDirty;
        if (isShown) delays.push(nowMs - write.atMs);
        if (isShown || nowMs - write.atMs > maxDelayMs) writes.delete(key);
      }
      delays.splice(0, delays.length - delaysKept);
      if (reading !== undefined || !read.isDue(stateStep)) return;
      reading = read
        .run(stateStep, () =>
          readState().catch((error: unknown) =>
            logger.error({ err: error }, "reading the server's state failed"),
          ),
        )
        .finally(() => {
          reading = undefined;
        });
    },
    async idle() {
      await reading;
    },
    get minIntervalMs() {
      return (listDelayMs() ?? 0) > cachedFromMs ? cachedIntervalMs : 0;
    },
    get expectedRenewalMs() {
      const { fewestRenewals = 0 } = state ?? {};
      if (fewestRenewals === 0 || instances === 0) return Infinity;
      return Math.max(minRenewalMs, (renewalShare * 60_000 * instances) / fewestRenewals);
    },
    thresholdFor: (count) =>
      state?.selfPreservation === 'off'
        ? undefined
        : Math.max(...thresholds.map((threshold) => threshold(count))),
    get mayHavePeers() {
      return state?.peers?.length !== 0;
    },
    get findings() {
      const delayMs = listDelayMs();
      return {
        'list-delay': delayMs === undefined ? 'not measured' : `${Math.round(delayMs)} ms`,
        'self-preservation': state?.selfPreservation ?? 'not shown',
        'cluster-peers': state?.peers === undefined ? 'not shown' : String(state.peers.length),
      };
    },
  };
}

/** Scales the threshold of a server that lists `listed` instances to another number of them. */
function thresholdOf(state: ServerState | undefined, listed: number): (count: number) => number {
  const shown = state?.fewestRenewals;
  // A Spring Cloud server that has started without peers expects one client more than it has.
  const usualSpare = [0, 1].find((spare) => Math.floor((listed + spare) * usualRenewals) === shown);
  const spare = usualSpare ?? ((state?.peers?.length ?? 0) > 0 ? 0 : 1);
  const isUsual = shown === undefined || listed === 0 || usualSpare !== undefined;
  // The server has rounded down.
  const each = isUsual ? usualRenewals : (shown + 0.5) / (listed + spare);
  return (count) => Math.floor((count + spare) * each);
}
