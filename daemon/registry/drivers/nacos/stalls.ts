// Tells a stall from an outage. A busy server may be silent for a few seconds, which causes a failover. If it answers
// again sooner than it could restart or a lease could end, it has lost nothing, and no removal has to wait for owners.

import type { Clock } from '../../../support/clock.ts';
import type { InformerContext } from '../../assemble.ts';
import type { Listing } from './entries.ts';
import type { NacosAddress } from './options.ts';

/** No server of a cluster starts this fast. */
const maxStallMs = 5_000;

export interface StallsOptions {
  readonly clock: Clock;
  readonly informer: Pick<InformerContext<Listing>, 'afterGap' | 'cache' | 'requestAll' | 'hint'>;
  /** Whether each address is one server. At a load balancer, the next answer may come from another. */
  isDirect(): boolean;
  address(): NacosAddress;
  withdrawInterruptions(sinceMs: number): void;
}

export class Stalls {
  readonly #options: StallsOptions;
  #inUse: NacosAddress;
  #doubtedMs = -Infinity;
  /** The last failover, if silence was its only cause. */
  #failover: { readonly from: NacosAddress; readonly atMs: number; isStall: boolean } | undefined;

  constructor(options: StallsOptions) {
    this.#options = options;
    this.#inUse = options.address();
  }

  /** Call this before the informer learns of the interruption. */
  interrupted(isSilence: boolean): void {
    const { clock, informer } = this.#options;
    const from = this.#inUse;
    this.#inUse = this.#options.address();
    // Each write that was waiting reports the same silence again.
    if (isSilence && from === this.#inUse) return;
    if (!isSilence || informer.afterGap) this.doubt();
    else this.#failover = { from, atMs: clock.monotonicMs(), isStall: false };
  }

  /** More than silence has happened, so applications may be missing although they run. */
  doubt(): void {
    this.#doubtedMs = this.#options.clock.monotonicMs();
    this.#failover = undefined;
  }

  /** A server that last answered at `sinceMs` answers again. Returns whether its longest silence was only a stall. */
  returned(address: NacosAddress, sinceMs: number, silentMs: number): boolean {
    const { informer } = this.#options;
    const isStall =
      this.#options.isDirect() &&
      this.#doubtedMs < sinceMs &&
      silentMs < maxStallMs &&
      [...informer.cache.entries()].every(
        ({ origin, leaseMs }) => origin !== undefined || silentMs < leaseMs / 3,
      );
    if (!isStall) this.#failover = undefined;
    else if (this.#failover?.from === address) {
      this.#failover.isStall = true;
      informer.requestAll();
      informer.hint();
    }
    return isStall;
  }

  /** Every server has listed everything. */
  afterCompleteRead(): void {
    if (this.#failover?.isStall !== true || this.#options.informer.afterGap) return;
    this.#options.withdrawInterruptions(this.#failover.atMs);
    this.#failover = undefined;
  }
}
