// The messages that one receiver has not got yet, and when to try which. Pure: the caller sends, and brings the time of a
// clock that only grows.

import { backoff, type Backoff } from '../../support/backoff.ts';
import type { Random } from '../../support/random.ts';
import type { Delivery } from './responses.ts';
import { identityOf, type Notification, type Alert } from './alerts.ts';

/** Beyond this, older messages are combined. */
const maxMessages = 20;
/** Of the problems that are over, a combined message keeps the latest. */
const maxOver = 100;
const maxRetryAfterMs = 60 * 60_000;
/** A refusal mostly lasts until somebody changes a setting. */
const refusedWait = { initialMs: 30_000, maxMs: 15 * 60_000, factor: 2 };
const busyWait = { initialMs: 1_000, maxMs: 5 * 60_000, factor: 3 };
/** After this time, a message is given up if the receiver refuses it but has accepted a later one. */
const giveUpAfterMs = 24 * 60 * 60_000;

interface Entry {
  notification: Notification;
  readonly wait: Backoff;
  dueMs: number;
  hasFailed: boolean;
  /** When a later message was first delivered. */
  overtakenMs?: number;
}

export class Outbox {
  readonly #gapMs: number;
  readonly #random: Random;
  readonly #busy: Backoff;
  #entries: Entry[] = [];
  #sending: Entry | undefined;
  #notBeforeMs = Number.NEGATIVE_INFINITY;

  /** `gapMs` is the least time between two requests. */
  constructor(gapMs: number, random: Random) {
    this.#gapMs = gapMs;
    this.#random = random;
    this.#busy = backoff(busyWait, random);
  }

  get waiting(): readonly Notification[] {
    return this.#entries.map(({ notification }) => notification);
  }

  /** Whether a message waits that has been tried. */
  get isFailing(): boolean {
    return this.#entries.some(({ hasFailed }) => hasFailed);
  }

  /** When `take` returns the next message; infinite if none waits, or one is being sent. */
  get dueMs(): number {
    if (this.#sending !== undefined) return Number.POSITIVE_INFINITY;
    return Math.max(this.#notBeforeMs, Math.min(...this.#entries.map(({ dueMs }) => dueMs)));
  }

  add(notification: Notification): void {
    const wait = backoff(refusedWait, this.#random);
    this.#entries.push({ notification, wait, dueMs: Number.NEGATIVE_INFINITY, hasFailed: false });
    if (this.#entries.length <= maxMessages) return;
    // Two neighbours, so that the order is kept, and not the one that is being sent.
    const at = this.#entries.slice(0, 2).some((entry) => entry === this.#sending) ? 2 : 0;
    const [older, newer] = this.#entries.slice(at);
    if (older === undefined || newer === undefined) return;
    older.notification = combined(older.notification, newer.notification);
    this.#entries.splice(at + 1, 1);
  }

  /** Returns the message to send now, if any. A refused one does not hold up those after it. */
  take(nowMs: number): Notification | undefined {
    if (nowMs < this.dueMs) return undefined;
    this.#sending = this.#entries.find(({ dueMs }) => dueMs <= nowMs);
    return this.#sending?.notification;
  }

  /** Records what became of the message from `take`. Returns true if it was given up. */
  settle(result: Delivery, nowMs: number): boolean {
    const entry = this.#sending;
    this.#sending = undefined;
    this.#notBeforeMs = nowMs + this.#gapMs;
    if (entry === undefined || !this.#entries.includes(entry)) return false;
    if (result.ok) {
      this.#delivered(entry, nowMs);
      return false;
    }
    entry.hasFailed = true;
    if (result.retry) {
      const askedMs = Math.min(result.retryAfterMs ?? 0, maxRetryAfterMs);
      this.#notBeforeMs = nowMs + Math.max(this.#gapMs, this.#busy.nextMs(), askedMs);
      return false;
    }
    entry.dueMs = nowMs + entry.wait.nextMs();
    const isGivenUp = nowMs - (entry.overtakenMs ?? nowMs) >= giveUpAfterMs;
    if (isGivenUp) this.#entries = this.#entries.filter((other) => other !== entry);
    return isGivenUp;
  }

  /** Removes the changes that `isNeeded` rejects, and messages that have none left. */
  keep(isNeeded: (alert: Alert, change: 'begun' | 'over') => boolean): void {
    for (const entry of this.#entries) {
      const { begun, over } = entry.notification;
      entry.notification = {
        ...entry.notification,
        begun: begun.filter((alert) => isNeeded(alert, 'begun')),
        over: over.filter((alert) => isNeeded(alert, 'over')),
      };
    }
    this.#entries = this.#entries.filter(({ notification }) => hasChanges(notification));
  }

  #delivered(entry: Entry, nowMs: number): void {
    this.#busy.reset();
    const at = this.#entries.indexOf(entry);
    const overtaken = this.#entries.slice(0, at);
    // The beginning of a problem must not arrive after its end.
    for (const earlier of overtaken) {
      const { standing } = entry.notification;
      earlier.notification = { ...without(earlier.notification, entry.notification), standing };
      earlier.overtakenMs ??= nowMs;
    }
    const rest = overtaken.filter(({ notification }) => hasChanges(notification));
    this.#entries = [...rest, ...this.#entries.slice(at + 1)];
    // The receiver works again, so what it has refused gets another try.
    for (const other of this.#entries) other.dueMs = nowMs;
  }
}

export function hasChanges({ begun, over }: Notification): boolean {
  return begun.length + over.length > 0;
}

/** Returns `older` without the problems that `newer` mentions. */
function without(older: Notification, newer: Notification): Notification {
  const mentioned = new Set([...newer.begun, ...newer.over].map(identityOf));
  const isLeft = (alert: Alert): boolean => !mentioned.has(identityOf(alert));
  return { ...older, begun: older.begun.filter(isLeft), over: older.over.filter(isLeft) };
}

/** Returns one message with the latest state of each problem. */
function combined(older: Notification, newer: Notification): Notification {
  const { begun, over } = without(older, newer);
  return {
    ...newer,
    begun: [...begun, ...newer.begun],
    over: [...over, ...newer.over].slice(-maxOver),
  };
}
