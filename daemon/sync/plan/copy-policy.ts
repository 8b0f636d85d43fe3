// The absence policy of a copy in the registry. It needs no record of the copy's site, because a restart loses those.

import type { AbsencePolicy } from '../../model/rules.ts';
import { serviceKeyText, type Service } from '../../model/service.ts';
import type { LocalCopy } from '../local/local-view.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { isQuarantinedBy, longestOf } from '../rules/absence.ts';
import type { DesiredState } from './desired-state.ts';
import type { SyncState } from './state.ts';

export function policyOf(
  { stamp }: LocalCopy,
  service: Service,
  peer: PeerState,
  desired: DesiredState,
): AbsencePolicy {
  const source = peer.service(stamp.originService);
  const contribution = source && desired.contributionOf(source);
  return (
    contribution?.verdict.absence ??
    longestOf(desired.rules.policiesOf(service, peer.cluster), peer)
  );
}

/** Whether its policy takes a copy out of service now. */
export function isInQuarantine(
  { peers, desired, lost }: SyncState,
  copy: LocalCopy,
  service: Service,
): boolean {
  const peer = peers.originOf(copy.stamp.originCluster);
  // Copies of a site that never connected may belong to another syncer (orphaned-copies.ts).
  if (peer?.lastHeardMs === undefined || peer.streamState === 'connected') return false;
  const isParked =
    lost.get(serviceKeyText(service), copy.instance.instanceId)?.withheld !== undefined;
  return isQuarantinedBy(policyOf(copy, service, peer, desired), peer, isParked);
}
