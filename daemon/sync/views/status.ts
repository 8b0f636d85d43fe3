// The status of synchronisation, in counted and measured figures.

import type { DifferenceFigures } from '../../model/import-report.ts';
import type { AwaitedGrant } from '../../model/move.ts';
import { isAlias } from '../../model/stamp.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import type { Store } from '../../store/ports.ts';
import type { Clock } from '../../support/clock.ts';
import type { LeaseKeeper } from '../apply/lease-keeper.ts';
import type { TamperDetector } from '../apply/tamper-detector.ts';
import type { WriteQueue } from '../apply/write-queue.ts';
import type { Exporter } from '../export/exporter.ts';
import type { OfferingLog } from '../export/offers.ts';
import { wantedOf } from '../export/unexported.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import { missingNatives } from '../local/missing-natives.ts';
import type { ConsumerViews } from '../measure/consumer-views.ts';
import type { Objectives } from '../measure/objectives.ts';
import type { ReadBack } from '../measure/read-back.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { isInQuarantine, policyOf } from '../plan/copy-policy.ts';
import type { Merges } from '../plan/merges.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import type { Visibility } from '../plan/visibility.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import { absencePhase } from '../rules/absence.ts';
import { admits, awaitsCalls, awaitsGrant } from '../rules/audience.ts';
import type { PeerStatus, SyncStatus } from '../types.ts';
import { backlogOf } from './backlog.ts';
import { countCopies, planCountsOf, servicesWithCopiesOf, shownPeers } from './peer-copies.ts';

export interface StatusSources {
  readonly role: 'leader' | 'follower';
  readonly driver: Pick<RegistryDriver, 'facts' | 'ignoresCase' | 'blindSpots'>;
  readonly state: SyncState;
  readonly plans: Plans;
  readonly log: OfferingLog;
  readonly exporter: Pick<Exporter, 'awaitsEarlierExport'>;
  readonly consumerViews: ConsumerViews;
  readonly merges: Pick<Merges, 'list' | 'barred'>;
  readonly visibility: Pick<Visibility, 'list'>;
  readonly queue: WriteQueue;
  readonly leases: LeaseKeeper;
  readonly held: HeldRemovals;
  readonly readBack: ReadBack;
  readonly objectives: Objectives;
  readonly tamperDetector: TamperDetector;
  readonly decisions: Pick<DecisionLog, 'absenceOf'>;
  readonly store: Pick<Store, 'writeError'>;
  readonly clock: Clock;
  readonly differences: (peer: PeerState) => DifferenceFigures;
}

export function syncStatus(sources: StatusSources): SyncStatus {
  const { state, driver, log, queue, leases } = sources;
  const { view, peers } = state;
  let nativeServices = 0;
  let foreignServices = 0;
  for (const { madeBy } of view.services()) {
    if (madeBy === undefined) nativeServices++;
    else foreignServices++;
  }
  let foreignInstances = 0;
  for (const site of view.clusters()) foreignInstances += view.copiesOf(site);
  return {
    cluster: state.cluster,
    role: sources.role,
    registry: driver.facts(),
    ignoresCase: driver.ignoresCase,
    blindSpots: driver.blindSpots?.(),
    unexported: log.unexported.services,
    condition: state.condition,
    conditionSinceMs: state.conditionSinceMs,
    pausedAll: peers.pauses.all !== undefined,
    reviewReason: peers.pauses.reviewReason,
    unconfirmed: peers.pauses.unconfirmed,
    exportPaused: peers.pauses.all?.stopsExport,
    exportPausedTo: peers.pauses.withoutExport,
    pausedSinceMs: peers.pauses.all?.sinceMs,
    pausedUntilMs: peers.pauses.all?.untilMs,
    withdrawn: peers.withdrawn,
    retired: peers.retired,
    awayUntilMs: peers.awayUntilMs,
    serviceNames: view.serviceNames,
    nativeServices,
    nativeInstances: view.nativeInstances,
    foreignServices,
    foreignInstances,
    ownCopies: view.copiesOf(state.cluster),
    exportedServices: log.serviceCount,
    exportedInstances: log.size - log.serviceCount,
    missing: missingNatives(sources),
    exportEpoch: log.epoch,
    exportRevision: log.revision,
    queue: {
      waiting: queue.waiting,
      inFlight: queue.inFlight,
      writesPerSecond: queue.writesPerSecond,
      etaMs: queue.etaMs,
      backlogMs: backlogOf(sources).backlogMs,
    },
    leases: leases.figures(),
    peers: shownPeers(state).map((peer) => peerStatus(sources, peer)),
    conflicts: [...sources.plans.counts.values()].reduce(
      (sum, { conflicts }) => sum + conflicts,
      0,
    ),
    merges: sources.merges.list(),
    barred: sources.merges.barred(),
    invisible: sources.visibility.list(),
    awaitedGrants: awaitedGrants(state, awaitsGrant),
    // After the move, a site without calls may be what the operator wants.
    awaitedCalls: awaitedGrants(state, awaitsCalls).filter(({ site }) =>
      state.moves.active.some(({ to }) => to === site),
    ),
    uninheritedRules: uninheritedRules(state),
    newKeys: [...(state.rules.source.moves?.successions ?? [])].flatMap(([site, { hasNewKey }]) =>
      hasNewKey === true ? site : [],
    ),
    unprovenNames: [...(state.rules.source.moves?.successions ?? [])].flatMap(
      ([site, { unprovenName: name }]) => (name === undefined ? [] : { site, name }),
    ),
    move: state.moves.own,
    moves: state.moves.active,
    contested: sources.tamperDetector.figures(),
    refusedWrites: sources.plans.refusedWrites(),
    storeProblem: sources.store.writeError,
  };
}

