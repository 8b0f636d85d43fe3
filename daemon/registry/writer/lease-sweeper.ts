// Emulates leases for registries where a registration stays until somebody deletes it. If nobody renews a copy for as
// long as its lease, the process that renewed last deletes it.

import { InstanceMap } from '../../model/instance-map.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { InstanceRef } from '../driver.ts';
import { eachLimited } from '../each-limited.ts';
import type { BackgroundPermit, BackgroundWrites } from '../background-writes.ts';
import type { EmulatedLeases } from './sink.ts';

/** A copy may outlive its lease by twice this time. One that we never wrote or renewed also waits for the next scan. */
const tickMs = 2_000;
const maxDeletesPerTick = 500;
/** While no lease ends, a scan only finds copies that have come or gone. It then waits this long for each copy. */
const scanPauseMsPerCopy = 0.5;
/** Requests in flight. */
const deleteConcurrency = 32;

type Ids = Pick<InstanceRef, 'serviceId' | 'instanceId'>;

export interface CachedCopies {
  /** Whether the registry answers, and the cache is complete. */
  readonly answering: boolean;
  /** Returns every listed copy, whoever wrote it. */
  copies(): Iterable<Ids & { readonly ref: InstanceRef; readonly leaseMs: number }>;
}

export interface LeaseSweeperOptions {
  readonly cache: CachedCopies;
  readonly leases: Pick<EmulatedLeases<never>, 'isOwner'>;
  readonly writer: {
    mayExpire(ref: InstanceRef): boolean;
    expire(ref: InstanceRef, isDue: () => boolean, signal: AbortSignal): Promise<boolean>;
  };
  readonly writesPerCall: number;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Starts with the first write or renewal, so a process that writes nothing deletes nothing. */
export class LeaseSweeper {
  readonly #options: LeaseSweeperOptions;
  readonly #stopping = new AbortController();
  /** When each lease ends, in `#activeMs`. */
  #deadlines = new InstanceMap<number>();
  /** Time in which renewals were possible. It stands still while the registry is away or this process is suspended. */
  #activeMs = 0;
  /** In `#activeMs`, and never after the first deadline. */
  #nextScanMs = 0;
  #lastTickMs = 0;
  #epoch: number | undefined;
  #timer: Timer | undefined;
  #running: Promise<void> | undefined;

  constructor(options: LeaseSweeperOptions) {
    this.#options = options;
  }

  /** Without `leaseMs`, the lease begins when the cache shows the copy. */
  renewed(ref: Ids, leaseMs: number | undefined): void {
    if (leaseMs !== undefined) {
      const deadline = this.#deadlineOf(leaseMs);
      this.#deadlines.set(ref, deadline);
      this.#nextScanMs = Math.min(this.#nextScanMs, deadline);
    }
    const { clock, logger } = this.#options;
    const { signal } = this.#stopping;
    if (this.#timer !== undefined || signal.aborted) return;
    this.#lastTickMs = clock.monotonicMs();
    this.#timer = every(clock, tickMs, () => {
      this.#running ??= this.#tick()
        .catch((error: unknown) => {
          if (!signal.aborted) logger.error({ err: error }, 'the sweep of leases failed');
        })
        .finally(() => {
          this.#running = undefined;
        });
    });
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the driver stops'));
    this.#suspend();
    await this.#running;
  }

  async #tick(): Promise<void> {
    const { cache, clock, background } = this.#options;
    const nowMs = clock.monotonicMs();
    if (cache.answering) this.#activeMs += Math.min(nowMs - this.#lastTickMs, 2 * tickMs);
    this.#lastTickMs = nowMs;
    if (!cache.answering) return;
    const result = await background.run((permit) => this.#sweep(permit), this.#stopping.signal);
    if (result === 'fenced') this.#suspend();
  }

  async #sweep({ epoch, signal }: BackgroundPermit): Promise<void> {
    const { leases, writer, writesPerCall, logger } = this.#options;
    // Another leader has renewed the leases between two terms of ours.
    if (epoch !== (this.#epoch ?? epoch)) this.#forgetDeadlines();
    this.#epoch = epoch;
    if (this.#activeMs < this.#nextScanMs) return;
    const due = this.#findDue();
    if (due.length === 0) return;
    const isOwner = await leases.isOwner(signal);
    if (!isOwner.ok) return;
    if (!isOwner.value) {
      logger.info({}, 'another process keeps the leases of the copies from now on');
      this.#suspend();
      return;
    }
    let count = 0;
    await eachLimited(due, deleteConcurrency * writesPerCall, async (ref) => {
      // The copy may be renewed while we wait.
      const isDue = () => (this.#deadlines.get(ref) ?? Infinity) <= this.#activeMs;
      if (await writer.expire(ref, isDue, signal)) count += 1;
    });
    if (count > 0) logger.info({ count }, 'removed copies that nobody renewed');
  }

  /** Also drops the deadlines of copies that are gone. */
  #findDue(): readonly InstanceRef[] {
    const { cache, writer } = this.#options;
    const deadlines = new InstanceMap<number>();
    const due: InstanceRef[] = [];
    let firstDeadline = Infinity;
    for (const copy of cache.copies()) {
      // A copy that we have never renewed has one lease from now.
      const deadline = this.#deadlines.get(copy) ?? this.#deadlineOf(copy.leaseMs);
      deadlines.set(copy, deadline);
      firstDeadline = Math.min(firstDeadline, deadline);
      if (deadline > this.#activeMs || due.length === maxDeletesPerTick) continue;
      const { ref } = copy;
      if (writer.mayExpire(ref)) due.push(ref);
      else deadlines.delete(copy);
    }
    this.#deadlines = deadlines;
    this.#nextScanMs = Math.min(
      firstDeadline,
      this.#activeMs + deadlines.size * scanPauseMsPerCopy,
    );
    return due;
  }

  /** Adds one tick, because `#activeMs` may be that far behind. */
  #deadlineOf(leaseMs: number): number {
    return this.#activeMs + leaseMs + tickMs;
  }

  #suspend(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#forgetDeadlines();
  }

  #forgetDeadlines(): void {
    this.#deadlines = new InstanceMap();
    this.#nextScanMs = 0;
  }
}
