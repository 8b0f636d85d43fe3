// The keys in etcd that several parts of the cluster read, besides those of the mapping.

import { ownPrefix } from '../store/etcd/mapping.ts';

/** Names the leader. Bound to the leader's lease, and guards what the leader writes. */
export const leaderKey = `${ownPrefix}leader`;
/** The cluster that the etcd serves. */
export const clusterKey = `${ownPrefix}cluster`;
/** The syncer in single mode that runs beside the replicas, or was running when last seen. */
export const standaloneKey = `${ownPrefix}single`;
