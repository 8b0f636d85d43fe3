// The state of the daemon for the control API: sync, pool and health. Figures that were not
// measured are missing.

import { factsOf } from '../../../proto/status/conditions.ts';
import { failureBehind } from '../../../proto/status/failures.ts';
import { fleetSites } from '../../../proto/status/fleet.ts';
import { hasPausedExport } from '../../../proto/status/site-state.ts';
import { statusOf, withFailure, type Status } from '../../../proto/status/status.ts';
import type { Member as PoolMember, Routes, SiteRoute } from '../../mesh/directory/types.ts';
import { assess } from '../../monitor/health/assess.ts';
import { incidentOf } from '../../monitor/health/incident-of.ts';
import type { LeadView } from '../../monitor/health/cluster-conditions.ts';
import { condition, type Condition } from '../../monitor/health/condition.ts';
import type { HealthInput } from '../../monitor/health/input.ts';
import { isRefused } from '../../monitor/health/peer-conditions.ts';
import { isCatchingUp, probes, sentence } from '../../monitor/health/summary.ts';
import type { LagFigures } from '../../model/import-report.ts';
import type { ReportedImport } from '../../model/records.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import { incidentText } from '../../sync/history/incident-text.ts';
import type {
  Figures,
  Lag,
  Link,
  Member,
  Members,
  Peer,
  Registry,
  State,
  Summary,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { callFacts, viewCalls } from './calls/state.ts';
import { viewTolerance } from './cluster-view.ts';
import { stillReceiving } from './export-pause.ts';
import type { ControlBackend, ExportStatus } from './ports.ts';
import { dialFailureOf } from '../../mesh/directory/routes.ts';

/** Returns the whole present state. */
export function viewState(backend: ControlBackend): State {
  return judge(backend, observe(backend)).state;
}

function judge(
  backend: ControlBackend,
  { nowMs, sync, routes, calls, conditions }: ReturnType<typeof observe>,
): { readonly state: State; readonly status: Status } {
  const replicas = backend.replicas?.view();
  const { mapping } = backend.storage.state();
  const summary = viewSummary(backend, sync, conditions);
  const state = {
    nowMs,
    identity: {
      cluster: backend.identity.cluster,
      node: backend.identity.node,
      version: backend.identity.version,
      startedMs: backend.identity.startedMs,
      role: sync.role,
      leader: replicas?.leader?.node,
      ...(replicas && viewTolerance(replicas)),
      dialsOut: routes.dialsOut,
      uplink: routes.uplink,
      startsAtBoot: backend.identity.startsAtBoot,
      mappingEtcd: mapping && { addresses: [...mapping.addresses], current: mapping.isInEtcd },
    },
    summary,
    registry: viewRegistry(sync),
    figures: viewFigures(backend, sync),
    peers: { peers: viewPeers(backend, sync, routes), calls: calls && viewCalls(calls) },
    links: { links: viewStreams(backend, sync) },
    members: viewMembers(backend, routes),
    pool: backend.poolAdmin.view(),
    demo: backend.demo?.view(),
  };
  const status = statusAt(backend, state);
  const words = { overall: status.overall, sentence: sentence(status, sync, conditions, nowMs) };
  return { state: { ...state, summary: { ...summary, ...words } }, status };
}

/** Returns the status as this daemon's window shows it, with the reports of the sites that it manages. */
export function statusAt({ fleet }: ControlBackend, state: State): Status {
  return statusOf(state, fleetSites(fleet?.sites.list() ?? [], state));
}

/** Returns all problems, the worst first, with the facts that the state needs too. */
function observe(backend: ControlBackend) {
  const nowMs = backend.clock.nowMs();
  const sync = backend.sites.status();
  const routes = backend.sites.routes();
  const calls = callFacts(backend);
  const conditions = assess({
    nowMs,
    node: backend.identity.node,
    outages: backend.engine.outages(),
    sync,
    ...sitesNotTaking(backend.exportStatuses()),
    exportStatuses: backend.exportStatuses(),
    stillReceiving: stillReceiving(backend, sync),
    members: backend.pool?.members(),
    join: backend.joinState(),
    view: backend.poolView(),
    routes,
    admissions: backend.sites.admissions(),
    waiting: backend.admission.waiting(),
    privateCopies: backend.sites.privateCopies(sync, routes),
    calls,
    canCall: backend.gateway !== undefined,
    lead: leadOf(backend),
    certificates: backend.certificates(),
    pool: backend.poolAdmin.view(),
    storage: backend.storage.state(),
    poolSite: backend.identity.poolSite,
    problems: backend.problems(),
    secondDaemon: backend.moves.health(),
    webhooks: backend.failingWebhooks(),
    config: backend.config.status(),
    upgrade: backend.upgrades,
  });
  return { nowMs, sync, routes, calls, conditions };
}

/**
 * Returns the problems for webhooks and metrics, which show no verdict. So each remedy names the failure behind it, and a grave failure
 * of which nothing warns here gets a condition.
 */
export function explainedConditions(backend: ControlBackend): readonly Condition[] {
  const observed = observe(backend);
  const { conditions } = observed;
  const mayBeEffect = (one: Condition): boolean =>
    one.severity !== 'info' || factsOf(one).area === 'peer' || one.code === 'link-between';
  if (
    !conditions.some(mayBeEffect) &&
    !backend.fleet?.sites.list().some((one) => one.requestFailure)
  )
    return conditions;
  const { state, status } = judge(backend, observed);
  const warnings = state.summary?.conditions.filter(({ severity }) => severity !== 'info') ?? [];
  const told = new Set(
    warnings.map((one) => failureBehind(one, backend.identity.cluster, status.failures)),
  );
  const untold = status.failures
    .filter((one) => (one.tone === 'bad' || one.tone === 'silent') && !told.has(one))
    .map(({ site: subject, sinceMs, headline, remedy }) =>
      condition('pool-failure', { subject, sinceMs, values: { headline, remedy } }),
    );
  return [...untold, ...conditions.map((one) => withFailure(one, state, status))];
}

/** Returns the sites that take nothing from here: a person has paused the import, or they have too little memory. */
export function sitesNotTaking(
  streams: readonly ExportStatus[],
): Required<Pick<HealthInput, 'pausedThere' | 'refusedThere'>> {
  const inState = (state: string) => streams.filter((stream) => stateOf(stream) === state);
  return {
    pausedThere: inState('paused').map(({ cluster, pausedSinceMs: sinceMs }) => ({
      cluster,
      ...(sinceMs === undefined ? {} : { sinceMs }),
    })),
    refusedThere: inState('refused').map(({ cluster }) => cluster),
  };
}

/** Returns the state of our export to a site. An open stream does not mean that the site takes anything. */
function stateOf({ state, report }: ExportStatus): string {
  if (state !== 'connected') return state;
  return report?.paused === true ? 'paused' : report?.refused === true ? 'refused' : state;
}

/** Its `overall` and `sentence` follow from the whole state, and are filled in last. */
function viewSummary(
  backend: ControlBackend,
  sync: SyncStatus,
  conditions: readonly Condition[],
): Summary {
  return {
    overall: '',
    sentence: [],
    conditions: conditions.map(({ clause: _, ...one }) => {
      const incident = incidentOf(one, backend.engine.incidents);
      return {
        ...one,
        incident:
          incident?.toMs !== undefined || incident === undefined ? [] : [...incidentText(incident)],
      };
    }),
    ...probes(sync),
  };
}

/** Returns who leads, as far as this replica knows, or `undefined` for a single syncer. */
function leadOf(backend: ControlBackend): LeadView | undefined {
  const view = backend.replicas?.view();
  return view && { ...view, cluster: backend.identity.cluster };
}

function viewRegistry(sync: SyncStatus): Registry {
  const { registry } = sync;
  const { reason = '', detail = '' } = sync.condition.state === 'answering' ? {} : sync.condition;
  return {
    kind: registry.kind,
    address: registry.address,
    version: registry.version,
    findings: { ...registry.findings },
    state: sync.condition.state,
    reason,
    detail,
    sinceMs: sync.conditionSinceMs,
    roundMs: registry.roundMs,
    intervalMs: registry.intervalMs,
    readShare: registry.readLoad?.share,
    maxReadShare: registry.maxReadShare,
    readDelayMs: registry.readLoad?.delayMs,
    readCapped: registry.readLoad?.capped,
  };
}

function viewFigures({ engine, history }: ControlBackend, sync: SyncStatus): Figures {
  const outages = engine.outages();
  const forgotten = outages?.filter(({ isForgotten }) => isForgotten === true).length ?? 0;
  return {
    services: sync.serviceNames === undefined ? undefined : sync.serviceNames + forgotten,
    servicesDown: outages?.length,
    copiesDayAgo: history.copiesDayAgo(),
    pausedAll: sync.pausedAll,
    exportPaused: sync.exportPaused,
    pausedSinceMs: sync.pausedSinceMs,
    pausedUntilMs: sync.pausedUntilMs,
    withdrawn: sync.withdrawn === true,
    nativeServices: sync.nativeServices,
    nativeInstances: sync.nativeInstances - (sync.missing?.instances ?? 0),
    foreignServices: sync.foreignServices,
    foreignInstances: sync.foreignInstances,
    exportedServices: sync.exportedServices,
    exportedInstances: Math.max(0, sync.exportedInstances - (sync.missing?.exported ?? 0)),
    exportEpoch: sync.exportEpoch,
    exportRevision: sync.exportRevision,
    queueWaiting: sync.queue.waiting,
    queueInFlight: sync.queue.inFlight,
    writesPerSecond: sync.queue.writesPerSecond,
    etaMs: sync.queue.etaMs,
    leasesKept: sync.leases.kept,
    leasesInTimeShare: sync.leases.inTimeShare,
    leasesLastRoundMs: sync.leases.lastRoundMs,
    held: sync.peers.reduce((sum, peer) => sum + peer.held, 0),
    conflicts: sync.conflicts,
    storeTrouble: sync.storeProblem,
    lag: slowestLag(sync.peers),
  };
}

function viewPeers(backend: ControlBackend, sync: SyncStatus, routes: Routes): Peer[] {
  const imports = new Map(backend.importStatuses().map((stream) => [stream.cluster, stream]));
  const leaders = new Map(
    backend
      .exportStatuses()
      .filter(({ state, report }) => state === 'connected' && report !== undefined)
      .map(({ cluster, node }) => [cluster, node]),
  );
  const isPushed = ({ cluster, link }: PeerStatus): boolean =>
    link === 'connected' && imports.get(cluster)?.via === 'push';
  return sync.peers.map((peer) => ({
    ...peer,
    unexported: peer.unexported?.count,
    roundTripMs: measuredNow(peer, peer.roundTripMs),
    clockOffsetMs: measuredNow(peer, peer.clockOffsetMs),
    registryKind:
      (imports.get(peer.cluster)?.registryKind ?? '') || backend.lastKindOf(peer.cluster),
    relay: imports.get(peer.cluster)?.relay,
    route: viewRoute(routes.sites.get(peer.cluster)),
    dialsOut:
      routes.sites.get(peer.cluster)?.dialsOut === true ||
      (routes.sites.get(peer.cluster)?.isLinked !== true && isPushed(peer)),
    leader: leaders.get(peer.cluster),
    catchingUp: isCatchingUp(peer),
    links: peer.links && { links: peer.links.map((stream) => streamBetween(stream, peer.cluster)) },
  }));
}

function viewRoute(route: SiteRoute | undefined): Peer['route'] {
  return route === undefined || route.relays.length === 0
    ? undefined
    : { relays: [...route.relays] };
}

/** What was measured on a broken stream is outdated. */
function measuredNow({ link }: PeerStatus, ms: number | undefined): number | undefined {
  return link === 'connected' ? ms : undefined;
}

/**
 * Returns the figures of the slowest stream, because an average would hide it. Streams that are broken
 * or paused are left out, because their figures are old.
 */
function slowestLag(peers: readonly PeerStatus[]): Lag | undefined {
  const measured = peers
    .filter(({ link, paused, lag }) => link === 'connected' && !paused && lag.samples > 0)
    .map(({ lag }) => lag);
  const first = measured[0];
  if (first === undefined) return undefined;
  return {
    windowSeconds: Math.max(...measured.map(({ windowSeconds }) => windowSeconds)),
    samples: measured.reduce((sum, lag) => sum + lag.samples, 0),
    ...slowest(measured, 'p50Ms', 'p50ErrorMs'),
    ...slowest(measured, 'p99Ms', 'p99ErrorMs'),
    ...slowest(measured, 'worstMs', 'worstErrorMs'),
    lastSampleMs: Math.max(...measured.map(({ lastSampleMs }) => lastSampleMs ?? 0)),
  };
}

/** Returns the highest value of a figure, with its uncertainty. */
function slowest(
  lags: readonly LagFigures[],
  figure: 'p50Ms' | 'p99Ms' | 'worstMs',
  error: 'p50ErrorMs' | 'p99ErrorMs' | 'worstErrorMs',
): Partial<Lag> {
  const [first, ...rest] = lags.filter((lag) => lag[figure] !== undefined);
  if (first === undefined) return {};
  const found = rest.reduce((a, b) => ((b[figure] ?? 0) > (a[figure] ?? 0) ? b : a), first);
  return { [figure]: found[figure], [error]: found[error] };
}

/** Returns the streams of both directions: our imports, and those of our export. */
function viewStreams(backend: ControlBackend, sync: SyncStatus): Link[] {
  const own = sync.cluster;
  const incoming = sync.peers.map((peer): Link => ({
    from: peer.cluster,
    to: own,
    state:
      peer.paused || sync.pausedAll || hasPausedExport(peer)
        ? 'paused'
        : isRefused(peer)
          ? 'refused'
          : peer.link,
    reason: peer.linkReason,
    sinceMs: peer.pausedSinceMs ?? peer.sinceMs,
    instances: peer.copies,
    lag: peer.lag,
    provenEqualMs: peer.provenEqualMs,
    roundTripMs: measuredNow(peer, peer.roundTripMs),
    acknowledgedRevision: undefined,
    transport: peer.link === 'connected' ? 'subscribe' : '',
    differences: peer.differences,
    leftOut: peer.leftOut,
    unreachable: peer.unreachable,
    impaired: peer.impaired,
    renamed: peer.renamed,
    unexported: peer.unexported?.count,
  }));
  const paused = new Set(
    sync.peers.flatMap((peer) => (peer.exportPaused === true ? peer.cluster : [])),
  );
  for (const site of stillReceiving(backend, sync)) paused.delete(site);
  const outgoing = backend.exportStatuses().map((stream): Link => ({
    from: own,
    to: stream.cluster,
    state: stream.state === 'connected' && paused.has(stream.cluster) ? 'paused' : stateOf(stream),
    reason: stream.reason,
    sinceMs: (stream.state === 'connected' ? stream.pausedSinceMs : undefined) ?? stream.sinceMs,
    // The peer itself reports how many copies it has, and how fast they were.
    instances: stream.state === 'connected' ? stream.report?.copies : undefined,
    lag: stream.report?.lag,
    provenEqualMs: stream.provenEqualMs,
    roundTripMs: stream.roundTripMs,
    acknowledgedRevision: stream.acknowledgedRevision,
    transport: stream.state === 'connected' ? stream.transport : '',
    differences: stream.report?.differences,
    leftOut: stream.report?.leftOut,
    unreachable: stream.report?.unreachable,
    impaired: stream.report?.impaired,
    renamed: stream.report?.renamed,
    withheld: stream.withheld,
    unexported: stream.unexported,
  }));
  return [...incoming, ...outgoing];
}

/** Returns a stream between two other sites, as the peer at its end reports it. */
function streamBetween({ cluster: from, state, sinceMs }: ReportedImport, to: string): Link {
  const unsaid = { reason: '', transport: '', lag: undefined };
  return { ...unsaid, from, to, state, sinceMs };
}

function viewMembers(backend: ControlBackend, routes: Routes): Members {
  const join = backend.joinState();
  return {
    members: listMembers(backend),
    joinState: backend.pool === undefined ? 'off' : (join?.state ?? 'alone'),
    joinFailures: (join?.failures ?? []).map((failure) => ({ ...failure })),
    dialFailures: [...routes.sites].flatMap(([site, route]) => {
      const kind = dialFailureOf(route);
      return kind === undefined ? [] : { site, kind };
    }),
  };
}

/** Returns the members of the pool: this one first, then by site and name. */
export function listMembers(
  backend: Pick<ControlBackend, 'pool'>,
  waiting: readonly PoolMember[] = [],
): Member[] {
  const { pool } = backend;
  if (pool === undefined) return [];
  const order = (member: Member): string =>
    `${member.self ? 0 : 1}|${member.cluster}|${member.name}`;
  return [...pool.members(), ...waiting]
    .map((member) => viewMember(member, member.name === pool.node))
    .sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

function viewMember(member: PoolMember, self: boolean): Member {
  const workstation = member.info?.isWorkstation === true;
  return {
    name: member.name,
    address: member.address,
    port: member.port,
    status: workstation && member.status === 'failed' ? 'left' : member.status,
    tags: { ...member.tags },
    cluster: member.info?.cluster ?? '',
    roundTripMs: self ? undefined : member.roundTripMs,
    sinceMs: member.sinceMs,
    self,
    ...(workstation && { workstation }),
  };
}
