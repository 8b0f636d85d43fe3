// Removes copies that another server of the cluster still has after their removal. This happens if
// that server was starting: it had read the registry from its peers before the removal, and did not
// receive the removal itself. It also happens if a copy is removed right after it was written, because
// servers do not forward both in order. An application's instance would disappear there with its lease.
// But the lease of a copy is long, so consumers of that server would call it for a day.
// For the same reason, it renews copies that were written again right after their removal: a server that
// got the removal last then receives them once more.

import { readInstanceStamp } from '../../../model/stamp.ts';
import type { Clock, Timer } from '../../../support/clock.ts';
import type { BackgroundPermit, BackgroundWrites } from '../../writer/background-writes.ts';
import { eachLimited } from '../../each-limited.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import { isWrittenAfter } from '../../writer/ownership.ts';
import type { EurekaApi } from './api.ts';
import type { EurekaAddress } from './options.ts';

/**
 * When the other servers are checked after a write. They collect writes for half a second, and a server that answers that
 * it does not know a renewed copy gets it again half a second later, even if the copy was removed meanwhile.
 */
const looksMs = [1_000, 3_000, 8_000];
/** Servers give up forwarding after 30 s (`maxTimeForReplication`), so nothing can arrive later. */
const toldAtLatestMs = 33_000;
/** The interval of the checks. A server takes longer to start, so each start is noticed. */
const roundMs = 5_000;
/**
 * A new server first answers, and only then reads the data of its peers, which can be older. So for
 * this time, it may still get removed copies.
 */
const fillsForMs = 60_000;
/** After this time, the driver no longer waits for a server that does not answer. */
const keptMs = 3_600_000;
const keptAtMost = 10_000;
const askedAtOnce = 4;

interface Removed {
  readonly app: string;
  readonly id: string;
  readonly originCluster: string;
  /** The epoch in which it was removed. */
  readonly epoch: number;
  readonly atMs: number;
}

export interface LeftBehindOptions {
  readonly api: Pick<EurekaApi, 'instance' | 'cancel' | 'renew'>;
  /** The servers that are not in use. */
  readonly others: () => readonly EurekaAddress[];
  /** The lock of all writes, by `app/id`. */
  readonly lock: KeyedLock;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
}

export class LeftBehind {
  readonly #options: LeftBehindOptions;
  readonly #removed = new Map<string, Removed>();
  /**
   * When a server last did not answer, or still had a removed copy. A missing server was never
   * asked.
   */
  readonly #behindMs = new Map<string, number>();
  readonly #abort = new AbortController();
  #timer: Timer | undefined;

  constructor(options: LeftBehindOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#abort.signal.aborted || this.#options.others().length === 0) return;
    this.#timer = this.#options.clock.after(roundMs, () => void this.#round());
  }

  removed(app: string, id: string, originCluster: string, epoch: number): void {
    if (this.#removed.size >= keptAtMost || this.#options.others().length === 0) return;
    const key = `${app}/${id}`;
    this.#removed.delete(key);
    const removed = { app, id, originCluster, epoch, atMs: this.#options.clock.monotonicMs() };
    this.#removed.set(key, removed);
    this.#soon(async () => {
      for (const address of this.#options.others()) await this.#isGoneAt(address, removed);
    });
  }

  /** Call this when the copy is written again. */
  written(app: string, id: string): void {
    const { api, lock, background } = this.#options;
    const key = `${app}/${id}`;
    if (!this.#removed.delete(key)) return;
    this.#soon(() =>
      lock.run(key, async () => {
        if (background.mayRenew()) await api.renew(app, id, this.#abort.signal);
      }),
    );
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort(new Error('the driver stops'));
  }

  #soon(work: () => Promise<unknown>): void {
    for (const afterMs of looksMs) {
      this.#options.clock.after(afterMs, () => void this.#untilStopped(work));
    }
  }

  async #untilStopped<T>(work: () => Promise<T>): Promise<T | undefined> {
    const { signal } = this.#abort;
    try {
      return signal.aborted ? undefined : await work();
    } catch (error) {
      // Stopping aborts the calls. Any other error is a bug.
      if (signal.aborted) return undefined;
      throw error;
    }
  }

  async #round(): Promise<void> {
    const nowMs = this.#options.clock.monotonicMs();
    // Newer ones may still be forwarded, which says nothing about a server.
    const removed = [...this.#removed.values()].filter(({ atMs }) => nowMs - atMs >= roundMs);
    const isLast = ({ atMs }: Removed): boolean => nowMs - atMs >= toldAtLatestMs;
    // A server that is up to date was asked soon after each removal, and is asked once more. Any other one is asked in
    // every round.
    const last = removed.filter(isLast);
    const allHaveAll = await this.#untilStopped(async () => {
      let haveAll = true;
      for (const address of this.#options.others()) {
        const behindMs = this.#behindMs.get(address.shown) ?? nowMs;
        const hasAll = nowMs - behindMs >= fillsForMs;
        const isUpToDate = await this.#areGoneAt(address, hasAll ? last : removed);
        this.#behindMs.set(address.shown, isUpToDate ? behindMs : nowMs);
        haveAll &&= hasAll && isUpToDate;
      }
      return haveAll;
    });
    for (const each of removed) {
      const isDone = (allHaveAll === true && isLast(each)) || nowMs - each.atMs > keptMs;
      if (isDone && this.#isNewest(each)) this.#removed.delete(`${each.app}/${each.id}`);
    }
    this.start();
  }

  /** Returns false if the copy has been written or removed again meanwhile. */
  #isNewest(removed: Removed): boolean {
    return this.#removed.get(`${removed.app}/${removed.id}`) === removed;
  }

  async #areGoneAt(address: EurekaAddress, removed: readonly Removed[]): Promise<boolean> {
    const { signal } = this.#abort;
    if (removed.length === 0) {
      // It only matters whether the server answers.
      return (await this.#options.api.instance('SYNCER', 'none', { signal, address })).ok;
    }
    let areGone = true;
    await eachLimited(removed, askedAtOnce, async (each) => {
      if (!(await this.#isGoneAt(address, each))) areGone = false;
    });
    return areGone;
  }

  /** Removes a copy at this server, too. Returns false if the server had it, or could not be asked. */
  async #isGoneAt(address: EurekaAddress, removed: Removed): Promise<boolean> {
    const { api, lock, background } = this.#options;
    const { app, id, originCluster, epoch } = removed;
    const remove = async ({ signal }: BackgroundPermit): Promise<boolean> => {
      if (!this.#isNewest(removed)) return true;
      const there = await api.instance(app, id, { signal, address });
      if (!there.ok) return false;
      const stamp = there.value && readInstanceStamp(there.value.metadata);
      if (stamp?.originCluster !== originCluster || isWrittenAfter(stamp, epoch)) return true;
      await api.cancel(app, id, signal, address);
      return false;
    };
    const isGone = await lock.run(`${app}/${id}`, () => background.run(remove, this.#abort.signal));
    return isGone === true;
  }
}
