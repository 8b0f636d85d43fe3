// Whether changes arrive as fast as the objective of a site demands. Good and total time is added up per day, and
// kept across restarts. While nothing changes, time counts as good if a change could arrive: not from a site that is
// silent or paused.

import type { Objective, ObjectiveStatus } from '../../model/objective.ts';
import type { StateStore } from '../../store/ports.ts';
import { stateKeys } from '../../store/state-keys.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import type { ReadBack } from './read-back.ts';

const prefix = stateKeys.objective;
const dayMs = 86_400_000;
/** Longer gaps do not count: the machine was asleep. */
const longestStepMs = 30_000;
/** How often the present day is stored. */
const saveIntervalMs = 60_000;
/** The objective of all sites without one of their own. */
const others = '*';

/** What was seen of a site since the last tick. */
export interface Observed {
  readonly cluster: string;
  /** Whether a change could have arrived. */
  readonly works: boolean;
  /** Measured delays, in milliseconds. */
  readonly delays: readonly number[];
}

interface Day {
  goodMs: number;
  allMs: number;
}

export class Objectives {
  readonly #wanted: Readonly<Record<string, Objective>>;
  readonly #store: StateStore;
  readonly #clock: Clock;
  /** By `cluster/day`. */
  readonly #days = new Map<string, Day>();
  readonly #started: Moment;
  #tickedMs: number | undefined;
  #savedMs = 0;

  constructor(wanted: Readonly<Record<string, Objective>>, store: StateStore, clock: Clock) {
    this.#wanted = wanted;
    this.#store = store;
    this.#clock = clock;
    this.#started = new Moment(clock);
  }

  load(state: ReadonlyMap<string, string>): void {
    for (const [key, value] of state) {
      if (!key.startsWith(prefix)) continue;
      const [goodMs = 0, allMs = 0] = value.split(' ').map(Number);
      this.#days.set(key.slice(prefix.length), { goodMs, allMs });
    }
  }

  /** Returns what can be seen now of the sites that have an objective. */
  observed(
    peers: PeerRegistry,
    meters: Pick<ReadBack, 'meter'>,
    answering: boolean,
  ): readonly Observed[] {
    const stepMs = this.#clock.monotonicMs() - (this.#tickedMs ?? 0);
    const measured = [...peers.all.values()].filter(
      ({ cluster, lastHeardMs, isClosed, health }) =>
        lastHeardMs !== undefined &&
        !isClosed &&
        health.isUnmeasurable !== true &&
        this.#objectiveOf(cluster) !== undefined,
    );
    return measured.map(({ cluster, streamState, health }) => ({
      cluster,
      works:
        answering &&
        streamState === 'connected' &&
        health.state === 'healthy' &&
        !peers.isPaused(cluster),
      delays: meters.meter(cluster).lately(stepMs),
    }));
  }

  /** Adds what was seen since the last call; `undefined` from a follower, which measures nothing. */
  tick(seen: readonly Observed[] | undefined): void {
    const nowMs = this.#clock.monotonicMs();
    const stepMs = nowMs - (this.#tickedMs ?? nowMs);
    this.#tickedMs = nowMs;
    if (seen === undefined || stepMs > longestStepMs) return;
    for (const { cluster, works, delays } of seen) {
      const wanted = this.#objectiveOf(cluster);
      if (wanted === undefined) continue;
      const inTime = delays.filter((delay) => delay <= wanted.withinMs).length;
      const share = delays.length > 0 ? inTime / delays.length : Number(works);
      const key = `${cluster}/${this.#today}`;
      const day = this.#days.get(key) ?? { goodMs: 0, allMs: 0 };
      this.#days.set(key, { goodMs: day.goodMs + stepMs * share, allMs: day.allMs + stepMs });
    }
    if (nowMs - this.#savedMs >= saveIntervalMs) this.save();
  }

  /** Stores the present day, and deletes those outside the period. */
  save(): void {
    this.#savedMs = this.#clock.monotonicMs();
    const measured = [...new Set(Array.from(this.#days.keys(), (key) => parseDayKey(key).day))];
    for (const [key, { goodMs, allMs }] of this.#days) {
      const { cluster, day } = parseDayKey(key);
      if (day === this.#today) {
        this.#store.putState(prefix + key, `${Math.round(goodMs)} ${Math.round(allMs)}`);
      } else if (this.#ageOf(day, measured) >= (this.#objectiveOf(cluster)?.days ?? 0)) {
        this.#days.delete(key);
        this.#store.deleteState(prefix + key);
      }
    }
  }

  /** Returns `undefined` for a site without an objective. */
  status(site: string): ObjectiveStatus | undefined {
    const wanted = this.#objectiveOf(site);
    if (wanted === undefined) return undefined;
    let goodMs = 0;
    let allMs = 0;
    for (const [key, day] of this.#days) {
      const parsed = parseDayKey(key);
      if (parsed.cluster !== site || parsed.day <= this.#today - wanted.days) continue;
      goodMs += day.goodMs;
      allMs += day.allMs;
    }
    const budgetMs = Math.round(wanted.days * dayMs * (1 - wanted.share));
    return {
      ...wanted,
      achieved: allMs === 0 ? undefined : goodMs / allMs,
      budgetMs,
      leftMs: budgetMs - (allMs - goodMs),
      measuredMs: allMs,
    };
  }

  /** After the wall clock was set forward, only measured days count, so that a wrong date does not delete them all. */
  #ageOf(day: number, measured: readonly number[]): number {
    if (this.#started.stepMs < dayMs) return this.#today - day;
    return measured.filter((other) => other > day).length;
  }

  get #today(): number {
    return Math.floor(this.#clock.nowMs() / dayMs);
  }

  #objectiveOf(site: string): Objective | undefined {
    return Object.hasOwn(this.#wanted, site) ? this.#wanted[site] : this.#wanted[others];
  }
}

function parseDayKey(key: string): { readonly cluster: string; readonly day: number } {
  const end = key.lastIndexOf('/');
  return { cluster: key.slice(0, end), day: Number(key.slice(end + 1)) };
}
