// Renews the leases of copies, each after a third of its time, or as often as the registry expects renewals
// (`renewEveryMs`). Renewals are sent in batches and spread evenly.

import { because, type Reason } from '../../model/reason.ts';
import { InstanceMap } from '../../model/instance-map.ts';
import { leaseSecondsOf } from '../../model/service.ts';
import { instanceKey } from '../../registry/codec/instance-fields.ts';
import type { InstanceRef, RegistryDriver, WriteFailure } from '../../registry/driver.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { deadline } from '../../support/deadline.ts';
import { randomInt, type Random } from '../../support/random.ts';
import type { WriteEvent } from './write-event.ts';

/** The part of a lease after which it is renewed. The rest is time for retries. */
const renewalShare = 1 / 3;

/** The part of a lease after which a renewal counts as late. */
const lateShare = 2 / 3;

/** Renewals are due in slots of this length, so that they fill batches. */
const slotMs = 1000;

/** A slot is crowded if it has this many renewals, and twice its even share. */
const crowdedSlot = 20;

/** How many batches may be in flight. */
const maxBatches = 2;

/** Delay before a failed batch is sent again. */
const retryMs = 2000;

/** Renewals that fail for this long are reported. */
const failingAfterMs = 5_000;

const batchTimeoutMs = 20_000;

/**
 * After a start we do not know how old the leases are. So every copy is renewed within this time, or within a sixth of
 * its lease if that is shorter.
 */
const startSpreadMs = 30_000;

/** How often we check whether a copy that was not ours to renew is ours now. */
const orphanRecheckMs = 10_000;

/** If the registry may have lost its data, all copies are renewed within this time. */
const recheckSpreadMs = 2_000;

/** The machine was asleep if the wall clock gains this much at once: leases went on, and the monotonic clock did not. */
const asleepMs = 5_000;

interface Lease extends InstanceRef {
  /** `Infinity` for a canary, whose lease never ends here. */
  leaseMs: number;
  /** When this process last renewed it; `undefined` if never. */
  renewedMs: number | undefined;
  slot: number;
}

export interface LeaseKeeperOptions {
  readonly driver: Pick<
    RegistryDriver,
    'renew' | 'renewBatchSize' | 'longestLeaseSeconds' | 'renewEveryMs'
  >;
  readonly clock: Clock;
  readonly random: Random;
  /** Whether a copy is not ours to renew now (sync/plan/orphaned-copies.ts). */
  isOrphaned(ref: InstanceRef): boolean;
  /** Receives copies that the registry has lost, and that have to be registered again. */
  missing(refs: readonly InstanceRef[]): void;
}

export interface LeaseFigures {
  readonly kept: number;
  readonly inTimeShare: number | undefined;
  readonly renewed: number | undefined;
  readonly lastRoundMs: number | undefined;
  readonly failing: { readonly count: number; readonly reason: Reason } | undefined;
}

export class LeaseKeeper {
  readonly #options: LeaseKeeperOptions;
  readonly #leases = new InstanceMap<Lease>();
  /** Leases by the slot in which they are due. */
  readonly #slots = new Map<number, Set<Lease>>();
  /** Those whose last renewal has failed, the oldest failure first. */
  readonly #failing = new Map<Lease, { readonly sinceMs: number; readonly reason: Reason }>();
  readonly #abort = new AbortController();
  #running = false;
  #timer: Timer | undefined;
  #firstSlot = 0;
  /** How far the wall clock is ahead of the monotonic one. */
  #aheadMs = Infinity;
  /** The limit that the leases were last shortened to. */
  #limitMs = Infinity;
  #batches = 0;
  #canaries = 0;
  #waiting: Lease[] = [];
  readonly #inTime = { renewed: 0, total: 0 };
  #last: { readonly renewed: number; readonly total: number } | undefined;
  #roundStartMs: number | undefined;
  #lastRoundMs: number | undefined;

  constructor(options: LeaseKeeperOptions) {
    this.#options = options;
  }

