// Reads copies back from the registry after writing them, and so measures how long a change took from the registry of
// its origin until it can be read here. Only a sample is read, because reading everything would double the registry's
// work.

import type { Instance } from '../../model/service.ts';
import type { InstanceRef, RegistryDriver } from '../../registry/driver.ts';
import { Moment, sleep, type Clock } from '../../support/clock.ts';
import { copyHash } from '../rules/copy.ts';
import { LagMeter } from './lag.ts';
import type { PeerInstance } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';

/** Samples per second and peer, on average. Each is a request to the registry. */
const samplesPerSecond = 4;
/** The samples of this much time may be taken at once, so that every change is measured while there are few. */
const burstMs = 5_000;

/** Pauses before each attempt. If all of them fail there is no sample: sync/apply/write-verifier.ts finds lost writes. */
const waitsMs = [0, 20, 50, 100, 200, 400, 800, 1600];

/**
 * A write that became due this much later than its change arrived has another cause: a rule, or a copy that was lost
 * here. It is not measured.
 */
const otherCauseMs = 5_000;

/** When the registry of the origin received a change, by our clock. */
interface Changed {
  readonly atMs: number;
  readonly spreadMs: number | undefined;
  readonly clockErrorMs: number;
}

interface Write {
  /** Since when the copy has differed from the plan, monotonic. */
  readonly dueMs?: number | undefined;
  /** When writing was last paused, milliseconds since 1970. */
  readonly pausedUntilMs?: number;
  /** Whether the copy has been changed or removed since, so that no further read can find this write. */
  readonly isOutdated?: () => boolean;
}

export class ReadBack {
  readonly #driver: Pick<RegistryDriver, 'readInstance' | 'normalise'>;
  readonly #clock: Clock;
  readonly #quietMs: number;
  readonly #meters = new Map<string, LagMeter>();
  readonly #nextMs = new Map<string, number>();
  readonly #abort = new AbortController();

  /** @param quietMs as for `LagMeter` */
  constructor(
    driver: Pick<RegistryDriver, 'readInstance' | 'normalise'>,
    clock: Clock,
    quietMs = 0,
  ) {
    this.#driver = driver;
    this.#clock = clock;
    this.#quietMs = quietMs;
  }

  meter(site: string): LagMeter {
    let meter = this.#meters.get(site);
    if (meter === undefined) {
      this.#meters.set(site, (meter = new LagMeter(this.#clock, this.#quietMs)));
    }
    return meter;
  }

  /**
   * Whether the registry has this copy already: the previous leader may have written it, which our view does not show
   * yet. Reads nothing unless a sample is due. A write waits for the answer, and so passes its own `signal`.
   */
  async isThere(
    site: string,
    ref: InstanceRef,
    hash: number,
    signal = this.#abort.signal,
  ): Promise<boolean> {
    if (!this.#isDue(site)) return false;
    const answer = await this.#driver.readInstance(ref, signal);
    return answer.ok && answer.value !== undefined && this.#equals(answer.value, hash);
  }

  /** Reads back a copy that was just written with this hash, if a sample is due. */
  written(
    peer: PeerState,
    source: Pick<PeerInstance, 'originTimeMs' | 'spreadMs' | 'receivedAtMs'>,
    ref: InstanceRef,
    hash: number,
    { dueMs, pausedUntilMs = 0, isOutdated }: Write = {},
  ): void {
    // The age of a record from a snapshot says nothing about the delay.
    if (source.receivedAtMs === 0 || peer.clockOffsetMs === undefined) return;
    if (!peer.theirClock.isPossible(source)) return;
    const nowMs = this.#clock.monotonicMs();
    const arrivedMs = nowMs - (this.#clock.nowMs() - source.receivedAtMs);
    if (dueMs !== undefined && dueMs - arrivedMs > otherCauseMs) return;
    if (!this.#isDue(peer.cluster)) return;
    this.#nextMs.set(peer.cluster, this.#dueMs(peer.cluster) + 1000 / samplesPerSecond);
    const changed = {
      atMs: Math.max(source.originTimeMs - peer.clockOffsetMs, pausedUntilMs),
      spreadMs: source.spreadMs,
      // The clock offset is known to within half a round trip.
      clockErrorMs: (peer.roundTripMs ?? 0) / 2,
    };
    void this.#sample(peer.cluster, changed, ref, hash, isOutdated);
  }

  stop(): void {
    this.#abort.abort(new Error('the syncer stops'));
  }

  #dueMs(site: string): number {
    return Math.max(this.#nextMs.get(site) ?? 0, this.#clock.monotonicMs() - burstMs);
  }

  #isDue(site: string): boolean {
    return this.#clock.monotonicMs() >= this.#dueMs(site);
  }

  async #sample(
    site: string,
    changed: Changed,
    ref: InstanceRef,
    hash: number,
    isOutdated: Write['isOutdated'],
  ): Promise<void> {
    const { signal } = this.#abort;
    // The registry has acknowledged the write. Unless a reading shows otherwise, consumers see it from now on.
    const written = new Moment(this.#clock);
    const writtenMs = written.dateMs;
    let missedMs: number | undefined;
    try {
      for (const waitMs of waitsMs) {
        if (waitMs > 0) await sleep(this.#clock, waitMs, signal);
        if (isOutdated?.() === true) return;
        const askedMs = writtenMs + written.agoMs;
        const answer = await this.#driver.readInstance(ref, signal);
        if (answer.ok && answer.value !== undefined && this.#equals(answer.value, hash)) {
          const { atMs, spreadMs, clockErrorMs } = changed;
          const fromMs = missedMs ?? writtenMs;
          const toMs = missedMs === undefined ? writtenMs : writtenMs + written.agoMs;
          this.meter(site).add({
            lagMs: (fromMs + toMs) / 2 - atMs,
            spreadMs: spreadMs === undefined ? undefined : spreadMs + (toMs - fromMs) / 2,
            clockErrorMs,
          });
          return;
        }
        missedMs = askedMs;
      }
    } catch (error) {
      // Only stopping may interrupt a sample; anything else is a fault in the driver.
      if (!signal.aborted) throw error;
    }
  }

  #equals(found: Instance, hash: number): boolean {
    return copyHash(this.#driver.normalise(found)) === hash;
  }
}
