// Answers read-only requests to the engine: figures, lists, plans, explanations.

import type { DifferenceFigures, ImportReport } from '../../model/import-report.ts';
import { instanceRecordKey } from '../../model/records.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import type { Store } from '../../store/ports.ts';
import type { Clock } from '../../support/clock.ts';
import { finish } from '../../support/steps.ts';
import type { LeaseKeeper } from '../apply/lease-keeper.ts';
import type { TamperDetector } from '../apply/tamper-detector.ts';
import type { WriteQueue } from '../apply/write-queue.ts';
import { lookupExport, lookupOffered } from '../export/lookup.ts';
import type { Exporter } from '../export/exporter.ts';
import type { OfferingLog } from '../export/offers.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import { createAddressTrial } from '../reach/address-trial.ts';
import type { ConsumerViews } from '../measure/consumer-views.ts';
import type { DownWatch } from '../measure/down-watch.ts';
import type { Objectives } from '../measure/objectives.ts';
import type { Reachability } from '../reach/reachability.ts';
import type { ReadBack } from '../measure/read-back.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { Prober } from '../peers/prober.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import { differenceFigures } from '../plan/plan-counts.ts';
import type { WriteVerifier } from '../apply/write-verifier.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import type { Visibility } from '../plan/visibility.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import type { HeldReport } from '../removal/held-report.ts';
import type { RouteProber } from '../routes/route-prober.ts';
import type { Queries, SyncStatus } from '../types.ts';
import type { Merges } from '../plan/merges.ts';
import { backlogOf } from './backlog.ts';
import { coverageFor } from './coverage.ts';
import { listDifferences } from './differences.ts';
import { frameworkFacts } from './framework-facts.ts';
import { createCallQueries, type CallSources } from './imported-calls.ts';
import { countCopies, planCountsOf } from './peer-copies.ts';
import { computePresence, recount } from './presence.ts';
import { previewPlan } from './preview.ts';
import { quarantineEffect } from './quarantine.ts';
import { closingServices } from './retire.ts';
import { RowSearch } from './row-search.ts';
import { indexRows, instanceRows, knownServices, serviceRows, type RowSources } from './rows.ts';
import { copiedServices, siteServices } from './site-services.ts';
import { syncStatus } from './status.ts';
import { createSteps } from './steps.ts';
import { originalEndpoints, rewrittenAt, buildTrace, keptAtHome } from './traces.ts';
import { countUnreadable } from './unplanned.ts';

/** The parts of the engine that the answers need. */
export interface QueryDependencies extends CallSources {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly dirty: Pick<DirtySet, 'has'>;
  readonly verifier: Pick<WriteVerifier, 'unconfirmedRemovals'>;
  readonly merges: Merges;
  readonly visibility: Visibility;
  readonly driver: Pick<
    RegistryDriver,
    'facts' | 'losses' | 'ignoresCase' | 'blindSpots' | 'builtIn'
  >;
  readonly store: Pick<Store, 'audit' | 'writeError'>;
  readonly clock: Clock;
  readonly role: { readonly name: SyncStatus['role']; readonly epoch: number };
  readonly exporter: Exporter;
  readonly log: OfferingLog;
  readonly queue: WriteQueue;
  readonly leases: LeaseKeeper;
  readonly held: HeldRemovals;
  readonly heldReport: HeldReport;
  readonly readBack: ReadBack;
  readonly objectives: Objectives;
  readonly tamperDetector: TamperDetector;
  readonly decisions: DecisionLog;
  readonly downWatch: DownWatch;
  readonly prober: Prober;
  readonly routeProber: RouteProber | undefined;
  readonly reachability: Reachability;
  readonly consumerViews: ConsumerViews;
}

