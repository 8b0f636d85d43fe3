// The services that have to be planned again. Every event marks the services that it affects, and the reconciler takes
// them a moment later.

import { every, type Clock, type Timer } from '../../support/clock.ts';
import type { Plans } from './plans.ts';
import type { SyncState } from './state.ts';

/** Changes within this time are planned together. It is added to the delay of every change. */
const debounceMs = 2;
/** Our own writes are as planned anyway, and a service that gets thousands must not be planned after each of them. */
const ownWriteDebounceMs = 250;
/** After this time, planning yields to the event loop. */
const sliceMs = 10;
/** How often all services are planned, dirty or not. */
const resyncMs = 300_000;

export class DirtySet {
  readonly #state: SyncState;
  readonly #plans: Plans;
  readonly #clock: Clock;
  readonly #dirty = new Set<string>();
  readonly #written = new Set<string>();
  /** The sites for which `markCopiesOf` has run since a service was last taken. */
  readonly #markedClusters = new Set<string>();
  /** Built when another tool's copy changes, and dropped by `markAll`, so that outdated entries do not pile up. */
  #keysByPlace: Map<string, Set<string>> | undefined;
  #reconcile: (() => void) | undefined;
  #timer: Timer | undefined;
  #writtenTimer: Timer | undefined;
  #resyncTimer: Timer | undefined;

  constructor(state: SyncState, plans: Plans, clock: Clock) {
    this.#state = state;
    this.#plans = plans;
    this.#clock = clock;
  }

  /** From now on, calls `reconcile` while any service is dirty. */
  start(reconcile: () => void): void {
    this.#reconcile = reconcile;
    this.markAll();
    this.#resyncTimer = every(this.#clock, resyncMs, () => this.markAll());
  }
  stop(): void {
    this.#reconcile = undefined;
    for (const timer of [this.#timer, this.#writtenTimer, this.#resyncTimer]) timer?.cancel();
  }

  has(keyText: string): boolean {
    return this.#dirty.has(keyText);
  }
  get isEmpty(): boolean {
    return this.#dirty.size === 0;
  }

  mark(keyText: string): void {
    for (const related of this.#state.moves.noteChange(keyText))
      if (related !== keyText) this.#dirty.add(related);
    for (const former of this.#plans.keysAwaiting(keyText)) this.#dirty.add(former);
    // Last, because a service withholds no copy while another one of its name is still to be planned.
    this.#dirty.add(keyText);
    this.#schedule();
  }
  /** Marks a service a little later, after a write of our own. */
  markWritten(keyText: string): void {
    this.#written.add(keyText);
    this.#writtenTimer ??= this.#clock.after(ownWriteDebounceMs, () => {
      this.#writtenTimer = undefined;
      this.#markEach(this.#written);
      this.#written.clear();
    });
  }
  /** Marks the services with copies of a peer. Thousands of its services may be deleted at once, and each asks for this. */
  markCopiesOf(site: string): void {
    if (this.#markedClusters.has(site)) return;
    this.#markedClusters.add(site);
    this.#markEach(this.#state.view.keysWithCopiesOf(site));
  }
  /** Marks all services that a peer may affect. */
  markPeer(site: string): void {
    const { view, peers } = this.#state;
    this.#markEach(this.#state.keysOf(site));
    for (const [from, to] of peers.renames)
      if (to === site) this.#markEach(view.keysWithCopiesOf(from));
    // A service that was created for this peer may be empty by now, so that no copy leads to it.
    for (const { madeBy, keyText } of view.services()) if (madeBy === site) this.mark(keyText);
  }
  /** Marks the services with copies that are missing at their origin, so that the guard judges these again. */
  markMissing(): void {
    this.#markEach(this.#plans.keysWithMissingCopies());
  }
  /** Marks the services whose consumers look in one of these places (`ToolCopies.placeOf`). */
  markPlaces(places: ReadonlySet<string>): void {
    if (this.#keysByPlace === undefined) {
      this.#keysByPlace = new Map();
      for (const keyText of this.#state.desired.keys()) this.#notePlaces(keyText);
    }
    for (const place of places) this.#markEach(this.#keysByPlace.get(place) ?? []);
  }
  /** Marks the services in which an instance of a peer gets no copy because another one has its address. */
  markYielding(): void {
    for (const { plan } of this.#plans.all()) {
      const { leftOut } = plan.desired;
      if (leftOut.some(({ code }) => code === 'conflict' || code === 'other-tool')) {
        this.mark(plan.keyText);
      }
    }
  }
  markAll(): void {
    this.#keysByPlace = undefined;
    const { view, desired, lost } = this.#state;
    for (const { keyText } of view.services()) this.mark(keyText);
    for (const keys of [desired.keys(), this.#plans.keys(), lost.keys()]) this.#markEach(keys);
  }

  /** Takes dirty services, one by one, for one slice of time. The rest stays for the next call. */
  *take(): Iterable<string> {
    const untilMs = this.#clock.monotonicMs() + sliceMs;
    for (const keyText of this.#dirty) {
      this.#dirty.delete(keyText);
      this.#markedClusters.clear();
      this.#notePlaces(keyText);
      yield keyText;
      if (this.#clock.monotonicMs() >= untilMs) return;
    }
  }

  #notePlaces(keyText: string): void {
    const { desired, driver } = this.#state;
    if (this.#keysByPlace === undefined || driver.builtIn === undefined) return;
    for (const { service } of desired.withAliases(keyText)) {
      const place = driver.builtIn.toolCopies.placeOf(service);
      this.#keysByPlace.set(
        place,
        (this.#keysByPlace.get(place) ?? new Set<string>()).add(keyText),
      );
    }
  }

  #markEach(keys: Iterable<string>): void {
    for (const keyText of keys) this.mark(keyText);
  }

  #schedule(): void {
    if (this.#reconcile === undefined || this.isEmpty) return;
    this.#timer ??= this.#clock.after(debounceMs, () => {
      this.#timer = undefined;
      this.#reconcile?.();
      this.#schedule();
    });
  }
}
