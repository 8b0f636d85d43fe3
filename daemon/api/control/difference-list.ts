// Compares what consumers find here and at the other sites: a state per site, and the differences.

import { originCause } from '../../monitor/health/peer-conditions.ts';
import type { UnexportedService } from '../../model/consumer-view.ts';
import { because, causeOf, type Reason } from '../../model/reason.ts';
import type { Instance } from '../../model/service.ts';
import type {
  Difference,
  DifferenceKind,
  InstanceRow,
  PeerStatus,
  SyncStatus,
} from '../../sync/types.ts';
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
import type { Steps } from '../../support/steps.ts';

/** Differences that a person can do most about come first. `unexported` and `inside-only` are services, not instances. */
const kinds = [
  ...(['paused', 'withdrawn', 'held', 'refused', 'unusable', 'merged', 'changed'] as const),
  ...(['invisible', 'dead-copy', 'unreachable', 'waiting', 'unreadable', 'unexported'] as const),
  ...([
    'renamed',
    'conflict',
    'excluded',
    'fallback',
    'expired',
    'other-tool',
    'twin',
    'echo',
  ] as const),
  ...(['inside-only', 'incomplete'] as const),
];
type Kind = (typeof kinds)[number];
const ranks = new Map<string, number>(kinds.map((kind, rank) => [kind, rank]));

/** These are listed, but calls arrive or, while the origin is silent, nobody can tell. */
const uncounted: readonly DifferenceKind[] = [
  'fallback',
  'renamed',
  'incomplete',
  'other-tool',
  'twin',
  'echo',
  'expired',
];

type Listed = Omit<Difference, 'kind' | 'row'> & {
  readonly kind: Kind;
  readonly row: Pick<
    InstanceRow,
    'key' | 'originCluster' | 'originServiceId' | 'originInstanceId'
  > & {
    readonly instance: Pick<Instance, 'instanceId' | 'endpoints'>;
  };
};

/** Returns the comparison. Throws for an unknown site or kind. */
export function* compareSites(
  sources: Pick<ControlBackend, 'engine' | 'sites' | 'clock'> &
    Partial<Pick<ControlBackend, 'poolView'>>,
  { cluster, except, limit }: DifferencesRequest,
): Steps<DifferencesResponse> {
  const wrong = except.find((kind) => !ranks.has(kind));
  if (wrong !== undefined) {
    const expected = kinds.join(', ');
    throw wrongArgument('except', wrong, expected);
  }
  const { engine, sites, clock, poolView } = sources;
  yield* engine.prepare('differences');
  const status = sites.status();
  const peers = status.peers.filter((peer) => cluster === '' || peer.cluster === cluster);
  const { unexported = [] } = status;
  const isOwnAsked = cluster === '' || cluster === status.cluster;
  const ownRows = isOwnAsked
    ? [
        ...unexported.map((service) => unexportedRow(status.cluster, service)),
        ...(yield* engine.keptAtHome()).map(({ service, difference }) =>
          serviceRow(status.cluster, service, difference),
        ),
      ]
    : [];
  if (cluster !== '' && ownRows.length + peers.length === 0) {
    throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
  }
  const counts = new Map<string, number>();
  const unreachable = new Map<string, Unreachable>();
  const isWanted = ({ kind }: Listed): boolean => !except.includes(kind);
  const own = ownRows.filter(isWanted);
  const ownCount = own.filter(({ kind }) => kind === 'unexported').length;
  /** Those that their site counts, but does not name. */
  let unnamed = 0;
  const wanted = function* (): Iterable<Listed> {
    yield* own;
    for (const peer of peers) {
      // What a silent site last said may be outdated.
      if (peer.link !== 'connected' || peer.unexported === undefined) continue;
      const { count, insideOnly, services } = peer.unexported;
      const rows = services.map((service) => unexportedRow(peer.cluster, service)).filter(isWanted);
      const counted = except.includes('unexported') ? 0 : count;
      counts.set(peer.cluster, counted);
      unnamed += counted + (except.includes('inside-only') ? 0 : insideOnly) - rows.length;
      yield* rows;
    }
    for (const found of engine.differences(cluster === '' ? undefined : cluster)) {
      if (!isWanted(found)) continue;
      const { originCluster } = found.row;
      if (isCounted(found)) {
        counts.set(originCluster, (counts.get(originCluster) ?? 0) + 1);
      }
      if (found.kind === 'unreachable') {
        const ofSite = unreachable.get(originCluster) ?? new Unreachable();
        unreachable.set(originCluster, ofSite);
        ofSite.add(found.row);
      }
      yield found;
    }
  };
  const { rows, total } = yield* takePage(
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
    total: total + unnamed,
    ...(ownCount > 0 && { unexported: ownCount }),
    proposals: peers.flatMap((peer) => {
      const probed = proposeRewrites(peer, unreachable.get(peer.cluster) ?? new Unreachable());
      const networks = privateNetworks.get(peer.cluster);
      return (
        probed ?? (networks && { ...proposalFor(peer.cluster, networks), inferred: true }) ?? []
      );
    }),
  };
}

function unexportedRow(
  originCluster: string,
  { name, reason, isInsideOnly = false }: UnexportedService,
): Listed {
  const key = { domain: '', project: '', environment: '', app: '', name, version: '' };
  return serviceRow(originCluster, key, {
    kind: isInsideOnly ? 'inside-only' : 'unexported',
    reason,
  });
}

/** Since when a whole service differs is not known. */
function serviceRow(
  originCluster: string,
  key: Listed['row']['key'],
  { kind, reason }: Pick<Listed, 'kind' | 'reason'>,
): Listed {
  const instance = { instanceId: '', endpoints: [] };
  const row = { key, instance, originCluster, originServiceId: '', originInstanceId: '' };
  return { kind, row, reason, sinceMs: 0 };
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

function inOrder(left: Listed, right: Listed): number {
  return (
    (ranks.get(left.kind) ?? 0) - (ranks.get(right.kind) ?? 0) ||
    compareStrings(left.row.originCluster, right.row.originCluster) ||
    compareStrings(left.row.key.name, right.row.key.name) ||
    compareStrings(left.row.originServiceId, right.row.originServiceId) ||
    compareStrings(left.row.originInstanceId, right.row.originInstanceId) ||
    compareStrings(left.row.instance.instanceId, right.row.instance.instanceId)
  );
}

function viewDifference({ kind, row, reason, sinceMs }: Listed): DifferenceMessage {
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

function isCounted({ kind, row }: Difference): boolean {
  if (kind !== 'invisible') return !uncounted.includes(kind);
  return row.view?.differences.some((one) => one.isHiddenAtOrigin) !== true;
}
