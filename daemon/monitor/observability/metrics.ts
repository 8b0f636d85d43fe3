// Prometheus metrics, `syncer_*`. They are read from the status when they are scraped, so they are up to date and
// cost nothing in between. A figure that was not measured is missing, never 0.

import { collectDefaultMetrics, Gauge, Registry } from '@prometheus-io/client';
import type { Member, Routes } from '../../mesh/directory/types.ts';
import type { Condition } from '../health/condition.ts';
import { noRoutes } from '../../mesh/directory/routes.ts';
import type { SyncStatus } from '../../sync/types.ts';
import type { CallFacts } from '../health/call-facts.ts';
import { addCallMetrics } from './call-metrics.ts';
import { isAway } from '../../sync/local/condition.ts';

/** Where the figures come from. */
export interface MetricsSource {
  readonly version: string;
  readonly status: () => SyncStatus;
  readonly members: () => readonly Member[];
  readonly routes?: () => Routes;
  readonly calls?: () => CallFacts | undefined;
  readonly conditions: () => readonly Condition[];
}

type Labels = Readonly<Record<string, string>>;

/**
 * Adds the library's metrics of the process, without the utilization of the event loop. That one wakes an idle daemon
 * ten times a second and cannot be switched off, so it gets the longest interval that a timer takes.
 */
function addRuntimeMetrics(register: Registry): void {
  collectDefaultMetrics({ register, prefix: 'syncer_', eventLoopUtilizationTimeout: 2 ** 31 - 1 });
  for (const type of ['summary', 'histogram']) {
    register.removeSingleMetric(`syncer_nodejs_eventloop_utilization_${type}`);
  }
}