export function createQueries(deps: QueryDependencies): Queries {
  const { state, log, held, reachability } = deps;
  const rows: RowSources = {
    ...deps,
    search: new RowSearch(deps.clock),
    whyUnreachable: (copy) => reachability.findingOf(copy.contribution.peer.cluster, copy),
    nativeSinceMs: (instance) =>
      log.record(instanceRecordKey(instance))?.originTimeMs ?? state.conditionSinceMs,
  };
  const calls = createCallQueries(deps);
  const noteTrial: Reachability['noteTrial'] = (trials) => {
    reachability.noteTrial(trials);
    for (const { keyText } of trials) recount(deps, keyText);
  };
  return {
    status: () =>
      syncStatus({
        ...deps,
        role: deps.role.name,

        differences: (peer) => figuresOf(deps, peer),
      }),
    services: () => [...serviceRows(state)],
    presence: (isMeant) => finish(computePresence(rows, deps.visibility, isMeant)),
    outages: () => deps.downWatch.outages(),
    knownServices: () => knownServices(state),
    siteServices: (site) => siteServices(state, site),
    copiedServices: () => copiedServices(state),
    knowsMove: () => state.moves.isAnyKnown,
    toolCopies: () => state.driver.builtIn?.toolCopies.all() ?? [],
    instances: (filter) => instanceRows(rows, filter),
    differences: (site) => listDifferences(rows, site),
    *prepare(what) {
      if (what === 'presence') yield* computePresence(rows, deps.visibility);
      else if (what === 'search') yield* indexRows(rows);
      else while (deps.consumerViews.compareMore()) yield;
    },
    ...createSteps(deps),
    trace: (row) => buildTrace(state, deps.driver, row),
    keptAtHome: () => keptAtHome(state),
    frameworkFacts: (key) => frameworkFacts(state, key),
    ...calls,
    ...createAddressTrial(deps, { noteTrial }, (filter) => instanceRows(rows, filter), {
      ...calls,
      routeProber: deps.routeProber,
    }),
    rewrittenAt: (host) => rewrittenAt(state, host),
    originalEndpoints: (site) => originalEndpoints(state, deps.plans, site),
    planInSteps: (rules) => previewPlan(deps, rules),
    held() {
      const list = held.list();
      const names = state.namesOf(new Set(list.map(({ id }) => id)));
      const gone = { service: '', endpoint: '' };
      return list.map((each) => ({ ...each, ...(names.get(each.id) ?? gone) }));
    },
    quarantineEffect: (site, hasEnded) => quarantineEffect(state, site, hasEnded),
    closing: (site) => closingServices(state, site, deps.verifier.unconfirmedRemovals()),
    lookup: (service, instance) => lookupExport(log, service, instance),
    lookupOffered: (site, ...asked) =>
      lookupOffered(site === state.cluster ? log : state.peers.all.get(site), ...asked),
    exported: (key) => log.record(key),
  };
}

/** Returns what we report to a peer about its copies here; `undefined` from a follower, which does not write them. */
export function importReport(deps: QueryDependencies, peer: PeerState): ImportReport | undefined {
  const { cluster } = peer;
  const { peers, leads } = deps.state;
  if (!leads) return undefined;
  return {
    copies: countCopies(deps.state, peer),
    paused: peers.isPaused(cluster),
    pausedSinceMs: peers.pauseOf(cluster)?.sinceMs,
    refused: peer.excess !== undefined,
    ...backlogOf(deps, cluster),
    lag: deps.readBack.meter(cluster).figures(peer.quietMs),
    ...figuresOf(deps, peer),
    coverage: coverageFor(deps, peer),
    held: deps.heldReport.to(cluster),
    ...peer.calls.request(deps.state.rules),
  };
}

/** Returns how many instances of a peer look different to consumers here, or cannot be called. */
function figuresOf(
  { state, plans, clock, reachability, consumerViews }: QueryDependencies,
  peer: PeerState,
): DifferenceFigures {
  const { cluster, provesAbsence } = peer;
  const counts = planCountsOf({ state, plans }, cluster);
  const isPaused = state.peers.isPaused(cluster);
  const nowMs = clock.monotonicMs();
  const planned = differenceFigures(counts, { isPaused, provesAbsence, nowMs });
  const { impaired, renamed } = consumerViews.countsOf(cluster);
  return {
    ...planned,
    differences: planned.differences + impaired + countUnreadable(peer),
    impaired,
    renamed,
    answered: reachability.answeredOf(cluster),
  };
}
