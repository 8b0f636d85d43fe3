// Whether we have caught up with a peer after a silence, that is, have received everything that its first healthy
// heartbeat on this stream counted. Until then, anything we know of it may be outdated, except what its registry has
// shown since: an instance that was seen leaving has left, even while that registry waits for others that it lost.

import { decodeHealthReason } from '../../model/health-reason.ts';
import type { ExportHealth, Position, RemovalRecord } from '../../model/records.ts';
import { isResponding } from '../local/condition.ts';

export class CatchUp {
  /** The position of its log at the first healthy heartbeat; `undefined` before that. */
  #goal: Position | undefined;
  /** The same for the first heartbeat at which its registry answered. */
  #served: Position | undefined;
  /** The keys of what has left since then, until we have caught up. */
  readonly #left = new Set<string>();
  /** `ExportHealth.provenAfter` of the last heartbeat. It holds once we have all that `#served` counts. */
  #provenAfter: number | undefined;
  #hasServed = false;
  #current = false;

  get isCurrent(): boolean {
    return this.#current;
  }

  /** The peer has fallen silent, or starts over. */
  fallBehind(): void {
    this.#current = false;
    this.#goal = undefined;
    this.#served = undefined;
    this.#hasServed = false;
    this.#left.clear();
  }

  /** Takes a heartbeat; only the first one of each kind counts. */
  heard(position: Position, health: ExportHealth): void {
    // A peer that has just started, and not read its registry yet, only repeats what it knew before.
    if (isServing(health)) this.#served ??= position;
    this.#provenAfter = health.provenAfter;
    if (health.state === 'healthy') this.#goal ??= position;
  }

  /** Takes a tombstone. */
  left({ key, revision }: RemovalRecord): void {
    if (this.#current || this.#served === undefined) return;
    if (revision > this.#served.revision) this.#left.add(key);
  }
  /** Whether a tombstone of this record proves that it is gone. */
  hasLeft(key: string, revision = 0): boolean {
    if (this.#current || this.#left.has(key)) return true;
    return this.#hasServed && revision > (this.#provenAfter ?? Infinity);
  }

  /** We hold the log up to `at`. Returns true if more tombstones count from now on. */
  reached(at: Position | undefined): boolean {
    if (this.#current) return false;
    if (this.#goal === undefined) {
      if (this.#hasServed || this.#served === undefined) return false;
      this.#hasServed = this.#provenAfter !== undefined && hasReached(at, this.#served);
      return this.#hasServed;
    }
    this.#current = hasReached(at, this.#goal);
    if (this.#current) this.#left.clear();
    return this.#current;
  }
}

/** Whether a copy of a log up to `at` includes everything up to `goal`. */
export function hasReached(at: Position | undefined, goal: Position): boolean {
  return at?.epoch === goal.epoch && at.revision >= goal.revision;
}

/** Whether the peer's registry responds, even if its content is in question. */
function isServing({ state, reason }: ExportHealth): boolean {
  return state === 'healthy' || isResponding(decodeHealthReason(reason).code ?? '');
}
