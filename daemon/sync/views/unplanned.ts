// The instances that a peer exports and that are in no plan. Without them, copies and differences would not add up.

import { because, verbatim, type Reason } from '../../model/reason.ts';
import { serviceRecordKey } from '../../model/records.ts';
import type { ServiceKey } from '../../model/service.ts';
import type { PeerInstance } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { SyncState } from '../plan/state.ts';
import type { Difference, DifferenceKind } from '../types.ts';
import { payloadOf } from './rows.ts';

type Source = Pick<PeerInstance, 'instanceId' | 'payload' | 'originTimeMs'>;

export function* findUnplanned({ desired }: SyncState, peer: PeerState): Iterable<Difference> {
  // A retired site is no longer expected here.
  if (peer.closed === 'retired') return;
  const differs = (kind: DifferenceKind, reason: Reason, serviceId: string, source: Source) => {
    const known = peer.service(serviceId);
    const key = (known && desired.contributionOf(known)?.service) ?? keyById(serviceId);
    const sinceMs = source.originTimeMs;
    const row = {
      key,
      instance: payloadOf(source, serviceId),
      originCluster: peer.cluster,
      originServiceId: serviceId,
      originInstanceId: source.instanceId,
      state: 'left-out' as const,
      stateReason: reason,
      leaseUntilMs: undefined,
      expiresAtMs: undefined,
      sinceMs,
    };
    return { kind, row, reason, sinceMs };
  };
  for (const { serviceId, record, instances } of peer.services()) {
    if (record !== undefined && peer.closed === undefined) continue;
    const refusal = peer.refused.get(serviceRecordKey({ serviceId }));
    const [kind, reason] =
      record !== undefined
        ? (['withdrawn', because('withdrawn')] as const)
        : (['unreadable', refusal ? verbatim(refusal) : because('no-service-record')] as const);
    // In a snapshot, instances may arrive before their service.
    if (record === undefined && peer.position === undefined) continue;
    for (const source of instances.values()) yield differs(kind, reason, serviceId, source);
  }
  for (const [key, refusal] of refusedInstances(peer)) {
    // One of the ids may be empty, which is why the record was refused.
    const [, serviceId = '', ...rest] = key.split('/');
    const source = { instanceId: rest.join('/'), payload: '', originTimeMs: peer.sinceMs };
    yield differs('unreadable', verbatim(refusal), serviceId, source);
  }
}

/** Returns how many of those are unreadable. It costs one look at each service. */
export function countUnreadable(peer: PeerState): number {
  if (peer.closed === 'retired' || peer.position === undefined) return 0;
  let count = refusedInstances(peer).length;
  for (const { record, instances } of peer.services()) {
    if (record === undefined) count += instances.size;
  }
  return count;
}

function refusedInstances({ refused }: PeerState): readonly (readonly [string, string])[] {
  return [...refused].filter(([key]) => !key.startsWith('s/'));
}

/** Only the id is known of a service without a record. */
function keyById(serviceId: string): ServiceKey {
  return { domain: '', project: '', environment: '', app: '', name: serviceId, version: '' };
}
