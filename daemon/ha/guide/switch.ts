// The success check of the switch to cluster mode, which is on trial (config/live/trial.ts) until the syncer is a working replica.

import type { SwitchFailure } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { parametersOf } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import type { SuccessCheck, TrialRecord } from '../../config/live/trial.ts';
import { because, readReason } from '../../model/reason.ts';
import type { Clock } from '../../support/clock.ts';
import type { ClusterView } from '../operations.ts';

/** Usually the two other replicas lead meanwhile, so waiting costs nothing. */
const joinTimeoutMs = 90_000;
/** Without both other machines, etcd has no quorum and nobody leads. A start finds them sooner than this. */
const machinesTimeoutMs = 10_000;

export function replicaCheck(view: () => ClusterView | undefined, clock: Clock): SuccessCheck {
  let startedMs = clock.monotonicMs();
  let completeMs = startedMs;
  return () => {
    const nowMs = clock.monotonicMs();
    const { leader, problem, etcd, replicas = [] } = view() ?? {};
    if (leader !== undefined && problem === undefined && etcd?.state === 'answering') return true;
    const away = replicas.filter(({ status }) => status !== 'alive').map(({ node }) => node);
    const alive = replicas.length - away.length;
    // Cut off from both others, one of which probably leads: working alone would make two writers.
    if (alive === 1) startedMs = completeMs = nowMs;
    if (alive >= 3) completeMs = nowMs;
    if (nowMs - completeMs >= machinesTimeoutMs)
      return because('trial-no-replica', { reason: 'machines', detail: away.join(', ') });
    if (nowMs - startedMs < joinTimeoutMs) return undefined;
    return because('trial-no-replica', { reason: 'etcd', detail: etcd?.detail ?? '' });
  };
}

/** Returns why the last switch was undone. */
export function switchFailure(record: TrialRecord | undefined): SwitchFailure | undefined {
  if (record?.undone === undefined) return undefined;
  const { atMs, cause } = record.undone;
  const values = parametersOf(readReason(cause).arguments, createTranslator('en'), atMs);
  return { atMs, reason: String(values.reason ?? 'start'), detail: String(values.detail ?? '') };
}
