// Which peers a person has paused, since when and until when. Kept across restarts.

import type { PauseDirection } from '../../../proto/control/pause-choices.ts';
import type { ReviewReason, UnconfirmedCause } from '../../model/review.ts';
import type { Sites } from '../../model/reason.ts';
import type { Successions } from '../../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import { Moment, type Clock } from '../../support/clock.ts';

const { paused: onePrefix, pausedAll: allKey, migrated: reviewedKey } = overrideKeys;

/** Times are milliseconds since 1970. */
export interface Pause {
  /** Missing if an earlier version stored the pause. */
  readonly sinceMs?: number;
  /** Missing if it lasts until somebody resumes. */
  readonly untilMs?: number;
  /** Missing if only the import is paused. */
  readonly stopsExport?: true;
}

interface Running {
  /** The same object until the wall clock is set. */
  shown: Pause;
  readonly since: Moment | undefined;
  readonly until: Moment | undefined;
  readonly storedSinceMs: number;
}

/** It is not stored, so that a replica of 0.5.0, or 0.5.0 after a failed trial, works as before. */
const reviewPause: Pause = { stopsExport: true };

export class Pauses {
  /** Says why the rules need a review, also after it. */
  needsReview: () => ReviewReason | undefined = () => undefined;
  /** The pause of a site also holds for its successors. */
  successions: Successions = new Map();
  readonly #overrides: OverrideStore;
  readonly #clock: Clock;
  /** By site; `undefined` stands for all peers. */
  readonly #pauses = new Map<string | undefined, Running>();
  readonly #ended = new Map<string | undefined, Moment>();
  #isReviewed = false;
  #unconfirmed: UnconfirmedCause | undefined;

  constructor(overrides: OverrideStore, clock: Clock) {
    this.#overrides = overrides;
    this.#clock = clock;
  }

  /** Takes a stored override, or one from another replica; without a `value` the pause has ended. */
  take(key: string, value: string | undefined): void {
    if (key === reviewedKey) this.#isReviewed = value !== undefined;
    if (key === overrideKeys.unconfirmed) this.#setUnconfirmed(value);
    if (key !== allKey && !key.startsWith(onePrefix)) return;
    const site = key === allKey ? undefined : key.slice(onePrefix.length);
    if (value === undefined) this.#forget(site);
    else {
      const pause = read(value);
      this.#set(site, pause, (dateMs) => Moment.stored(this.#clock, dateMs, pause.sinceMs ?? 0));
    }
  }

  /** Set while all peers are paused for that review. */
  get reviewReason(): ReviewReason | undefined {
    return this.#isReviewed ? undefined : this.needsReview();
  }

  /** Set while all peers are paused, because pauses and other decisions may be missing. */
  get unconfirmed(): UnconfirmedCause | undefined {
    return this.#unconfirmed;
  }

  /** Ends that pause, and leaves those that people have set. */
  confirm(): void {
    this.#setUnconfirmed(undefined);
    this.#overrides.deleteState(overrideKeys.unconfirmed);
  }

  /** The pause of all peers. */
  get all(): Pause | undefined {
    return this.#awaitsReview ? reviewPause : this.#shown(undefined);
  }

  get isEmpty(): boolean {
    return !this.#awaitsReview && this.#pauses.size === 0;
  }

