// What the informer remembers of our own puts and deletions, which a read may be too old to show.

import type { Clock } from '../../support/clock.ts';
import { RecentWrites } from './recent-writes.ts';
import type { Group } from './source.ts';

/** A read notices our own write within this time. Whatever disappears later did so for another reason. */
const maxAgeMs = 30_000;

/** Instances are named by `instanceKey`, services by their id. */
export class OwnWrites {
  /** The writes that no complete page has covered yet. */
  readonly #unread: RecentWrites<true>;
  /** Deletions outlive the page that shows them, because the removal is judged after the confirmation read. */
  readonly #deletions: RecentWrites<never>;

  constructor(clock: Clock) {
    this.#unread = new RecentWrites(clock, maxAgeMs);
    this.#deletions = new RecentWrites(clock, maxAgeMs);
  }

  get unreadCount(): number {
    return this.#unread.size;
  }

  put(group: Group, key: string): void {
    this.#unread.recordPut(group, key, true);
    this.#deletions.confirm('', key);
  }

  deleted(group: Group | undefined, key: string): void {
    if (group !== undefined) this.#unread.recordDelete(group, key);
    this.#deletions.recordDelete('', key);
  }

  /** While reads fail, unread writes do not expire, so that the first successful read still looks for them. */
  setReadsFailing(areFailing: boolean): void {
    this.#unread.isExpiryPaused = areFailing;
  }

  /** A page has shown this write. */
  shown(group: Group, key: string): void {
    this.#unread.confirm(group, key);
  }

  /** A complete page of the group was requested at this time. */
  covered(group: Group, requestedMs: number): void {
    this.#unread.confirmBefore(group, requestedMs);
  }

  isUnread(group: Group, key: string): boolean {
    return this.#unread.get(group, key) !== undefined;
  }

  isUnreadPut(group: Group, key: string): boolean {
    return this.#unread.get(group, key)?.value === true;
  }

  hasUnread(group: Group): boolean {
    return this.#unread.inGroup(group).size > 0;
  }

  hasUnreadPut(group: Group, beforeMs: number): boolean {
    for (const { value, atMs } of this.#unread.inGroup(group).values()) {
      if (value === true) return atMs < beforeMs;
    }
    return false;
  }

  /** Whether we deleted this instance or service. */
  hasDeletion(key: string): boolean {
    return this.#deletions.get('', key) !== undefined;
  }

  /** The same, but each deletion explains only one absence. */
  takeDeletion(key: string): boolean {
    const wasDeleted = this.hasDeletion(key);
    this.#deletions.confirm('', key);
    return wasDeleted;
  }
}