  /** Starts or stops renewing. Only the leader renews, and it does so even while writing is paused. */
  setRunning(running: boolean): void {
    if (running === this.#running) return;
    this.#running = running;
    this.#failing.clear();
    this.#timer?.cancel();
    if (!running) return;
    this.#last = undefined;
    const nowMs = this.#now();
    this.#firstSlot = Math.floor(nowMs / slotMs);
    // The previous leader may have stopped some time ago, so renew everything soon.
    for (const lease of this.#leases.values()) this.#scheduleFirst(lease);
    this.#tick();
  }

  /** Renews all leases soon, to find out what the registry has lost, after it was away or if it looks empty. */
  renewSoon(): void {
    this.#failing.clear();
    if (!this.#running) return;
    for (const lease of this.#leases.values()) {
      const spreadMs = Math.min(recheckSpreadMs, lease.leaseMs / 6);
      this.#schedule(lease, this.#now() + randomInt(this.#options.random, spreadMs));
    }
  }

  /**
   * Starts or continues renewing a copy. `written` is true if we have just registered it, so that its lease is fresh.
   */
  keep(ref: InstanceRef, leaseSeconds: number, written: boolean): void {
    const leaseMs = Math.min(1000 * leaseSeconds, longestLeaseMsOf(this.#options.driver));
    let lease = this.#leases.get(ref);
    if (lease === undefined) {
      lease = newLease(ref, leaseMs);
      this.#leases.set(ref, lease);
      if (!written) this.#scheduleFirst(lease);
    } else if (lease.leaseMs !== leaseMs) {
      const shorter = leaseMs < lease.leaseMs;
      lease.leaseMs = leaseMs;
      if (shorter && !written) this.#scheduleFirst(lease);
    }
    if (written) this.#renewed(lease, this.#now());
  }

  /**
   * Keeps a canary renewed if the registry expects renewals: Eureka stops evicting anything when too few of its
   * instances renew. No figure counts a canary.
   */
  keepCanary(ref: InstanceRef): void {
    if (this.#options.driver.renewEveryMs === undefined || this.#leases.get(ref) !== undefined)
      return;
    const lease = newLease(ref, Infinity);
    this.#leases.set(ref, lease);
    this.#canaries++;
    this.#scheduleFirst(lease);
  }

  onWrite(event: WriteEvent): void {
    if (event.type === 'removed') this.forget(event.ref);
    else
      this.keep(
        event.ref,
        leaseSecondsOf(event.type === 'put' ? event.copy : event.copy.instance),
        true,
      );
  }

  forget(ref: InstanceRef): void {
    const lease = this.#leases.get(ref);
    if (lease === undefined) return;
    this.#unschedule(lease);
    this.#leases.delete(ref);
    this.#failing.delete(lease);
    if (isCanary(lease)) this.#canaries--;
  }

  /** Returns when the lease ends without a renewal, in monotonic milliseconds; `undefined` if that is unknown. */
  endsAtMonotonicMs(ref: InstanceRef): number | undefined {
    const lease = this.#leases.get(ref);
    return lease?.renewedMs === undefined ? undefined : lease.renewedMs + lease.leaseMs;
  }

  /** Returns how many leases may end within `durationMs` if nobody renews them. */
  endingWithin(durationMs: number): number {
    const untilMs = this.#now() + durationMs;
    let count = 0;
    for (const lease of this.#leases.values())
      if (!isCanary(lease) && endOf(lease) < untilMs) count++;
    return count;
  }

  figures(): LeaseFigures {
    const kept = this.#leases.size - this.#canaries;
    // Without any lease, none is late. At a follower, no further cycle would replace a late one.
    const last = kept === 0 || !this.#running ? undefined : this.#last;
    const [first] = this.#failing.values();
    const isFailing = first !== undefined && this.#now() - first.sinceMs >= failingAfterMs;
    return {
      kept,
      failing: isFailing ? { count: this.#failing.size, reason: first.reason } : undefined,
      inTimeShare: last === undefined ? undefined : last.renewed / last.total,
      renewed: last?.total,
      lastRoundMs: this.#lastRoundMs,
    };
  }

  stop(): void {
    this.setRunning(false);
    this.#abort.abort(new Error('the syncer stops'));
  }

  #now(): number {
    // A whole number takes no memory of its own in a lease.
    return Math.floor(this.#options.clock.monotonicMs());
  }

  get #maxIntervalMs(): number {
    return this.#options.driver.renewEveryMs?.() ?? Infinity;
  }

  /** Shortens the leases if the driver has learnt of a limit. */
  #applyLimit(): void {
    const limitMs = longestLeaseMsOf(this.#options.driver);
    if (limitMs === this.#limitMs) return;
    this.#limitMs = limitMs;
    for (const lease of this.#leases.values()) {
      if (isCanary(lease) || lease.leaseMs <= limitMs) continue;
      lease.leaseMs = limitMs;
      this.#scheduleFirst(lease);
    }
  }

  #scheduleFirst(lease: Lease): void {
    // A follower needs no slots: `setRunning` schedules all leases.
    if (!this.#running) return;
    const spreadMs = Math.min(startSpreadMs, lease.leaseMs / 6, this.#maxIntervalMs);
    this.#schedule(lease, this.#now() + randomInt(this.#options.random, spreadMs));
  }

  #renewed(lease: Lease, atMs: number): void {
    lease.renewedMs = atMs;
    this.#failing.delete(lease);
    const dueMs = lease.leaseMs * renewalShare * (0.9 + 0.2 * this.#options.random.next());
    const maxMs = this.#maxIntervalMs;
    this.#schedule(lease, dueMs < maxMs ? atMs + dueMs : this.#uncrowdedMs(atMs, maxMs));
  }

  /**
   * Returns the latest time within the interval whose slot is not crowded. Otherwise, copies that were imported
   * together would be renewed together for ever. Jitter would spread them too, but with more renewals.
   */
  #uncrowdedMs(fromMs: number, intervalMs: number): number {
    const capacity = Math.max(crowdedSlot, (2 * this.#leases.size * slotMs) / intervalMs);
    const sizeAt = (atMs: number): number => this.#slots.get(Math.floor(atMs / slotMs))?.size ?? 0;
    let dueMs = fromMs + intervalMs;
    while (dueMs > fromMs + intervalMs / 2 && sizeAt(dueMs) >= capacity) dueMs -= slotMs;
    return dueMs;
  }

  #schedule(lease: Lease, dueMs: number): void {
    this.#unschedule(lease);
    lease.slot = Math.max(this.#firstSlot, Math.floor(dueMs / slotMs));
    const slot = this.#slots.get(lease.slot);
    if (slot === undefined) this.#slots.set(lease.slot, new Set([lease]));
    else slot.add(lease);
  }

  #unschedule(lease: Lease): void {
    const slot = this.#slots.get(lease.slot);
    if (slot === undefined) return;
    slot.delete(lease);
    if (slot.size === 0) this.#slots.delete(lease.slot);
  }

  #tick(): void {
    if (!this.#running) return;
    const aheadMs = this.#options.clock.nowMs() - this.#now();
    if (aheadMs - this.#aheadMs >= asleepMs) this.renewSoon();
    this.#aheadMs = aheadMs;
    this.#applyLimit();
    const nowSlot = Math.floor(this.#now() / slotMs);
    for (; this.#firstSlot <= nowSlot; this.#firstSlot++) {
      const due = this.#slots.get(this.#firstSlot);
      if (due === undefined) continue;
      this.#slots.delete(this.#firstSlot);
      for (const lease of due) this.#waiting.push(lease);
    }
    if (this.#waiting.length > 0 && this.#batches === 0) this.#roundStartMs ??= this.#now();
    // The lease that ends first is renewed first.
    this.#waiting.sort((left, right) => endOf(left) - endOf(right));
    this.#pump();
    this.#timer = this.#options.clock.after(slotMs, () => this.#tick());
  }

  #pump(): void {
    while (this.#running && this.#batches < maxBatches && this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, this.#options.driver.renewBatchSize);
      const renewable = batch.filter((lease) => {
        if (this.#leases.get(lease) !== lease) return false;
        const isOrphaned = this.#options.isOrphaned(lease);
        if (!isOrphaned) return true;
        this.#failing.delete(lease);
        this.#schedule(lease, this.#now() + orphanRecheckMs);
        return false;
      });
      if (renewable.length > 0) void this.#renew(renewable);
    }
    if (this.#batches === 0 && this.#waiting.length === 0 && this.#roundStartMs !== undefined) {
      this.#lastRoundMs = Math.round(this.#now() - this.#roundStartMs);
      this.#roundStartMs = undefined;
      if (this.#inTime.total > 0) this.#last = { ...this.#inTime };
      this.#inTime.renewed = 0;
      this.#inTime.total = 0;
    }
  }

  async #renew(batch: readonly Lease[]): Promise<void> {
    this.#batches++;
    const sentMs = this.#now();
    const { signal, release } = deadline(batchTimeoutMs, this.#abort.signal, this.#options.clock);
    try {
      const refs = batch.map(refOf);
      const result = await this.#options.driver.renew(refs, signal);
      if (!result.ok) this.#retryLater(batch, result.failure);
      else this.#done(batch, result.value.missing, sentMs);
    } catch {
      // The registry did not answer in time, or we are stopping.
      this.#retryLater(batch);
    } finally {
      release();
      this.#batches--;
      this.#pump();
    }
  }

  #done(batch: readonly Lease[], missing: readonly InstanceRef[], sentMs: number): void {
    const gone = new Set(missing.map(instanceKey));
    for (const lease of batch) {
      if (this.#leases.get(lease) !== lease) continue;
      const isGone = gone.has(instanceKey(lease));
      const inTime =
        lease.renewedMs === undefined || sentMs - lease.renewedMs <= lease.leaseMs * lateShare;
      // If a copy is gone although its renewal was in time, somebody removed it: that is no late renewal.
      if (!isCanary(lease) && (!inTime || !isGone)) {
        this.#inTime.total++;
        if (inTime) this.#inTime.renewed++;
      }
      if (isGone) this.forget(lease);
      else this.#renewed(lease, sentMs);
    }
    if (missing.length > 0) this.#options.missing(missing);
  }

  #retryLater(batch: readonly Lease[], failure?: WriteFailure): void {
    const reason = failure && because(`failed-${failure.code}`, { detail: failure.detail });
    const dueMs = this.#now() + retryMs;
    for (const lease of batch) {
      if (this.#leases.get(lease) !== lease) continue;
      this.#schedule(lease, dueMs);
      if (reason === undefined || isCanary(lease) || !this.#running) continue;
      this.#failing.set(lease, {
        sinceMs: this.#failing.get(lease)?.sinceMs ?? this.#now(),
        reason,
      });
    }
  }
}

/** Returns how long the registry keeps a copy without a renewal, at most. */
export function longestLeaseMsOf({
  longestLeaseSeconds: longest,
}: Pick<RegistryDriver, 'longestLeaseSeconds'>): number {
  return 1000 * ((typeof longest === 'function' ? longest() : longest) ?? Infinity);
}

function newLease({ domain, project, serviceId, instanceId }: InstanceRef, leaseMs: number): Lease {
  return { domain, project, serviceId, instanceId, leaseMs, renewedMs: undefined, slot: -1 };
}

function refOf({ domain, project, serviceId, instanceId }: Lease): InstanceRef {
  return { domain, project, serviceId, instanceId };
}

function isCanary({ leaseMs }: Lease): boolean {
  return leaseMs === Infinity;
}

function endOf(lease: Lease): number {
  return lease.renewedMs === undefined || isCanary(lease) ? 0 : lease.renewedMs + lease.leaseMs;
}
