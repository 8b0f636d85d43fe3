// Compares what consumers find here and at the other sites: a state per site, and the differences.

import { originCause } from '../../monitor/health/peer-conditions.ts';
import { because, causeOf, type Reason } from '../../model/reason.ts';
import type { Difference, DifferenceKind, PeerStatus, SyncStatus } from '../../sync/types.ts';
import type {
  Difference as DifferenceMessage,
  DifferencesRequest,
  DifferencesResponse,
  SiteComparison,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { takePage } from './page.ts';
import { pageOf } from './page-request.ts';
import type { ControlBackend } from './ports.ts';
import { proposalFor, proposeRewrites, Unreachable } from './rewrite-proposal.ts';
import { viewKey } from './row-view.ts';
import { compareStrings } from '../../support/compare-strings.ts';

/** Differences that a person can do most about come first. */
const ranks: Readonly<Record<DifferenceKind, number>> = {
  paused: 0,
  held: 1,
  refused: 2,
  'dead-copy': 3,
  unreachable: 4,
  waiting: 5,
  unreadable: 6,
  conflict: 7,
  excluded: 8,
  'other-tool': 9,
};

/** Returns the comparison. Throws for an unknown site or kind. */
export function compareSites(
  {
    engine,
    sites,
    clock,
    poolView,
  }: Pick<ControlBackend, 'engine' | 'sites' | 'clock'> & Partial<Pick<ControlBackend, 'poolView'>>,
  { cluster, except, limit }: DifferencesRequest,
): DifferencesResponse {
  const wrong = except.find((kind) => !Object.hasOwn(ranks, kind));
  if (wrong !== undefined) {
    const expected = Object.keys(ranks).join(', ');
    throw wrongArgument('except', wrong, expected);
  }
  const status = sites.status();
  const peers = status.peers.filter((peer) => cluster === '' || peer.cluster === cluster);
  if (cluster !== '' && peers.length === 0) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
  }
  const counts = new Map<string, number>();
  const unreachable = new Map<string, Unreachable>();
  const wanted = function* (): Iterable<Difference> {
    for (const found of engine.differences(cluster === '' ? undefined : cluster)) {
      if (except.includes(found.kind)) continue;
      const { originCluster } = found.row;
      // It is listed, but consumers miss nothing.
      if (found.kind !== 'other-tool')
        counts.set(originCluster, (counts.get(originCluster) ?? 0) + 1);
      if (found.kind === 'unreachable') {
        const ofSite = unreachable.get(originCluster) ?? new Unreachable();
        unreachable.set(originCluster, ofSite);
        ofSite.add(found.row);
      }
      yield found;
    }
  };
  const { rows, total } = takePage(
    wanted(),
    inOrder,
    pageOf({ offset: 0, limit, sortBy: '', descending: false }),
  );
  const privateNetworks = new Map(
    sites.privateCopies(status).map((one) => [one.cluster, one.networks]),
  );
  const goSites = new Set(poolView?.()?.goSites?.map((site) => site.cluster));
  return {
    nowMs: clock.nowMs(),
    sites: peers.map((peer) =>
      compareSite(
        peer,
        counts.get(peer.cluster) ?? 0,
        whyUnknown(status, peer, goSites.has(peer.cluster)),
      ),
    ),
    differences: rows.map(viewDifference),
    total,
    proposals: peers.flatMap((peer) => {
      const probed = proposeRewrites(peer, unreachable.get(peer.cluster) ?? new Unreachable());
      const networks = privateNetworks.get(peer.cluster);
      return (
        probed ?? (networks && { ...proposalFor(peer.cluster, networks), inferred: true }) ?? []
      );
    }),
  };
}

function compareSite(
  peer: PeerStatus,
  differences: number,
  reason: Reason | undefined,
): SiteComparison {
  return {
    cluster: peer.cluster,
    state: differences > 0 ? 'different' : reason === undefined ? 'equal' : 'unknown',
    reason,
    registered: peer.withheld === undefined ? undefined : peer.instances + peer.withheld,
    exported: peer.instances,
    copies: peer.copies,
    differences,
    // The two syncers then have the same list, but consumers may see different ones.
    provenEqualMs: differences > 0 ? undefined : peer.provenEqualMs,
  };
}

/** Returns why the comparison is not possible, if so. */
function whyUnknown(
  { condition }: SyncStatus,
  peer: PeerStatus,
  isGoSyncer: boolean,
): Reason | undefined {
  const { cluster, link, linkReason, originHealth } = peer;
  if (condition.state === 'unknown') {
    return because('registry-unknown', causeOf(condition.reason, condition.detail));
  }
  if (link !== 'connected') {
    const detail = linkReason === '' ? 'none' : linkReason;
    return because('peer-away', { cluster, state: link, detail });
  }
  if (originHealth === 'unknown') {
    return because('origin-unknown', { cluster, ...originCause(peer.originReason) });
  }
  if (peer.excess !== undefined) return because('peer-too-large', { cluster });
  if (isGoSyncer) return because('go-syncer', { cluster });
  // While a new snapshot arrives, an earlier proof says nothing.
  const isProven = peer.provenEqualMs !== undefined && peer.isWhole !== false;
  return isProven ? undefined : because('not-compared', { cluster });
}

function inOrder(left: Difference, right: Difference): number {
  return (
    ranks[left.kind] - ranks[right.kind] ||
    compareStrings(left.row.originCluster, right.row.originCluster) ||
    compareStrings(left.row.key.name, right.row.key.name) ||
    compareStrings(left.row.originServiceId, right.row.originServiceId) ||
    compareStrings(left.row.originInstanceId, right.row.originInstanceId) ||
    compareStrings(left.row.instance.instanceId, right.row.instance.instanceId)
  );
}

function viewDifference({ kind, row, reason, sinceMs }: Difference): DifferenceMessage {
  return {
    kind,
    cluster: row.originCluster,
    service: viewKey(row.key),
    instanceId: row.instance.instanceId,
    originInstanceId: row.originInstanceId,
    endpoints: [...row.instance.endpoints],
    reason,
    sinceMs,
  };
}
