// The role of a single syncer. Nobody else writes, so it always leads, and continues its own last run. Its epoch is a
// counter that grows with each start.

import type { Mapping } from '../store/ports.ts';
import { rebuildMappings } from './apply/mappings.ts';
import type { LastRun, Role, RoleDependencies } from './role.ts';

const epochKey = 'writer-epoch';

export class SingleSyncerRole implements Role {
  readonly name = 'leader';
  readonly #deps: RoleDependencies;
  readonly #takeLateMappings: () => readonly Mapping[];
  #epoch = 0;
  /** Those of the last run, until they can be compared with the stamps. */
  #mappings: readonly Mapping[] = [];

  /** `takeLateMappings` is called once, and returns those that the store has got since the start. */
  constructor(deps: RoleDependencies, takeLateMappings: () => readonly Mapping[] = () => []) {
    this.#deps = deps;
    this.#takeLateMappings = takeLateMappings;
  }

  get epoch(): number {
    return this.#epoch;
  }

  start({ saved, mappings, hasLog }: LastRun): void {
    if (hasLog) this.#deps.log.skipRevisions(this.#deps.random);
    this.#setEpoch(Number(saved.get(epochKey) ?? '0') + 1);
    this.#mappings = mappings;
  }

  /** Happens once, after the first read of the registry. */
  leadChanged(): void {
    const {
      store,
      state: { view },
    } = this.#deps;
    // If the store was lost, stamps may have a later epoch than ours. It was our own, so we continue after it.
    if (view.newestEpoch > this.#epoch) this.#setEpoch(view.newestEpoch + 1);
    rebuildMappings(store, this.#mappings.concat(this.#takeLateMappings()), view);
    this.#mappings = [];
  }

  stop(): void {
    // It has no timers and no subscriptions.
  }

  #setEpoch(epoch: number): void {
    this.#epoch = epoch;
    this.#deps.store.putState(epochKey, String(epoch));
  }
}
