// Which peers a person has paused, since when and until when. Kept across restarts.

import type { PauseDirection } from '../../../proto/control/pause-choices.ts';
import type { Successions } from '../../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import type { Clock } from '../../support/clock.ts';

const { paused: onePrefix, pausedAll: allKey } = overrideKeys;
/** Clocks that differ by less, such as those of two replicas, count as equal. */
const toleranceMs = 5_000;

/** Times are milliseconds since 1970. */
export interface Pause {
  /** Missing if an earlier version stored the pause. */
  readonly sinceMs?: number;
  /** Missing if it lasts until somebody resumes. */
  readonly untilMs?: number;
  /** Missing if only the import is paused. */
  readonly stopsExport?: true;
}

export class Pauses {
  /** The pause of a site also holds for its successors. */
  successions: Successions = new Map();
  readonly #overrides: OverrideStore;
  readonly #clock: Clock;
  /** By site; `undefined` stands for all peers. */
  readonly #pauses = new Map<string | undefined, Pause>();
  /** When timed pauses end on the monotonic clock, so that a clock that is set forward does not end them early. */
  readonly #due = new Map<string | undefined, { atMs: number; wasClockBehind: boolean }>();
  readonly #endedMs = new Map<string | undefined, number>();

  constructor(overrides: OverrideStore, clock: Clock) {
    this.#overrides = overrides;
    this.#clock = clock;
  }

  /** Takes a stored override, or one from another replica; without a `value` the pause has ended. */
  take(key: string, value: string | undefined): void {
    if (key !== allKey && !key.startsWith(onePrefix)) return;
    const site = key === allKey ? undefined : key.slice(onePrefix.length);
    if (value === undefined) this.#forget(site);
    else this.#set(site, read(value));
  }

  /** The pause of all peers. */
  get all(): Pause | undefined {
    return this.#withRealEnd(undefined);
  }

  /** Returns the pause that applies to a peer. */
  of(site: string): Pause | undefined {
    if (this.#pauses.size === 0) return undefined;
    return this.#withRealEnd(this.#namesOf(site).find((name) => this.#pauses.has(name)));
  }

  stopsExportTo(site: string): boolean {
    if (this.#pauses.size === 0) return false;
    return [undefined, ...this.#namesOf(site)].some(
      (name) => this.#pauses.get(name)?.stopsExport === true,
    );
  }

  /** Returns when a pause of a peer last ended, milliseconds since 1970; 0 if none did since the start. */
  endedMs(site: string): number {
    return Math.max(
      ...[undefined, ...this.#namesOf(site)].map((name) => this.#endedMs.get(name) ?? 0),
    );
  }

  /** Pauses one peer, or all. If it is already paused, only the end changes, and the direction if one is given. */
  pause(site: string | undefined, untilMs: number | undefined, direction?: PauseDirection): void {
    const before = this.#pauses.get(site);
    const stopsExport = direction === undefined ? before?.stopsExport : direction === 'both';
    const pause: Pause = {
      sinceMs: Math.min(before?.sinceMs ?? Infinity, this.#clock.nowMs()),
      ...(untilMs === undefined ? {} : { untilMs }),
      ...(stopsExport === true && { stopsExport }),
    };
    this.#set(site, pause);
    this.#overrides.putState(keyOf(site), JSON.stringify(pause));
  }

  /** Resumes one peer, or all of them, however they were paused. */
  resume(site: string | undefined): void {
    for (const each of site === undefined ? [...this.#pauses.keys()] : this.#namesOf(site)) {
      this.#end(each);
    }
  }

  /** Ends pauses whose time is over, and returns their sites; `undefined` is the pause of all. */
  endDue(): readonly (string | undefined)[] {
    const due = [...this.#pauses.keys()].filter((site) => this.#leftMs(site) <= 0);
    for (const site of due) this.#end(site);
    return due;
  }

  #leftMs(site: string | undefined): number {
    const { atMs = Infinity, wasClockBehind = false } = this.#due.get(site) ?? {};
    const { untilMs = Infinity } = this.#pauses.get(site) ?? {};
    const leftMs = atMs - this.#clock.monotonicMs();
    // Such a clock is set forward to correct it.
    return wasClockBehind ? Math.min(leftMs, untilMs - this.#clock.nowMs()) : leftMs;
  }

  /** After the wall clock was set, a pause ends at another time than the stored one. */
  #withRealEnd(site: string | undefined): Pause | undefined {
    const pause = this.#pauses.get(site);
    if (pause?.untilMs === undefined) return pause;
    const shiftMs = this.#clock.nowMs() + this.#leftMs(site) - pause.untilMs;
    if (Math.abs(shiftMs) < toleranceMs) return pause;
    return { ...pause, untilMs: pause.untilMs + Math.round(shiftMs / 1_000) * 1_000 };
  }

  #namesOf(site: string): readonly string[] {
    return [site, ...(this.successions.get(site)?.predecessors ?? [])];
  }

  #set(site: string | undefined, pause: Pause): void {
    const { sinceMs = 0, untilMs = Infinity } = pause;
    const nowMs = this.#clock.nowMs();
    const leftMs = untilMs - Math.max(nowMs, sinceMs);
    this.#pauses.set(site, pause);
    this.#due.set(site, {
      atMs: this.#clock.monotonicMs() + leftMs,
      wasClockBehind: nowMs < sinceMs - toleranceMs,
    });
  }

  #end(site: string | undefined): void {
    if (this.#forget(site)) this.#overrides.deleteState(keyOf(site));
  }

  #forget(site: string | undefined): boolean {
    const wasPaused = this.#pauses.delete(site);
    this.#due.delete(site);
    if (wasPaused) this.#endedMs.set(site, this.#clock.nowMs());
    return wasPaused;
  }
}

function keyOf(site: string | undefined): string {
  return site === undefined ? allKey : onePrefix + site;
}

/** Earlier versions stored only `true`. */
function read(value: string): Pause {
  try {
    const kept: unknown = JSON.parse(value);
    return typeof kept === 'object' && kept !== null ? kept : {};
  } catch {
    return {};
  }
}
