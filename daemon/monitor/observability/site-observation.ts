// What the history of the sites records of the present: one state and four figures for each site.

import { isPausedReason } from '../../../proto/status/health.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { Observation, ObservedSite } from '../../sync/measure/site-history.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import { hasLeft, isRefused, isStale } from '../health/peer-conditions.ts';

interface Export {
  readonly cluster: string;
  readonly state: string;
  readonly report: ImportReport | undefined;
}

type Stated = Pick<ObservedSite, 'state' | 'sinceMs'>;

export function observeSites(
  sync: SyncStatus,
  exports: readonly Export[],
  nowMs: number,
): Observation {
  const isAnswering = sync.condition.state === 'answering';
  const reports = new Map(
    exports.map(({ cluster, state, report }) => [
      cluster,
      state === 'connected' ? report : undefined,
    ]),
  );
  const others = sync.peers.map((peer): ObservedSite => {
    const report = reports.get(peer.cluster);
    const isImported = peer.link === 'connected' && !peer.paused && isAnswering;
    return {
      site: peer.cluster,
      ...peerState(peer, sync, nowMs),
      // The delay of a stream that carries nothing is that of an earlier time.
      delayInMs: isImported ? peer.lag.p50Ms : undefined,
      delayOutMs: report?.paused === false ? report.lag.p50Ms : undefined,
      copiesIn: isAnswering ? peer.copies : undefined,
      copiesOut: report?.copies,
    };
  });
  const own: ObservedSite = {
    site: sync.cluster,
    ...ownState(sync),
    delayInMs: highest(others.map(({ delayInMs }) => delayInMs)),
    delayOutMs: highest(others.map(({ delayOutMs }) => delayOutMs)),
    copiesIn: isAnswering ? sync.foreignInstances : undefined,
    copiesOut: isAnswering ? sync.exportedInstances : undefined,
  };
  return { sites: [own, ...others], retired: sync.retired ?? [] };
}

function ownState({ condition, conditionSinceMs, pausedAll }: SyncStatus): Stated {
  if (condition.state !== 'answering') return { state: 'registry', sinceMs: conditionSinceMs };
  return { state: pausedAll ? 'paused' : 'connected' };
}

/** The stream comes first, because the share of time connected is read from the states. */
function peerState(peer: PeerStatus, sync: SyncStatus, nowMs: number): Stated {
  if (isRefused(peer)) return { state: 'refused' };
  if (peer.link !== 'connected') {
    const isMeant = peer.awayUntilMs === undefined ? hasLeft(peer) : peer.awayUntilMs > nowMs;
    if (isMeant) return { state: 'away', sinceMs: peer.sinceMs };
    // A site that has just joined is still connecting, and was never silent.
    if (peer.link === 'connecting' && peer.wasHeard === false) return { state: undefined };
    // Silence starts at the last message, not when it was noticed.
    return { state: 'silent', sinceMs: peer.awayUntilMs ?? peer.lastHeardMs ?? peer.sinceMs };
  }
  if (isStale(peer, nowMs)) return { state: undefined };
  if (sync.condition.state !== 'answering') return { state: 'local-registry' };
  if (isPausedReason(peer.originReason)) return { state: 'paused' };
  if (peer.originHealth === 'unknown') {
    return { state: peer.originReason.startsWith('starting') ? undefined : 'registry' };
  }
  if (peer.paused) return { state: 'paused' };
  return { state: peer.held > 0 ? 'held' : 'connected' };
}

function highest(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}
