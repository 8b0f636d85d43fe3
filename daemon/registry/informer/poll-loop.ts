// Reading rounds one after the other: at an interval that follows their cost, slower after each that
// failed, sooner when a hint comes, never two at a time.

import { errorMessage } from '../../../proto/error-message.ts';
import { backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { Cost } from './cost.ts';

/** A round may cost a tenth of the time: the interval is this many times what its reading cost. */
const intervalFactor = 10;
/**
 * The cost of a round is that of the cheapest one of this many. The others took longer because they had to wait. With a
 * higher value, the interval adapts later to a registry that became slower. With a lower one, a busy minute looks like
 * a slow registry.
 */
const roundsWeighed = 32;
/** Longest interval. A higher value spares a registry that answers slowly and shows changes later. */
const longestIntervalMs = 5_000;
/**
 * The shortest time between two rounds after hints: `shortestWakeMs`, but at least `firstWakeFactor` times the cost of
 * a round. The factor doubles with each hint that follows closely, up to `intervalFactor`. So a single change is seen
 * at once, while thousands of them, as in an import, cost the registry no more than rounds without hints.
 */
const shortestWakeMs = 50;
const firstWakeFactor = 2;

export interface RoundLoop {
  /** Begins the first round at once. */
  start(): void;
  /** Begins no other round; resolves when none is under way. */
  stop(): Promise<void>;
  /** A hint that something changed: the next round comes soon, at a bounded rate. */
  wake(): void;
  /**
   * Call this after a complete round whose reading took `costMs`. `mostMs` is the most that it can have cost the
   * registry; the rest was waiting. `shortestMs` is the shortest useful interval. `share` is the part of the reading
   * time that these rounds may use. It is above 1 if others have used less.
   */
  succeeded(
    costMs: number,
    bounds?: { readonly mostMs?: number; readonly shortestMs?: number; readonly share?: number },
  ): void;
  /** The next round comes after this time and not after the interval: something is worth an early look. */
  sooner(afterMs: number): void;
  /** The round was not complete: the next one waits longer each time. */
  failed(): void;
  /** When the round under way, or the last one, began; -Infinity before the first. */
  readonly startedAtMs: number;
  /** Cost of the last complete round. */
  readonly roundMs: number | undefined;
  /** Cost of the cheapest of the last complete rounds; Infinity before the first. */
  readonly cheapestMs: number;
  readonly intervalMs: number | undefined;
}

export interface RoundLoopParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Shortest time between two rounds without a hint. */
  readonly pollMinMs: number;
  /**
   * Reads, reports, and calls `succeeded`, `sooner` or `failed`. A rejection is a bug: it is logged, and counts as a
   * failure. `hinted` is true after a call of `wake`.
   */
  round(hinted: boolean): Promise<void>;
  /** A round was rejected, for this reason: nothing that it should have read is known. */
  broke?(detail: string): void;
}

/** Returns the interval at which polls of this cost keep to their share of the time. */
export function intervalFor(costMs: number): number {
  return Math.min(longestIntervalMs, costMs * intervalFactor);
}

/** Returns the loop; no round begins before `start`. */
export function createRoundLoop(parts: RoundLoopParts): RoundLoop {
  const { clock, logger, pollMinMs } = parts;
  const now = (): number => clock.monotonicMs();
  const waits = backoff(
    { initialMs: pollMinMs, maxMs: longestIntervalMs, factor: 1.6 },
    parts.random,
  );
  const costs: number[] = [];
  /** Paces the rounds after hints. */
  const cost = new Cost();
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
    const pauseMs = Math.min(
      wakeFactor * cost.ms,
      Math.max(longestIntervalMs, firstWakeFactor * cost.ms),
    );
    return Math.max(0, startedAtMs + Math.max(shortestWakeMs, pauseMs) - now());
  };

  const schedule = (delayMs: number): void => {
    timer?.cancel();
    if (stopped) return;
    timer = clock.after(delayMs, () => {
      const hinted = woken;
      const isClose = now() - startedAtMs <= 2 * intervalFactor * cost.ms;
      wakeFactor = hinted && isClose ? Math.min(intervalFactor, wakeFactor * 2) : firstWakeFactor;
      startedAtMs = now();
      woken = false;
      soonerMs = undefined;
      running = parts
        .round(hinted)
        .catch((error: unknown) => {
          logger.error({ err: error }, 'a reading round broke');
          intervalMs = waits.nextMs();
          parts.broke?.(errorMessage(error));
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
      if (stopped || !started) return;
      woken = true;
      if (running === undefined) schedule(wakeDelayMs());
    },
    succeeded(costMs, { mostMs = Infinity, shortestMs = 0, share = 1 } = {}) {
      roundMs = costMs;
      costs.push(costMs);
      if (costs.length > roundsWeighed) costs.shift();
      cost.note(Math.min(mostMs, costMs));
      const followsMs = intervalFor(Math.min(mostMs, ...costs) / share);
      intervalMs = Math.max(pollMinMs, shortestMs, followsMs);
      waits.reset();
    },
    sooner(afterMs) {
      soonerMs = Math.max(0, afterMs);
    },
    failed() {
      soonerMs = undefined;
      intervalMs = waits.nextMs();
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
  };
}
