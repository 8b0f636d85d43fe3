// The role of one of several replicas. It begins as a follower, whose export log mirrors the leader's. When it wins an
// election, it takes over from a leader that may have seen and written more than its own view shows yet.

import type { Timer } from '../support/clock.ts';
import { rebuildMappings } from './apply/mappings.ts';
import { viewedWithinMs } from './export/follower-log.ts';
import type { LastRun, Role, RoleDependencies } from './role.ts';

/** The outcome of the election, as this replica knows it. */
export interface Election {
  readonly isLeader: boolean;
  /** The term, which grows with each leader. */
  readonly epoch: number;
  onChange(listener: () => void): () => void;
}

/**
 * When a new leader compares the mapping with the stamps again. The previous leader may have written copies after this
 * replica had read the registry, without reaching etcd. Each comparison reads up to 150,000 mappings from disk.
 */
const rebuildAfterMs = [5_000, 30_000] as const;
const rebuildEveryMs = 600_000;

export class ElectedRole implements Role {
  readonly #election: Election;
  readonly #deps: RoleDependencies;
  #unsubscribe: (() => void) | undefined;
  #rebuildTimer: Timer | undefined;
  #confirmTimer: Timer | undefined;

  constructor(election: Election, deps: RoleDependencies) {
    this.#election = election;
    this.#deps = deps;
  }

  get name(): Role['name'] {
    return this.#election.isLeader ? 'leader' : 'follower';
  }
  get epoch(): number {
    return this.#election.epoch;
  }

  start(_lastRun: LastRun, changed: () => void): void {
    this.leadChanged(false);
    this.#unsubscribe = this.#election.onChange(changed);
  }

  leadChanged(leads: boolean): void {
    this.#deps.state.isBehind = true;
    this.#cancelTimers();
    if (leads) this.#takeOver();
    else this.#deps.exporter.follow();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#cancelTimers();
  }

  #takeOver(): void {
    const { random, clock, exporter, followerLog, state, dirty } = this.#deps;
    // The previous leader may have seen instances that our view does not show yet.
    const { newest } = followerLog;
    exporter.lead(random, newest, clock.nowMs());
    followerLog.filled();
    this.#confirmTimer = clock.after(viewedWithinMs, () => {
      exporter.confirm(newest, clock.nowMs());
      state.isBehind = false;
      dirty.markMissing();
    });
    this.#rebuildMappings(0);
  }

  #rebuildMappings(times: number): void {
    const { store, logger, state, clock } = this.#deps;
    const timer = clock.after(rebuildAfterMs[times] ?? rebuildEveryMs, () =>
      this.#rebuildMappings(times + 1),
    );
    this.#rebuildTimer = timer;
    store.loadMappings().then(
      (stored) => {
        if (this.#rebuildTimer === timer) rebuildMappings(store, stored, state.view);
      },
      (error: unknown) => logger.error({ error: String(error) }, 'the mapping could not be read'),
    );
  }

  #cancelTimers(): void {
    this.#confirmTimer?.cancel();
    this.#rebuildTimer?.cancel();
    this.#rebuildTimer = undefined;
  }
}
