// Writes that wait for the disk, in order. Only the last state of each item is kept, so the memory
// needed during a disk failure depends on the number of items, not of changes.

import type { AuditEntry } from '../ports.ts';
import type { Operation } from './operations.ts';

/** The most audit entries that may wait. Beyond it, the oldest are dropped and counted. */
const maxAuditWaiting = 20_000;

export class WriteQueue {
  #waiting = new Map<string, Operation>();
  #inFlight = new Map<string, Operation>();
  #sequence = 0;
  #trimmedTo: number | undefined;
  #auditWaiting = 0;
  #auditDropped = 0;

  /** Number of writes that are not on the disk yet. */
  get size(): number {
    return this.#waiting.size + this.#inFlight.size;
  }

  /** Audit entries that were dropped because the disk failed for too long. */
  get auditDropped(): number {
    return this.#auditDropped;
  }

  /** Adds a write. It replaces an earlier one to the same item. */
  add(operation: Operation): void {
    const key = this.#keyOf(operation);
    if (operation.type === 'start-epoch') {
      // The new epoch would delete these writes anyway.
      for (const other of this.#waiting.keys()) {
        if (isOfExport(other)) this.#waiting.delete(other);
      }
      this.#trimmedTo = undefined;
    }
    if (operation.type === 'append-audit') this.#makeRoomForAudit();
    // Removed first, so that it moves behind an epoch or a trim that was added in between.
    this.#waiting.delete(key);
    this.#waiting.set(key, operation);
  }

  /** Returns the next writes. They are in flight until `written` or `refused`. */
  take(max: number): readonly Operation[] {
    if (this.#inFlight.size > 0) throw new Error('a batch is in flight already');
    for (const [key, operation] of this.#waiting) {
      if (this.#inFlight.size === max) break;
      this.#inFlight.set(key, operation);
      this.#waiting.delete(key);
      if (operation.type === 'append-audit') this.#auditWaiting -= 1;
      if (operation.type === 'trim-tombstones') this.#trimmedTo = undefined;
    }
    return [...this.#inFlight.values()];
  }

  /** Drops the batch in flight, which is on the disk. */
  written(): void {
    this.#inFlight.clear();
  }

  /** Queues a batch that the disk refused in front again, except for items with newer writes. */
  refused(): void {
    const newer = this.#waiting;
    const epochStarted = newer.has('epoch');
    this.#waiting = new Map();
    for (const [key, operation] of this.#inFlight) {
      if (newer.has(key) || (epochStarted && isOfExport(key))) continue;
      this.#waiting.set(key, operation);
      if (operation.type === 'append-audit') this.#auditWaiting += 1;
    }
    for (const [key, operation] of newer) this.#waiting.set(key, operation);
    this.#inFlight.clear();
  }

  /** Yields the waiting audit entries, oldest first. */
  *auditWaiting(): Generator<AuditEntry> {
    for (const operation of this.#waiting.values()) {
      if (operation.type === 'append-audit') yield operation.entry;
    }
  }

  #makeRoomForAudit(): void {
    this.#auditWaiting += 1;
    if (this.#auditWaiting <= maxAuditWaiting) return;
    for (const [key, operation] of this.#waiting) {
      if (operation.type !== 'append-audit') continue;
      this.#waiting.delete(key);
      this.#auditWaiting -= 1;
      this.#auditDropped += 1;
      return;
    }
  }

  #keyOf(operation: Operation): string {
    switch (operation.type) {
      case 'put-mapping':
      case 'delete-mapping': {
        const { cluster, originServiceId, originInstanceId } = operation.mapping;
        return `mapping\0${cluster}\0${originServiceId}\0${originInstanceId}`;
      }
      case 'start-epoch':
        return 'epoch';
      case 'put-exported':
      case 'put-tombstone':
        return `export\0${operation.entry.kind}\0${operation.entry.key}`;
      case 'trim-tombstones': {
        // A trim with a higher revision replaces an earlier one. A lower one is kept beside it.
        const further = operation.upToRevision >= (this.#trimmedTo ?? 0);
        if (further) this.#trimmedTo = operation.upToRevision;
        return further ? 'trim' : `trim\0${(this.#sequence += 1)}`;
      }
      case 'put-held':
        return `held\0${operation.held.id}`;
      case 'delete-held':
        return `held\0${operation.id}`;
      case 'put-state':
      case 'delete-state':
        return `state\0${operation.key}`;
      case 'trim-audit':
        return 'audit-trim';
      case 'append-audit':
        return `audit\0${(this.#sequence += 1)}`;
    }
  }
}

function isOfExport(key: string): boolean {
  return key === 'epoch' || key.startsWith('export\0') || key.startsWith('trim');
}
