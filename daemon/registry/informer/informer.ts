// The one informer of all built-in drivers. It reads a source when the schedule says so, keeps the cache, confirms and
// proves removals, and reports changes and the condition to the observer.

import type { Instance, ServiceKey } from '../../model/service.ts';
import { isCanary } from '../../model/canary.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type {
  DriverEnvironment,
  InstanceRef,
  ReadLoad,
  RegistryMemory,
  RegistryObserver,
  ServiceRef,
} from '../driver.ts';
import { badAnswer } from '../result.ts';
import { Cache } from './cache.ts';
import { ConfirmationReads } from './confirmation-reads.ts';
import { Contradictions, differingBehind } from './contradictions.ts';
import { maxWaitMs } from './schedule-types.ts';
import { createSchedule, type ReadResult, type Schedule } from './schedule.ts';
import { historyMarker } from './since-last-run.ts';
import type {
  Group,
  InformerContext,
  ListResult,
  Page,
  PageOutput,
  Read,
  ReadError,
  Source,
  SourceStatus,
} from './source.ts';
import { Store } from './store.ts';
import type { ToolFilter } from './tool-filter.ts';
import { deriveTraits, type InformerTraits } from './traits.ts';
import { settleMs } from './trust.ts';

export interface InformerOptions extends DriverEnvironment {
  /** The shortest time between two reads without a hint. */
  readonly pollMinMs: number;
  /** How long owners get to come back to a registry that was empty. */
  readonly ownersWaitMs: number;
  /** The operator's limit for the part of the time that reads may take. */
  readonly readShare?: number | undefined;
  readonly tools?: ToolFilter;
}

type Coverage = NonNullable<Extract<ListResult, { ok: true }>['coverage']>;

export class Informer<Data = undefined> {
  readonly context: InformerContext<Data>;
  readonly source: Source<Data>;
  readonly #clock: Clock;
  readonly #traits: InformerTraits;
  readonly #store: Store<Data>;
  readonly #schedule: Schedule;
  readonly #tools: ToolFilter | undefined;
  readonly #contradictions: Contradictions;
  readonly #confirmations: ConfirmationReads<Data>;
  /** Counts how often another server may have taken over. */
  #interruptions = 0;
  #interruptedMs = -Infinity;
  /** The value of `#interruptions` when the last read of everything began. */
  #fullReadAfter: number | undefined;
  #fullReadMs = -Infinity;
  /** When the last successful poll began, even if it only sent a probe. */
  #polledMs = -Infinity;
  #hasFailed = false;
  #servicesChanged = false;

