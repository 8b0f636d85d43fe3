// The interface over what differs between a single syncer (coordinator-single.ts) and one of several replicas
// (replica.ts).

import type { ActiveRules } from '../config/live/active-rules.ts';
import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import type { Membership } from '../mesh/membership/membership.ts';
import type { SyncerTags } from '../mesh/directory/tags.ts';
import type { Replication } from '../mesh/replication/replication.ts';
import type { Transport } from '../mesh/transport/transport.ts';
import type { RegistryDriver } from '../registry/driver.ts';
import type { LocalOverrides } from '../store/overrides.ts';
import type { HeldRemoval, MappingLocation } from '../store/ports.ts';
import type { LeaderValues } from '../store/leader-values.ts';
import type { ReplicaEngine } from '../sync/engine.ts';
import type { EngineCoordinator } from '../sync/role.ts';
import type { ClusterOperations } from './operations.ts';
import type { ReplicaCalls } from './replica-calls.ts';

export interface Coordinator extends EngineCoordinator {
  /** What it publishes in the pool. A `clusterPort` of 0 says that it runs alone, and replicas wait for it. */
  readonly tags: Pick<SyncerTags, 'clusterPort' | 'etcd' | 'etcdTls' | 'etcdKey'>;
  /** The address to advertise, if the other replicas expect one. */
  readonly preferredHost: string | undefined;
  /** Whether it rejoins the pool after a restart even though it had left. */
  readonly alwaysRejoins: boolean;
  /** Only of a replica that has started. */
  readonly replicaCalls?: ReplicaCalls | undefined;
  /** Only of a single syncer: its `overrides`, for the other daemon of a move. */
  readonly localOverrides?: LocalOverrides;
  /** Resolves when every other replica can read the overrides that were set here. */
  flushOverrides(): Promise<void>;
  /**
   * Only of a replica: takes over the overrides and held removals of the single syncer, which is about to stop. Rejects
   * if the overrides cannot be read or shared.
   */
  inherit?(held: readonly HeldRemoval[]): Promise<void>;
  /** Missing if the mapping is only meant to be in SQLite. */
  readonly mappingLocation?: () => MappingLocation;
  /** Returns where the history of the sites is kept. */
  openHistory(): Promise<LeaderValues>;
  /** Returns a driver that writes only while this syncer may. */
  fence(driver: RegistryDriver): RegistryDriver;
  /** Returns the operations of `syncer replicas …`; `undefined` if it takes part in no election. */
  start(context: CoordinatorContext): ClusterOperations | undefined;
  /** Only of a replica: hands the lead over, and no longer asks for it. */
  resign?(): Promise<void>;
  /** Hands the lead over and stops etcd. The store stays open. */
  stop(): Promise<void>;
}

/** The parts of the daemon that run before the coordinator starts. */
export interface CoordinatorContext {
  readonly pool: GossipPool;
  readonly queries: ReplicaQueries;
  readonly membership: Membership;
  readonly replication: Replication;
  readonly transport: Transport;
  readonly engine: ReplicaEngine;
  /** Replicas share them. Missing if they cannot change. */
  readonly rules: ActiveRules | undefined;
  /** No other site talks to this syncer: it is a duplicate, or waits for an invitation. */
  readonly isIsolated: boolean;
}
