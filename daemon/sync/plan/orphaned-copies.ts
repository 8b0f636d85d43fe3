// Copies from sites that have never connected to this syncer. Another syncer may be renewing them: one that was
// started beside the same registry by mistake, or belongs to another pool. So we never remove them because their
// site is silent. We only stop renewing them when the absence policy's time is over, and they expire unless
// somebody else renews them.

import type { InstanceRef } from '../../registry/driver.ts';
import type { AbsencePolicy } from '../../model/rules.ts';
import { absencePhase, longestOf } from '../rules/absence.ts';
import type { SyncState } from './state.ts';
import type { PeerState } from '../peers/peer-state.ts';

/** Whether a site has never connected, not even to an earlier process, and the policy's time is over. */
function isOrphaned(peer: PeerState, policy: AbsencePolicy): boolean {
  return peer.lastHeardMs === undefined && absencePhase(policy, peer).phase === 'expired';
}

/** Whether a copy is from such a site, and so not ours to renew. */
export function isOrphanedCopy(
  { view, peers, rules }: SyncState,
  { serviceId, instanceId }: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
): boolean {
  const local = view.byId(serviceId);
  const site = local?.copies.get(instanceId)?.stamp.originCluster;
  const peer = site === undefined ? undefined : peers.all.get(site);
  if (local === undefined || site === undefined || peer === undefined) return false;
  return isOrphaned(peer, longestOf(rules.policiesOf(local.service, site), peer));
}
