// Decides which conditions people are notified of, and when: those that last, once when they start and once when they
// are over, combined into few messages. Pure: the caller brings the time and the conditions.

import { factsOf, having } from '../../../proto/status/conditions.ts';
import type { Condition } from '../health/condition.ts';

/** A condition of daemon/monitor/health, as far as a message needs it. */
export type Alert = Omit<Condition, 'clause'>;

/** The content of one message. */
export interface Notification {
  readonly begun: readonly Alert[];
  readonly over: readonly Alert[];
  /** Everything that people know about and that still lasts, including what has just begun. */
  readonly standing: readonly Alert[];
  /** When it was written, if it may be sent later. Milliseconds since 1970. */
  readonly atMs?: number;
}

/** The least time between two messages. Each message doubles it, so that flapping is no flood. */
const firstGapMs = 60_000;
const longestGapMs = 15 * 60_000;
/** After this time without a message, the next one is sent at once again. */
const calmMs = 60 * 60_000;
/** How many outages are followed after newer ones have taken their conditions. The end of older ones is not reported. */
const maxUnlisted = 100;

interface Seen {
  alert: Alert;
  /** Since when it has lasted, or been over, without a break. */
  changedMs: number;
  lasts: boolean;
  told: boolean;
}

export class AlertTracker {
  readonly #afterMs: number;
  readonly #seen = new Map<string, Seen>();
  #lastMs = Number.NEGATIVE_INFINITY;
  #gapMs = firstGapMs;

  /** `afterMs` is how long something lasts, or is over, before people are notified. */
  constructor(afterMs: number, told: readonly Alert[] = []) {
    this.#afterMs = afterMs;
    for (const alert of told) {
      const seen = { alert, changedMs: Number.NEGATIVE_INFINITY, lasts: true, told: true };
      this.#seen.set(identityOf(alert), seen);
    }
  }

  /** What has been put into a message and is not over. It is stored, so that a restart repeats nothing. */
  get told(): readonly Alert[] {
    return [...this.#seen.values()].filter(({ told }) => told).map(({ alert }) => alert);
  }

  /**
   * Takes the conditions of this moment (of a clock that only grows); returns the message that is due. `outages` has the
   * titles of all services with nothing up.
   */
  next(
    conditions: readonly Alert[],
    nowMs: number,
    outages: readonly string[] = [],
  ): Notification | undefined {
    this.#check(conditions, nowMs, outages);
    if (nowMs - this.#lastMs < this.#gapMs) return undefined;
    const begun: Alert[] = [];
    const over: Alert[] = [];
    for (const [identity, seen] of this.#seen) {
      if (nowMs - seen.changedMs < this.#afterMs || seen.lasts === seen.told) continue;
      seen.told = seen.lasts;
      (seen.lasts ? begun : over).push(seen.alert);
      if (!seen.lasts) this.#seen.delete(identity);
    }
    if (begun.length + over.length === 0) return undefined;
    const isCalm = nowMs - this.#lastMs >= calmMs;
    this.#gapMs = isCalm ? firstGapMs : Math.min(longestGapMs, this.#gapMs * 2);
    this.#lastMs = nowMs;
    return { begun, over, standing: this.told };
  }

  #check(conditions: readonly Alert[], nowMs: number, outages: readonly string[]): void {
    const present = new Set<string>();
    for (const alert of conditions) {
      if (alert.severity === 'info' || factsOf(alert).endsByItself === true) continue;
      const identity = identityOf(alert);
      present.add(identity);
      const seen = this.#seen.get(identity);
      if (seen === undefined) {
        this.#seen.set(identity, { alert, changedMs: nowMs, lasts: true, told: false });
        continue;
      }
      seen.alert = alert;
      if (!seen.lasts) Object.assign(seen, { lasts: true, changedMs: nowMs });
    }
    if (conditions.some(({ code }) => code === 'more-services-down')) {
      const unlisted = outages
        .map((subject) => identityOf({ code: 'service-down', subject }))
        .filter((identity) => this.#seen.has(identity) && !present.has(identity));
      for (const identity of unlisted) present.add(identity);
      for (const identity of unlisted.slice(0, -maxUnlisted)) this.#seen.delete(identity);
    }
    const isUnknown = conditions.some(having('area', 'registry'));
    for (const [identity, seen] of this.#seen) {
      if (present.has(identity) || !seen.lasts) continue;
      // Without the registry, nobody knows whether a service is up again.
      if (isUnknown && seen.told && factsOf(seen.alert).area === 'outage') continue;
      // Nobody was notified that it began, so nobody needs to know that it has ended.
      if (!seen.told) this.#seen.delete(identity);
      else Object.assign(seen, { lasts: false, changedMs: nowMs });
    }
  }
}

/** Held removals are one matter, whichever sites they are of. */
export function identityOf({ code, subject }: Pick<Alert, 'code' | 'subject'>): string {
  return code === 'held-removals' ? code : `${code} ${subject}`;
}
