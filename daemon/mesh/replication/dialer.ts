// Keeps one stream to a peer open: tries its addresses in turn, waits longer after each round of failures, and starts
// again when the stream ends.

import { errorMessage } from '../../../proto/error-message.ts';
import { backoff } from '../../support/backoff.ts';
import type { Backoff } from '../../support/backoff.ts';
import { sleep } from '../../support/clock.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { StreamEnd } from './frames.ts';
import { largePoolGridMs, onGrid } from './limits.ts';

export interface DialerOptions {
  readonly addresses: readonly string[];
  /** Opens a stream to an address and runs it. Resolves with the reason of its end. */
  attempt(address: string, signal: AbortSignal): Promise<StreamEnd>;
  /** Returns whether a stream that the other side has opened does the job. Then the dialer rests until `resume`. */
  isRedundant?(): boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The waits between rounds. A returning peer that does not call us is found within 10 s, ±20 %. */
const waits = { initialMs: 100, maxMs: 10_000, factor: 2 } as const;
/** After a stream that lasted this long, the waits begin again with the shortest. */
const provenMs = 5_000;
/** Pause after an error that an early retry would not change. */
const slowMs = 5_000;
/** Longest rest of a redundant dialer. */
const restMs = 3_600_000;

export class Dialer {
  readonly #options: DialerOptions;
  readonly #backoff: Backoff;
  readonly #stop = new AbortController();
  #addresses: readonly string[];
  #next = 0;
  #wake = new AbortController();
  #lastReason = '';
  #retriedMs = -Infinity;
  /** Set while the dialer rests, monotonic. */
  #restingSinceMs: number | undefined;

  constructor(options: DialerOptions) {
    this.#options = options;
    this.#addresses = options.addresses;
    this.#backoff = backoff(waits, options.random);
  }

  start(): void {
    void this.#run();
  }

  /** Changes the addresses. An open stream stays. */
  update(addresses: readonly string[]): void {
    if (addresses.join() === this.#addresses.join()) return;
    this.#addresses = addresses;
    this.#next = 0;
    this.#wake.abort();
  }

  /** Tries this address next, when the present stream has ended. */
  prefer(address: string): void {
    // The end of a stream moves on by one.
    this.#next = this.#addresses.indexOf(address) + this.#addresses.length - 1;
  }

  /** Skips the back-off, because the peer has shown that it is running. */
  retryNow(): void {
    const nowMs = this.#options.clock.monotonicMs();
    // Otherwise two sites whose streams break right away would wake each other without a pause.
    if (nowMs - this.#retriedMs < provenMs) return;
    this.#retriedMs = nowMs;
    this.#backoff.reset();
    this.#wake.abort();
  }

  /** Ends a rest. The next attempt is as late as if there had been one every `slowMs`, so the other side can go first. */
  resume(): void {
    if (this.#restingSinceMs === undefined) return;
    const { clock } = this.#options;
    const wake = this.#wake;
    const restedMs = clock.monotonicMs() - this.#restingSinceMs;
    this.#restingSinceMs = undefined;
    clock.after(slowMs - (restedMs % slowMs), () => wake.abort());
  }

  stop(): void {
    this.#stop.abort();
    this.#wake.abort();
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#options;
    while (!this.#stop.signal.aborted) {
      const address = this.#addresses[this.#next % Math.max(1, this.#addresses.length)];
      if (address === undefined) {
        await this.#pause(waits.maxMs);
        continue;
      }
      const startedMs = clock.monotonicMs();
      const end = await this.#options
        .attempt(address, this.#stop.signal)
        .catch((error: unknown): StreamEnd => ({ code: 'lost', reason: errorMessage(error) }));
      if (this.#isStopped()) return;
      const reason = `${end.code}: ${end.reason}`;
      // Repeating the same warning every few seconds would bury everything else.
      if (reason === this.#lastReason) logger.debug({ address, ...end }, 'stream ended again');
      else logger.info({ address, ...end }, 'stream ended');
      this.#lastReason = reason;
      if (clock.monotonicMs() - startedMs > provenMs) {
        this.#backoff.reset();
        this.#lastReason = '';
      }
      const isResting = end.code === 'duplicate' && this.#options.isRedundant?.() === true;
      if (isResting) this.#restingSinceMs = clock.monotonicMs();
      await this.#pause(isResting ? restMs : this.#waitMs(end));
      this.#restingSinceMs = undefined;
    }
  }

  /** Chooses the next address, and returns how long to wait before trying it. */
  #waitMs(end: StreamEnd): number {
    const waitMs = this.#backoff.nextMs();
    switch (end.code) {
      case 'duplicate':
        // Behind a relay, this repeats for each site of a large pool.
        return onGrid(slowMs, largePoolGridMs, this.#options.clock.nowMs());
      case 'version':
      case 'wrong-cluster':
      case 'unknown-cluster':
      case 'protocol':
      case 'bad-snapshot':
      case 'record-too-large':
      case 'left':
        this.#next++;
        return Math.max(waitMs, slowMs * 0.2);
      case 'goodbye':
      case 'lost':
      case 'silent':
      case 'replaced':
      case 'stopped':
        this.#next++;
        return waitMs;
    }
  }

  async #pause(waitMs: number): Promise<void> {
    this.#wake = new AbortController();
    await sleep(this.#options.clock, waitMs, this.#wake.signal).catch(() => undefined);
  }

  #isStopped(): boolean {
    return this.#stop.signal.aborted;
  }
}
