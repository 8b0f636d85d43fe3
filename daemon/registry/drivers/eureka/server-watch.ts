// Collects facts about the servers themselves: the age of their lists, their peers, and whether
// self-preservation is in force. They are for `status` and for the interval of the rounds, and
// prove nothing about an instance.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { EurekaApi, ServerState } from './api.ts';
import type { Mirror } from './mirror.ts';
import type { EurekaSettings } from './options.ts';

/** Number of writes to watch at the same time until a list contains them. */
const watched = 64;
/** A write that no list contains after this time was replaced by another, so it is not measured. */
const watchedForMs = 120_000;
/** Lists with a longer delay come from the server's response cache (30 s by default). */
const cachedFromMs = 3_000;
/** The interval of rounds with such a cache. A shorter one would not show anything earlier. */
const cachedIntervalMs = 1_000;
/**
 * Copies are renewed so much more often than the server expects of each instance. With a higher value,
 * a few late renewals could make it preserve itself.
 */
const renewalShare = 0.8;
const shortestRenewalMs = 5_000;
/** Number of measured delays to keep. The longest of them is shown. */
const kept = 32;

export interface ServerWatch {
  /**
   * Call this after registering a copy with this number, so that the delay of the list is measured.
   */
  wrote(app: string, id: string, lastDirty: number): void;
  /** Call this after each reading. */
  listed(mirror: Mirror): void;
  /** Call this if the mirror does not have the server's hash after a delta. */
  repaired(): void;
  /** Reads the server's state if that is due. */
  look(): void;
  /** Resolves when no such call is running. */
  idle(): Promise<void>;
  /** Shortest useful time between two rounds. */
  readonly shortestIntervalMs: number;
  /** In this time, the server expects a renewal of each instance. `Infinity` if it does not say so. */
  readonly renewalMs: number;
  /** False only if the server says that it has none. */
  readonly mayHavePeers: boolean;
  /** For `facts()`. */
  readonly findings: Readonly<Record<string, string>>;
}

export function createServerWatch(
  api: EurekaApi,
  settings: Pick<EurekaSettings, 'auditMs'>,
  clock: Clock,
  logger: Logger,
): ServerWatch {
  const writes = new Map<string, { readonly lastDirty: number; readonly atMs: number }>();
  const delays: number[] = [];
  let state: ServerState | undefined;
  let repairs = 0;
  let instances = 0;
  let lookedAtMs = -Infinity;
  let looking: Promise<void> | undefined;
  const listDelayMs = (): number | undefined =>
    delays.length === 0 ? undefined : Math.max(...delays);

  const take = (next: ServerState): void => {
    if (next.selfPreservation === 'in-force' && state?.selfPreservation !== 'in-force') {
      logger.warn({}, 'the Eureka preserves itself: it evicts nobody, its list may name dead ones');
    }
    if (state?.selfPreservation === 'in-force' && next.selfPreservation === 'not-in-force') {
      logger.info({}, 'the Eureka no longer preserves itself: it evicts again');
    }
    state = next;
  };

  return {
    wrote(app, id, lastDirty) {
      if (writes.size < watched)
        writes.set(`${app}/${id}`, { lastDirty, atMs: clock.monotonicMs() });
    },
    listed(mirror) {
      instances = mirror.listed + mirror.others;
      const nowMs = clock.monotonicMs();
      for (const [key, write] of writes) {
        const slash = key.indexOf('/');
        const entry = mirror.entry(key.slice(0, slash), key.slice(slash + 1));
        const seen = entry?.listed === true && entry.lastDirty >= write.lastDirty;
        if (seen) {
          delays.push(nowMs - write.atMs);
          if (delays.length > kept) delays.shift();
        }
        if (seen || nowMs - write.atMs > watchedForMs) writes.delete(key);
      }
    },
    repaired() {
      repairs += 1;
    },
    look() {
      if (looking !== undefined || clock.monotonicMs() - lookedAtMs < settings.auditMs) return;
      lookedAtMs = clock.monotonicMs();
      looking = api
        .state()
        .then(take)
        .catch((error: unknown) => logger.error({ err: error }, 'the look at the server broke'))
        .finally(() => {
          looking = undefined;
        });
    },
    async idle() {
      await looking;
    },
    get shortestIntervalMs() {
      return (listDelayMs() ?? 0) > cachedFromMs ? cachedIntervalMs : 0;
    },
    get renewalMs() {
      const { fewestRenewals = 0 } = state ?? {};
      if (fewestRenewals === 0 || instances === 0) return Infinity;
      return Math.max(shortestRenewalMs, (renewalShare * 60_000 * instances) / fewestRenewals);
    },
    get mayHavePeers() {
      return state?.peers?.length !== 0;
    },
    get findings() {
      const delayMs = listDelayMs();
      return {
        'list-delay': delayMs === undefined ? 'not measured' : `${Math.round(delayMs)} ms`,
        'self-preservation': state?.selfPreservation ?? 'not shown',
        'cluster-peers': state?.peers === undefined ? 'not shown' : String(state.peers.length),
        'full-reads-by-hash': String(repairs),
      };
    },
  };
}
