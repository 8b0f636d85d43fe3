// Creates the sync engine of one registry, and connects its parts.
//
//   an event            events.ts       updates what is known, and marks the services that it affects
//   a person's order    commands.ts       does the same
//   a moment later      reconciler.ts   plans the marked services, and queues writes
//   as fast as allowed  apply/write-queue.ts  apply/writer.ts writes; the view shows accepted writes at once

import type { Objective } from '../model/objective.ts';
import type { ImportSink } from '../model/records.ts';
import { sampleOf } from '../model/registry-sample.ts';
import type { GuardLimits, Rule, Rules } from '../model/rules.ts';
import type { RegistryCondition, RegistryDriver } from '../registry/driver.ts';
import { openHeldList } from '../store/held-list.ts';
import { localOverrides, type OverrideStore } from '../store/overrides.ts';
import type { HeldList, Store } from '../store/ports.ts';
import type { Clock, Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { LeaseKeeper } from './apply/lease-keeper.ts';
import { mapWrite } from './apply/mappings.ts';
import { TamperDetector } from './apply/tamper-detector.ts';
import { WriteQueue } from './apply/write-queue.ts';
import { auditWrite, measureDelay, recordFailure } from './apply/write-records.ts';
import { WriteVerifier } from './apply/write-verifier.ts';
import { Writer } from './apply/writer.ts';
import { createCommands } from './commands.ts';
import { Events } from './events.ts';
import { Exporter } from './export/exporter.ts';
import { FollowerLog } from './export/follower-log.ts';
import { withheldRules } from './export/inferred-rules.ts';
import { OfferingLog } from './export/offers.ts';
import { DecisionLog } from './history/decision-log.ts';
import { Leading } from './leadership.ts';
import { recallRegistry, registryMemory } from './local/registry-memory.ts';
import { WriterEpoch, type SyncRole } from './local/writer-epoch.ts';
import { Canary } from './measure/canary.ts';
import { DetectionLag } from './measure/detection-lag.ts';
import { Objectives } from './measure/objectives.ts';
import { Reachability } from './measure/reachability.ts';
import { ReadBack } from './measure/read-back.ts';
import { roomFor } from './peers/capacity.ts';
import { PeerRegistry } from './peers/peer-registry.ts';
import { Prober, type ProbeOptions } from './peers/prober.ts';
import { AbsenceWatch } from './plan/absence-watch.ts';
import { DirtySet } from './plan/dirty-set.ts';
import { isOrphanedCopy } from './plan/orphaned-copies.ts';
import { Plans } from './plan/plans.ts';
import { SyncState } from './plan/state.ts';
import { Reconciler } from './reconciler.ts';
import { RecoveryWait } from './recovery-wait.ts';
import { HeldRemovals } from './removal/held-removals.ts';
import type { SyncEngine } from './types.ts';
import { createQueries, importReport, type QueryDependencies } from './views/queries.ts';

export interface SyncEngineOptions extends ProbeOptions {
  /** This cluster's name. */
  readonly cluster: string;
  readonly driver: RegistryDriver;
  readonly store: Store;
  readonly rules: Rules;
  readonly limits: GuardLimits;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** How fast changes should arrive here, by cluster, with `*` for all others. */
  readonly objectives?: Readonly<Record<string, Objective>>;
  /** A site without measurements for this long is measured with the canary. 0, or a missing value, turns that off. */
  readonly canaryMs?: number;
  /** How many records there is memory for (peers/capacity.ts). Default: any number. */
  readonly capacity?: number;
  /** Missing for a single syncer, which always writes. */
  readonly role?: SyncRole;
  /** The held removals of all replicas. Default: this syncer's own, in its store. */
  readonly held?: HeldList;
  /** Orders from people at any replica. Default: this syncer's own, in its store. */
  readonly orders?: OverrideStore;
}

/** The engine of one of several replicas. */
export interface ReplicaEngine extends SyncEngine {
  /** Receives the leader's export while this replica is a follower. */
  readonly exportMirror: ImportSink;
  /** Whether the registry has been read completely once. */
  readonly viewed: boolean;
  /** The condition of the registry; cheaper than `status()`. */
  readonly condition: RegistryCondition;
  /** The highest writer epoch in any stamp in the registry. */
  readonly newestEpoch: number;
  /** A sample of the registry's content (model/registry-sample.ts); empty while that is unknown. */
  readonly registrySample: string;
  /** Export rules that withhold what the former leader withheld (export/inferred-rules.ts). */
  withheldRules(): readonly Rule[];
}

/** Interval of the periodic work. */
const housekeepingMs = 5_000;
/** State key: the revision of the export when the registry's witnesses were last stored. */
const markersRevisionKey = 'export/witnessed';

/** Creates the engine; nothing happens before `start`. */
export function createSyncEngine(options: SyncEngineOptions): ReplicaEngine {
  const { cluster, driver, store, clock, random, logger, role, capacity = Infinity } = options;
  const listeners = new Set<() => void>();
  const changed = (): void => {
    for (const listener of [...listeners]) listener();
  };

  // State
  const orderStore = options.orders ?? localOverrides(store);
  const peers: PeerRegistry = new PeerRegistry(store, orderStore, clock, {
    serviceChanged: (peer, service) => events.peerServiceChanged(peer, service),
    peerChanged: (peer) => events.peerChanged(peer),
    reportTo: (peer) => importReport(deps, peer),
    roomFor: (peer) => roomFor(peer, peers.all, log.size, capacity),
    isAnswering: () => state.isAnswering,
    canaryChanged: (peer, change) => void canary.follow(peer, change),
  });
  const state: SyncState = new SyncState({
    cluster,
    peers,
    driver,
    clock,
    rules: options.rules,
    limits: options.limits,
    whyUnreachable: (copy) => reachability.provenOf(copy),
  });
  const plans = new Plans(state.view, clock, (copy) => reachability.findingOf(copy) !== undefined);
  const dirty = new DirtySet(state, plans, clock);
  const decisions = new DecisionLog(store, clock);
  const held = new HeldRemovals(clock, decisions.add, state.view);
  const epoch = new WriterEpoch(store, role);

  // Export
  const log = new OfferingLog(cluster, store);
  const exporter = new Exporter(log, state.view, state.rules, role === undefined);
  const mirror = new FollowerLog(log, () => !state.leads, clock);

  // Written copies
  const copiesLost: Events['copiesLost'] = (refs) => events.copiesLost(refs);
  const leases = new LeaseKeeper({
    driver,
    clock,
    random,
    missing: copiesLost,
    isOrphaned: (ref) => isOrphanedCopy(state, ref),
  });
  const detectionLag = new DetectionLag(clock);
  const verifier = new WriteVerifier({
    driver,
    clock,
    missing: copiesLost,
    answering: () => state.isAnswering,
    isAlone: () => queue.inFlight + queue.waiting <= 1,
    detected: (lagMs) => detectionLag.add(lagMs),
    found: (copy, leftFrom) => events.copyFound(copy, leftFrom),
  });
  const tamperDetector = new TamperDetector(clock, (id) => state.view.byId(id)?.service.name);
  const { canaryMs: quietMs = 0 } = options;
  const readBack = new ReadBack(driver, clock, quietMs);
  const canary = new Canary({
    state,
    driver,
    clock,
    logger,
    log,
    readBack,
    leases,
    epoch,
    quietMs,
  });
  const objectives = new Objectives(options.objectives ?? {}, store, clock);
  const prober = new Prober(clock, options);
  const reachability: Reachability = new Reachability({
    clock,
    prober,
    clusters: () => state.view.clusters(),
    servicesOf: (name) => state.view.keysWithCopiesOf(name),
    planOf: (keyText) => plans.of(keyText)?.plan,
    isLeader: () => state.leads,
    changed: (keyText) => dirty.mark(keyText),
  });

  // Planning and writing
  const queue = new WriteQueue({
    clock,
    random,
    writesPerCall: driver.writesPerCall,
    progressed: changed,
    failed(job, failure) {
      recordFailure({ plans, decisions }, job, failure);
      logger.debug({ key: job.key, ...failure }, 'a write failed');
    },
  });
  const writer = new Writer({
    clock,
    driver,
    state,
    plans,
    dirty,
    held,
    epoch,
    decisions,
    readBack,
  });
  writer.onWrite((event) => leases.onWrite(event));
  writer.onWrite((event) => verifier.onWrite(event));
  writer.onWrite((event) => tamperDetector.onWrite(event));
  writer.onWrite((event) => mapWrite(store, event));
  writer.onWrite((event) => auditWrite(decisions, event));
  writer.onWrite((event) => measureDelay({ state, plans, readBack }, event));
  const reconciler: Reconciler = new Reconciler({
    state,
    plans,
    dirty,
    held,
    queue,
    writer,
    clock,
    prober,
    changed,
  });
  const absenceWatch = new AbsenceWatch(state, dirty, clock);
  const leading = new Leading({
    store,
    clock,
    random,
    logger,
    role,
    state,
    dirty,
    log,
    exporter,
    mirror,
    queue,
    leases,
    changed,
  });

  const events: Events = new Events({
    state,
    dirty,
    driver,
    clock,
    logger,
    log,
    exporter,
    epoch,
    queue,
    leases,
    verifier,
    detectionLag,
    canary,
    tamperDetector,
    decisions,
    leading,
    reconciler,
    changed,
  });
  const { overrideChanged, heldChanged, endPauses, ...orders } = createCommands({
    state,
    dirty,
    held,
    queue,
    leases,
    exporter,
    decisions,
    canary,
    clock,
    changed,
  });
  const recoveryWait = new RecoveryWait({ state, driver, orderStore, decisions, clock });
  const deps: QueryDependencies = {
    state,
    plans,
    driver,
    store,
    clock,
    role,
    log,
    queue,
    leases,
    held,
    readBack,
    objectives,
    tamperDetector,
    decisions,
    epoch,
    reachability,
  };

  const noteWitnesses = registryMemory(driver, store);
  let witnessed: number | undefined;
  const noteRegistry = (): void => {
    if (!state.isAnswering) return;
    noteWitnesses();
    // The log of a follower may be ahead of its view.
    if (!state.leads || log.revision === witnessed || driver.witnesses?.() === undefined) return;
    witnessed = log.revision;
    store.putState(markersRevisionKey, String(witnessed));
  };
  let housekeeping: Timer | undefined;
  const keepHouse = (): void => {
    peers.saveLastHeard();
    endPauses();
    decisions.save();
    const seen = objectives.observed(peers, readBack, state.isAnswering);
    objectives.tick(state.leads ? seen : undefined);
    canary.tick();
    noteRegistry();
    housekeeping = clock.after(housekeepingMs, keepHouse);
  };
  const stopListening: (() => void)[] = [];
  let sample = { changes: -1, text: '' };

  return {
    ...createQueries(deps),
    ...orders,
    stopWaiting: (by) => recoveryWait.stop(by),
    exportSource: log,
    exportMirror: mirror,
    withheldRules: () => withheldRules(state, log),
    get incidents() {
      return decisions.incidents;
    },
    get viewed() {
      return state.viewed;
    },
    get condition() {
      return state.condition;
    },
    get newestEpoch() {
      return state.view.newestEpoch;
    },
    get registrySample() {
      if (!state.viewed || !state.isAnswering) return '';
      const { nativeChanges: changes } = state.view;
      if (sample.changes !== changes) sample = { changes, text: sampleOf(state.view.natives()) };
      return sample.text;
    },

    async start() {
      const saved = await store.loadState();
      await decisions.load(saved);
      objectives.load(saved);
      await log.load(saved, random, role !== undefined);
      exporter.markersStoredAt(Number(saved.get(markersRevisionKey) ?? 0));
      const heldList = options.held ?? (await openHeldList(store));
      stopListening.push(held.use(heldList, heldChanged));
      peers.load(saved);
      stopListening.push(orderStore.onChange(overrideChanged));
      stopListening.push(orderStore.onChange((key, value) => recoveryWait.ordered(key, value)));
      epoch.load(saved);
      const mappings = await store.loadMappings();
      leading.remember(mappings);
      if (role !== undefined) stopListening.push(role.onChange(() => leading.apply()));
      absenceWatch.start();
      reachability.start();
      keepHouse();
      const remembered = log.unconfirmedKeys();
      driver.start(events, recallRegistry(saved, remembered.length + mappings.length, remembered));
    },

    async stop(drainMs) {
      for (const stop of stopListening) stop();
      reconciler.stop();
      absenceWatch.stop();
      housekeeping?.cancel();
      await queue.drain(drainMs);
      await canary.stop();
      leases.stop();
      readBack.stop();
      verifier.stop();
      prober.stop();
      noteRegistry();
      await driver.stop();
      peers.saveLastHeard();
      decisions.stop();
      objectives.save();
      await store.flush();
    },

    peer(name) {
      const peer = peers.get(name);
      // The driver reads less often while there is no other cluster.
      driver.awaited?.(peers.all.size > 0);
      return peer;
    },

    onChange(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}
