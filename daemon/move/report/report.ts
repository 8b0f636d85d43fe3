// Answers the requests for the moves and for the report of one.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type {
  ListMovesResponse,
  MoveReport,
  MoveRequest,
  MoveSite,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import type { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { hasPausedExport } from '../../../proto/status/site-state.ts';
import { moveStates } from '../../../proto/text/move-text.ts';
import type { Move } from '../../model/move.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import type { ControlBackend } from '../../api/control/ports.ts';
import { atOnce, inSlices, type InTurn } from '../../api/control/scheduler.ts';
import { buildReport, type ReportSide } from './build-report.ts';
import { tellsCallers } from './caller-index.ts';
import { resolveHosts, withResolvedHosts } from './host-names.ts';
import { withHeardPeers } from '../../api/control/heard-peers.ts';

export type ReportSources = Pick<ControlBackend, 'importStatuses' | 'moveFacts'> & {
  readonly engine: Pick<ControlBackend['engine'], 'siteServices' | 'copiedServices'>;
  readonly sites: Pick<ControlBackend['sites'], 'status'>;
  readonly clock: Pick<ControlBackend['clock'], 'nowMs'>;
};

/** How long to wait for a site that asks its registry about every service. */
const callersTimeoutMs = 50_000;
/** The same for one that need not, or that pushes its export, probably because it cannot be dialled. */
const shortTimeoutMs = 5_000;

export function listMoves(sources: ReportSources): Pick<ListMovesResponse, 'moves' | 'sites'> {
  const status = withHeardPeers(sources.sites.status());
  const moves = (status.moves ?? []).map(({ from, to, sinceMs }) => ({ from, to, sinceMs }));
  return { moves, sites: sitesOf(sources, status) };
}

/** Throws if the two sites are not clear from the request and the recorded moves. */
export async function moveReport(
  sources: ReportSources,
  request: MoveRequest,
  inTurn: InTurn = atOnce,
): Promise<MoveReport> {
  const wrong = request.states.find((state) => !moveStates.includes(state));
  if (wrong !== undefined) throw wrongArgument('state', wrong, moveStates.join(', '));
  const { engine } = sources;
  const before = withHeardPeers(sources.sites.status());
  const { from, to } = chosenPair(before, request);
  const factsOf = async (site: string, other: string): Promise<MoveFacts | undefined> => {
    const asked = { other, wantsPlaces: site === from, site: before.cluster };
    if (site === before.cluster) return sources.moveFacts(site, asked, callersTimeoutMs);
    if (peerOf(before, site)?.link !== 'connected') return undefined;
    const stream = sources.importStatuses().find(({ cluster }) => cluster === site);
    const isSlow = stream?.via !== 'push' && tellsCallers(stream?.registryKind ?? '');
    const timeoutMs = isSlow ? callersTimeoutMs : shortTimeoutMs;
    // Some sites cannot be dialled. The report says what is unknown then.
    return sources.moveFacts(site, asked, timeoutMs).catch(() => undefined);
  };
  const [oldFacts, newFacts] = await Promise.all([
    factsOf(from, to),
    factsOf(to, from),
    resolveHosts(engine.siteServices(from), engine.siteServices(to), inTurn),
  ]);
  const steps = await inTurn(() => {
    // A site may have fallen silent while it was asked.
    const status = withHeardPeers(sources.sites.status());
    const sites = sitesOf(sources, status);
    const sideOf = (site: string, facts: MoveFacts | undefined): ReportSide => {
      const own = site === status.cluster;
      const peer = peerOf(status, site);
      const services = Array.from(engine.siteServices(site), withResolvedHosts);
      const readable = services.reduce((sum, { instances }) => sum + instances, 0);
      return {
        site,
        own,
        kind: sites.find(({ name }) => name === site)?.kind ?? '',
        state: own ? ownState(status, facts) : peerState(peer, facts, readable),
        hidden: own ? 0 : peer?.withheld,
        services,
        facts,
      };
    };
    const move = status.moves?.find((each) => each.from === from && each.to === to);
    const sides = { old: sideOf(from, oldFacts), fresh: sideOf(to, newFacts) };
    const known = { sites: sites.map(({ name }) => name), copied: engine.copiedServices() };
    return buildReport({ ...sides, known, move, nowMs: sources.clock.nowMs() }, request);
  });
  return inSlices(steps, inTurn);
}

function chosenPair(status: SyncStatus, { from, to }: MoveRequest): Move {
  const { cluster, peers, moves = [] } = status;
  const names = [cluster, ...peers.map((peer) => peer.cluster)];
  const fitting = moves.filter(
    (move) => [move.from, ''].includes(from) && [move.to, ''].includes(to),
  );
  const own = fitting.filter((move) => move.from === cluster || move.to === cluster);
  const [recorded, second] = own.length > 0 ? own : fitting;
  if (recorded !== undefined && second === undefined) return recorded;
  for (const name of [from, to]) {
    if (name !== '' && !names.includes(name)) {
      throw new SyncerError('request.not-found', { kind: 'cluster', name });
    }
  }
  if (from === '' || to === '') {
    const sites = names.toSorted(compareStrings).slice(0, 10).join(', ');
    throw new SyncerError('move.not-chosen', { count: fitting.length, sites });
  }
  if (from === to) throw new SyncerError('move.one-site', { site: from });
  return { from, to };
}

function sitesOf({ importStatuses }: ReportSources, status: SyncStatus): MoveSite[] {
  const kinds = new Map(
    importStatuses().map(({ cluster, registryKind }) => [cluster, registryKind]),
  );
  const others = status.peers
    .map(({ cluster: name }) => ({ name, kind: kinds.get(name) ?? '', own: false }))
    .sort((left, right) => compareStrings(left.name, right.name));
  return [{ name: status.cluster, kind: status.registry.kind, own: true }, ...others];
}

function peerOf({ peers }: SyncStatus, site: string): PeerStatus | undefined {
  return peers.find(({ cluster }) => cluster === site);
}

function ownState({ condition }: SyncStatus, facts: MoveFacts | undefined): string {
  return condition.state === 'answering' && facts?.answering !== false
    ? 'current'
    : 'registry-away';
}

/** `readable` counts the instances whose service has arrived, too. */
function peerState(
  peer: PeerStatus | undefined,
  facts: MoveFacts | undefined,
  readable: number,
): string {
  if (peer?.link !== 'connected') return 'silent';
  if (peer.isWhole === false || peer.excess !== undefined) return 'incomplete';
  if (hasPausedExport(peer)) return 'paused';
  if (peer.originHealth !== 'healthy' || facts?.answering === false) return 'registry-away';
  return readable < peer.instances ? 'incomplete' : 'current';
}
