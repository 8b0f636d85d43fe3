// Creates the sync engine of one registry, and connects its parts.
//
//   an event            events.ts       updates what is known, and marks the services that it affects
//   a person's order    commands.ts       does the same
//   a moment later      reconciler.ts   plans the marked services, and queues writes
//   as fast as allowed  apply/write-queue.ts  apply/writer.ts writes; the view shows accepted writes at once

import type { Objective } from '../model/objective.ts';
import type { ImportSink } from '../model/records.ts';
import type { GuardLimits, Rule, Rules } from '../model/rules.ts';
import type { RegistryCondition, RegistryDriver } from '../registry/driver.ts';
import { sampleOf } from '../model/registry-sample.ts';
import { openHeldList } from '../store/held-list.ts';
import { ownOrders, type OrderStore } from '../store/overrides.ts';
import type { HeldList, Store } from '../store/ports.ts';
import type { Clock, Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { AbsenceWatch } from './plan/absence-watch.ts';
import { Canary } from './measure/canary.ts';
import { roomFor } from './peers/capacity.ts';
import { Contests } from './apply/tamper-detector.ts';
import { DecisionLog } from './history/decision-log.ts';
import type { SyncEngine } from './types.ts';
import { Events } from './events.ts';
import { ExportMirror } from './export/follower-log.ts';
import { Exporter } from './export/exporter.ts';
import { HeldRemovals } from './removal/held-removals.ts';
import { Known } from './plan/state.ts';
import { Leading } from './leadership.ts';
import { LeaseKeeper } from './apply/lease-keeper.ts';
import { Noticing } from './measure/detection-lag.ts';
import { Objectives } from './measure/objectives.ts';
import { OfferingLog } from './export/offers.ts';
import { createOrders } from './commands.ts';
import { OwnersWait } from './recovery-wait.ts';
import { PeerRegistry } from './peers/peer-registry.ts';
import { placeOf, type Place } from './rules/address-scope.ts';
import { Plans } from './plan/dirty-set.ts';
import { createQuestions, importReport, type QuestionedParts } from './views/queries.ts';
import { Reach } from './measure/reachability.ts';
import { ReadBack } from './measure/read-back.ts';
import { Reconciler } from './reconciler.ts';
import type { Knock } from './removal/refused-endpoints.ts';
import { recallRegistry, registryMemory } from './local/registry-memory.ts';
import { Shown } from './apply/write-verifier.ts';
import { isLeftToItsLease } from './plan/orphaned-copies.ts';
import { withheldRules } from './export/inferred-rules.ts';
import { WriteQueue } from './apply/write-queue.ts';
import { WriterEpoch, type SyncRole } from './local/writer-epoch.ts';
import { Writer } from './apply/writer.ts';

export interface SyncEngineOptions {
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
  readonly orders?: OrderStore;
  /** Checks whether anything listens at the endpoint of a copy. If missing, nothing is checked. */
  readonly knock?: Knock;
  /** Whether we may connect to a host that a cluster exports. Default: wherever rules/address-scope.ts allows it. */
  readonly mayTry?: (cluster: string, host: string) => boolean;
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
const witnessedKey = 'export/witnessed';

/** Creates the engine; nothing happens before `start`. */
export function createSyncEngine(options: SyncEngineOptions): ReplicaEngine {
  const {
    cluster,
    driver,
    store,
    clock,
    random,
    logger,
    knock,
    role,
    capacity = Infinity,
  } = options;
  const listeners = new Set<() => void>();
  const changed = (): void => {
    for (const listener of [...listeners]) listener();
  };

  // State
  const orderStore = options.orders ?? ownOrders(store);
  const peers: PeerRegistry = new PeerRegistry(store, orderStore, clock, {
    serviceChanged: (peer, service) => events.peerServiceChanged(peer, service),
    peerChanged: (peer) => events.peerChanged(peer),
    reportTo: (peer) => importReport(parts, peer),
    roomFor: (peer) => roomFor(peer, peers.all, log.size, capacity),
    isAnswering: () => known.isAnswering,
    canaryChanged: (peer, change) => void canary.follow(peer, change),
  });
  const known: Known = new Known({
    cluster,
    peers,
    driver,
    clock,
    rules: options.rules,
    limits: options.limits,
    outOfReach: (copy) => reach.provenOf(copy),
  });
  const plans = new Plans(known, clock, (copy) => reach.findingOf(copy) !== undefined);
  const decisions = new DecisionLog(store, clock);
  const held = new HeldRemovals(clock, decisions.add, known.view);
  const epoch = new WriterEpoch(store, role);

  // Export
  const log = new OfferingLog(cluster, store);
  const exporter = new Exporter(log, known.view, known.rules, role === undefined);
  const mirror = new ExportMirror(log, () => !known.leads, clock);

  // Written copies
  const copiesLost: Events['copiesLost'] = (refs) => events.copiesLost(refs);
  const leases = new LeaseKeeper({
    driver,
    clock,
    random,
    missing: copiesLost,
    isLeft: (ref) => isLeftToItsLease(known, ref),
  });
  const noticing = new Noticing(clock);
  const shown = new Shown({
    driver,
    clock,
    missing: copiesLost,
    answering: () => known.isAnswering,
    isAlone: () => queue.inFlight + queue.waiting <= 1,
    noticed: (lagMs) => noticing.add(lagMs),
    found: (copy, leftFrom) => events.copyFound(copy, leftFrom),
  });
  const contests = new Contests(clock, (id) => known.view.byId(id)?.service.name);
  const { canaryMs: quietMs = 0 } = options;
  const readBack = new ReadBack(driver, clock, quietMs);
  const canary = new Canary({ known, driver, clock, logger, log, readBack, epoch, quietMs });
  const objectives = new Objectives(options.objectives ?? {}, store, clock);
  const endpointPlace = (peer: string, endpoint: string): Place | undefined => {
    const place = placeOf(endpoint);
    const mayTry = place !== undefined && options.mayTry?.(peer, place.host) !== false;
    return mayTry ? place : undefined;
  };
  const reach: Reach = new Reach({
    clock,
    knock,
    placeOf: endpointPlace,
    clusters: () => known.view.clusters(),
    servicesOf: (name) => known.view.keysWithCopiesOf(name),
    planOf: (keyText) => plans.of(keyText)?.plan,
    isOurs: () => known.leads,
    changed: (keyText) => plans.touch(keyText),
  });

  // Planning and writing
  const queue = new WriteQueue({
    clock,
    random,
    writesPerCall: driver.writesPerCall,
    progressed: changed,
    failed(job, failure) {
      reconciler.failed(job, failure);
      logger.debug({ key: job.key, ...failure }, 'a write failed');
    },
  });
  const writer = new Writer({
    clock,
    driver,
    store,
    known,
    plans,
    held,
    epoch,
    decisions,
    leases,
    readBack,
    shown,
    contests,
  });
  const reconciler: Reconciler = new Reconciler({
    known,
    plans,
    held,
    queue,
    writer,
    decisions,
    clock,
    knock,
    changed,
    placeOf: endpointPlace,
  });
  const absenceWatch = new AbsenceWatch(known, plans, clock);
  const leading = new Leading({
    store,
    clock,
    random,
    logger,
    role,
    known,
    plans,
    log,
    exporter,
    mirror,
    queue,
    leases,
    changed,
  });

  const events: Events = new Events({
    known,
    plans,
    driver,
    clock,
    logger,
    log,
    exporter,
    epoch,
    queue,
    leases,
    shown,
    noticing,
    canary,
    contests,
    decisions,
    leading,
    reconciler,
    changed,
  });
  const { ordered, heldChanged, endPauses, ...orders } = createOrders({
    known,
    plans,
    held,
    queue,
    leases,
    exporter,
    decisions,
    canary,
    clock,
    changed,
  });
  const ownersWait = new OwnersWait({ known, driver, orderStore, decisions, clock });
  const parts: QuestionedParts = {
    known,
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
    contests,
    decisions,
    epoch,
    reach,
  };

  const noteWitnesses = registryMemory(driver, store);
  let witnessed: number | undefined;
  const noteRegistry = (): void => {
    if (!known.isAnswering) return;
    noteWitnesses();
    // The log of a follower may be ahead of its view.
    if (!known.leads || log.revision === witnessed || driver.witnesses?.() === undefined) return;
    witnessed = log.revision;
    store.putState(witnessedKey, String(witnessed));
  };
  let housekeeping: Timer | undefined;
  const keepHouse = (): void => {
    peers.keepHeard();
    endPauses();
    decisions.keep();
    const seen = objectives.observed(peers, readBack, known.isAnswering);
    objectives.look(known.leads ? seen : undefined);
    canary.look();
    noteRegistry();
    housekeeping = clock.after(housekeepingMs, keepHouse);
  };
  const stopListening: (() => void)[] = [];
  let sample = { changes: -1, text: '' };

  return {
    ...createQuestions(parts),
    ...orders,
    stopWaiting: (by) => ownersWait.stop(by),
    exportSource: log,
    exportMirror: mirror,
    withheldRules: () => withheldRules(known, log),
    get incidents() {
      return decisions.incidents;
    },
    get viewed() {
      return known.viewed;
    },
    get condition() {
      return known.condition;
    },
    get newestEpoch() {
      return known.view.newestEpoch;
    },
    get registrySample() {
      if (!known.viewed || !known.isAnswering) return '';
      const { nativeChanges: changes } = known.view;
      if (sample.changes !== changes) sample = { changes, text: sampleOf(known.view.natives()) };
      return sample.text;
    },

    async start() {
      const state = await store.loadState();
      await decisions.load(state);
      objectives.load(state);
      await log.load(state, random, role !== undefined);
      exporter.witnessedUpTo(Number(state.get(witnessedKey) ?? 0));
      const heldList = options.held ?? (await openHeldList(store));
      stopListening.push(held.use(heldList, heldChanged));
      peers.load(state);
      stopListening.push(orderStore.onChange(ordered));
      stopListening.push(orderStore.onChange((key, value) => ownersWait.ordered(key, value)));
      epoch.load(state);
      const mappings = await store.loadMappings();
      leading.remember(mappings);
      if (role !== undefined) stopListening.push(role.onChange(() => leading.apply()));
      absenceWatch.start();
      reach.start();
      keepHouse();
      const remembered = log.ghostKeys();
      driver.start(events, recallRegistry(state, remembered.length + mappings.length, remembered));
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
      shown.stop();
      reach.stop();
      noteRegistry();
      await driver.stop();
      peers.keepHeard();
      decisions.stop();
      objectives.keep();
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
