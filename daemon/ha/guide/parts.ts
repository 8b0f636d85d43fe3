// What the guided way needs of the running daemon.

import type { ActiveRules } from '../../config/live/active-rules.ts';
import type { Trial } from '../../config/live/trial.ts';
import type { ConfigAccess } from '../../config/live/types.ts';
import type { Config } from '../../config/schema.ts';
import type { Directory } from '../../mesh/directory/directory.ts';
import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import type { PoolAdmin } from '../../mesh/pool-admin.ts';
import type { Replication } from '../../mesh/replication/replication.ts';
import type { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { ReplicaEngine } from '../../sync/engine.ts';
import type { Coordinator } from '../coordinator.ts';
import type { ClusterOperations } from '../operations.ts';

export interface GuideParts {
  readonly config: Config;
  readonly configAccess: ConfigAccess;
  /** The rules in force. Missing if they cannot change. */
  readonly rules?: Pick<ActiveRules, 'values'> | undefined;
  readonly version: string;
  /** The identity by which the pool knows the registry of this site. */
  readonly registry: string;
  /** `undefined` if the pool is open. */
  readonly closedPool: ClosedPool | undefined;
  readonly poolAdmin: PoolAdmin;
  readonly gossip: Pick<GossipPool, 'node' | 'forceLeave'>;
  readonly directory: Pick<Directory, 'syncers' | 'routes'>;
  /** The syncers of this site in any state, including this one. */
  readonly syncers: () => readonly PoolMember[];
  readonly replication: Pick<Replication, 'streams'>;
  readonly engine: Pick<ReplicaEngine, 'status' | 'viewed' | 'stopWriting'>;
  readonly coordinator: Pick<Coordinator, 'store' | 'inherit' | 'preferredHost'>;
  /** `undefined` unless this syncer takes part in an election. */
  readonly cluster: ClusterOperations | undefined;
  readonly modeSwitch: Trial;
  readonly restart: () => void;
  /** Ends the daemon of a machine that was dismissed. */
  readonly stop: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The time for the answer to the present request. */
export const answerMs = 200;

export function restartSoon({ clock, restart }: Pick<GuideParts, 'clock' | 'restart'>): void {
  clock.after(answerMs, restart);
}

/** Returns the sites whose whole export this syncer has, and keeps receiving. */
export function importedSites({ engine }: Pick<GuideParts, 'engine'>): string[] {
  return engine
    .status()
    .peers.filter(({ link, isWhole }) => link === 'connected' && isWhole !== false)
    .map(({ cluster }) => cluster);
}