  /** `createSource` may keep the context, but must not use it before the source is started. */
  constructor(
    options: InformerOptions,
    createSource: (context: InformerContext<Data>) => Source<Data>,
  ) {
    const { clock, random, logger, pollMinMs, ownersWaitMs } = options;
    const cache = new Cache<Data>();
    this.#clock = clock;
    this.#tools = options.tools;
    this.#schedule = createSchedule({
      clock,
      random,
      logger,
      pollMinMs,
      maxShare: options.readShare,
      shortestLeaseMs: () => this.#store.shortestLeaseMs(),
      pacing: () => ({ ...this.source.pacing?.(), perGroup: this.source.database?.pacing?.() }),
      read: (read) => this.#read(read),
      crashed: (detail) => this.#fail(badAnswer(detail)),
    });
    this.context = this.#createContext(cache, logger);
    this.source = createSource(this.context);
    // When the servers agree again, the owners of what is missing then get a lease to return.
    this.#contradictions = new Contradictions(clock, () => this.#store.reporter.interrupted());
    this.#confirmations = new ConfirmationReads(this.source, this.#contradictions, clock);
    const address = (): string => this.source.status().address;
    this.#traits = deriveTraits(this.source);
    this.#store = new Store({ clock, logger, ownersWaitMs, address }, this.#traits, cache);
  }

  get roundMs(): number | undefined {
    return this.#schedule.roundMs;
  }
  get intervalMs(): number | undefined {
    return this.#schedule.intervalMs;
  }
  get readLoad(): ReadLoad | undefined {
    return this.#schedule.readLoad;
  }

  start(observer: RegistryObserver, memory?: RegistryMemory): void {
    this.#store.reporter.start(observer, memory);
    this.#schedule.start();
    this.source.start?.(memory);
  }

  /** Stops reporting at once, and resolves when no read is in progress. */
  async stop(): Promise<void> {
    this.#store.reporter.stop();
    await Promise.all([this.#schedule.stop(), this.source.stop?.()]);
  }

  wake(): void {
    this.#schedule.wake();
  }

  awaited(isAwaited: boolean): void {
    this.#schedule.setAwaited(isAwaited);
  }

  /** Ends the wait for owners: the next poll reports what is missing now as absent. */
  stopWaiting(): void {
    this.#store.reporter.stopWaiting();
  }

  /** See `DriverContext.withdrawInterruptions`. */
  withdrawInterruptions(sinceMs: number): void {
    this.#store.reporter.withdrawInterruptions(sinceMs);
    this.wake();
  }

  /** See `BuiltInFeatures.lastListedMs`. */
  lastListedMs(ref: InstanceRef): number | undefined {
    const missing = this.#store.partitionOf(ref).tracker.cache.find(ref)?.missing;
    if (missing === undefined) return undefined;
    return Math.round(this.#clock.nowMs() + missing.lastPresentMs - this.#clock.monotonicMs());
  }

  markers(): readonly string[] | undefined {
    const { source } = this;
    const markers = source.markers === undefined ? this.#store.markers() : source.markers();
    const history = source.history?.();
    return markers && history ? [...markers, historyMarker(history)] : markers;
  }

  async #read(read: Read): Promise<ReadResult> {
    const store = this.#store;
    const beganMs = this.#clock.monotonicMs();
    const interruptions = this.#interruptions;
    const apply = (page: Page<Data>): void => this.#apply(page, beganMs);
    const output: PageOutput<Data> = {
      emit: (page) => (this.#tools === undefined ? apply(page) : this.#tools.sift(page, apply)),
      flush: () => this.#flush(),
    };
    const result = await this.source.list(read, output);
    const tookMs = this.#clock.monotonicMs() - beganMs;
    if (!result.ok) return this.#fail(result.error);

    const coverage = result.coverage ?? coverageOf(read);
    if (coverage === 'all') {
      this.#fullReadMs = beganMs;
      this.#fullReadAfter = interruptions;
      if (interruptions === this.#interruptions) store.closeGaps(result.keptData);
    } else if (this.#fullReadAfter === undefined || (coverage === 'partial' && this.#hasFailed)) {
      // The source is not ready yet, and only a poll can end a failure.
      this.#schedule.requestAll();
      return { ok: true, tookMs };
    }

    const error = await this.#decide(read, coverage, output);
    if (error !== undefined) return this.#fail(error);
    this.#hasFailed = false;
    store.writes.setReadsFailing(false);
    this.#reportChanges();
    // After an interruption, parts of this read may be from a server that is gone.
    if (this.context.afterGap) this.#schedule.requestAll();
    else if (result.coverage !== 'partial') this.#noteReadTimes(read, coverage, beganMs);
    const { exhaustive = coverage !== 'partial' } = result;
    if (exhaustive) store.reporter.times.readAll(beganMs);
    else if (coverage === 'partial') store.reporter.times.readNotified(beganMs);
    store.reportCondition(this.#status());
    if (typeof read.scope === 'string') this.#polledMs = beganMs;

    const servicesChanged = this.#servicesChanged;
    this.#servicesChanged = false;
    if (store.isUndecided) this.#schedule.endQuiet();
    if (store.isUndecided || store.isAfterGap) this.#schedule.forbidProbe();
    await this.source.afterRead?.(read, { servicesChanged });
    return { ok: true, tookMs };
  }

  /** Within its scope, a read confirms even the groups for which it has emitted no page. */
  #noteReadTimes({ scope, throttled }: Read, coverage: Coverage, beganMs: number): void {
    const { readTimes } = this.#store;
    if (coverage !== 'partial') readTimes.polled(beganMs, throttled);
    else if (typeof scope !== 'string') for (const group of scope) readTimes.read(group, beganMs);
  }

  #apply(page: Page<Data>, readBeganMs: number): void {
    const store = this.#store;
    const { changed, changes, ownWrites, nativeChanged, unchangedMs } = store.apply(
      page,
      readBeganMs,
    );
    const nowMs = this.#clock.monotonicMs();
    if (changed.length > 0) this.#confirmations.changed(changed);
    if (changes > ownWrites) this.#schedule.endQuiet();
    if (!store.reporter.synced || this.source.database?.pacing === undefined) return;
    if (nativeChanged) this.#schedule.nativeChanged();
    const { group = '', database } = page;
    const changedAfterMs = database?.changedAfterMs ?? -Infinity;
    const size = store.partitionOf(database?.tenant).tracker.cache.sizeOf(group);
    if (page.complete === true) this.#schedule.observe(group, { size, changes, ownWrites });
    // If polls were missed, this process or the network stood still, and the watch may have been late too.
    const isSteady = nowMs - Math.max(unchangedMs, this.#polledMs) <= 2 * (this.intervalMs ?? 0);
    store.date(changed, isSteady ? Math.max(unchangedMs, changedAfterMs) : unchangedMs);
  }

  /** Confirms and judges what is missing. Returns the error that prevented a decision. */
  async #decide(
    read: Read,
    coverage: Coverage,
    output: PageOutput<Data>,
  ): Promise<ReadError | undefined> {
    const { source } = this;
    const store = this.#store;
    const partitions = store.partitions();
    // Only all groups together show how much is missing.
    if (read.throttled.size > 0 && partitions.some(({ removals }) => removals.hasMissing)) {
      const rest = await source.list(
        { ...read, scope: read.throttled, throttled: new Set() },
        output,
      );
      if (!rest.ok) return rest.error;
    }
    this.#contradictions.checkReturns(this.#interruptedMs);
    let error: ReadError | undefined;
    for (const partition of partitions) {
      const { removals } = partition;
      const confirmation = this.#confirmations.of(partition, read, output);
      if (coverage === 'partial' && !(await removals.mayDecideEarly(confirmation))) {
        if (removals.hasNewlyMissing) read.requestPoll();
        continue;
      }
      const evidence = {
        ...store.evidence(this.#fullReadMs, this.#status().serversDiffer !== undefined),
        lostData: (): void => {
          this.context.replaced();
          // The cache has the markers of the new data by now, so they prove nothing about this gap.
          store.closeGaps(false);
        },
      };
      const decided =
        confirmation === undefined
          ? removals.decideByPolls(evidence)
          : await removals.decideByLookups(evidence, confirmation);
      error ??= decided.error;
      const isHeld = coverage === 'partial' && removals.held() !== undefined;
      if (decided.needsPoll || isHeld) read.requestPoll();
      // Without a total, only a read of everything shows whether a suspicious loss is real.
      if (source.database === undefined && removals.isSuspiciousSince(this.#fullReadMs)) {
        this.#schedule.requestAll();
      }
    }
    return error;
  }

  #status(): SourceStatus {
    const status = this.source.status();
    if (status.serversDiffer !== undefined || !this.#contradictions.serversDiffer) return status;
    return { ...status, serversDiffer: differingBehind(status.address) };
  }

  #fail(error: ReadError): ReadResult {
    if ('interrupts' in error && error.interrupts) this.#interrupt();
    this.#hasFailed = true;
    this.#store.writes.setReadsFailing(true);
    // The source's cursor may be ahead of what it has emitted.
    this.#schedule.requestAll();
    this.#flush();
    this.#store.reportError(error);
    return { ok: false };
  }

  #interrupt(): void {
    this.#interruptions += 1;
    this.#interruptedMs = this.#clock.monotonicMs();
    this.#store.interrupted();
    this.#schedule.requestAll();
    this.#schedule.endQuiet();
  }

  /** The first report must be the whole cache, so nothing is flushed before it. */
  #flush(): void {
    if (this.#store.reporter.synced) this.#reportChanges();
  }

  #reportChanges(): void {
    const store = this.#store;
    // The doubt comes first. Otherwise, replacements of the held instances would look like additional ones.
    if (store.reporter.answering && store.isHolding) store.reportCondition(this.#status());
    const history = store.reporter.synced ? undefined : this.source.history?.();
    if (store.reportChanges(history)) this.#servicesChanged = true;
    this.#tools?.copies.report();
  }

  #groupOf(ref: ServiceRef, key?: ServiceKey): Group {
    const { cache } = this.#store.partitionOf(ref).tracker;
    const { serviceId } = ref;
    return this.source.groupOf?.(serviceId, key) ?? cache.serviceRecord(serviceId)?.group ?? '';
  }

  #wrote(key: ServiceKey, copy: Instance): void {
    const { domain, project } = key;
    const group = this.#groupOf({ domain, project, serviceId: copy.serviceId }, key);
    const { tracker } = this.#store.partitionOf(key);
    this.#store.writes.put(group, instanceKey(copy));
    if (this.#traits.judgesCopies === true) {
      tracker.expect(key, copy, group, this.#clock.monotonicMs());
    }
    if (!isCanary(copy)) this.#readAfterWrite(group);
  }

  #readAfterWrite(group: Group): void {
    this.#schedule.countWrite();
    const { readsAfterWrite = false } = this.#traits;
    if (!readsAfterWrite) this.#schedule.forbidProbe();
    // Polls that go group by group leave out a deferred group.
    const isPerGroup = this.source.database?.pacing !== undefined;
    if (readsAfterWrite || (isPerGroup && this.#isBeingImported(group))) this.#hint(group);
  }

  #hint(group: Group, withinMs = 0): void {
    this.#schedule.hint(group, this.#isBeingImported(group) ? maxWaitMs : withinMs);
  }

  /** Whether an import is writing to this group, and no application is known there. Its hints are then mostly our own. */
  #isBeingImported(group: Group): boolean {
    const store = this.#store;
    if (!this.#schedule.isImporting || !store.writes.hasUnread(group)) return false;
    // The search for natives is too slow to repeat for each copy of a large group.
    if (this.#schedule.isDeferred(group)) return true;
    return !store.partitions().some(({ tracker }) => tracker.cache.hasNatives(group));
  }

  #deleted(ref: InstanceRef | ServiceRef): void {
    const { writes } = this.#store;
    const { tracker } = this.#store.partitionOf(ref);
    if ('instanceId' in ref) {
      const group = this.#groupOf(ref);
      writes.deleted(group, instanceKey(ref));
      const record = tracker.cache.find(ref);
      const isOfCanary = record !== undefined && tracker.cache.isCanary(record);
      if (!isOfCanary) this.#readAfterWrite(group);
    } else writes.deleted(undefined, ref.serviceId);
    tracker.explainByDeletion(ref);
  }

  #isSettled(): boolean {
    const { reporter, readTimes } = this.#store;
    const { interrupted, gaps } = reporter.continuity;
    const cutMs = gaps.findLast((gap) => gap.interrupted)?.endMs ?? -Infinity;
    return reporter.answering && !interrupted && readTimes.polledMs > cutMs + settleMs;
  }

  #createContext(cache: Cache<Data>, logger: Logger): InformerContext<Data> {
    const isSynced = (): boolean => this.#store.reporter.synced;
    const isCurrent = (): boolean => isSynced() && !this.#hasFailed;
    const isAnswering = (): boolean => this.#store.reporter.answering;
    const isAfterGap = (): boolean => this.#fullReadAfter !== this.#interruptions;
    const schedule = this.#schedule;
    const isSettled = (): boolean => this.#isSettled();
    return {
      cache,
      cacheOf: (tenant) => this.#store.partitionOf(tenant).tracker.cache,
      get synced() {
        return isSynced();
      },
      get current() {
        return isCurrent();
      },
      get answering() {
        return isAnswering();
      },
      get afterGap() {
        return isAfterGap();
      },
      get settled() {
        return isSettled();
      },
      get importing() {
        return schedule.isImporting;
      },
      answered: () => this.#store.reporter.answered(),
      interrupted: (detail) => {
        logger.debug({ detail }, 'a connection to the registry was interrupted');
        this.#interrupt();
      },
      contradicted: (subject) => this.#contradictions.add(subject),
      replaced: () => {
        this.context.contradicted('servers');
        this.context.interrupted('another server answers');
        this.context.answered();
      },
      hint: (group, withinMs) => (group === undefined ? this.wake() : this.#hint(group, withinMs)),
      notified: (unwatchedMs) => this.#store.reporter.times.notified(unwatchedMs),
      requestAll: () => this.#schedule.requestAll(),
      wrote: (key, copy) => this.#wrote(key, copy),
      deleted: (ref) => this.#deleted(ref),
      hasUnreadWrite: (ref) =>
        !this.#store.partitionOf(ref).tracker.isRead ||
        this.#store.writes.isUnread(this.#groupOf(ref), instanceKey(ref)),
      hasUnreadPut: (group, beforeMs) => this.#store.writes.hasUnreadPut(group, beforeMs),
      countUnreadWrites: () => this.#store.writes.unreadCount,
    };
  }
}

function coverageOf({ scope }: Read): Coverage {
  return typeof scope === 'string' ? scope : 'partial';
}
