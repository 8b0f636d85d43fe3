// Decides when a registry is read, and how much of it, within a share of the server's time:
// - `all` at the start, on request, and every `fullReadMs`;
// - `changes` at an interval that follows their cost, and sooner after a hint without a group;
// - hinted groups when they are due in the queue, and hot groups between two polls.
// No two reads overlap, so an older answer is never applied after a newer one. Every read waits for the operator's limit.

import { errorMessage } from '../../../proto/error-message.ts';
import { sleep, type Clock, type Timer } from '../../support/clock.ts';
import { createKeyedLock } from '../../support/keyed-lock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { ReadLoad } from '../driver.ts';
import { Budget } from '../../support/budget.ts';
import { Cost } from './cost.ts';
import { createRoundLoop, type RoundLoop } from './poll-loop.ts';
import { ReadAccount } from './read-account.ts';
import { GroupSchedule, type GroupObservation } from './schedule-groups.ts';
import { ImportDetector } from './schedule-imports.ts';
import { PollInterval } from './schedule-interval.ts';
import { DelayingQueue } from './schedule-queue.ts';
import { QuietTime } from './schedule-quiet.ts';
import { dueAfter, Steps } from './schedule-steps.ts';
import type { Group, SchedulePacing, Read, Scope, Step } from './schedule-types.ts';

/** Reads of hinted groups may take this part of the time. */
const hintShare = 0.1;
/** They only pause once they have taken this much, so that a few changes in a row do not wait. */
const hintCapacityMs = 100;
/** A timer may fire this much too early. */
const timerSlackMs = 2;

/** `tookMs` is the time of the read itself, without the lookups that followed it. */
export type ReadResult = { readonly ok: true; readonly tookMs: number } | { readonly ok: false };

export interface ScheduleOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The shortest time between two reads without a hint. */
  readonly pollMinMs: number;
  /** The operator's limit for the part of the time that reads may take. */
  readonly maxShare?: number | undefined;
  pacing(): SchedulePacing;
  /** The shortest lease of any instance. */
  shortestLeaseMs(): number;
  read(read: Read): Promise<ReadResult>;
  /** `read` was rejected, which is a bug. Nothing that it should have read is known. */
  crashed(detail: string): void;
}

export interface Schedule {
  /** Begins to read `all` at once. */
  start(): void;
  /** Resolves when no read is in progress. */
  stop(): Promise<void>;
  /** Something may have changed: the next poll comes soon, at a bounded rate. */
  wake(): void;
  /** This group may have changed, and is read within this time, or `maxWaitMs`. Of several hints, the earliest wins. */
  hint(group: Group, withinMs?: number): void;
  /** See `DelayingQueue.isDeferred`. */
  isDeferred(group: Group): boolean;
  /** Makes the next poll read `all`. It does not come sooner. */
  requestAll(): void;
  /** The next poll has to read, even if a probe shows no change. It does not come sooner. */
  forbidProbe(): void;
  /** Something has happened at the registry, or is undecided, so polls return to their usual interval. */
  endQuiet(): void;
  /** See `RegistryDriver.awaited`. True at the start. */
  setAwaited(awaited: boolean): void;
  observe(group: Group, seen: GroupObservation): void;
  /** We have written or deleted a copy. */
  countWrite(): void;
  /** See `InformerContext.importing`. */
  readonly isImporting: boolean;
  /** An application has changed an instance, so a burst of changes may follow. */
  nativeChanged(): void;
  /** The cost of the last complete poll. */
  readonly roundMs: number | undefined;
  readonly intervalMs: number | undefined;
  /** `undefined` while reads fail. */
  readonly readLoad: ReadLoad | undefined;
}

export function createSchedule(options: ScheduleOptions): Schedule {
  return new ReadSchedule(options);
}

type Cause = 'poll' | 'hint' | 'hot';

class ReadSchedule implements Schedule {
  readonly #options: ScheduleOptions;
  readonly #loop: RoundLoop;
  readonly #lock = createKeyedLock();
  readonly #groups: GroupSchedule;
  readonly #steps = new Steps();
  readonly #account: ReadAccount;
  readonly #quiet: QuietTime;
  readonly #interval: PollInterval;
  readonly #stopping = new AbortController();
  #awaited = true;
  /** Whether the last read succeeded. */
  #healthy = false;
  #pollDueMs = -Infinity;
  /** The planned time from the start of the last complete poll to the next. */
  #periodMs = 0;
  #mayProbe = false;
  /** When the last poll began, and how long after the one before. */
  #lastPoll = { startMs: 0, afterMs: 0 };