/** Returns a registry whose `metrics()` is the text of `/metrics`. */
export function createMetrics(source: MetricsSource): Registry {
  const registry = new Registry();
  addRuntimeMetrics(registry);

  const gauge = (
    name: string,
    help: string,
    labelNames: readonly string[],
    read: (set: (value: number | undefined, labels?: Labels) => void) => void,
  ): void => {
    new Gauge({
      name: `syncer_${name}`,
      help,
      labelNames: [...labelNames],
      registers: [registry],
      collect() {
        this.reset();
        // Without labels, a reset gauge would report 0.
        if (labelNames.length === 0) this.remove();
        read((value, labels = {}) => {
          if (value !== undefined && Number.isFinite(value)) this.set({ ...labels }, value);
        });
      },
    });
  };
  const plain = (
    name: string,
    help: string,
    read: (status: SyncStatus) => number | undefined,
  ): void => gauge(name, help, [], (set) => set(read(source.status())));
  const perPeer = (
    name: string,
    help: string,
    read: (peer: SyncStatus['peers'][number]) => number | undefined,
  ): void =>
    gauge(name, help, ['peer'], (set) => {
      for (const peer of source.status().peers) set(read(peer), { peer: peer.cluster });
    });
  const seconds = (ms: number | undefined): number | undefined =>
    ms === undefined ? undefined : ms / 1000;

  gauge('build_info', 'Always 1; the version is in the label.', ['version'], (set) =>
    set(1, { version: source.version }),
  );
  gauge(
    'condition',
    'Always 1; one series for each current problem.',
    ['code', 'severity', 'subject'],
    (set) => {
      for (const { code, severity, subject } of source.conditions()) {
        set(1, { code, severity, subject });
      }
    },
  );
  gauge('members', 'Members of the gossip pool by status.', ['status'], (set) => {
    const counts = new Map<string, number>();
    for (const { status } of source.members()) counts.set(status, (counts.get(status) ?? 0) + 1);
    for (const [status, count] of counts) set(count, { status });
  });
  const routes = (): Routes => source.routes?.() ?? noRoutes;
  const flag = (value: boolean | undefined): number | undefined =>
    value === undefined ? undefined : Number(value);
  gauge(
    'dials_out',
    '1 if other sites cannot connect to this syncer; only in a closed pool.',
    [],
    (set) => set(flag(routes().dialsOut)),
  );
  gauge(
    'member_links',
    'Links with other members of a closed pool; `out` if this syncer has dialled.',
    ['direction'],
    (set) => {
      const { links } = routes();
      for (const direction of ['in', 'out']) {
        set(links?.filter((link) => link.direction === direction).length, { direction });
      }
    },
  );
  gauge(
    'peer_dials_out',
    '1 if other sites cannot connect to the peer; only in a closed pool.',
    ['peer'],
    (set) => {
      for (const [peer, { dialsOut }] of routes().sites) set(flag(dialsOut), { peer });
    },
  );
  gauge(
    'peer_relayed',
    'Always 1; one series for each connected peer whose export comes through a relay.',
    ['peer', 'relay'],
    (set) => {
      const { sites } = routes();
      for (const { cluster: peer, link } of source.status().peers) {
        const relay = sites.get(peer)?.relays[0];
        if (link === 'connected' && relay !== undefined) set(1, { peer, relay });
      }
    },
  );

  plain(
    'registry_answering',
    '1 while the registry’s content is complete and reliable, 0 while it is unknown.',
    (s) => (s.condition.state === 'answering' ? 1 : 0),
  );
  plain('registry_round_seconds', 'Duration of the last poll of the registry.', (s) =>
    seconds(s.registry.roundMs),
  );
  plain(
    'registry_read_ratio',
    'Share of the time that the registry has lately taken to answer reads.',
    (s) => s.registry.readLoad?.share,
  );
  plain(
    'registry_read_limit_ratio',
    'Largest share of the registry’s time that reading may take, if one is set.',
    (s) => s.registry.maxReadShare,
  );
  plain('registry_read_delay_seconds', 'Longest time that a change waits for the next read.', (s) =>
    seconds(s.registry.readLoad?.delayMs),
  );
  /** A registry that was never read only seems to be empty. */
  const counted =
    (name: `${'native' | 'foreign' | 'exported'}${'Services' | 'Instances'}`) => (s: SyncStatus) =>
      s[name] === 0 && isAway(s.condition) ? undefined : s[name];
  plain('native_services', 'Native services of the registry.', counted('nativeServices'));
  plain('native_instances', 'Native instances of the registry.', counted('nativeInstances'));
  plain('foreign_services', 'Services created by syncers.', counted('foreignServices'));
  plain('foreign_instances', 'Copies in the registry.', counted('foreignInstances'));
  plain('exported_services', 'Services that peers can import.', counted('exportedServices'));
  plain('exported_instances', 'Instances that peers can import.', counted('exportedInstances'));
  plain('export_revision', 'Last revision of the export log.', (s) => s.exportRevision);
  plain('leader', '1 on the replica that writes to the registry.', (s) =>
    s.role === 'leader' ? 1 : 0,
  );
  plain('paused', '1 while all writing is paused.', (s) => (s.pausedAll ? 1 : 0));
  plain('queue_waiting', 'Queued writes to the registry.', (s) => s.queue.waiting);
  plain('queue_in_flight', 'Writes to the registry in progress.', (s) => s.queue.inFlight);
  plain(
    'queue_writes_per_second',
    'Rate of writes to the registry.',
    (s) => s.queue.writesPerSecond,
  );
  plain('leases_kept', 'Leases that are renewed.', (s) => s.leases.kept);
  plain(
    'leases_in_time_ratio',
    'Share of leases renewed in time in the last cycle.',
    (s) => s.leases.inTimeShare,
  );
  plain('conflicts', 'Records left out because of a conflict.', (s) => s.conflicts);
  plain('store_trouble', '1 while the state cannot be written to disk.', (s) =>
    s.storeProblem === undefined ? 0 : 1,
  );

  gauge('peer_link', '1 for the state that the link to a peer is in.', ['peer', 'state'], (set) => {
    for (const peer of source.status().peers) set(1, { peer: peer.cluster, state: peer.link });
  });
  perPeer(
    'peer_last_heard_timestamp_seconds',
    'When the last message from the peer arrived.',
    (peer) => seconds(peer.lastHeardMs),
  );
  perPeer(
    'peer_proven_equal_timestamp_seconds',
    'When both syncers last had the same list of what the peer exports; up to 75 minutes ago for an idle peer in a tunnel. syncer_peer_differences says what consumers miss.',
    (peer) => seconds(peer.provenEqualMs),
  );
  /** Of a peer that is not connected, these are only known as they were. */
  const perConnected: typeof perPeer = (name, help, read) =>
    perPeer(name, help, (peer) => (peer.link === 'connected' ? read(peer) : undefined));
  perConnected(
    'peer_origin_healthy',
    '1 while the peer’s registry is healthy; missing while the peer is not connected.',
    (peer) => (peer.originHealth === 'healthy' ? 1 : 0),
  );
  perPeer('peer_services', 'Services of the peer’s export.', (peer) => peer.services);
  perPeer('peer_instances', 'Instances of the peer’s export.', (peer) => peer.instances);
  perPeer('peer_copies', 'Copies of the peer’s instances in the registry.', (peer) => peer.copies);
  perPeer('peer_pending', 'Copies still to be written.', (peer) => peer.pending);
  perPeer(
    'peer_differences',
    'Instances that are missing here or differ from the peer’s. Unreachable copies count in syncer_peer_unreachable.',
    (peer) => peer.differences,
  );
  perPeer('peer_unreachable', 'Unreachable copies.', (peer) => peer.unreachable);
  perPeer(
    'peer_impaired',
    'Copies that consumers cannot call as at the peer: unusable, changed, or merged with another service.',
    (peer) => peer.impaired,
  );
  perPeer('peer_renamed', 'Copies that consumers find under another name.', (peer) => peer.renamed);
  perConnected(
    'peer_unexported_services',
    'Services that the peer cannot export, as far as it reports them.',
    (peer) => peer.unexported?.count ?? 0,
  );
  perPeer('peer_held', 'Removals that wait for a decision.', (peer) => peer.held);
  perConnected('peer_round_trip_seconds', 'Round trip to the peer.', (peer) =>
    seconds(peer.roundTripMs),
  );
  perConnected('peer_clock_offset_seconds', 'Offset of the peer’s clock from ours.', (peer) =>
    seconds(peer.clockOffsetMs),
  );
  /** Without links that are broken or paused, because their figures are outdated. */
  const measured = (): SyncStatus['peers'] =>
    source.status().peers.filter(({ link, paused }) => link === 'connected' && !paused);
  gauge(
    'peer_lag_seconds',
    'From a change in the registry of its origin until consumers here can read it, over the window.',
    ['peer', 'quantile'],
    (set) => {
      for (const { cluster, lag } of measured()) {
        set(seconds(lag.p50Ms), { peer: cluster, quantile: '0.5' });
        set(seconds(lag.p99Ms), { peer: cluster, quantile: '0.99' });
        set(seconds(lag.worstMs), { peer: cluster, quantile: '1' });
      }
    },
  );
  perPeer(
    'peer_objective_ratio',
    'Share of changes that must arrive in time; missing without an objective.',
    (peer) => peer.objective?.share,
  );
  perPeer(
    'peer_objective_achieved_ratio',
    'Share that has arrived in time, over the days of the objective.',
    (peer) => peer.objective?.achieved,
  );
  perPeer(
    'peer_objective_budget_left_ratio',
    'Remaining share of the error budget; below 0 if the objective was missed.',
    ({ objective }) => objective && objective.leftMs / objective.budgetMs,
  );
  gauge(
    'peer_lag_error_seconds',
    'Uncertainty of syncer_peer_lag_seconds; missing if that value is only a lower bound.',
    ['peer', 'quantile'],
    (set) => {
      for (const { cluster, lag } of measured()) {
        set(seconds(lag.p50ErrorMs), { peer: cluster, quantile: '0.5' });
        set(seconds(lag.p99ErrorMs), { peer: cluster, quantile: '0.99' });
        set(seconds(lag.worstErrorMs), { peer: cluster, quantile: '1' });
      }
    },
  );
  // A site without calls does not even list their names.
  const scrape = registry.metrics.bind(registry);
  registry.metrics = () => {
    if (source.calls?.() !== undefined) {
      addCallMetrics(registry, source.calls);
      registry.metrics = scrape;
    }
    return scrape();
  };
  return registry;
}
