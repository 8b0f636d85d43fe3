// The keys in etcd that several parts of the cluster read, besides those of the mapping.

import { ownPrefix } from '../store/etcd/mapping.ts';
import type { EtcdGuard } from '../support/etcd/kv.ts';

/** Names the leader. Bound to the leader's lease, and guards what the leader writes. */
export const leaderKey = `${ownPrefix}leader`;
export const nobodyLeads: EtcdGuard = { key: leaderKey, createdRevision: 0 };
/** Has a key for each running replica. */
export const replicaPrefix = `${ownPrefix}replicas/`;
/** The cluster that the etcd serves. */
export const clusterKey = `${ownPrefix}cluster`;
/** The syncer in single mode that runs beside the replicas, or was running when last seen. */
export const singleSyncerKey = `${ownPrefix}single`;
/** No term can be won unless this guard holds. */
export const noSingleSyncer: EtcdGuard = { key: singleSyncerKey, createdRevision: 0 };
