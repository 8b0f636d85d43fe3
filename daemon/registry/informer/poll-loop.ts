// The timer under the schedule, which the kit also exports: polls ("rounds" in the kit) at an interval that follows their
// cost, with back-off after failures, sooner after a hint, and never two at a time.

import { errorMessage } from '../../../proto/error-message.ts';
import { backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { ReadLoad } from '../driver.ts';
import { Budget } from '../../support/budget.ts';
import { Cost } from './cost.ts';
import { ReadAccount } from './read-account.ts';
import { maxWaitMs } from './schedule-types.ts';

/** Polls may take a tenth of the time. */
const intervalFactor = 10;
/**
 * The cost of a poll is that of the cheapest of this many, because the others also had to wait. The window must be longer
 * than a busy period of the machine, which would otherwise look like a slow registry.
 */
const costWindow = 32;
const maxIntervalMs = 5_000;
/**
 * The shortest time between two polls after hints: `minWakeMs` on average, and at least `firstWakeFactor` times the cost of a
 * poll. The factor doubles with each hint that follows closely, up to `intervalFactor`. So a single change is seen at
 * once, while thousands of them, as in an import, cost the registry no more than polls without hints.
 */
const minWakeMs = 50;
const firstWakeFactor = 2;
/** This many polls may follow each other sooner, such as one that misses an instance and one that confirms that. */
const wakeBurst = 3;

export interface RoundLoop {
  /** Begins the first poll at once. */
  start(): void;
  /** Resolves when no poll is in progress. */
  stop(): Promise<void>;
  /** A hint that something changed: the next poll comes soon, at a bounded rate. */
  wake(): void;
  /**
   * The poll was complete, and took `costMs`. `mostMs` is the most that it can have cost the registry; the rest was
   * waiting. `shortestMs` is the shortest useful interval. `share` is a factor for the time that polls may take.
   */
  succeeded(
    costMs: number,
    bounds?: { readonly mostMs?: number; readonly shortestMs?: number; readonly share?: number },
  ): void;
  /** The next poll comes after this time instead of the interval. */
  sooner(afterMs: number): void;
  /** The poll was not complete: the next one waits longer each time. */
  failed(): void;
  /** When the current or last poll began; -Infinity before the first. */
  readonly startedAtMs: number;
  /** The cost of the last complete poll. */
  readonly roundMs: number | undefined;
  /** The cost of the cheapest recent poll; Infinity before the first. */
  readonly cheapestMs: number;
  readonly intervalMs: number | undefined;
  /** For `RegistryFacts`; `undefined` until two polls have succeeded. */
  readonly readLoad: ReadLoad | undefined;
}

export interface RoundLoopOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The shortest time between two polls without a hint. */
  readonly pollMinMs: number;
  /** `registry.maxReadShare`: polls wait, even after a hint, while they have taken more of the time, up to 12 s. */
  readonly maxShare?: number | undefined;
  /**
   * Reads, reports, and calls `succeeded`, `sooner` or `failed`. A rejection is a bug: it is logged, and counts as a
   * failure. `hinted` is true after `wake`.
   */
  round(hinted: boolean): Promise<void>;
  /** `round` was rejected, for this reason. Nothing that it should have read is known. */
  broke?(detail: string): void;
}

/** Returns the interval at which polls of this cost keep to their share of the time. */
export function intervalFor(costMs: number): number {
  return Math.min(maxIntervalMs, costMs * intervalFactor);
}

export function createRoundLoop(options: RoundLoopOptions): RoundLoop {
  const { clock, logger, pollMinMs } = options;
  const now = (): number => clock.monotonicMs();
  const delays = backoff(
    { initialMs: pollMinMs, maxMs: maxIntervalMs, factor: 1.6 },
    options.random,
  );
  const costs: number[] = [];
  /** Paces the polls after hints. */
  const cost = new Cost();
  const account = new ReadAccount(clock, options.maxShare);
  const wakes = new Budget(1, (wakeBurst - 1) * minWakeMs);
  let waitMs = 0;
  let startedAtMs = -Infinity;
  let roundMs: number | undefined;
  let intervalMs: number | undefined;
  let timer: Timer | undefined;
  let running: Promise<void> | undefined;
  let started = false;
  let stopped = false;
  let woken = false;
  let wakeFactor = firstWakeFactor;
  let soonerMs: number | undefined;

  const wakeDelayMs = (): number => {
    const pauseMs = Math.min(wakeFactor * cost.ms, Math.max(maxWaitMs, firstWakeFactor * cost.ms));
    return Math.max(wakes.waitMs(now()), startedAtMs + pauseMs - now());
  };

  const schedule = (delayMs: number): void => {
    timer?.cancel();
    if (stopped) return;
    waitMs = account.waitMs(delayMs);
    timer = clock.after(delayMs + waitMs, () => {
      const hinted = woken;
      const isClose = now() - startedAtMs <= 2 * intervalFactor * cost.ms;
      wakeFactor = hinted && isClose ? Math.min(intervalFactor, wakeFactor * 2) : firstWakeFactor;
      startedAtMs = now();
      if (hinted) wakes.spend(minWakeMs, startedAtMs);
      woken = false;
      soonerMs = undefined;
      running = options
        .round(hinted)
        .catch((error: unknown) => {
          logger.error({ err: error }, 'a poll crashed');
          intervalMs = delays.nextMs();
          options.broke?.(errorMessage(error));
        })
        .finally(() => {
          running = undefined;
          schedule(woken ? wakeDelayMs() : (soonerMs ?? intervalMs ?? pollMinMs));
        });
    });
  };

  return {
    start() {
      started = true;
      schedule(0);
    },
    async stop() {
      stopped = true;
      timer?.cancel();
      await running;
    },
    wake() {
      if (stopped || !started || woken) return;
      woken = true;
      if (running === undefined) schedule(wakeDelayMs());
    },
    succeeded(costMs, { mostMs = Infinity, shortestMs = 0, share = 1 } = {}) {
      roundMs = costMs;
      account.charge(costMs);
      costs.push(costMs);
      if (costs.length > costWindow) costs.shift();
      cost.note(Math.min(mostMs, costMs));
      const followsMs = intervalFor(Math.min(mostMs, ...costs) / share);
      intervalMs = Math.max(pollMinMs, shortestMs, followsMs);
      delays.reset();
    },
    sooner(afterMs) {
      soonerMs = Math.max(0, afterMs);
    },
    failed() {
      soonerMs = undefined;
      intervalMs = delays.nextMs();
    },
    get startedAtMs() {
      return startedAtMs;
    },
    get roundMs() {
      return roundMs;
    },
    get cheapestMs() {
      return Math.min(...costs);
    },
    get intervalMs() {
      return intervalMs;
    },
    get readLoad() {
      return account.load((intervalMs ?? 0) + (roundMs ?? 0) + waitMs);
    },
  };
}