function awaitedGrants(
  { rules: { source }, peers }: SyncState,
  awaits: typeof awaitsGrant,
): readonly AwaitedGrant[] {
  return [...(source.moves?.successions ?? [])].flatMap(([site, succession]) => {
    if (!succession.isProven || peers.all.get(site)?.streamState !== 'connected') return [];
    const named = source.export
      .flatMap((rule) => awaits(rule, site, succession.predecessors) ?? [])
      .filter((name) => succession.renamedFrom?.includes(name) !== true);
    return named[0] === undefined ? [] : { site, predecessor: named[0], rules: named.length };
  });
}

function uninheritedRules({ rules: { source }, peers }: SyncState): readonly AwaitedGrant[] {
  const countFor = (one: string, butNot: string): number =>
    source.import.filter(
      ({ match: { cluster = '*' } }) => admits([cluster], one) && !admits([cluster], butNot),
    ).length;
  return (source.moves?.independent ?? []).flatMap((site) => {
    if (peers.all.get(site)?.streamState !== 'connected') return [];
    const { predecessors = [] } = source.moves?.successions.get(site) ?? {};
    const predecessor = predecessors.find((name) => countFor(name, site) > 0);
    // A rule for the successor itself is the operator's decision.
    if (predecessor === undefined || countFor(site, predecessor) > 0) return [];
    return { site, predecessor, rules: countFor(predecessor, site) };
  });
}

