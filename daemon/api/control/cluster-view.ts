// The replicas of this cluster as the control API shows them.

import type { ClusterState } from '../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { textOf } from '../../../proto/status/health.ts';
import { encryptionText, leadCondition } from '../../monitor/health/cluster-conditions.ts';
import type { ClusterOperations, ClusterView } from '../../ha/operations.ts';
import type { ControlBackend } from './ports.ts';

/** Returns the operations of cluster mode. Throws `cluster.single-mode`. */
export function replicasOf(backend: Pick<ControlBackend, 'replicas'>): ClusterOperations {
  if (backend.replicas === undefined) throw new SyncerError('cluster.single-mode');
  return backend.replicas;
}

/** Returns the state of the cluster, or only the mode and identity of a single syncer. */
export function viewCluster(
  backend: Pick<ControlBackend, 'identity' | 'engine' | 'clock' | 'replicas'>,
): ClusterState {
  const { cluster, node } = backend.identity;
  const { role } = backend.engine.status();
  const view = backend.replicas?.view();
  if (view === undefined) {
    // A single syncer always leads. A replica has no view while it is a duplicate, or waits for an invitation.
    return { mode: role === 'leader' ? 'single' : 'cluster', cluster, node, role, replicas: [] };
  }
  const { leader, replicas, etcd, encryption, mapping, problem, spare, leaderlessMs } = view;
  const nowMs = backend.clock.nowMs();
  return {
    mode: 'cluster',
    cluster,
    node,
    role,
    ...(leader === undefined ? {} : { leader: leader.node, epoch: leader.epoch }),
    replicas: replicas.map((one) => ({ ...one })),
    etcd: { ...etcd, encrypted: encryption.encrypted, encryptedText: encryptionText(encryption) },
    mapping: {
      state: mapping.state,
      detail: mapping.detail,
      waiting: mapping.waiting,
      unreadable: [...mapping.unreadable],
    },
    trouble:
      problem === undefined ? undefined : leadCondition(cluster, problem, leaderlessMs, nowMs).text,
    ...viewTolerance(view),
    oneMayFailText: textOf('health.spare', { answering: 0, members: 0, detail: '', ...spare }),
  };
}

export function viewTolerance({
  spare: { type },
}: ClusterView): Pick<ClusterState, 'oneMayFail' | 'toleranceUnknown'> {
  if (type === 'unknown' || type === 'endpoints')
    return { oneMayFail: false, toleranceUnknown: true };
  return { oneMayFail: type === 'yes' || type === 'foreign' };
}
