// Sites that we hear, and that do not receive our export.

import type { PeerStatus } from '../../sync/types.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** A site that cannot dial us gets our export pushed after 10 s, and attempts are up to 12 s apart. */
const unreadAfterMs = 30_000;

export function unreadExports(
  peers: readonly PeerStatus[],
  input: HealthInput,
): readonly Condition[] {
  const { exportStatuses, members = [], nowMs, sync } = input;
  if (exportStatuses === undefined) return [];
  const exports = new Map(exportStatuses.map((status) => [status.cluster, status]));
  // Go syncers have conditions of their own, and a site of `peers.static` may be meant to work one way.
  const syncers = Map.groupBy(
    members,
    ({ info, status }) => status === 'alive' && info?.api !== 0 && info?.cluster,
  );
  const hasReplicas = input.lead !== undefined || (syncers.get(sync.cluster)?.length ?? 0) > 1;
  return peers.flatMap((peer) => {
    const { cluster: subject, link } = peer;
    const own = exports.get(subject);
    if (link !== 'connected' || own?.state === 'connected' || !syncers.has(subject)) return [];
    const reportedMs = hasReplicas ? reportedBrokenMs(peer, sync.cluster) : 0;
    const sinceMs = Math.max(peer.sinceMs, own?.sinceMs ?? 0, reportedMs);
    return nowMs - sinceMs < unreadAfterMs ? [] : condition('export-unread', { subject, sinceMs });
  });
}

/** A site reads from only one of our replicas, so the others go by its own report. `Infinity` if that shows no fault. */
function reportedBrokenMs({ links = [], clockOffsetMs = 0 }: PeerStatus, own: string): number {
  const report = links.find(({ cluster }) => cluster === own);
  // A large pool leaves out the imports that work.
  if (report === undefined) return links.some(({ state }) => state === 'connected') ? 0 : Infinity;
  return report.state === 'connected'
    ? Infinity
    : report.sinceMs - Math.round(clockOffsetMs / 1_000) * 1_000;
}
