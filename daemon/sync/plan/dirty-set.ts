// The last plan of each service, and the services that have to be planned again. Every event touches the services
// that it affects, and a moment later sync/reconciler.ts plans them.

import type { Reason } from '../../model/reason.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { MissingCopy } from '../removal/absence-guard.ts';
import type { SyncState } from './state.ts';
import {
  countPlans,
  differingSince,
  type DatedPlan,
  type IsUnreachable,
  type PlanCounts,
} from './plan-counts.ts';
import type { ServicePlan, Unwanted } from './plan.ts';
import type { WriteJob } from '../apply/write-queue.ts';

/** Changes within this time are planned together. A higher value saves planning, and delays every change. */
const gatherMs = 2;

/**
 * Delay before a service is planned again after our own writes. These are as planned anyway, and a service that gets
 * thousands of instances must not be planned after each of them.
 */
const ownWriteMs = 250;

/** After this time, planning lets the rest of the process run. */
const sliceMs = 10;

/** How often all services are planned again, whether touched or not. */
const allIntervalMs = 300_000;

/** Delay before a refused write is tried again: its cause may have gone. */
const refusedForMs = 600_000;

export interface PlanSummary extends DatedPlan {
  /** Unwanted copies that wait for proof, for the guard, or for a person. */
  readonly absent: readonly Unwanted[];
}

interface Refusal {
  readonly contentKey: string;
  readonly reason: Reason;
  readonly atMs: number;
}

export class Plans {
  readonly #state: SyncState;
  readonly #clock: Clock;
  readonly #isUnreachable: IsUnreachable;
  readonly #last = new Map<string, PlanSummary>();
  #counts: ReadonlyMap<string, PlanCounts> | undefined;
  /** Services with copies that are missing at their origin without a tombstone. */
  readonly #missing = new Set<string>();
  readonly #refused = new Map<string, Refusal>();
  readonly #touched = new Set<string>();
  readonly #written = new Set<string>();
  /** Plans what was touched; `undefined` before the registry has been read. */
  #plan: (() => void) | undefined;
  #timer: Timer | undefined;
  #writtenTimer: Timer | undefined;
  #allTimer: Timer | undefined;

  constructor(state: SyncState, clock: Clock, isUnreachable: IsUnreachable) {
    this.#state = state;
    this.#clock = clock;
    this.#isUnreachable = isUnreachable;
  }

  /** Starts calling `plan` soon after something was touched. */
  start(plan: () => void): void {
    this.#plan = plan;
    this.#touchAllAgain();
  }
  stop(): void {
    this.#plan = undefined;
    for (const timer of [this.#timer, this.#writtenTimer, this.#allTimer]) timer?.cancel();
  }

  /** Has a service planned again. */
  touch(keyText: string): void {
    this.#touched.add(keyText);
    this.#planSoon();
  }
  /** Has a service planned again after a write of our own. */
  touchLater(keyText: string): void {
    this.#written.add(keyText);
    this.#writtenTimer ??= this.#clock.after(ownWriteMs, () => {
      this.#writtenTimer = undefined;
      for (const each of this.#written) this.#touched.add(each);
      this.#written.clear();
      this.#planSoon();
    });
  }
  /** Touches all services that a peer may affect. */
  touchPeer(cluster: string): void {
    const { view, peers, desired } = this.#state;
    for (const keyText of view.keysWithCopiesOf(cluster)) this.#touched.add(keyText);
    // Services that were made from it may be empty by now, so that no copy leads to them.
    for (const { madeBy, keyText } of view.services()) {
      if (madeBy === cluster) this.#touched.add(keyText);
    }
    for (const source of peers.all.get(cluster)?.services() ?? []) {
      const contribution = desired.contributionOf(source);
      if (contribution !== undefined) this.#touched.add(contribution.keyText);
    }
    this.#planSoon();
  }
  /** Touches all services with doubtful copies, after a change in the list of held removals. */
  touchDoubtful(): void {
    for (const keyText of this.#missing) this.#touched.add(keyText);
    this.#planSoon();
  }
  touchAll(): void {
    for (const { keyText } of this.#state.view.services()) this.#touched.add(keyText);
    for (const keyText of this.#state.desired.keys()) this.#touched.add(keyText);
    for (const keyText of this.#last.keys()) this.#touched.add(keyText);
    for (const keyText of this.#state.lost.keys()) this.#touched.add(keyText);
    this.#planSoon();
  }

  /** Takes touched services, one by one, while there is time. The rest stays for the next call. */
  *takeTouched(): Iterable<string> {
    const untilMs = this.#clock.monotonicMs() + sliceMs;
    for (const keyText of this.#touched) {
      this.#touched.delete(keyText);
      yield keyText;
      if (this.#clock.monotonicMs() >= untilMs) return;
    }
  }
  /** Whether a service has to be planned again because something has changed. */
  isTouched(keyText: string): boolean {
    return this.#touched.has(keyText);
  }
  get hasTouched(): boolean {
    return this.#touched.size > 0;
  }

  of(keyText: string): PlanSummary | undefined {
    return this.#last.get(keyText);
  }
  all(): Iterable<PlanSummary> {
    return this.#last.values();
  }
  /** Sums over all plans, by cluster. */
  get counts(): ReadonlyMap<string, PlanCounts> {
    return (this.#counts ??= countPlans(this.#last.values(), this.#isUnreachable));
  }
  /** Yields the copies that are missing at their origin without a tombstone. */
  *missingCopies(): Iterable<MissingCopy> {
    for (const keyText of this.#missing) {
      for (const unwanted of this.#last.get(keyText)?.absent ?? []) yield { keyText, unwanted };
    }
  }
  /** Replaces the plan of a service. */
  put(plan: ServicePlan, absent: readonly Unwanted[]): void {
    const { keyText, desired } = plan;
    const isHere = this.#state.view.byKey(keyText) !== undefined;
    if (!isHere && desired.instances.length + desired.leftOut.length === 0) {
      this.#last.delete(keyText);
    } else {
      const before = this.#last.get(keyText);
      const since = differingSince(plan, before, this.#clock.monotonicMs());
      this.#last.set(keyText, { plan, absent, since });
    }
    this.#counts = undefined;
    if (absent.length > 0) this.#missing.add(keyText);
    else this.#missing.delete(keyText);
  }

  /** Remembers that the registry has refused a write. */
  refuse({ key, contentKey }: WriteJob, reason: Reason): void {
    this.#refused.set(key, { contentKey, reason, atMs: this.#clock.monotonicMs() });
  }
  /** Returns why the registry refused the last write of a copy or service, if it did. */
  refusal(jobKey: string): Reason | undefined {
    return this.#refused.get(jobKey)?.reason;
  }
  /** Whether the same write was refused a short while ago. */
  isRefused({ key, contentKey }: WriteJob): boolean {
    const refusal = this.#refused.get(key);
    if (refusal === undefined) return false;
    const isOld = this.#clock.monotonicMs() - refusal.atMs > refusedForMs;
    if (refusal.contentKey === contentKey && !isOld) return true;
    this.#refused.delete(key);
    return false;
  }

  #planSoon(): void {
    if (this.#plan === undefined || this.#touched.size === 0) return;
    this.#timer ??= this.#clock.after(gatherMs, () => {
      this.#timer = undefined;
      this.#plan?.();
      this.#planSoon();
    });
  }

  #touchAllAgain(): void {
    this.touchAll();
    this.#allTimer = this.#clock.after(allIntervalMs, () => this.#touchAllAgain());
  }
}