  /** Returns the pause that applies to a peer. */
  of(site: string): Pause | undefined {
    if (this.#awaitsReview) return reviewPause;
    if (this.#pauses.size === 0) return undefined;
    return this.#shown(this.#namesOf(site).find((name) => this.#pauses.has(name)));
  }

  /** The sites that get no changes, also those that have not been heard since the start. */
  get withoutExport(): Sites {
    if (this.all?.stopsExport === true) return 'all';
    return [...this.#pauses].flatMap(([site, { shown }]) => (shown.stopsExport && site) ?? []);
  }

  /** Without a `site`, whether that holds for any. */
  stopsExportTo(site: string | undefined): boolean {
    if (this.#awaitsReview) return true;
    if (this.#pauses.size === 0) return false;
    const names = site === undefined ? this.#pauses.keys() : [undefined, ...this.#namesOf(site)];
    return [...names].some((name) => this.#pauses.get(name)?.shown.stopsExport === true);
  }

  /** Returns when a pause of a peer last ended, milliseconds since 1970; 0 if none did since the start. */
  endedMs(site: string): number {
    return Math.max(
      ...[undefined, ...this.#namesOf(site)].map((name) => this.#ended.get(name)?.dateMs ?? 0),
    );
  }

  /** Pauses one peer, or all. If it is already paused, only the end changes, and the direction if one is given. */
  pause(site: string | undefined, untilMs: number | undefined, direction?: PauseDirection): void {
    const before = this.#shown(site);
    const stopsExport = direction === undefined ? before?.stopsExport : direction === 'both';
    const pause: Pause = {
      sinceMs: Math.min(before?.sinceMs ?? Infinity, this.#clock.nowMs()),
      ...(untilMs === undefined ? {} : { untilMs }),
      ...(stopsExport === true && { stopsExport }),
    };
    this.#set(site, pause, (dateMs) => new Moment(this.#clock, dateMs));
    this.#overrides.putState(keyOf(site), JSON.stringify(pause));
  }

  /** Resumes one peer, or all of them, however they were paused. */
  resume(site: string | undefined): void {
    if (site === undefined && this.reviewReason !== undefined) {
      // The review has hidden the pauses that people have set, so these stay.
      this.#isReviewed = true;
      this.#ended.set(undefined, new Moment(this.#clock));
      this.#overrides.putState(reviewedKey, 'true');
      return;
    }
    for (const each of site === undefined ? [...this.#pauses.keys()] : this.#namesOf(site)) {
      this.#end(each);
    }
  }

  /** Ends pauses whose time is over, and returns their sites; `undefined` is the pause of all. */
  endDue(): readonly (string | undefined)[] {
    const due = [];
    for (const [site, { since, until, storedSinceMs }] of this.#pauses) {
      if (until !== undefined && until.agoMs >= 0) due.push(site);
      // With the dates of a clock that was behind, the next start would end it.
      else if ((since?.dateMs ?? 0) > storedSinceMs) this.pause(site, until?.dueMs);
    }
    for (const site of due) this.#end(site);
    return due;
  }

  get #awaitsReview(): boolean {
    return this.#unconfirmed !== undefined || this.reviewReason !== undefined;
  }

  #setUnconfirmed(value: string | undefined): void {
    if (value !== undefined) this.#unconfirmed = value === 'restored' ? value : 'damaged';
    else if (this.#unconfirmed !== undefined) {
      this.#unconfirmed = undefined;
      this.#ended.set(undefined, new Moment(this.#clock));
    }
  }

  #shown(site: string | undefined): Pause | undefined {
    const running = this.#pauses.get(site);
    if (running === undefined) return undefined;
    const { shown, since, until } = running;
    const dates = {
      ...(since && { sinceMs: since.dateMs }),
      ...(until && { untilMs: until.dueMs }),
    };
    if (dates.sinceMs !== shown.sinceMs || dates.untilMs !== shown.untilMs)
      running.shown = { ...shown, ...dates };
    return running.shown;
  }

  #namesOf(site: string): readonly string[] {
    return [site, ...(this.successions.get(site)?.predecessors ?? [])];
  }

  #set(site: string | undefined, shown: Pause, momentOf: (dateMs: number) => Moment): void {
    const [since, until] = [shown.sinceMs, shown.untilMs].map((ms) =>
      ms === undefined ? ms : momentOf(ms),
    );
    this.#pauses.set(site, { shown, since, until, storedSinceMs: shown.sinceMs ?? 0 });
  }

  #end(site: string | undefined): void {
    if (this.#forget(site)) this.#overrides.deleteState(keyOf(site));
  }

  #forget(site: string | undefined): boolean {
    const wasPaused = this.#pauses.delete(site);
    if (wasPaused) this.#ended.set(site, new Moment(this.#clock));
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
