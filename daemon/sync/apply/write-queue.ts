// Sends writes to the registry: in the order of write-lanes.ts, with as much concurrency as the
// registry can use (write-throughput.ts). Only the last job of a key counts, and each key has its own rate limit (rate-limiter.ts).

import { errorMessage } from '../../../proto/error-message.ts';
import type { WriteFailure, WriteResult } from '../../registry/driver.ts';
import { retriedIfAnswered } from '../../registry/write-failure.ts';
import { backoff, type Backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { sharedDeadlines } from '../../support/deadline.ts';
import type { Random } from '../../support/random.ts';
import { DeadlineQueue } from '../../support/deadline-queue.ts';
import { PostponedWrites } from './postponed-writes.ts';
import type { WriteJob } from './write-job.ts';
import { priorities, WriteLanes } from './write-lanes.ts';
import { WriteThroughput } from './write-throughput.ts';
import { fullBucket, spend, writableAtMs, type TokenBucket } from './rate-limiter.ts';

export interface WriteQueueOptions {
  readonly clock: Clock;
  readonly random: Random;
  /** How many waiting writes the driver combines in one call; 1 if missing. */
  readonly writesPerCall?: number | undefined;
  /** Receives failed writes; `failure.retry` says whether it will be tried again, `forMs` how long it has been failing. */
  readonly failed: (job: WriteJob, failure: WriteFailure, forMs: number) => void;
  /** Receives the key of a write that is not retried (any more). */
  readonly settled?: (key: string) => void;
  /** Receives the key of a service to plan again for its postponed writes. `postpone` must follow for it. */
  readonly resumed?: (keyText: string) => void;
  /** Runs whenever a write has finished. */
  readonly progressed: () => void;
}

const retryOptions = { initialMs: 500, maxMs: 30_000, factor: 2 };

const writeTimeoutMs = 30_000;

/** How often idle keys with a full bucket are forgotten. */
const forgetMs = 1_000;

interface KeyState {
  job: WriteJob | undefined;
  running: WriteJob | undefined;
  /** Whether the running job is still wanted, and so repeated if it fails. */
  repeats: boolean;
  /** Whether the key is in a lane. */
  listed: boolean;
  /** Since when its write has been due, including failed attempts; `Infinity` if none is. */
  sinceMs: number;
  /** The set in `#due` that it is in meanwhile. */
  dueAmong: Set<KeyState> | undefined;
  /** When it is due, if it is in `#later`. */
  laterMs: number | undefined;
  notBeforeMs: number;
  bucket: TokenBucket;
  backoff: (Backoff & { readonly sinceMs: number }) | undefined;
}

export class WriteQueue {
  readonly #options: WriteQueueOptions;
  readonly #throughput: WriteThroughput;
  readonly #keys = new Map<string, KeyState>();
  /** Keys whose last job has ended or was cancelled. They may have another one by now. */
  readonly #ended = new Set<string>();
  /** Keys whose job repeats the running one. It is dropped if that succeeds, so it does not count as waiting. */
  readonly #duplicates = new Set<string>();
  /** Keys that may run now. */
  readonly #lanes = new WriteLanes((key) => this.#state(key).sinceMs);
  /** By site: the keys whose write is due, the oldest first. */
  readonly #due = new Map<string, Set<KeyState>>();
  /** Keys that may only run later. */
  readonly #later = new DeadlineQueue<string>();
  readonly #postponed = new PostponedWrites();
  readonly #abort = new AbortController();
  readonly #deadlines: ReturnType<typeof sharedDeadlines>;
  #waiting = 0;
  #inFlight = 0;
  #open = false;
  #timer: Timer | undefined;
  #timerDueMs = Number.POSITIVE_INFINITY;
  #forgetTimer: Timer | undefined;
  #idle: (() => void)[] = [];

  constructor(options: WriteQueueOptions) {
    this.#options = options;
    this.#deadlines = sharedDeadlines(writeTimeoutMs, this.#abort.signal, options.clock);
    const isUrgent = (): boolean => this.#lanes.isUrgent;
    this.#throughput = new WriteThroughput(options.clock, options.writesPerCall, isUrgent);
  }

  get waiting(): number {
    return this.#waiting - this.#duplicates.size + this.#postponed.size;
  }
  get inFlight(): number {
    return this.#inFlight;
  }
  get writesPerSecond(): number {
    return this.#throughput.perSecond;
  }
  /** Estimated time until the queue is empty; `undefined` if it is empty, or the time is not known. */
  get etaMs(): number | undefined {
    return this.#throughput.etaMs(this.waiting + this.#inFlight, this.#options.clock.monotonicMs());
  }

  /** Returns how many writes are due for a site, or for all, and how long the oldest has been waiting. */
  due(site?: string): { readonly count: number; readonly ageMs: number } {
    if (!this.#open) return { count: 0, ageMs: 0 };
    const nowMs = this.#options.clock.monotonicMs();
    let { count, sinceMs } = this.#postponed.of(site);
    const sets =
      site === undefined ? this.#due.values() : [this.#due.get(site) ?? new Set<KeyState>()];
    for (const states of sets) {
      const [oldest] = states;
      count += states.size;
      sinceMs = Math.min(sinceMs, oldest?.sinceMs ?? nowMs);
    }
    return { count, ageMs: Math.max(0, nowMs - sinceMs) };
  }

  /** Allows writes, or holds them back in a follower, or while the registry has not been read. */
  setOpen(open: boolean): void {
    this.#open = open;
    this.#pump();
  }

  /** Queues a job. It replaces an earlier one with the same key that has not started. */
  put(job: WriteJob): void {
    const state = this.#state(job.key);
    if (state.job === undefined) this.#waiting++;
    if (state.job?.priority !== job.priority || state.job.service !== job.service)
      this.#unlist(state);
    if (state.job?.contentKey !== job.contentKey) state.backoff = undefined;
    // A registry that refuses the content of a copy may well remove it.
    if (job.work === 'remove' && state.job?.work === 'put') state.notBeforeMs = 0;
    state.job = job;
    // Several sites may ask for the same service, or take over each other's copies.
    if (state.dueAmong !== undefined && state.dueAmong !== this.#due.get(job.cluster))
      this.#beginDue(state, job.cluster);
    // A plan asks for a write again until the view shows it. The content key of a service does not include its content.
    if (job.work !== 'service' && state.running?.contentKey === job.contentKey)
      this.#duplicates.add(job.key);
    else this.#duplicates.delete(job.key);
    this.#list(job.key, state);
    this.#pump();
  }

  /** Whether a job should be postponed: it is part of a snapshot, of which enough is queued. */
  lacksRoomFor({ key, priority }: WriteJob): boolean {
    return priority === priorities.fill && this.#lanes.isFull && !this.isPending(key);
  }

  /** Replaces the writes of a service that had no room. They count as waiting. `sites` has the origin of each. */
  postpone(keyText: string, sites: readonly string[]): void {
    this.#postponed.set(keyText, sites, this.#options.clock.monotonicMs());
    this.#resume();
  }

  /** Removes a job that has not started. One that is running is not repeated if it fails. */
  cancel(key: string): void {
    const state = this.#keys.get(key);
    if (state === undefined) return;
    state.repeats = false;
    if (state.job === undefined) return;
    this.#options.settled?.(key);
    this.#unlist(state);
    state.job = undefined;
    this.#duplicates.delete(key);
    this.#waiting--;
    if (state.running === undefined) endDue(state);
    if (state.running === undefined) this.#forgetLater(key);
    this.#settleIdle();
  }

  /** Cancels all jobs that match. Postponed ones may match too, so their services are planned again. */
  cancelWhere(matches: (job: WriteJob) => boolean): void {
    for (const [key, { running, job = running }] of this.#keys) {
      if (job !== undefined && matches(job)) this.cancel(key);
    }
    for (const keyText of this.#postponed.services()) this.#options.resumed?.(keyText);
  }

  /** Whether a job with this key is waiting or running. */
  isPending(key: string): boolean {
    const state = this.#keys.get(key);
    return (state?.job ?? state?.running) !== undefined;
  }

  isRemoving(key: string): boolean {
    const state = this.#keys.get(key);
    return (state?.job ?? state?.running)?.work === 'remove';
  }

  /** Retries failed writes now, because the cause has gone. */
  retryNow(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [key, state] of this.#keys) {
      if (state.backoff === undefined || state.job === undefined) continue;
      state.backoff = undefined;
      state.notBeforeMs = nowMs;
      if (state.running === undefined && !state.listed) this.#list(key, state);
    }
    this.#pump();
  }

  /** Waits until the queue is empty, or for `limitMs`. Then aborts the rest. */
  async drain(limitMs: number): Promise<void> {
    if (this.#waiting + this.#inFlight > 0 && this.#open && limitMs > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#options.clock.after(limitMs, resolve);
        this.#idle.push(() => {
          timer.cancel();
          resolve();
        });
      });
    }
    this.#open = false;
    this.#timer?.cancel();
    this.#forgetTimer?.cancel();
    this.#abort.abort(new Error('the syncer stops'));
    this.cancelWhere(() => true);
  }

  #state(key: string): KeyState {
    let state = this.#keys.get(key);
    if (state === undefined) {
      state = {
        job: undefined,
        running: undefined,
        repeats: false,
        listed: false,
        sinceMs: Infinity,
        dueAmong: undefined,
        laterMs: undefined,
        notBeforeMs: 0,
        bucket: fullBucket,
        backoff: undefined,
      };
      this.#keys.set(key, state);
    }
    return state;
  }

  /** Puts a key into its lane, or into `#later` if its time has not come yet. */
  #list(key: string, state: KeyState): void {
    const { job } = state;
    if (job === undefined || state.running !== undefined) return;
    const paceMs = writableAtMs(state.bucket, job.contentKey, job.work === 'remove');
    const dueMs = Math.max(state.notBeforeMs, paceMs);
    const nowMs = this.#options.clock.monotonicMs();
    if (dueMs <= nowMs) {
      this.#lanes.add(job);
      if (state.dueAmong === undefined) this.#beginDue(state, job.cluster);
      state.listed = true;
    } else {
      this.#unlist(state);
      if (state.laterMs !== undefined && state.laterMs <= dueMs) return;
      state.laterMs = dueMs;
      this.#later.put(dueMs, key);
    }
  }

  #beginDue(state: KeyState, site: string): void {
    endDue(state);
    state.sinceMs = this.#options.clock.monotonicMs();
    state.dueAmong = (this.#due.get(site) ?? new Set<KeyState>()).add(state);
    this.#due.set(site, state.dueAmong);
  }

  #unlist(state: KeyState): void {
    if (!state.listed) return;
    if (state.job !== undefined) this.#lanes.delete(state.job);
    state.listed = false;
  }

  #pump(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (let due = this.#later.takeDue(nowMs); due; due = this.#later.takeDue(nowMs)) {
      const state = this.#keys.get(due.item);
      if (state === undefined) continue;
      state.laterMs = undefined;
      if (!state.listed) this.#list(due.item, state);
    }
    if (this.#open) this.#begin(nowMs);
    this.#arm();
    this.#resume();
  }

  #resume(): void {
    const { room } = this.#lanes;
    if (room === 0 || this.#postponed.size === 0) return;
    for (const keyText of this.#postponed.resume(room)) this.#options.resumed?.(keyText);
  }

  /** Starts jobs in order. If the next one has to wait for its limiter, all others wait behind it. */
  #begin(nowMs: number): void {
    for (let key = this.#lanes.next(nowMs); key !== undefined; key = this.#lanes.next(nowMs)) {
      const { job } = this.#state(key);
      if (job === undefined) return;
      const limit = this.#throughput.limitOf(job.work, nowMs);
      if (this.#inFlight >= limit) return;
      const batch = this.#lanes.batchOf(job, limit);
      // A batch waits until half of it fits, so that the limit holds on average.
      if (this.#inFlight + batch.length / 2 > limit) return;
      this.#lanes.began(job.priority, batch.length);
      for (const each of batch) void this.#run(each);
    }
  }

  async #run(key: string): Promise<void> {
    const state = this.#state(key);
    const { job } = state;
    if (job === undefined || !state.listed) return;
    const { clock } = this.#options;
    const startMs = clock.monotonicMs();
    this.#unlist(state);
    state.job = undefined;
    state.running = job;
    state.repeats = true;
    this.#waiting--;
    this.#inFlight++;
    const startLimit = this.#throughput.limitOf(job.work, startMs);
    const result = await this.#perform(job);
    const concurrent = this.#inFlight;
    this.#inFlight--;
    state.running = undefined;
    const hasDuplicate = this.#duplicates.delete(key);
    const endMs = clock.monotonicMs();
    const write = { work: job.work, startLimit, concurrent, latencyMs: endMs - startMs, endMs };
    // Without a result there was no request to the registry, and so no write.
    if (result === undefined || result.ok) state.backoff = undefined;
    if (result !== undefined) {
      const isBack = job.priority === priorities.add || job.priority === priorities.fill;
      state.bucket = spend(state.bucket, job.contentKey, !isBack, endMs);
      if (result.ok) {
        this.#throughput.succeeded(write);
        if (hasDuplicate) this.cancel(key);
      } else {
        this.#throughput.failed(write, result.failure);
        this.#afterFailure(state, job, retriedIfAnswered(result.failure));
      }
    }
    if (!this.isPending(key) || state.backoff === undefined) {
      endDue(state);
      this.#options.settled?.(key);
    }
    if (!this.isPending(key)) this.#forgetLater(key);
    this.#list(key, state);
    this.#options.progressed();
    this.#settleIdle();
    this.#pump();
  }

  async #perform(job: WriteJob): Promise<WriteResult<unknown> | undefined> {
    const { signal, release } = this.#deadlines();
    try {
      return await job.run(signal);
    } catch (error) {
      const detail = errorMessage(error);
      return { ok: false, failure: { code: 'timeout', retry: true, detail } };
    } finally {
      release();
    }
  }

  #afterFailure(state: KeyState, job: WriteJob, failure: WriteFailure): void {
    const { clock, random, failed } = this.#options;
    const nowMs = clock.monotonicMs();
    if (failure.retry) {
      this.#throughput.retrying(nowMs);
      state.backoff ??= { ...backoff(retryOptions, random), sinceMs: nowMs };
      state.notBeforeMs = nowMs + state.backoff.nextMs();
      // A newer job replaces the failed one, but keeps its back-off.
      if (state.job === undefined && state.repeats && !this.#abort.signal.aborted) {
        state.job = job;
        this.#waiting++;
      }
    } else {
      state.backoff = undefined;
    }
    failed(job, failure, nowMs - (state.backoff?.sinceMs ?? nowMs));
  }

  #settleIdle(): void {
    if (this.#waiting + this.#inFlight > 0) return;
    for (const done of this.#idle.splice(0)) done();
  }

  /** Forgets a key once it is idle and its bucket is full. */
  #forgetLater(key: string): void {
    if (this.#abort.signal.aborted) return;
    this.#ended.add(key);
    this.#forgetTimer ??= this.#options.clock.after(forgetMs, () => this.#forget());
  }

  #forget(): void {
    this.#forgetTimer = undefined;
    const nowMs = this.#options.clock.monotonicMs();
    const idle = [...this.#ended].filter((key) => !this.isPending(key));
    this.#ended.clear();
    for (const key of idle) {
      if (this.#state(key).bucket.fullAtMs <= nowMs) this.#keys.delete(key);
      else this.#forgetLater(key);
    }
  }

  #arm(): void {
    const dueMs = this.#later.nextMs;
    if (dueMs === undefined || this.#abort.signal.aborted) return;
    if (this.#timer !== undefined && this.#timerDueMs <= dueMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#options.clock.monotonicMs());
    this.#timer = this.#options.clock.after(delayMs, () => {
      this.#timer = undefined;
      this.#pump();
    });
  }
}

function endDue(state: KeyState): void {
  state.sinceMs = Infinity;
  state.dueAmong?.delete(state);
  state.dueAmong = undefined;
}
