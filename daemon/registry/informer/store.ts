// Everything that the informer knows about a registry, and what it reports of that. The store neither sends requests
// nor has timers: informer.ts drives it from a source, and snapshot-feed.ts from the readings of a kit driver.

import type { Instance } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import type { Span } from '../driver.ts';
import { ChangeReporter, type ChangeReporterOptions } from './change-reporter.ts';
import { conditionOfError } from './condition.ts';
import { hasKeptNewest } from './markers.ts';
import { Cache } from './cache.ts';
import { Removals, type Evidence } from './removals.ts';
import { OwnWrites } from './own-writes.ts';
import { ReadTimes } from './read-times.ts';
import { judgeSinceLastRun } from './since-last-run.ts';
import type { Page, ReadError, ServerHistory, SourceStatus, Tenant } from './source.ts';
import { Tracker, type Applied } from './tracker.ts';
import type { InformerTraits } from './traits.ts';
import { settleMs } from './trust.ts';

/** The whole registry, or one tenant if the source is `perTenant`. */
export interface Partition<Data> {
  readonly tenant: Tenant;
  readonly tracker: Tracker<Data>;
  readonly removals: Removals<Data>;
}

const anyTenant: Tenant = { domain: '', project: '' };

export class Store<Data> {
  readonly reporter: ChangeReporter;
  readonly writes: OwnWrites;
  readonly readTimes = new ReadTimes();
  readonly #clock: Clock;
  readonly #traits: InformerTraits;
  readonly #partitions = new Map<string, Partition<Data>>();
  /** The markers of each cache before an interruption, until everything was read again. */
  #markersBeforeGap: ReadonlyMap<Cache<Data>, readonly string[]> | undefined;
  /** When the registry received the unreported instances, where that is known per group. */
  #spans: Map<Instance, Span> | undefined;

  constructor(options: ChangeReporterOptions, traits: InformerTraits, cache = new Cache<Data>()) {
    this.reporter = new ChangeReporter(options);
    this.writes = new OwnWrites(options.clock);
    this.#clock = options.clock;
    this.#traits = traits;
    if (traits.perTenant !== true) this.#add('', anyTenant, cache);
  }

  partitions(): readonly Partition<Data>[] {
    return [...this.#partitions.values()];
  }

  partitionOf({ domain, project }: Tenant = anyTenant): Partition<Data> {
    const key = this.#traits.perTenant === true ? `${domain}/${project}` : '';
    return this.#partitions.get(key) ?? this.#add(key, { domain, project }, new Cache());
  }

  markers(): readonly string[] {
    return this.partitions().flatMap(({ tracker }) => tracker.cache.markers());
  }

  apply(page: Page<Data>, readBeganMs: number): Applied {
    const { tracker } = this.partitionOf(page.database?.tenant);
    return tracker.apply(page, page.requestedMs ?? readBeganMs);
  }

  /** Notes that the registry received these instances between `fromMs` and now. */
  date(instances: readonly Instance[], fromMs: number): void {
    const spans = (this.#spans ??= new Map());
    if (fromMs === -Infinity) return;
    const toMs = this.#clock.nowMs();
    const span = { fromMs: toMs - Math.max(0, this.#clock.monotonicMs() - fromMs), toMs };
    for (const instance of instances) spans.set(instance, span);
  }

  interrupted(): void {
    this.reporter.interrupted();
    if (this.#traits.markersProveContinuity !== true) return;
    this.#markersBeforeGap ??= new Map(
      this.partitions().map(({ tracker: { cache } }) => [cache, cache.markers()]),
    );
  }

  /**
   * Closes the gaps before a read of everything that was not interrupted itself. They are harmless if the source has
   * proof that the registry kept its data, or if the newest registrations have survived them.
   */
  closeGaps(keptData?: boolean): void {
    const before = this.#markersBeforeGap;
    this.#markersBeforeGap = undefined;
    if (keptData !== undefined) {
      this.reporter.closeGaps(keptData);
      for (const { tracker } of this.partitions()) tracker.closeGap(keptData);
    } else if (before !== undefined) {
      const marked = [...before].filter(([, markers]) => markers.length > 0);
      const survived = marked.every(([cache, markers]) =>
        hasKeptNewest(markers, (marker) => cache.hasKept(marker)),
      );
      this.reporter.closeGaps(marked.length > 0 && survived);
    }
  }

  evidence(fullReadMs: number, serversDiffer: boolean): Evidence {
    return {
      nowMs: this.#clock.monotonicMs(),
      continuity: () => this.reporter.continuity,
      serversDiffer,
      polledMs: this.readTimes.polledMs,
      fullReadMs,
    };
  }

  /** Reports what has changed; the first report is the whole cache. Returns whether a service came, changed or went. */
  reportChanges(history?: ServerHistory): boolean {
    const partitions = this.partitions();
    const all = partitions.map(({ tracker }) => tracker.drain());
    const change = {
      services: all.flatMap(({ services }) => services),
      instances: all.flatMap(({ instances }) => instances),
      removedInstances: all.flatMap(({ removedInstances }) => removedInstances),
      removedServices: all.flatMap(({ removedServices }) => removedServices),
    };
    const spans = this.#spans;
    this.#spans = undefined;
    this.reporter.reportChange(
      spans === undefined ? change : { ...change, since: (instance) => spans.get(instance) },
      (memory) => {
        const caches = partitions.map(({ tracker }) => tracker.cache);
        return judgeSinceLastRun(memory, caches, {
          history,
          isInMemory: this.#traits.isInMemory === true,
        });
      },
    );
    return change.services.length + change.removedServices.length > 0;
  }

  get isHolding(): boolean {
    return this.partitions().some(({ removals }) => removals.held() !== undefined);
  }

  /** Whether something is missing or unknown that only further reads can decide. */
  get isUndecided(): boolean {
    return (
      !this.reporter.answering || this.partitions().some(({ removals }) => removals.hasMissing)
    );
  }

  /** Whether no poll has confirmed the cache since some seconds after the last interruption or long gap. */
  get isAfterGap(): boolean {
    const { gaps } = this.reporter.continuity;
    const gap = gaps.findLast(({ interrupted, lengthMs }) => interrupted || lengthMs >= settleMs);
    return gap !== undefined && this.readTimes.polledMs <= gap.endMs + settleMs;
  }

  /** Looks at every instance, so it is only for rare polls. */
  shortestLeaseMs(): number {
    let shortestMs = Infinity;
    for (const { tracker } of this.#partitions.values()) {
      for (const { leaseMs } of tracker.cache.entries()) shortestMs = Math.min(shortestMs, leaseMs);
    }
    return shortestMs;
  }

  reportCondition({ error, serversDiffer }: Omit<SourceStatus, 'address'>): void {
    if (error !== undefined) {
      this.reportError(error);
      return;
    }
    const partitions = this.partitions();
    this.reporter.reportFindings({
      serversDiffer,
      held: partitions.flatMap(({ removals }) => removals.held() ?? []),
      isEmptyFromStart: partitions.every(({ removals }) => removals.isEmptyFromStart),
    });
  }

  reportError(error: ReadError): void {
    this.reporter.reportCondition(conditionOfError(error));
  }

  #add(key: string, tenant: Tenant, cache: Cache<Data>): Partition<Data> {
    const tracker = new Tracker(cache, this.#traits, this.writes, this.readTimes);
    const partition = { tenant, tracker, removals: new Removals(tracker, this.#traits) };
    this.#partitions.set(key, partition);
    return partition;
  }
}
