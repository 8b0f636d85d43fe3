// The engine's side of the difference between one syncer and several replicas: when it may write, under which epoch,
// and how it comes to own the export log and the mapping. role-single.ts and role-elected.ts implement it.

import type { LeaderValues } from '../store/leader-values.ts';
import type { OverrideStore } from '../store/overrides.ts';
import type { HeldList, Mapping, Store } from '../store/ports.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { ExportLog } from './export/export-log.ts';
import type { Exporter } from './export/exporter.ts';
import type { FollowerLog } from './export/follower-log.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { SyncState } from './plan/state.ts';

/** What the engine needs of a `Coordinator` (ha/coordinator.ts). */
export interface EngineCoordinator {
  readonly store: Store;
  /** Pauses and closed sites, whichever replica received the command. */
  readonly overrides: OverrideStore;
  openHeldList(): Promise<HeldList>;
  openCallPorts(): Promise<LeaderValues>;
  createRole(deps: RoleDependencies): Role;
}

export interface Role {
  readonly name: 'leader' | 'follower';
  /** Part of every stamp: a writer never overwrites the work of one with a newer epoch. */
  readonly epoch: number;
  /** Continues from the last run, before the registry is read. `changed` runs when `name` may have changed. */
  start(lastRun: LastRun, changed: () => void): void;
  /** The engine has begun or ceased to write. A leader begins once it has read the registry. */
  leadChanged(leads: boolean): void;
  stop(): void;
}

export interface LastRun {
  readonly saved: ReadonlyMap<string, string>;
  readonly mappings: readonly Mapping[];
  /** False if the export log has just begun a new epoch. */
  readonly hasLog: boolean;
}

export interface RoleDependencies {
  readonly store: Store;
  readonly state: SyncState;
  readonly dirty: DirtySet;
  readonly log: ExportLog;
  readonly exporter: Exporter;
  readonly followerLog: FollowerLog;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}
