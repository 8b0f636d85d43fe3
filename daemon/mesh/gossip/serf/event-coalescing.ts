// Combines many events in a short time into few: the last change of each member, and the newest
// user event of each name if its sender allows it (serf.md §8). Like serf's library, we only do
// this on request.

import type { Clock, Timer } from '../../../support/clock.ts';
import type { PoolEvent } from '../pool.ts';

export interface CoalesceSettings {
  /**
   * The longest time for which events are collected. With a higher value, there are fewer but later
   * events.
   */
  readonly periodMs: number;
  /**
   * How long it must be quiet before events are delivered. A higher value collects more of a burst.
   */
  readonly quiescentMs: number;
}

/** Collects events and passes them to `emit`. */
export class EventCoalescer {
  readonly #settings: CoalesceSettings;
  readonly #clock: Clock;
  readonly #emit: (event: PoolEvent) => void;
  readonly #members = new Map<string, PoolEvent>();
  /** By name. There are several if they have the same Lamport time. */
  readonly #userEvents = new Map<string, Extract<PoolEvent, { type: 'user-event' }>[]>();
  #period: Timer | undefined;
  #quiescent: Timer | undefined;

  constructor(settings: CoalesceSettings, clock: Clock, emit: (event: PoolEvent) => void) {
    this.#settings = settings;
    this.#clock = clock;
    this.#emit = emit;
  }

  /** @param coalescable whether the sender of a user event allows it */
  add(event: PoolEvent, coalescable: boolean): void {
    switch (event.type) {
      case 'user-event':
        if (!coalescable) {
          this.#emit(event);
          return;
        }
        this.#addUserEvent(event);
        break;
      case 'problem':
      case 'name-conflict':
      case 'evicted': {
        this.#emit(event);
        return;
      }
      default:
        this.#members.set(event.member.name, event);
    }
    this.#period ??= this.#clock.after(this.#settings.periodMs, () => this.flush());
    this.#quiescent?.cancel();
    this.#quiescent = this.#clock.after(this.#settings.quiescentMs, () => this.flush());
  }

  /** Delivers the collected events. */
  flush(): void {
    this.#period?.cancel();
    this.#quiescent?.cancel();
    this.#period = undefined;
    this.#quiescent = undefined;
    const events = [...this.#members.values(), ...[...this.#userEvents.values()].flat()];
    this.#members.clear();
    this.#userEvents.clear();
    for (const event of events) this.#emit(event);
  }

  #addUserEvent(event: Extract<PoolEvent, { type: 'user-event' }>): void {
    const { name, lamportTime } = event.event;
    const known = this.#userEvents.get(name);
    const newest = known?.[0]?.event.lamportTime ?? -1;
    if (lamportTime > newest) this.#userEvents.set(name, [event]);
    else if (lamportTime === newest) known?.push(event);
  }
}
