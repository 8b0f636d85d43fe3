// Which peers a person has paused, since when and until when. Kept across restarts.

import type { PauseDirection } from '../../../proto/control/pause-choices.ts';
import type { Successions } from '../../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import type { Clock } from '../../support/clock.ts';

const { paused: onePrefix, pausedAll: allKey } = overrideKeys;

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
  /** By cluster; `undefined` stands for all peers. */
  readonly #pauses = new Map<string | undefined, Pause>();
  /** When timed pauses end on the monotonic clock, so that a clock that is set forward does not end them early. */
  readonly #dueMs = new Map<string | undefined, number>();
  readonly #endedMs = new Map<string | undefined, number>();

  constructor(overrides: OverrideStore, clock: Clock) {
    this.#overrides = overrides;
    this.#clock = clock;
  }

  /** Takes a stored override, or one from another replica; without a `value` the pause has ended. */
  take(key: string, value: string | undefined): void {
    if (key !== allKey && !key.startsWith(onePrefix)) return;
    const cluster = key === allKey ? undefined : key.slice(onePrefix.length);
    if (value === undefined) this.#forget(cluster);
    else this.#set(cluster, read(value));
  }

  /** The pause of all peers. */
  get all(): Pause | undefined {
    return this.#pauses.get(undefined);
  }

  /** Returns the pause that applies to a peer. */
  of(cluster: string): Pause | undefined {
    if (this.#pauses.size === 0) return undefined;
    return this.#pauses.get(this.#namesOf(cluster).find((name) => this.#pauses.has(name)));
  }

  stopsExportTo(cluster: string): boolean {
    if (this.#pauses.size === 0) return false;
    return [undefined, ...this.#namesOf(cluster)].some(
      (name) => this.#pauses.get(name)?.stopsExport === true,
    );
  }

  /** Returns when a pause of a peer last ended, milliseconds since 1970; 0 if none did since the start. */
  endedMs(cluster: string): number {
    return Math.max(
      ...[undefined, ...this.#namesOf(cluster)].map((name) => this.#endedMs.get(name) ?? 0),
    );
  }

  /** Pauses one peer, or all. If it is already paused, only the end changes, and the direction if one is given. */
  pause(
    cluster: string | undefined,
    untilMs: number | undefined,
    direction?: PauseDirection,
  ): void {
    const before = this.#pauses.get(cluster);
    const stopsExport = direction === undefined ? before?.stopsExport : direction === 'both';
    const pause: Pause = {
      sinceMs: before?.sinceMs ?? this.#clock.nowMs(),
      ...(untilMs === undefined ? {} : { untilMs }),
      ...(stopsExport === true && { stopsExport }),
    };
    this.#set(cluster, pause);
    this.#overrides.putState(keyOf(cluster), JSON.stringify(pause));
  }

  /** Resumes one peer, or all of them, however they were paused. */
  resume(cluster: string | undefined): void {
    for (const each of cluster === undefined ? [...this.#pauses.keys()] : this.#namesOf(cluster)) {
      this.#end(each);
    }
  }

  /** Ends pauses whose time is over, and returns their clusters; `undefined` is the pause of all. */
  endDue(): readonly (string | undefined)[] {
    const due = [...this.#pauses.keys()].filter(
      (cluster) =>
        (this.#pauses.get(cluster)?.untilMs ?? Infinity) <= this.#clock.nowMs() &&
        (this.#dueMs.get(cluster) ?? 0) <= this.#clock.monotonicMs(),
    );
    for (const cluster of due) this.#end(cluster);
    return due;
  }

  #namesOf(cluster: string): readonly string[] {
    return [cluster, ...(this.successions.get(cluster)?.predecessors ?? [])];
  }

  #set(cluster: string | undefined, pause: Pause): void {
    const leftMs = (pause.untilMs ?? Infinity) - this.#clock.nowMs();
    this.#pauses.set(cluster, pause);
    this.#dueMs.set(cluster, this.#clock.monotonicMs() + leftMs);
  }

  #end(cluster: string | undefined): void {
    if (this.#forget(cluster)) this.#overrides.deleteState(keyOf(cluster));
  }

  #forget(cluster: string | undefined): boolean {
    const wasPaused = this.#pauses.delete(cluster);
    this.#dueMs.delete(cluster);
    if (wasPaused) this.#endedMs.set(cluster, this.#clock.nowMs());
    return wasPaused;
  }
}

function keyOf(cluster: string | undefined): string {
  return cluster === undefined ? allKey : onePrefix + cluster;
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
