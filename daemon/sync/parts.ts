// Builds the parts of an engine, layer by layer. Each layer takes what it needs from those before it. The only way
// back up is through `Events`.

import { isDeepStrictEqual } from 'node:util';
import type { CallGateway } from '../model/calls.ts';
import type { Objective } from '../model/objective.ts';
import type { ReviewReason } from '../model/review.ts';
import type { GuardLimits, Rules } from '../model/rules.ts';
import { ownersWaitMs } from '../registry/default-options.ts';
import type { RegistryDriver } from '../registry/driver.ts';
import { ClockSteps, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { LargeImports } from './apply/large-imports.ts';
import { LeaseKeeper } from './apply/lease-keeper.ts';
import { mapWrite } from './apply/mappings.ts';
import { TamperDetector } from './apply/tamper-detector.ts';
import { WriteQueue } from './apply/write-queue.ts';
import { measureDelay, recordFailure, WriteAudit } from './apply/write-records.ts';
import { WriteVerifier } from './apply/write-verifier.ts';
import { Writer } from './apply/writer.ts';
import { Events } from './events.ts';
import { CallGrants, type DialScope } from './export/call-grants.ts';
import { Exporter } from './export/exporter.ts';
import { FollowerLog } from './export/follower-log.ts';
import { OfferingLog } from './export/offers.ts';
import { StartGap } from './export/start-gap.ts';
import { DecisionLog } from './history/decision-log.ts';
import { isAway } from './local/condition.ts';
import { ContinuityMarkers } from './local/continuity-markers.ts';
import { missingNatives } from './local/missing-natives.ts';
import { Canary } from './measure/canary.ts';
import { ConsumerViews } from './measure/consumer-views.ts';
import { DetectionLag } from './measure/detection-lag.ts';
import { DownWatch } from './measure/down-watch.ts';
import { Objectives } from './measure/objectives.ts';
import { ReadBack } from './measure/read-back.ts';
import { MoveMemory } from './move-memory.ts';
import { roomFor, weightOf } from './peers/capacity.ts';
import { PeerRegistry } from './peers/peer-registry.ts';
import type { PeerObserver } from './peers/peer-state.ts';
import { Prober, type ProbeOptions } from './peers/prober.ts';
import { AbsenceWatch } from './plan/absence-watch.ts';
import { DirtySet } from './plan/dirty-set.ts';
import { judgeAbsences } from './plan/guard.ts';
import { Merges } from './plan/merges.ts';
import { isOrphanedCopy } from './plan/orphaned-copies.ts';
import { Plans } from './plan/plans.ts';
import { SyncState } from './plan/state.ts';
import { Visibility } from './plan/visibility.ts';
import { Reachability, type Place } from './reach/reachability.ts';
import { Reconciler } from './reconciler.ts';
import { HeldRemovals } from './removal/held-removals.ts';
import { HeldReport } from './removal/held-report.ts';
import type { HeldSources } from './removal/held-review.ts';
import type { EngineCoordinator } from './role.ts';
import { PortKeeper, type PortSettings } from './routes/port-keeper.ts';
import { RouteProber } from './routes/route-prober.ts';
import { Router } from './routes/router.ts';
import { planCountsOf, servicesWithCopiesOf } from './views/peer-copies.ts';
import { importReport } from './views/queries.ts';
import { SiteKeys } from './site-keys.ts';

export interface SyncEngineOptions extends ProbeOptions {
  /** This site's name. */
  readonly cluster: string;
  readonly driver: RegistryDriver;
  /** `driver` without the fence of a replica. Only the canary of a follower on trial takes it. */
  readonly unfencedDriver?: RegistryDriver;
  readonly coordinator: EngineCoordinator;
  readonly rules: Rules;
  readonly limits: GuardLimits;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** How fast changes should arrive here, by site, with `*` for all others. */
  readonly objectives?: Readonly<Record<string, Objective>>;
  /** A site without measurements for this long is measured with the canary. 0, or a missing value, turns that off. */
  readonly canaryMs?: number;
  readonly isWorkstation?: (name: string) => boolean;
  readonly placeOf?: (site: string) => Place;
  readonly reviewReason?: () => ReviewReason | undefined;
  /** How many records there is memory for (peers/capacity.ts). Default: any number. */
  readonly capacity?: number;
  /** Missing where calls through the pool are impossible: without a closed pool with links. */
  readonly gateway?: CallGateway | undefined;
  readonly dialScope?: DialScope;
  /** For the copies that are called through the pool. */
  readonly callPorts?: PortSettings | undefined;
}

type Planning = ReturnType<typeof createPlanning>;
type Exporting = ReturnType<typeof addExport>;
type Writing = ReturnType<typeof addWriting>;
export type EngineParts = ReturnType<typeof createParts>;

/** `changed` runs whenever the status may have changed. */
export function createParts(options: SyncEngineOptions, changed: () => void) {
  const { coordinator, gateway, dialScope, capacity = Infinity } = options;
  const planning: Planning = createPlanning(options, changed, {
    serviceChanged: (peer, service) => events.peerServiceChanged(peer, service),
    peerChanged: (peer) => events.peerChanged(peer),
    canaryChanged: (peer, change) => void parts.canary.follow(peer, change),
    reportTo: (peer) => importReport(parts, peer),
    roomFor(peer) {
      const { size: records, payloadBytes } = parts.log;
      return roomFor(peer, parts.state.peers.all, weightOf({ records, payloadBytes }), capacity);
    },
    isAnswering: () => parts.state.isAnswering,
    heedsAccessLists: () => parts.driver.builtIn?.keepsAccessLists?.() === true,
    usesCalls: () => parts.state.rules.hasVia,
  });
  const exporting = addExport(planning, coordinator);
  const writing: Writing = addWriting(exporting, options.canaryMs ?? 0, () => events);
  const parts = {
    ...writing,
    objectives: new Objectives(options.objectives ?? {}, coordinator.store, options.clock),
    reconciler: new Reconciler(writing),
    grants: gateway && new CallGrants({ ...exporting, gateway, dialScope }),
  };
  const events = new Events(parts);
  const heldSources = createHeldSources(writing, parts.reconciler);
  return { ...parts, events, heldSources, keepRecords: () => keepRecords(writing) };
}

/** Brings the incidents, and what other sites are told about held removals, up to date. */
function keepRecords({
  state,
  dirty,
  held,
  heldReport,
  log,
  decisions,
  downWatch,
  changed,
}: Writing): void {
  const waiting = Object.fromEntries(held.waiting);
  if (!isDeepStrictEqual(waiting, log.health.held ?? {})) changed();
  log.updateHealth({ held: waiting });
  if (heldReport.update()) changed();
  decisions.paused(state.peers.pauses, state.peers.all.keys());
  decisions.held(held.waiting);
  if (state.viewed && state.isAnswering && dirty.isEmpty) downWatch.record();
  // No event tells which natives go missing or return while the driver waits for proof.
  if (state.moves.hasLostNatives) dirty.markAll();
  if (state.moves.active.length > 0) void state.hostNames.refresh();
  decisions.save();
}

function createHeldSources(
  { state, plans, held, log, exporter, decisions }: Writing,
  { refused }: Reconciler,
): HeldSources {
  const { view, peers } = state;
  return {
    removals: () => held.list(),
    servicesOf: (site) => servicesWithCopiesOf(state, site),
    copiesOf: (site) => view.copiesOf(site) + planCountsOf({ state, plans }, site).withheld,
    listedAt(site) {
      const peer = peers.all.get(site);
      return peer?.provesAbsence === true
        ? peer.instanceCount + (peer.health.withheld ?? 0)
        : undefined;
    },
    awaited: () => missingNatives({ state, log, exporter }),
    answerOf: (copyId) => refused.answerOf(copyId),
    incidents: () => decisions.incidents,
    elsewhere: () =>
      new Map(
        [...peers.all.values()]
          .filter(({ closed }) => closed !== 'retired')
          .map(({ cluster, streamState, health }) => [
            cluster,
            streamState === 'connected' ? health.held : undefined,
          ]),
      ),
  };
}

/** What is known, what should be here, and which services have to be planned again. */
function createPlanning(options: SyncEngineOptions, changed: () => void, observer: PeerObserver) {
  const { cluster, driver, rules, limits, clock, random, logger } = options;
  const { store, overrides } = options.coordinator;
  const { gateway, callPorts: settings } = options;
  const peers = new PeerRegistry(store, overrides, clock, observer);
  if (options.reviewReason) peers.pauses.needsReview = options.reviewReason;
  const router: Router = new Router(driver.kind, gateway !== undefined, clock, () => state);
  const state: SyncState = new SyncState({
    cluster,
    peers,
    driver,
    clock,
    rules,
    limits,
    addressFacts: (site, copy) => reachability.addressFacts(site, copy),
    routeOf: (...instance) => router.routeOf(...instance),
  });
  const plans: Plans = new Plans(
    state.view,
    clock,
    (copy) => reachability.findingOf(copy.contribution.peer.cluster, copy) !== undefined,
  );
  const dirty = new DirtySet(state, plans, clock);
  state.hostNames.onChange = () => dirty.markAll();
  const merges = new Merges(state, plans, driver);
  const visibility = new Visibility(state, driver, clock);
  const mark = (keyText: string): void => dirty.mark(keyText);
  const consumerViews = new ConsumerViews({
    driver,
    state,
    plans,
    clock,
    mark,
    changed,
    mergeOf: (contribution) => merges.reasonOf(contribution),
    visibilityOf: (contribution) => visibility.differenceOf(contribution),
  });
  const prober = new Prober(clock, options);
  const routeProber =
    settings?.isProbingOff === true ? undefined : gateway && new RouteProber(gateway, clock);
  const decisions = new DecisionLog(store, clock);
  const reachability: Reachability = new Reachability({
    clock,
    prober,
    routeProber,
    plans,
    overrides,
    dirty,
    peers: peers.all,
    servicesOf: (site) => state.keysOf(site),
    pausedCopiesIn: (keyText) => state.pausedCopiesIn(keyText),
    contested: state.alternatives.contested,
    placeOf(site) {
      const place = options.placeOf?.(site);
      // An edge that moves to another registry has both its daemons on one machine.
      const isOwn = place === 'edge' && state.moves.partnersOf(cluster).includes(site);
      return isOwn ? 'this-machine' : place;
    },
    hasAnnouncedStop: ({ cluster: site, streamState, silentForMs, reportedLeftMs }) =>
      streamState === 'left' ||
      silentForMs < 0 ||
      reportedLeftMs !== undefined ||
      // The goodbye still counts after our restart, and while the site connects again.
      decisions.absenceOf(site)?.kind === 'away',
    isLeader: () => state.leads,
  });
  const held = new HeldRemovals(clock, decisions.add, state);
  const absenceWatch = new AbsenceWatch(state, dirty, clock);
  const environment = { driver, store, overrides, clock, random, logger, changed, gateway };
  const openValues = () => options.coordinator.openCallPorts();
  return {
    ...environment,
    state,
    plans,
    dirty,
    merges,
    visibility,
    prober,
    router,
    routeProber,
    portKeeper: new PortKeeper({ ...environment, state, dirty, router, settings, openValues }),
    reachability,
    consumerViews,
    decisions,
    downWatch: new DownWatch({ ...environment, state, decisions }),
    held,
    heldReport: new HeldReport(state, held),
    absenceWatch,
  };
}

/** The export log, and the role that decides who writes it. */
function addExport(parts: Planning, coordinator: EngineCoordinator) {
  const { state, store, driver, clock } = parts;
  const log = new OfferingLog(state.cluster, store);
  log.clockSteps = new ClockSteps(clock);
  log.pauses = state.peers.pauses;
  const markers = new ContinuityMarkers(driver, store);
  const startGap = new StartGap(clock, driver.ownersWaitMs ?? ownersWaitMs.default, () => {
    const lost = log.unconfirmedKeys().filter((key) => key.startsWith('i/')).length;
    const counts = { lost, copies: lost + log.size - log.serviceCount, limits: state.limits };
    return state.leads && !log.isPartial && judgeAbsences(counts) !== undefined;
  });
  const exporter = new Exporter(log, state.view, state.rules, startGap);
  startGap.onEnd = () => exporter.review(clock.nowMs());
  const followerLog = new FollowerLog(log, () => !state.leads, clock);
  /** Drivers do not announce a change of their unexported places, so this also runs with the housekeeping. */
  const noteUnexported = (): void => {
    const places = parts.driver.blindSpots?.() ?? {};
    const unexported = [...(places.unexported ?? []), ...exporter.invalid];
    const withRestricted = { ...places, unexported: [...unexported, ...exporter.restricted] };
    const changes = [
      log.unexported.update({ ...places, unexported }, state.rules),
      log.unexportedOrRestricted.update(withRestricted, state.rules),
    ];
    if (!changes.includes(true)) return;
    log.updateHealth({ unexported: log.unexported.listFor(undefined) });
    parts.changed();
  };
  const siteKeys = new SiteKeys(parts.state, parts.overrides);
  const moveMemory = new MoveMemory({ ...parts, log, exporter, siteKeys });
  const exporting = { ...parts, log, exporter, followerLog, noteUnexported, siteKeys, moveMemory };
  return { ...exporting, markers, startGap, role: coordinator.createRole(exporting) };
}

/** The writers of copies and canaries, and the subscribers to their writes. */
function addWriting(parts: Exporting, quietMs: number, events: () => Events) {
  const { state, plans, decisions, driver, store, clock, random, logger } = parts;
  const queue = new WriteQueue({
    clock,
    random,
    writesPerCall: driver.writesPerCall,
    progressed: parts.changed,
    resumed: (keyText) => parts.dirty.mark(keyText),
    settled: (key) => plans.forgetRefusal(key),
    failed(job, failure, forMs) {
      recordFailure(parts, job, failure, forMs);
      logger.debug({ key: job.key, ...failure }, 'a write failed');
    },
  });
  const leases = new LeaseKeeper({
    driver,
    clock,
    random,
    isOrphaned: (ref) => isOrphanedCopy(state, ref),
    missing: (refs) => events().copiesLost(refs),
  });
  const detectionLag = new DetectionLag(clock);
  const verifier = new WriteVerifier({
    driver,
    clock,
    isReadable: () => !isAway(state.condition),
    isClosed: (site) => state.peers.originOf(site)?.isClosed === true,
    isAlone: () => queue.inFlight + queue.waiting <= 1,
    detected: (lagMs) => detectionLag.add(lagMs),
    missing: (refs) => events().copiesLost(refs),
    found: (copy, leftFrom) => events().copyFound(copy, leftFrom),
  });
  const tamperDetector = new TamperDetector(clock, (id) => state.view.byId(id)?.service.name);
  const readBack = new ReadBack(driver, clock, quietMs);
  const canary = new Canary({ ...parts, readBack, leases, quietMs });
  const largeImports = new LargeImports(decisions, clock);

  const writer = new Writer({ ...parts, readBack, verifier });
  writer.onWrite((event) => leases.onWrite(event));
  writer.onWrite((event) => tamperDetector.onWrite(event));
  writer.onWrite((event) => mapWrite(store, event));
  const writeAudit = new WriteAudit(decisions);
  writer.onWrite((event) => {
    if (!largeImports.take(event)) writeAudit.onWrite(event);
  });
  writer.onWrite((event) => measureDelay({ state, plans, readBack }, event));
  return {
    ...parts,
    queue,
    leases,
    detectionLag,
    verifier,
    tamperDetector,
    writeAudit,
    readBack,
    canary,
    largeImports,
    writer,
  };
}