function peerStatus(sources: StatusSources, peer: PeerState): PeerStatus {
  const { cluster } = peer;
  const names = sources.state.peers.namesOf(cluster);
  const copies = countCopies(sources.state, peer);
  const pause = sources.state.peers.pauseOf(cluster);
  const { pending, pendingSinceMs, conflicts, withheld } = planCountsOf(sources, cluster);
  const { merged, unchecked, impairedExample, renamedExample } =
    sources.consumerViews.countsOf(cluster);
  const absence = peer.heardHere ? undefined : sources.decisions.absenceOf(cluster);
  return {
    cluster,
    link: peer.reportedLeftMs === undefined ? peer.streamState : 'left',
    linkReason: peer.linkReason,
    sinceMs: peer.streamState === 'left' ? peer.sinceMs : (peer.reportedLeftMs ?? peer.sinceMs),
    lastHeardMs: peer.heardHere ? peer.lastHeardMs : undefined,
    intervalMs: peer.intervalMs,
    wasHeard: peer.lastHeardMs !== undefined,
    absence: absence && {
      // Absences that follow each other closely are one incident.
      sinceMs: Math.max(absence.fromMs, absence.times > 1 ? (peer.lastHeardMs ?? 0) : 0),
      isMeant: absence.kind === 'away',
    },
    originHealth: peer.health.state,
    originReason: peer.health.reason,
    provenEqualMs: peer.provenEqualMs,
    clockOffsetMs: peer.clockOffsetMs,
    roundTripMs: peer.roundTripMs,
    isWhole: peer.position !== undefined,
    excess: peer.excess,
    services: peer.serviceCount,
    instances: peer.instanceCount,
    copies,
    pending,
    conflicts,
    pendingForMs: pending === 0 ? undefined : sources.clock.monotonicMs() - pendingSinceMs,
    held: names.reduce((sum, name) => sum + sources.held.waitingOf(name), 0),
    heldThere:
      peer.streamState === 'connected' ? peer.health.held?.[sources.state.cluster] : undefined,
    expiresAtMs: copies + withheld === 0 ? undefined : earliestExpiry(sources, peer),
    awayUntilMs: peer.awayUntilMs,
    paused: pause !== undefined,
    exportPaused: sources.log.isPausedFor(cluster) || undefined,
    quarantined: peer.isQuarantined || undefined,
    marked:
      countMarked(sources.state, peer) + (peer.streamState === 'connected' ? 0 : withheld) ||
      undefined,
    pausedSinceMs: pause?.sinceMs,
    pausedUntilMs: pause?.untilMs,
    suspendedPause:
      peer.closed === 'withdrawn' ? sources.state.peers.pauses.of(cluster) : undefined,
    lag: sources.readBack.meter(cluster).figures(peer.quietMs),
    withheld: peer.health.withheld,
    unexported: wantedOf(peer.health.unexported, sources.state.rules, cluster),
    links: peer.health.links,
    registryVersion: peer.health.registryVersion,
    move: peer.health.move,
    merged,
    unchecked,
    impairedExample,
    renamedExample,
    ...sources.differences(peer),
    objective: sources.objectives.status(cluster),
  };
}

/** Yields the copies of a peer by their service at its site, which decides about the policy. */
function* copiesByService(state: SyncState, { cluster }: PeerState) {
  for (const local of servicesWithCopiesOf(state, cluster)) {
    const own = [...local.copies.values()].filter(
      ({ stamp, instance }) =>
        state.peers.presentNameOf(stamp.originCluster) === cluster && !isAlias(instance),
    );
    for (const [first, ...others] of Map.groupBy(
      own,
      ({ stamp }) => stamp.originService,
    ).values()) {
      if (first !== undefined)
        yield { service: local.service, copies: [first, ...others] as const };
    }
  }
}

function countMarked(state: SyncState, peer: PeerState): number {
  const mayMark = state.rules.policies.some(({ kind }) => kind === 'quarantine');
  if (!mayMark || peer.streamState === 'connected') return 0;
  let marked = 0;
  for (const { service, copies } of copiesByService(state, peer)) {
    if (!isInQuarantine(state, copies[0], service)) continue;
    // Parked copies are counted as withheld.
    const registered = copies.flatMap(({ instance }) => state.view.copy(instance) ?? []);
    marked += registered.filter(({ instance }) => instance.status !== 'UP').length;
  }
  return marked;
}

/** Returns when the first copies of a silent peer will be removed, by the policies of its services. */
function earliestExpiry({ state, clock }: StatusSources, peer: PeerState): number | undefined {
  const isEndless = state.rules.policies.every(({ kind }) => kind === 'keep');
  if (isEndless || peer.streamState === 'connected') return undefined;
  const policies = new Set(
    Array.from(copiesByService(state, peer), ({ service, copies: [first] }) =>
      policyOf(first, service, peer, state.desired),
    ),
  );
  let earliestMs: number | undefined;
  for (const policy of policies) {
    const phase = absencePhase(policy, peer);
    if (phase.phase === 'present') continue;
    const remainingMs = phase.phase === 'expired' ? 0 : phase.remainingMs;
    if (remainingMs === undefined) continue;
    earliestMs = Math.min(earliestMs ?? Number.POSITIVE_INFINITY, remainingMs);
  }
  return earliestMs === undefined ? undefined : Math.round(clock.nowMs() + earliestMs);
}
