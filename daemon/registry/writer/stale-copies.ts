// Deletes copies that another server of the registry still has after their removal. A starting server reads the data of
// its peers and misses what is removed meanwhile, and servers do not always forward a write and its removal in order.
// An application's instance would expire there soon, but the lease of a copy is long.

import type { InstanceStamp } from '../../model/stamp.ts';
import { sleep, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { InstanceRef } from '../driver.ts';
import { eachLimited } from '../each-limited.ts';
import { stampIn } from './attempts.ts';
import type { BackgroundWrites } from '../background-writes.ts';
import { isWrittenAfter } from './ownership.ts';
import type { ReplicaProbe, Replicas, Sink } from './sink.ts';

/**
 * When the other servers are checked after a removal. Eureka batches writes for half a second, and a server that does
 * not know a renewed copy gets it again half a second later, even if the copy was removed meanwhile.
 */
const checksAfterMs = [1_000, 3_000, 8_000];
/** Checks that become due within this time after a batch wait for each other, so that one list can answer them. */
const batchEveryMs = 1_000;
/** Until then, a removal may still be on its way to a healthy server. */
const forwardingMs = 5_000;
/** Servers give up forwarding after 30 s (Eureka's `maxTimeForReplication`), so nothing arrives later. */
const maxForwardingMs = 33_000;
/** A server takes longer to start, so every start is noticed. */
const pollMs = 5_000;
/** A new server answers before it has read the data of its peers. For this long it may still get removed copies. */
const catchUpMs = 60_000;
const defaultMaxAgeMs = 3_600_000;
/** Limits the requests of a poll. */
const maxProbedTombstones = 10_000;
const probeConcurrency = 4;

interface Tombstone {
  readonly ref: InstanceRef;
  readonly originCluster: string;
  /** A copy with a later epoch belongs to a later leader. */
  readonly epoch: number;
  readonly atMs: number;
}

export interface StaleCopiesOptions<Raw> {
  readonly sink: Pick<Sink<Raw>, 'stampOf' | 'decode' | 'renew'>;
  readonly replicas: Replicas<Raw>;
  readonly lock: <T>(ref: InstanceRef, work: () => Promise<T>) => Promise<T>;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class StaleCopies<Raw> {
  readonly #options: StaleCopiesOptions<Raw>;
  /** By `#keyOf`, oldest first. */
  readonly #tombstones = new Map<string, Tombstone>();
  /** When a server last did not answer, or still had a removed copy. */
  readonly #behindAtMs = new Map<string, number>();
  /** For each server that is being checked: what has become due meanwhile. */
  readonly #waiting = new Map<string, Set<Tombstone>>();
  readonly #timers = new Set<Timer>();
  readonly #stopping = new AbortController();

  constructor(options: StaleCopiesOptions<Raw>) {
    this.#options = options;
  }

  start(): void {
    const { probe } = this.#options.replicas;
    if (probe === undefined || probe.others().length === 0) return;
    this.#after(pollMs, () => this.#poll(probe).finally(() => this.start()));
  }

  stop(): void {
    this.#stopping.abort(new Error('the driver stops'));
    for (const timer of this.#timers) timer.cancel();
  }

  removed(ref: InstanceRef, stamp: Pick<InstanceStamp, 'originCluster' | 'epoch'>): void {
    const { clock, replicas } = this.#options;
    const { probe } = replicas;
    this.#dropExpired();
    const isFull = this.#tombstones.size >= maxProbedTombstones;
    if (probe !== undefined && (isFull || probe.others().length === 0)) return;
    const { originCluster, epoch } = stamp;
    const tombstone = { ref, originCluster, epoch, atMs: clock.monotonicMs() };
    this.#tombstones.delete(this.#keyOf(ref));
    this.#tombstones.set(this.#keyOf(ref), tombstone);
    if (probe === undefined) return;
    this.#soon(async () => {
      await Promise.all(probe.others().map((server) => this.#check(probe, server, tombstone)));
    });
  }

  /** A server may get the removal after the new write. Renewals make it fetch the copy again. */
  written(ref: InstanceRef): void {
    const { sink, replicas, lock, background } = this.#options;
    if (replicas.isCurrent !== undefined || this.#tombstones.size === 0) return;
    if (!this.#tombstones.delete(this.#keyOf(ref))) return;
    this.#soon(() =>
      lock(ref, async () => {
        if (background.mayRenew()) await sink.renew([ref], this.#stopping.signal);
      }),
    );
  }

  /**
   * Deletes a copy that only another server lists, if we have removed it. Returns false if that is still to be done, so
   * that the source reads the copy again.
   */
  async found(ref: InstanceRef, raw: Raw): Promise<boolean> {
    this.#dropExpired();
    const tombstone = this.#tombstones.get(this.#keyOf(ref));
    if (tombstone === undefined || !this.#isStale(raw, tombstone)) return true;
    if (this.#ageOf(tombstone) < forwardingMs) return false;
    const result = await this.#guarded(tombstone, async (signal) => {
      if (!this.#isStale(raw, tombstone)) return true;
      return (await this.#options.replicas.delete(raw, undefined, signal)).ok;
    });
    // Without the right to write, there is nothing to retry.
    return result !== false;
  }

  /** Checks one batch after the other. At a slow server, requests would otherwise pile up until all of them time out. */
  async #check(probe: ReplicaProbe<Raw>, server: string, tombstone: Tombstone): Promise<void> {
    if (!this.#isLatest(tombstone)) return;
    const isRunning = this.#waiting.has(server);
    const waiting = this.#waiting.get(server) ?? new Set();
    this.#waiting.set(server, waiting.add(tombstone));
    if (isRunning) return;
    const { clock } = this.#options;
    try {
      while (waiting.size > 0) {
        const batch = [...waiting];
        waiting.clear();
        const nextMs = clock.monotonicMs() + batchEveryMs;
        await this.#probeAll(probe, server, await this.#suspectsAt(probe, server, batch));
        const restMs = nextMs - clock.monotonicMs();
        if (restMs > 0) await sleep(clock, restMs, this.#stopping.signal);
      }
    } finally {
      this.#waiting.delete(server);
    }
  }

  async #poll(probe: ReplicaProbe<Raw>): Promise<void> {
    const nowMs = this.#options.clock.monotonicMs();
    this.#dropExpired();
    const all = [...this.#tombstones.values()].filter((each) => this.#ageOf(each) >= forwardingMs);
    const final = all.filter((each) => this.#ageOf(each) >= maxForwardingMs);
    let areAllCaughtUp = true;
    for (const server of probe.others()) {
      const behindAtMs = this.#behindAtMs.get(server) ?? nowMs;
      const isCaughtUp = nowMs - behindAtMs >= catchUpMs;
      // A server that has caught up was checked soon after each removal, and is checked only once more.
      const due = isCaughtUp ? final : await this.#suspectsAt(probe, server, all);
      const isClean = await (due.length === 0
        ? probe.ping(server, this.#stopping.signal)
        : this.#probeAll(probe, server, due));
      this.#behindAtMs.set(server, isClean ? behindAtMs : nowMs);
      areAllCaughtUp &&= isCaughtUp && isClean;
    }
    if (!areAllCaughtUp) return;
    for (const each of final) {
      if (this.#isLatest(each)) this.#tombstones.delete(this.#keyOf(each.ref));
    }
  }

  /**
   * Leaves out what the server does not list. Under churn, asking for each copy at each poll would overload a server that
   * is already behind. The last check of a copy does not rely on a list.
   */
  async #suspectsAt(
    probe: ReplicaProbe<Raw>,
    server: string,
    tombstones: readonly Tombstone[],
  ): Promise<readonly Tombstone[]> {
    const listed = await probe.list?.(server, tombstones.length, this.#stopping.signal);
    return tombstones.filter(({ ref }) => listed?.has(this.#keyOf(ref)) ?? true);
  }

  async #probeAll(
    probe: ReplicaProbe<Raw>,
    server: string,
    tombstones: readonly Tombstone[],
  ): Promise<boolean> {
    let isClean = true;
    await eachLimited(tombstones, probeConcurrency, async (each) => {
      if (!(await this.#probe(probe, server, each))) isClean = false;
    });
    return isClean;
  }

  /** Deletes the copy at this server. Returns false if the server had it, or could not be asked. */
  async #probe(probe: ReplicaProbe<Raw>, server: string, tombstone: Tombstone): Promise<boolean> {
    const result = await this.#guarded(tombstone, async (signal) => {
      const found = await probe.get(tombstone.ref, server, signal);
      if (!found.ok) return false;
      if (found.value === undefined || !this.#isStale(found.value, tombstone)) return true;
      await this.#options.replicas.delete(found.value, server, signal);
      return false;
    });
    return result === true;
  }

  /** Runs `work` with the lock and behind the fence, unless the copy has been written or removed again. */
  #guarded(
    tombstone: Tombstone,
    work: (signal: AbortSignal) => Promise<boolean>,
  ): Promise<boolean | 'fenced'> {
    const { lock, background } = this.#options;
    return lock(tombstone.ref, () =>
      background.run(
        async ({ signal }) => !this.#isLatest(tombstone) || work(signal),
        this.#stopping.signal,
      ),
    );
  }

  #isStale(raw: Raw, { originCluster, epoch }: Tombstone): boolean {
    const stamp = stampIn(this.#options.sink, raw);
    return (
      stamp?.originCluster === originCluster &&
      !isWrittenAfter(stamp, epoch) &&
      this.#options.replicas.isCurrent?.(raw) !== true
    );
  }

  #keyOf(ref: InstanceRef): string {
    return this.#options.replicas.keyOf?.(ref) ?? instanceKey(ref);
  }

  #isLatest(tombstone: Tombstone): boolean {
    return this.#tombstones.get(this.#keyOf(tombstone.ref)) === tombstone;
  }

  #ageOf({ atMs }: Tombstone): number {
    return this.#options.clock.monotonicMs() - atMs;
  }

  #dropExpired(): void {
    const { maxAgeMs = defaultMaxAgeMs } = this.#options.replicas;
    for (const [key, tombstone] of this.#tombstones) {
      if (this.#ageOf(tombstone) < maxAgeMs) return;
      this.#tombstones.delete(key);
    }
  }

  #soon(work: () => Promise<void>): void {
    for (const delayMs of checksAfterMs) this.#after(delayMs, work);
  }

  #after(delayMs: number, work: () => Promise<void>): void {
    const { clock, logger } = this.#options;
    const { signal } = this.#stopping;
    if (signal.aborted) return;
    const timer = clock.after(delayMs, () => {
      this.#timers.delete(timer);
      work().catch((error: unknown) => {
        if (!signal.aborted) logger.error({ err: error }, 'the check for stale copies failed');
      });
    });
    this.#timers.add(timer);
  }
}
