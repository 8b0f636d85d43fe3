// Watches the services that have changed last, each with its own blocking query. A service usually changes again soon, as
// in a deployment, and its query spares the wait for a search of the whole catalog. It only gives hints.

import type { Clock } from '../../../support/clock.ts';
import type { Random } from '../../../support/random.ts';
import type { InformerContext } from '../../assemble.ts';
import type { ConsulApi } from './api.ts';
import { createBlockingWatch, type BlockingWatch } from './blocking-watch.ts';
import { maxServiceWatches } from './client.ts';
import type { Listings } from './listings.ts';

const watchForMs = 60_000;
/** Replacing a query costs a connection, so a service keeps its place for this long after a change. */
const keepPlaceMs = 5_000;
/** A failure may mean that Consul has no connections left, and reads need them more. */
const pauseAfterFailureMs = 600_000;

export interface ServiceWatchesOptions {
  readonly api: Pick<ConsulApi, 'serviceChange'>;
  readonly informer: Pick<InformerContext, 'hint' | 'notified'>;
  readonly listings: Pick<Listings, 'get'>;
  readonly clock: Clock;
  readonly random: Random;
  sizeOf(name: string): number;
  /** A watched service has changed at this index. */
  reported(index: number): void;
}

export class ServiceWatches {
  readonly #options: ServiceWatchesOptions;
  /** The oldest change first. */
  readonly #watched = new Map<
    string,
    { readonly watch: BlockingWatch<void>; readonly changedMs: number }
  >();
  #pauseEndMs = -Infinity;

  constructor(options: ServiceWatchesOptions) {
    this.#options = options;
  }

  /** Whether a query has reported a change that no read has shown yet. */
  get hasUnread(): boolean {
    return [...this.#watched].some(([name, { watch }]) => this.#isUnread(name, watch));
  }

  /** A read has shown a change of this service. */
  changed(name: string): void {
    const changedMs = this.#options.clock.monotonicMs();
    if (changedMs < this.#pauseEndMs) return;
    const hasNoPlace = (): boolean =>
      !this.#watched.has(name) && this.#watched.size >= maxServiceWatches;
    if (hasNoPlace()) this.#endBefore(changedMs - keepPlaceMs, 1);
    if (hasNoPlace()) return;
    const watch = this.#watched.get(name)?.watch ?? this.#start(name);
    this.#watched.delete(name);
    this.#watched.set(name, { watch, changedMs });
  }

  /** Ends the queries of services that have become quiet. */
  expire(): void {
    this.#endBefore(this.#options.clock.monotonicMs() - watchForMs);
  }

  /** A call has failed. If queries are open, they end, and none begins for some time. */
  failed(): void {
    if (this.#watched.size === 0) return;
    this.#pauseEndMs = this.#options.clock.monotonicMs() + pauseAfterFailureMs;
    this.#endBefore(Infinity);
  }

  stop(): void {
    this.#pauseEndMs = Infinity;
    this.#endBefore(Infinity);
  }

  #endBefore(untilMs: number, count = Infinity): void {
    for (const [name, { watch, changedMs }] of [...this.#watched].slice(0, count)) {
      if (changedMs > untilMs) return;
      this.#watched.delete(name);
      void watch.stop();
    }
  }

  #isUnread(name: string, { last }: BlockingWatch<void>): boolean {
    // A service without instances has no listing. The query for all names reports its return.
    return (last?.index ?? 0) > (this.#options.listings.get(name)?.index ?? Infinity);
  }

  #start(name: string): BlockingWatch<void> {
    const { api, informer, clock, random } = this.#options;
    const watch: BlockingWatch<void> = createBlockingWatch({
      clock,
      random,
      query: (blocking) => api.serviceChange(name, blocking),
      entries: () => this.#options.sizeOf(name),
      changed: (unwatchedMs) => {
        if (!watch.isWorking) this.failed();
        else if (this.#isUnread(name, watch)) {
          informer.notified(unwatchedMs);
          informer.hint(name);
          this.#options.reported(watch.last?.index ?? 0);
        }
      },
      // The query for all names reports that.
      reset: () => undefined,
    });
    watch.start();
    return watch;
  }
}
