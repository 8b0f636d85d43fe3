// Dials the members to which there is no route, one after the other, until one of them offers routes to the rest.

import { errorMessage } from '../../../proto/error-message.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Random } from '../../support/random.ts';
import type { DialFailure } from '../directory/types.ts';
import type { Endpoint } from '../transport/types.ts';

export interface WantedTarget extends Endpoint {
  /** Whether we have a suspended link to it, whose tunnels would be lost with another one. */
  readonly resumes: boolean;
}

export interface LinkDialerOptions {
  /** Returns whom to dial, the best first. */
  targets(): readonly WantedTarget[];
  /** Resolves once the link is in use. */
  connect(target: Endpoint, signal: AbortSignal): Promise<void>;
  /** Returns the longest pause between two attempts at one address. */
  maxWaitMs(): number;
  onFailure(failure: DialFailure, isRepeated: boolean): void;
  readonly clock: Clock;
  readonly random: Random;
}

/** How long an attempt runs alone before the next one begins. A higher value delays a failover. */
const headStartMs = 500;
/** The same for resuming, which takes three round trips. */
const resumeHeadStartMs = 1_500;
const firstWaitMs = 200;

interface Attempts {
  count: number;
  /** When the last one ended, monotonic. */
  endedMs: number;
  /** Spreads the members that have lost the same relay. */
  readonly jitter: number;
  running?: { readonly abort: AbortController; readonly aloneUntilMs: number } | undefined;
  failure?: DialFailure;
}

export class LinkDialer {
  readonly #options: LinkDialerOptions;
  /** By site and address. */
  readonly #attempts = new Map<string, Attempts>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: LinkDialerOptions) {
    this.#options = options;
  }

  get failures(): readonly DialFailure[] {
    return [...this.#attempts.values()].flatMap(({ failure }) => failure ?? []);
  }

  /** Whether every target has failed at least once. */
  get hasTriedAll(): boolean {
    return this.failures.length === this.#attempts.size;
  }

  /** To be called whenever the targets may have changed. */
  check(): void {
    const { clock, random } = this.#options;
    const wanted = this.#isStopped ? [] : this.#options.targets();
    const targets = Map.groupBy(wanted, ({ site, address }) => `${site} ${address}`);
    for (const [key, { running }] of this.#attempts) {
      if (targets.has(key)) continue;
      this.#attempts.delete(key);
      running?.abort.abort();
    }
    const nowMs = clock.monotonicMs();
    let nextMs = Infinity;
    for (const [key, [target]] of targets) {
      const jitter = 0.8 + 0.4 * random.next();
      const attempts = this.#attempts.get(key) ?? { count: 0, endedMs: -Infinity, jitter };
      this.#attempts.set(key, attempts);
      if (target === undefined || attempts.running !== undefined) continue;
      const dueMs = Math.max(this.#retryMs(attempts), target.resumes ? 0 : this.#freeMs());
      if (dueMs <= nowMs) void this.#dial(target, attempts);
      else nextMs = Math.min(nextMs, dueMs);
    }
    this.#timer?.cancel();
    if (nextMs < Infinity) this.#timer = clock.after(nextMs - nowMs, () => this.check());
  }

  stop(): void {
    this.#isStopped = true;
    this.check();
  }

  #retryMs({ count, endedMs, jitter }: Attempts): number {
    return endedMs + Math.min(firstWaitMs * 2 ** (count - 1), this.#options.maxWaitMs()) * jitter;
  }

  /** Returns when the running attempts have had their head start. */
  #freeMs(): number {
    return Math.max(...[...this.#attempts.values()].map((one) => one.running?.aloneUntilMs ?? 0));
  }

  async #dial({ site, address, resumes }: WantedTarget, attempts: Attempts): Promise<void> {
    const { clock } = this.#options;
    const abort = new AbortController();
    const aloneMs = resumes && attempts.count === 0 ? resumeHeadStartMs : headStartMs;
    attempts.running = { abort, aloneUntilMs: clock.monotonicMs() + aloneMs };
    try {
      await this.#options.connect({ site, address }, abort.signal);
    } catch (error) {
      if (abort.signal.aborted) return;
      const failure = { site, address, reason: errorMessage(error), atMs: clock.nowMs() };
      const isRepeated = failure.reason === attempts.failure?.reason;
      attempts.failure = failure;
      this.#options.onFailure(failure, isRepeated);
    }
    attempts.running = undefined;
    attempts.count++;
    attempts.endedMs = clock.monotonicMs();
    this.check();
  }
}
