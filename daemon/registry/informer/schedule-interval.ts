// Chooses the pause after a poll, from its cost, from how much happens at the registry, and from who waits for changes.

import { intervalFor, type RoundLoop } from './poll-loop.ts';
import type { GroupSchedule } from './schedule-groups.ts';
import type { QuietTime } from './schedule-quiet.ts';
import type { SchedulePacing } from './schedule-types.ts';

export interface PollIntervalOptions {
  readonly loop: RoundLoop;
  readonly groups: GroupSchedule;
  readonly quiet: QuietTime;
  shortestLeaseMs(): number;
}

interface Polled {
  readonly pacing: SchedulePacing;
  readonly costMs: number;
  /** If the next poll reads everything too: what that costs. The cheap polls before must not set its pace. */
  readonly nextCostMs: number;
  readonly isAwaited: boolean;
}

export class PollInterval {
  /** `undefined` before the first poll. */
  ms: number | undefined;
  /** Whether the next poll is late because nobody waits for changes. */
  isSlowed = false;
  readonly #options: PollIntervalOptions;
  /** When the probes since the last full poll must end. Set by the first of them. */
  #probesEndMs: number | undefined;

  constructor(options: PollIntervalOptions) {
    this.#options = options;
  }

  /** Returns the pause after a poll that only sent a probe, and whether the next may be one too. */
  afterProbe(probeIntervalMs: number, nowMs: number): { pauseMs: number; mayProbe: boolean } {
    const { loop, quiet } = this.#options;
    // A server answers probes without its database, so leases could end in an outage that we have not seen.
    this.#probesEndMs ??= nowMs + this.#options.shortestLeaseMs() / 4;
    const usualMs = quiet.isQuiet(nowMs) ? undefined : loop.intervalMs;
    this.ms = Math.min(probeIntervalMs, usualMs ?? Infinity);
    return { pauseMs: this.ms, mayProbe: nowMs + probeIntervalMs <= this.#probesEndMs };
  }

  /** Charges a complete poll, and returns the pause before the next one. */
  afterPoll({ pacing, costMs, nextCostMs, isAwaited }: Polled, nowMs: number): number {
    const { loop, groups, quiet } = this.#options;
    const { maxCostMs = Infinity, minIntervalMs = 0, watched = false, perGroup } = pacing;
    this.#probesEndMs = undefined;
    const cheapestMs = Math.min(costMs, maxCostMs, loop.cheapestMs);
    const poll = { costMs, cheapestMs, isCheck: watched || !isAwaited };
    const { share = 1, shortestMs = 0 } =
      perGroup === undefined ? {} : groups.polled(poll, perGroup, nowMs);
    const quietMs = watched ? 0 : quiet.intervalMs(cheapestMs, nowMs);
    const aloneMs =
      watched || isAwaited
        ? 0
        : quiet.aloneIntervalMs(() => this.#options.shortestLeaseMs(), nowMs);
    this.isSlowed = aloneMs > 0;
    loop.succeeded(costMs, {
      mostMs: maxCostMs,
      shortestMs: Math.max(shortestMs, minIntervalMs, intervalFor(nextCostMs), quietMs, aloneMs),
      share,
    });
    const intervalMs = (this.ms = loop.intervalMs ?? 0);
    const elapsedMs = nowMs - loop.startedAtMs;
    // In a burst, the poll counts towards the interval, as long as a pause of half its time remains.
    if (share > 1) return Math.max(intervalMs - elapsedMs, Math.min(intervalMs, elapsedMs / 2));
    // So does the time that it has waited for a busy machine, up to half of the interval.
    return intervalMs - Math.min(intervalMs / 2, Math.max(0, costMs - maxCostMs));
  }

  afterFailure(): void {
    this.#options.loop.failed();
    this.ms = this.#options.loop.intervalMs;
    this.isSlowed = false;
  }
}