  #allRequested = true;
  #allStartedAtMs = -Infinity;
  readonly #allCost = new Cost();

  readonly #queue = new DelayingQueue();
  readonly #imports = new ImportDetector();
  readonly #hintBudget = new Budget(hintShare, hintCapacityMs);
  #hintTimer: Timer | undefined;
  /** When the next read of hinted groups begins. It stays in the past until that read has ended. */
  #hintReadMs = Infinity;

  constructor(options: ScheduleOptions) {
    const { clock, random, logger, pollMinMs } = options;
    this.#options = options;
    this.#groups = new GroupSchedule(pollMinMs);
    this.#account = new ReadAccount(clock, options.maxShare, () => options.shortestLeaseMs());
    this.#quiet = new QuietTime(this.#now());
    this.#loop = createRoundLoop({
      clock,
      random,
      logger,
      pollMinMs,
      round: (woken) => this.#exclusive(() => this.#tick(woken)),
    });
    this.#interval = new PollInterval({
      loop: this.#loop,
      groups: this.#groups,
      quiet: this.#quiet,
      shortestLeaseMs: () => options.shortestLeaseMs(),
    });
  }

  get roundMs(): number | undefined {
    return this.#loop.roundMs;
  }
  get intervalMs(): number | undefined {
    return this.#interval.ms;
  }
  get readLoad(): ReadLoad | undefined {
    if (!this.#healthy) return undefined;
    const account = this.#account;
    const waitMs = account.debtMs;
    if (this.#options.pacing().watched === true) return account.load(waitMs);
    const { startMs, afterMs } = this.#lastPoll;
    const cappedMs = account.isCapped ? Math.max(afterMs, this.#now() + waitMs - startMs) : 0;
    return account.load(Math.max(this.#periodMs, cappedMs));
  }
  get isImporting(): boolean {
    return this.#imports.isImporting(this.#now());
  }

  get #stopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  start(): void {
    this.#quiet.end(this.#now());
    this.#loop.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#hintTimer?.cancel();
    await this.#loop.stop();
    await this.#lock.run('read', () => Promise.resolve());
  }

  wake(): void {
    this.#mayProbe = false;
    this.#loop.wake();
  }

  hint(group: Group, withinMs = 0): void {
    this.#queue.add(group, withinMs, this.#now());
    this.#planHinted();
  }

  isDeferred(group: Group): boolean {
    return this.#queue.isDeferred(group);
  }

  requestAll(): void {
    this.#allRequested = true;
  }

  forbidProbe(): void {
    this.#mayProbe = false;
  }

  endQuiet(): void {
    this.#quiet.end(this.#now());
    if (this.#interval.isSlowed) this.wake();
    this.#interval.isSlowed = false;
  }

  setAwaited(awaited: boolean): void {
    if (awaited && this.#awaited) return;
    this.#awaited = awaited;
    this.#interval.isSlowed ||= awaited && this.#options.pacing().perGroup !== undefined;
    this.endQuiet();
  }

  observe(group: Group, seen: GroupObservation): void {
    const { perGroup } = this.#options.pacing();
    if (perGroup !== undefined) this.#groups.observe(group, seen, perGroup, this.#now());
  }

  countWrite(): void {
    this.#imports.count(this.#now());
  }

  nativeChanged(): void {
    this.#groups.nativeChanged(this.#now());
    this.endQuiet();
  }

  #now(): number {
    return this.#options.clock.monotonicMs();
  }

  #exclusive(work: () => Promise<void>): Promise<void> {
    return this.#lock.run('read', async () => {
      // Waiting inside the lock lets polls and hinted reads take turns.
      const waitMs = this.#healthy ? this.#account.waitMs() : 0;
      const { signal } = this.#stopping;
      if (waitMs > 0) await sleep(this.#options.clock, waitMs, signal).catch(() => undefined);
      if (!this.#stopped) await work();
    });
  }

  #isAllDue(): boolean {
    const { fullReadMs = Infinity } = this.#options.pacing();
    return this.#allRequested || this.#now() - this.#allStartedAtMs >= fullReadMs;
  }

  /** Returns the hot groups, unless a watch reports their changes anyway. */
  #hotGroups(): readonly Group[] {
    const { perGroup, watched = false } = this.#options.pacing();
    return perGroup === undefined || watched ? [] : this.#groups.hot(this.#now());
  }

  async #tick(woken: boolean): Promise<void> {
    const mustPoll = woken || !this.#healthy || this.#isAllDue();
    const isPollDue = mustPoll || this.#now() >= this.#pollDueMs - timerSlackMs;
    const groups = this.#options.pacing().perGroup?.groups ?? 0;
    // Hot groups also go before a poll, if its answer takes much longer than theirs. Under the operator's limit, that
    // would delay the next poll by more than it saves.
    const areHotFirst = groups > this.#groups.maxHot && !this.#account.isCapped;
    const hot = mustPoll || (isPollDue && !areHotFirst) ? [] : this.#hotGroups();
    if (hot.length > 0 && !(await this.#read(new Set(hot), 'hot')).ok) return;
    if (isPollDue && !(await this.#poll())) return;

    const { pollMinMs } = this.#options;
    const restMs = this.#pollDueMs - this.#now();
    // A poll that follows soon shows just as much as a read of the hot groups.
    const isHotNext = restMs > pollMinMs * 1.5 && this.#hotGroups().length > 0;
    this.#loop.sooner(isHotNext ? pollMinMs : restMs);
  }

  /** Polls, and sets when the next poll is due. Returns false if the read failed. */
  async #poll(): Promise<boolean> {
    const scope = this.#isAllDue() ? 'all' : 'changes';
    if (scope === 'all') {
      this.#allRequested = false;
      this.#allStartedAtMs = this.#now();
      this.#queue.clear();
    }
    this.#pollDueMs = Infinity;
    this.#lastPoll = { startMs: this.#now(), afterMs: this.#now() - this.#lastPoll.startMs };
    const result = await this.#read(scope, 'poll');
    if (!result.ok) {
      this.#allRequested ||= scope === 'all';
      return false;
    }
    // The read itself may have asked for an earlier poll.
    this.#pollDueMs = Math.min(
      this.#pollDueMs,
      this.#now() + this.#pauseAfter(scope, result.tookMs),
    );
    this.#periodMs = this.#pollDueMs - this.#lastPoll.startMs;
    this.#planHinted();
    return true;
  }

  #pauseAfter(scope: Scope, tookMs: number): number {
    const pacing = this.#options.pacing();
    const { costMs = tookMs, maxCostMs = Infinity, probeIntervalMs } = pacing;
    if (probeIntervalMs !== undefined) {
      const { pauseMs, mayProbe } = this.#interval.afterProbe(probeIntervalMs, this.#now());
      this.#mayProbe &&= mayProbe;
      return pauseMs;
    }
    if (scope === 'all') this.#allCost.note(Math.min(costMs, maxCostMs));
    const nextCostMs = scope === 'all' && this.#isAllDue() ? this.#allCost.ms : 0;
    const polled = { pacing, costMs, nextCostMs, isAwaited: this.#awaited };
    return this.#interval.afterPoll(polled, this.#now());
  }

  #planHinted(): void {
    // After a failure, the hints wait until a poll has succeeded.
    if (!this.#healthy || this.#stopped) return;
    const nowMs = this.#now();
    const atMs = Math.max(nowMs, this.#queue.nextReadMs(nowMs + this.#hintBudget.waitMs(nowMs)));
    if (atMs >= this.#hintReadMs) return;
    this.#hintReadMs = atMs;
    this.#hintTimer?.cancel();
    this.#hintTimer = this.#options.clock.after(atMs - nowMs, () => {
      this.#hintReadMs = -Infinity;
      void this.#exclusive(async () => {
        const needsPoll = !this.#healthy || this.#isAllDue();
        if (!needsPoll) await this.#readHinted();
        this.#hintReadMs = Infinity;
        if (!needsPoll) this.#planHinted();
        else if (this.#healthy) this.wake();
      });
    });
  }

  async #readHinted(): Promise<void> {
    const { pollMinMs } = this.#options;
    const startMs = this.#now();
    const deferred = this.#queue.deferred();
    const groups = this.#queue.take(startMs);
    for (const group of this.#groups.throttled(startMs)) {
      if (!deferred.has(group) && groups.delete(group)) this.hint(group, pollMinMs);
    }
    if (groups.size === 0) return;
    if (!(await this.#read(groups, 'hint')).ok) for (const group of groups) this.hint(group);

    // Deferred groups are not charged, so that reading an import back causes no pause for the changes of applications.
    const urgent = [...groups].filter((group) => !deferred.has(group)).length;
    const tookMs = ((this.#now() - startMs) * urgent) / groups.size;
    const { maxHintPauseMs = pollMinMs } = this.#options.pacing();
    const addedPauseMs = Math.max(0, tookMs + maxHintPauseMs - this.#hintBudget.waitMs(startMs));
    this.#hintBudget.spend(Math.min(tookMs, addedPauseMs * hintShare), startMs);
  }

  /** Returns the groups that a poll may leave out. */
  #throttled(): ReadonlySet<Group> {
    if (this.#options.pacing().perGroup === undefined) return new Set();
    return new Set([...this.#groups.throttled(this.#now()), ...this.#queue.deferred()]);
  }

  async #read(scope: Scope, cause: Cause): Promise<ReadResult> {
    let result: ReadResult = { ok: false };
    const startMs = this.#now();
    try {
      result = await this.#options.read(this.#readOf(scope, cause));
    } catch (error) {
      this.#options.logger.error({ err: error }, 'a read crashed');
      this.#options.crashed(errorMessage(error));
    }
    this.#healthy = result.ok;
    if (!result.ok) {
      this.#interval.afterFailure();
      this.#quiet.end(this.#now());
    } else {
      const tookMs = this.#options.pacing().local === true ? 0 : this.#now() - startMs;
      this.#account.charge(tookMs);
    }
    return result;
  }

  #readOf(scope: Scope, cause: Cause): Read {
    const startMs = this.#now();
    /** The loop is not running during a read of hinted groups, so it has to be woken. */
    const pollBy = (atMs: number): void => {
      this.#mayProbe = false;
      if (cause === 'hint') this.wake();
      else this.#pollDueMs = Math.min(this.#pollDueMs, atMs);
    };
    const dueMs = (step: Step): number => this.#steps.dueMs(step, this.#savingIntervalMs());
    const throttled = scope === 'changes' ? this.#throttled() : new Set<Group>();
    const mayProbe = this.#mayProbe && scope === 'changes';
    // A poll that leaves out groups is no basis for probes.
    if (cause === 'poll') this.#mayProbe = throttled.size === 0;
    return {
      scope,
      hinted: cause === 'hint',
      awaited: this.#awaited,
      quiet: this.#quiet.isQuiet(startMs),
      mayProbe,
      throttled,
      hotGroups: () => this.#groups.hot(this.#now()),
      isDue: (step) => this.#now() >= dueMs(step),
      run: (step, work, maxCostMs) => this.#run(step, work, maxCostMs),
      pollWhenDue: (step) => pollBy(Math.max(dueMs(step), this.#now() + this.#options.pollMinMs)),
      requestPoll: () => {
        if (cause === 'hot') pollBy(startMs + (this.intervalMs ?? 0) / 3);
        else this.wake();
      },
      requestAll: (limit) => {
        const costMs = this.#allCost.ms;
        const startedAtMs = this.#allStartedAtMs;
        if (this.#now() < dueAfter(limit, startedAtMs, startedAtMs + costMs, costMs)) return;
        this.#allRequested = true;
        pollBy(this.#now());
      },
    };
  }

  /** The interval of polls while steps should be rare: nothing happens, or they would take the polls' part of the limit. */
  #savingIntervalMs(): number | undefined {
    if (this.#account.isCapped) return Math.max(this.#lastPoll.afterMs, this.#interval.ms ?? 0);
    return this.#quiet.isQuiet(this.#now()) ? this.#interval.ms : undefined;
  }

  async #run<T>(step: Step, work: () => Promise<T>, maxCostMs?: number): Promise<T> {
    const startMs = this.#now();
    const result = await work();
    this.#steps.ran(step, startMs, this.#now(), maxCostMs);
    const isCharged = step.concurrent === true && this.#healthy;
    if (isCharged) this.#account.charge(this.#now() - startMs);
    return result;
  }
}
