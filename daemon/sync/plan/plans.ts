// The last plan of each service, and the writes that the registry has rejected.

import type { Reason } from '../../model/reason.ts';
import type { Clock } from '../../support/clock.ts';
import type { LocalView } from '../local/local-view.ts';
import type { RefusedWrites } from '../types.ts';
import {
  countPlan,
  differingSince,
  sumOf,
  type DatedPlan,
  type IsUnreachable,
  type PlanCounts,
} from './plan-counts.ts';
import { PlanIndex } from './plan-index.ts';
import type { MissingCopy, ServicePlan, Unwanted } from './plan.ts';

/** Delay before a rejected write is retried: its cause may have gone. */
const rejectedForMs = 600_000;

export interface PlanSummary extends DatedPlan {
  /** Unwanted copies that wait for proof, for the guard, or for a person. */
  readonly absent: readonly Unwanted[];
}

/** What identifies a write: its target and its content. */
interface WriteId {
  readonly key: string;
  readonly contentKey: string | number;
}

type Refusal = Omit<RefusedWrites, 'count'>;

interface Rejection {
  readonly contentKey: string | number;
  readonly reason: Reason;
  readonly atMs: number;
}

export class Plans {
  readonly #view: Pick<LocalView, 'byKey'>;
  readonly #clock: Clock;
  readonly #last = new Map<string, PlanSummary>();
  readonly #indexes: PlanIndex<PlanSummary, unknown>[] = [];
  readonly #counts: PlanIndex<PlanSummary, PlanCounts>;
  #sums: ReadonlyMap<string, PlanCounts> = new Map();
  readonly #withMissingCopies = new Set<string>();
  /** By the key of a service: those with copies that stay until their replacements are in it. */
  readonly #awaiting = new Map<string, Set<string>>();
  readonly #rejections = new Map<string, Rejection>();
  /** Writes that the queue retries, by their key. */
  readonly #refusals = new Map<string, Refusal>();

  constructor(view: Pick<LocalView, 'byKey'>, clock: Clock, isUnreachable: IsUnreachable) {
    this.#view = view;
    this.#clock = clock;
    this.#counts = this.index((summary) => countPlan(summary, isUnreachable));
  }

  of(keyText: string): PlanSummary | undefined {
    return this.#last.get(keyText);
  }
  all(): Iterable<PlanSummary> {
    return this.#last.values();
  }
  keys(): Iterable<string> {
    return this.#last.keys();
  }
  /** Sums over all plans, by site. */
  get counts(): ReadonlyMap<string, PlanCounts> {
    if (this.#counts.update()) {
      const sites = [...this.#counts.bySite];
      this.#sums = new Map(sites.map(([site, counts]) => [site, sumOf(counts.values())]));
    }
    return this.#sums;
  }

  /** Returns an index that follows the plans from now on. */
  index<Value>(
    valuesOf: (summary: PlanSummary) => ReadonlyMap<string, Value>,
  ): PlanIndex<PlanSummary, Value> {
    const index = new PlanIndex(valuesOf);
    for (const [keyText, summary] of this.#last) index.put(keyText, summary);
    this.#indexes.push(index);
    return index;
  }

  /** Returns the services with copies that are missing at their origin without a tombstone. */
  keysWithMissingCopies(): Iterable<string> {
    return this.#withMissingCopies;
  }
  *missingCopies(): Iterable<MissingCopy> {
    for (const keyText of this.#withMissingCopies) {
      for (const unwanted of this.#last.get(keyText)?.absent ?? []) yield { keyText, unwanted };
    }
  }

  /** Returns the services with copies that stay until their replacements are in this one. */
  keysAwaiting(keyText: string): Iterable<string> {
    return this.#awaiting.get(keyText) ?? [];
  }

  /** Replaces the plan of a service. */
  put(plan: ServicePlan, absent: readonly Unwanted[]): void {
    const { keyText, desired } = plan;
    for (const awaited of awaitedKeys(this.#last.get(keyText)?.plan)) {
      const keys = this.#awaiting.get(awaited);
      keys?.delete(keyText);
      if (keys?.size === 0) this.#awaiting.delete(awaited);
    }
    for (const awaited of awaitedKeys(plan)) {
      this.#awaiting.set(awaited, (this.#awaiting.get(awaited) ?? new Set<string>()).add(keyText));
    }
    const exists = this.#view.byKey(keyText) !== undefined;
    if (!exists && desired.instances.length + desired.leftOut.length + plan.unwanted.length === 0) {
      this.#last.delete(keyText);
    } else {
      const since = differingSince(plan, this.#last.get(keyText), this.#clock.monotonicMs());
      this.#last.set(keyText, { plan, absent, since });
    }
    for (const index of this.#indexes) index.put(keyText, this.#last.get(keyText));
    if (absent.length > 0) this.#withMissingCopies.add(keyText);
    else this.#withMissingCopies.delete(keyText);
  }

  noteRejection({ key, contentKey }: WriteId, reason: Reason): void {
    this.#rejections.set(key, { contentKey, reason, atMs: this.#clock.monotonicMs() });
  }
  /** A write that is still wanted has been tried again since. `beforeMs` is monotonic. */
  forgetRejections(beforeMs: number): void {
    for (const [key, { atMs }] of this.#rejections)
      if (atMs < beforeMs) this.#rejections.delete(key);
  }
  forgetRejection(jobKey: string): void {
    this.#rejections.delete(jobKey);
  }
  get hasRejections(): boolean {
    return this.#refusals.size + this.#rejections.size > 0;
  }
  /** Returns why the registry rejected the last write of a copy or service, if it did. */
  rejection(jobKey: string): Reason | undefined {
    return (this.#refusals.get(jobKey) ?? this.#rejections.get(jobKey))?.reason;
  }
  /** The same, but only for a write that the queue still retries. */
  refusal(jobKey: string): Reason | undefined {
    return this.#refusals.get(jobKey)?.reason;
  }
  noteRefusal(jobKey: string, refusal: Refusal): void {
    this.#refusals.set(jobKey, refusal);
  }
  forgetRefusal(jobKey: string): void {
    this.#refusals.delete(jobKey);
  }
  /** Returns the first refused write for each site, and how many there are. */
  refusedWrites(): readonly RefusedWrites[] {
    const bySite = Map.groupBy(this.#refusals.values(), ({ cluster }) => cluster);
    return [...bySite.values()].flatMap((all) =>
      all.slice(0, 1).map((first) => ({ ...first, count: all.length })),
    );
  }
  /** Whether the same write was rejected recently. */
  isRejected({ key, contentKey }: WriteId): boolean {
    const rejection = this.#rejections.get(key);
    if (rejection === undefined) return false;
    const isOld = this.#clock.monotonicMs() - rejection.atMs > rejectedForMs;
    if (rejection.contentKey === contentKey && !isOld) return true;
    this.#rejections.delete(key);
    return false;
  }
}

function* awaitedKeys(plan: ServicePlan | undefined): Iterable<string> {
  for (const { cause } of plan?.unwanted ?? []) {
    if (cause.kind === 'unproven' && cause.awaitedKey !== undefined) yield cause.awaitedKey;
  }
}
