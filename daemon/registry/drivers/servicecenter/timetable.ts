// Decides when the registry is read, and how much of it: all names (a round), those that changed recently (a glance), or
// the list of services. Intervals follow what a reading costs the registry (servicecenter.md §11).

import type { RoundLoop } from '../../informer/poll-loop.ts';
import { createRoundPace } from './round-pace.ts';

/**
 * The most that an unchanged name costs the server, in milliseconds. 12 µs were measured on an idle
 * machine (§11), and 20 to 26 on a busy one. If a round takes longer, the rest is waiting for a busy
 * or distant machine. A higher value makes the feed slower there. With a lower value, a slow server
 * may spend more than a tenth of a core.
 */
const nameCostMs = 0.024;
/**
 * The list shows new services. It may take 2 % of the time, within limits: with 500 services (2
 * ms), a new one is noticed within 200 ms, and with 5,000 within one or two seconds.
 */
const listFactor = 50;
/**
 * The most that the list costs a server for each name, in milliseconds (`servicecenter.md §11`: 12
 * ms for 5,000, or 31 ms if it bypasses the cache). Any longer time is waiting for a busy machine,
 * and no reason to read the list less often.
 */
const listedNameCostMs = 0.006;
const listBoundsMs = { shortest: 200, longest: 5_000 };
/**
 * Between two rounds, the names that changed recently are read, because they usually change again
 * soon (a deployment, a restart). Such a glance may take this part of the time between two glances,
 * and full rounds take less accordingly. With a higher value, more names are noticed early, and the
 * others later.
 */
const glanceShare = 0.03;
/** All readings together may take this part of the time (§11). */
const wholeShare = 0.1;
/** Limits for the number of names in a glance, whatever they cost. */
const glanceBounds = { shortest: 10, longest: 250 };
/**
 * Shortest interval while no name has changed for a while. A name that has changed usually changes
 * again soon. A higher value costs the registry less, but the first change after a quiet time is
 * noticed later.
 */
const quietMs = 100;
/**
 * The time between two rounds while nobody waits for changes. It is shorter than a gap
 * (`shortestGapMs` in trust.ts), so that a removal is still proven if the lease ended meanwhile.
 */
const calmMs = 900;
/** A timer may fire this much too early. */
const earlyMs = 2;

export interface TimetableParts {
  readonly loop: RoundLoop;
  readonly pollMinMs: number;
  readonly now: () => number;
  /** Returns the number of names in all tenants. */
  readonly names: () => number;
  /** Returns how many names changed recently, counting up to `most` in each tenant. */
  readonly livelyNames: (most: number) => number;
  /** Returns whether an etcd is known to report changes. */
  readonly isWatched: () => boolean;
}

interface FinishedRound {
  readonly costMs: number;
  readonly usesCache: boolean;
  /** Whether somebody waits for changes. */
  readonly isAwaited: boolean;
}

export interface Timetable {
  /** Returns what to read when the loop runs without a hint. */
  due(): { readonly glance: boolean; readonly round: boolean };
  isListDue(): boolean;
  /** Returns the most names that a glance may read. */
  mostGlanced(): number;
  /** Call this when an application has changed something. */
  changed(): void;
  /** Call this after a round that read the list, with the time that the list took. */
  listed(tookMs: number | undefined): void;
  /** Call this after a complete round. Sets when the loop runs again. */
  roundDone(round: FinishedRound): void;
  /** Call this after a glance that no round follows. Sets when the loop runs again. */
  glanced(): void;
  /** Call this after a reading failed. The next one is a round, after a growing pause. */
  failed(): void;
  /** Brings the next round forward, to a third of the interval after the last reading. */
  roundSoon(): void;
  /** Makes the next round read the list. */
  listSoon(): void;
}

export function createTimetable(parts: TimetableParts): Timetable {
  const { loop, pollMinMs, now, names, livelyNames, isWatched } = parts;
  const pace = createRoundPace();
  let roundDueMs = -Infinity;
  /** The last known cost of one name for the registry, in milliseconds. */
  let nameMs = nameCostMs;
  let listMs = 0;
  let listedAtMs = -Infinity;

  const mostGlanced = (): number =>
    Math.floor(clamp((glanceShare * pollMinMs) / nameMs, glanceBounds));

  /** Whether there are names that may change again soon, and no etcd would report that. */
  const isLively = (): boolean => !isWatched() && livelyNames(1) > 0;

  /** Sets when the loop runs again: for a glance, or else for the next round. */
  const runAgain = (): void => {
    const restMs = roundDueMs - now();
    // A round that follows soon shows just as much.
    loop.sooner(isLively() && restMs > pollMinMs * 1.5 ? pollMinMs : restMs);
  };

  return {
    due() {
      if (roundDueMs === -Infinity) return { glance: false, round: true };
      const round = now() >= roundDueMs - earlyMs;
      // Also before a round, whose answer takes several times as long.
      return { glance: !round || (isLively() && names() > mostGlanced()), round };
    },
    isListDue() {
      const costMs = Math.min(listMs, Math.max(1, names() * listedNameCostMs));
      return now() - listedAtMs >= clamp(costMs * listFactor, listBoundsMs);
    },
    mostGlanced,
    changed: () => pace.changed(now()),
    listed(tookMs) {
      listMs = tookMs ?? listMs;
      listedAtMs = loop.startedAtMs;
    },
    roundDone({ costMs, usesCache, isAwaited }) {
      // Without its cache, every round reads everything, so only the time shows its cost.
      const mostMs = usesCache ? Math.max(1, names() * nameCostMs) : Infinity;
      const lively = livelyNames(mostGlanced());
      const usual = wholeShare - (lively * nameMs) / pollMinMs;
      const cheapestMs = Math.min(mostMs, costMs, loop.cheapestMs);
      const share = (pace.after(cheapestMs, usual, now()) * usual) / wholeShare;
      const activeMs = lively > 0 ? 0 : quietMs;
      const shortestMs = isAwaited && !isWatched() ? activeMs : calmMs;
      loop.succeeded(costMs, { mostMs, shortestMs, share });
      nameMs = Math.min(nameCostMs, costMs / Math.max(1, names()));

      const intervalMs = loop.intervalMs ?? pollMinMs;
      // In a burst, the round itself counts towards the interval, as long as a pause of half its time remains.
      const tookMs = share > 1 ? now() - loop.startedAtMs : 0;
      roundDueMs = now() + Math.max(intervalMs - tookMs, Math.min(intervalMs, tookMs / 2));
      runAgain();
    },
    glanced: runAgain,
    failed() {
      loop.failed();
      roundDueMs = -Infinity;
    },
    roundSoon() {
      roundDueMs = Math.min(roundDueMs, loop.startedAtMs + (loop.intervalMs ?? 0) / 3);
    },
    listSoon() {
      listedAtMs = -Infinity;
    },
  };
}

function clamp(value: number, bounds: { shortest: number; longest: number }): number {
  return Math.min(bounds.longest, Math.max(bounds.shortest, value));
}
