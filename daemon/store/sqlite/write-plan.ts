// Decides when a write goes to the disk. SQLite writes a whole page for each changed row, so writing every change at
// once would wear out an SD card.

import { overrideKeys } from '../overrides.ts';
import { periodicSaveMs, stateKeys } from '../state-keys.ts';
import type { Operation } from './operations.ts';

/** How long even urgent writes are gathered. */
export const gatherMs = 100;
/** For each of the two queues. Checkpoints write some of it a second time. */
const bytesPerMs = 120_000_000 / 86_400_000;
/** How far writes may be ahead of that rate. */
const burstMs = 120_000;
/** After this long without a change, writes may be further ahead, so that a deployment is stored when it ends. */
const quietMs = 3_000;
const quietBurstMs = 1_800_000;

/**
 * - `urgent`: written after a moment.
 * - `limited`: the same, unless its queue has written too much lately.
 * - `periodic`: written with the next of the others, or after five minutes.
 */
export type Urgency = 'urgent' | 'limited' | 'periodic';

const { alive, peerHeard, objective, siteHistory, serviceCheckpoint, managedSite } = stateKeys;
const { markers, markersRevision, exportFloor, mappingRevision } = stateKeys;
const periodicKeys = [alive, peerHeard, objective, siteHistory];
const limitedKeys = [
  ...['incident', overrideKeys.outage, overrideKeys.probes, serviceCheckpoint, managedSite],
  ...[markers, markersRevision, exportFloor, mappingRevision],
];
/** They describe the instances, and must not overtake the mapping and the export log. */
const instanceKeys = ['export/', markers, mappingRevision, serviceCheckpoint];

const isAmong = (prefixes: readonly string[], key: string): boolean =>
  prefixes.some((prefix) => key.startsWith(prefix));

export function urgencyOf(operation: Operation): Urgency {
  const { type } = operation;
  if (type === 'append-audit') return operation.entry.by === undefined ? 'limited' : 'urgent';
  if (type === 'start-epoch' || type === 'put-held' || type === 'delete-held') return 'urgent';
  if (type !== 'put-state' && type !== 'delete-state') return 'limited';
  const { key } = operation;
  // Markers that were revoked must not prove a removal after a crash.
  if (type === 'put-state' && key === markersRevision && operation.value === '0') return 'urgent';
  if (isAmong(periodicKeys, key)) return 'periodic';
  return isAmong(limitedKeys, key) ? 'limited' : 'urgent';
}

/** Whether it belongs to the mapping or the export log. Those cost the most, and the registry has their content too. */
export function isAboutInstances(operation: Operation): boolean {
  const { type } = operation;
  if (type === 'put-state' || type === 'delete-state') return isAmong(instanceKeys, operation.key);
  return !type.endsWith('-audit') && !type.endsWith('-held');
}

/** When one queue is written next. All times are monotonic. */
export class WritePlan {
  readonly #maxWaitMs: number;
  /** When the rate allows all that has been written. */
  #allowedMs = -Infinity;
  #deadlineMs = Infinity;
  #firstLimitedMs = Infinity;
  #lastLimitedMs = Infinity;

  constructor(maxWaitMs: number) {
    this.#maxWaitMs = maxWaitMs;
  }

  /** `Infinity` if nothing waits. */
  get dueMs(): number {
    const whenQuietMs = Math.max(this.#lastLimitedMs + quietMs, this.#allowedMs - quietBurstMs);
    const limitMs = Math.min(this.#allowedMs - burstMs, whenQuietMs);
    return Math.min(this.#deadlineMs, Math.max(this.#firstLimitedMs + gatherMs, limitMs));
  }

  add(urgency: Urgency, nowMs: number): void {
    let waitMs = urgency === 'urgent' ? gatherMs : periodicSaveMs;
    if (urgency === 'limited') {
      waitMs = this.#maxWaitMs;
      this.#firstLimitedMs = Math.min(this.#firstLimitedMs, nowMs);
      this.#lastLimitedMs = nowMs;
    }
    this.#deadlineMs = Math.min(this.#deadlineMs, nowMs + waitMs);
  }

  /** Notes that nothing waits any more. */
  clear(): void {
    this.#deadlineMs = this.#firstLimitedMs = Infinity;
  }

  wrote(bytes: number, nowMs: number): void {
    const allowedMs = Math.max(this.#allowedMs, nowMs) + bytes / bytesPerMs;
    this.#allowedMs = Math.min(allowedMs, nowMs + quietBurstMs + this.#maxWaitMs);
  }
}
