// Finds the successors whose instances were copied here before this site knew whom they succeed, as when a running site
// gets its predecessors later. They inherit no import rules, which would remove or rename those copies without a plan.

import type { Successions } from '../model/succession.ts';
import { overrideKeys, type OverrideStore } from '../store/overrides.ts';
import type { SyncState } from './plan/state.ts';

/** Both are stored, because a succession looks new again if `sites.json` is lost. */
type Decision = 'independent' | 'inherits';

export class IndependentSuccessors {
  readonly #state: SyncState;
  readonly #overrides: OverrideStore;
  readonly #decisions = new Map<string, Decision>();
  readonly #unsaved = new Set<string>();

  constructor(state: SyncState, overrides: OverrideStore) {
    this.#state = state;
    this.#overrides = overrides;
  }

  get sites(): readonly string[] {
    return [...this.#decisions].flatMap(([site, one]) => (one === 'independent' ? site : []));
  }

  /** Returns whether the override is one of ours. A missing one was lost, and is written again. */
  take(key: string, value: string | undefined): boolean {
    if (!key.startsWith(overrideKeys.successor)) return false;
    const site = key.slice(overrideKeys.successor.length);
    if (value === undefined) this.#unsaved.add(site);
    else {
      this.#decisions.set(site, value === 'independent' ? value : 'inherits');
      this.#unsaved.delete(site);
    }
    return true;
  }

  /** Decides once for each successor. Those that an earlier process has `stored` have inherited already. */
  note(successions: Successions, origin: 'stored' | 'heard'): void {
    for (const site of successions.keys()) {
      if (this.#decisions.has(site)) continue;
      const isLate = origin === 'heard' && this.#mayHaveCopies(site);
      this.#decisions.set(site, isLate ? 'independent' : 'inherits');
      this.#unsaved.add(site);
    }
    this.save();
  }

  save(): void {
    for (const site of this.#unsaved) {
      const decision = this.#decisions.get(site);
      // A follower with a new data directory must not overrule replicas that know the past.
      if (decision === 'inherits' && !this.#state.leads) continue;
      this.#unsaved.delete(site);
      if (decision !== undefined) this.#overrides.putState(overrideKeys.successor + site, decision);
    }
  }

  #mayHaveCopies(site: string): boolean {
    const { peers, view, viewed } = this.#state;
    const peer = peers.all.get(site);
    // Copies alone prove nothing: after the loss of the data directory, every succession is new.
    if (peer?.lastHeardMs === undefined || peer.isClosed) return false;
    return !viewed || view.copiesOf(site) > 0;
  }
}
