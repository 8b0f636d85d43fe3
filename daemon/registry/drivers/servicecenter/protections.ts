// Keeps copies out of the way of what protects a ServiceCenter's own instances: its quotas, and the self-preservation of
// its cache.

import { sleep, type Clock } from '../../../support/clock.ts';
import type { WriteResult } from '../../driver.ts';
import { failedAs } from '../../write-failure.ts';
import type { Capabilities } from './capabilities.ts';

/** Applications keep a quarter of a quota, and at most this much. */
const maxReserve = 1_000;
/** A read shows our own write within this time. */
const listDelayMs = 10_000;
/** The server counts deletions for 2 s. */
const windowMs = 2_500;
/** The server preserves its cache from four deletions for each instance that remains. */
const deletionsPerRemaining = 3;
/** It never does for so few. */
const harmlessDeletions = 4;
const pauseMs = 100;

export type Counted = 'services' | 'instances';
type Write<T> = () => Promise<WriteResult<T>>;

export interface ProtectionOptions {
  readonly clock: Clock;
  readonly capabilities: () => Capabilities | undefined;
  /** Returns how many the configured tenants have, or `undefined` before they were read. */
  readonly count: (of: Counted) => number | undefined;
}

/** The writes that the driver's cache does not show yet. */
class UnreadWrites {
  readonly #clock: Clock;
  #writes: { readonly untilMs: number; readonly isUnread: () => boolean }[] = [];
  #checkedMs = -Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(isUnread: () => boolean): void {
    this.#writes.push({ untilMs: this.#clock.monotonicMs() + listDelayMs, isUnread });
  }

  /** May be too high for a moment. */
  count(): number {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs >= pauseMs) {
      this.#writes = this.#writes.filter(({ untilMs, isUnread }) => untilMs > nowMs && isUnread());
      this.#checkedMs = nowMs;
    }
    return this.#writes.length;
  }
}

export class Protections {
  readonly #options: ProtectionOptions;
  readonly #adding = { services: 0, instances: 0 };
  readonly #createdServices: UnreadWrites;
  readonly #deletedCopies: UnreadWrites;
  #deleting = 0;
  /** When the recent deletions ended. */
  readonly #deletedMs: number[] = [];

  constructor(options: ProtectionOptions) {
    this.#options = options;
    this.#createdServices = new UnreadWrites(options.clock);
    this.#deletedCopies = new UnreadWrites(options.clock);
  }

  /** Registers a copy, unless only the reserve of the quota is left. */
  addInstance<T>(write: Write<T>): Promise<WriteResult<T>> {
    return this.#add('instances', 0, write);
  }

  /** The same for a service, which the cache counts only when a list has shown it. */
  addService<T>(isUnlisted: () => boolean, write: Write<T>): Promise<WriteResult<T>> {
    return this.#add('services', this.#createdServices.count(), async () => {
      const result = await write();
      if (result.ok) this.#createdServices.add(isUnlisted);
      return result;
    });
  }

  async #add<T>(what: Counted, unlisted: number, write: Write<T>): Promise<WriteResult<T>> {
    const quota = this.#options.capabilities()?.quota?.[what] ?? Infinity;
    const reserve = Math.min(maxReserve, Math.floor(quota / 4));
    const used = (this.#options.count(what) ?? 0) + unlisted + this.#adding[what];
    if (reserve > 0 && used >= quota - reserve) {
      const detail = `the registry allows ${quota} ${what}, and the last ${reserve} are left to applications`;
      return failedAs('quota', detail);
    }
    this.#adding[what]++;
    try {
      return await write();
    } finally {
      this.#adding[what]--;
    }
  }

  /**
   * Deletes a copy, but not so many at once that the server takes it for a failure. Its consumers would then get the
   * copies for ten more minutes, and applications that leave meanwhile for a lease.
   */
  async delete<T>(
    isListed: () => boolean,
    write: Write<T>,
    signal: AbortSignal,
  ): Promise<WriteResult<T>> {
    const { clock } = this.#options;
    while (!this.#mayDelete()) await sleep(clock, pauseMs, signal);
    this.#deleting++;
    try {
      return await write();
    } finally {
      this.#deleting--;
      this.#deletedMs.push(clock.monotonicMs());
      if (preservesCache(this.#options.capabilities())) this.#deletedCopies.add(isListed);
    }
  }

  #mayDelete(): boolean {
    const { clock, capabilities, count } = this.#options;
    const sinceMs = clock.monotonicMs() - windowMs;
    while ((this.#deletedMs[0] ?? Infinity) < sinceMs) this.#deletedMs.shift();
    const listed = preservesCache(capabilities()) ? count('instances') : undefined;
    if (listed === undefined) return true;
    const remaining = listed - this.#deletedCopies.count() - this.#deleting - 1;
    const deletions = this.#deletedMs.length + this.#deleting + 1;
    return deletions <= Math.max(deletionsPerRemaining * remaining, harmlessDeletions);
  }
}

/** 1.4.5 has dropped it, and 2.x still has it. */
function preservesCache(server: Capabilities | undefined): boolean {
  if (server?.cache !== true) return false;
  return server.batchHeartbeat === '2.x' || /^1\.([0-3]\.|4\.[0-4]\b)/.test(server.version);
}
