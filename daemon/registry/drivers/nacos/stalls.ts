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
  readonly #answeredMs = new Map<NacosAddress, number>();
  /** The first of the failovers that may yet prove harmless. On a busy machine, the servers stall in turns. */
  #failoverMs: number | undefined;

  constructor(options: StallsOptions) {
    this.#options = options;
    this.#inUse = options.address();
  }

  /** Call this before the informer learns of the interruption. */
  interrupted(isSilence: boolean): void {
    const { clock, informer } = this.#options;
    const from = this.#inUse;
    this.#inUse = this.#options.address();
    if (isSilence && (from === this.#inUse || this.#failoverMs !== undefined)) return;
    if (!isSilence || informer.afterGap) this.doubt();
    else this.#failoverMs = clock.monotonicMs();
  }

  /** More than silence has happened, so applications may be missing although they run. */
  doubt(): void {
    this.#doubtedMs = this.#options.clock.monotonicMs();
    this.#failoverMs = undefined;
  }

  /** A server has answered a read. Without an address, it is the one in use. */
  answered(address = this.#options.address()): void {
    const nowMs = this.#options.clock.monotonicMs();
    const silentMs = nowMs - Math.min(nowMs, ...this.#answeredMs.values());
    if (this.#failoverMs !== undefined && !this.#isStall(silentMs)) this.#failoverMs = undefined;
    this.#answeredMs.set(address, nowMs);
  }

  /** A server that last answered at `sinceMs` answers again. Returns whether its longest silence was only a stall. */
  returned(sinceMs: number, silentMs: number): boolean {
    const { informer } = this.#options;
    const isStall = this.#doubtedMs < sinceMs && this.#isStall(silentMs);
    if (!isStall) this.#failoverMs = undefined;
    else if (this.#failoverMs !== undefined) {
      informer.requestAll();
      informer.hint();
    }
    return isStall;
  }

  /** Every server has listed everything. */
  afterCompleteRead(): void {
    if (this.#failoverMs === undefined || this.#options.informer.afterGap) return;
    this.#options.withdrawInterruptions(this.#failoverMs);
    this.#failoverMs = undefined;
  }

  #isStall(silentMs: number): boolean {
    return (
      this.#options.isDirect() &&
      silentMs < maxStallMs &&
      [...this.#options.informer.cache.entries()].every(
        ({ origin, leaseMs }) => origin !== undefined || silentMs < leaseMs / 3,
      )
    );
  }
}
