// Everything that happens arrives here, whether in the local registry, at other sites or to our own writes. Each event
// updates the state (plan/state.ts) and marks the affected services as dirty. reconciler.ts then decides what to do.

import { leaseSecondsOf, type Instance, type Service, type ServiceKey } from '../model/service.ts';
import { stampKeys } from '../model/stamp.ts';
import type {
  InstanceRef,
  RegistryChange,
  RegistryCondition,
  RegistryDriver,
  RegistryObserver,
} from '../registry/driver.ts';
import { Moment, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { LeaseKeeper } from './apply/lease-keeper.ts';
import type { TamperDetector } from './apply/tamper-detector.ts';
import type { WriteQueue } from './apply/write-queue.ts';
import type { WriteVerifier } from './apply/write-verifier.ts';
import { copyJobKey } from './apply/writer.ts';
import type { CallGrants } from './export/call-grants.ts';
import type { Exporter } from './export/exporter.ts';
import type { OfferingLog } from './export/offers.ts';
import type { DecisionLog } from './history/decision-log.ts';
import { mayHaveEndedLeases, mayHaveLost, mayHaveLostData } from './local/condition.ts';
import type { ContinuityMarkers } from './local/continuity-markers.ts';
import { refOf } from './local/local-view.ts';
import type { Canary } from './measure/canary.ts';
import type { ConsumerViews } from './measure/consumer-views.ts';
import type { DetectionLag } from './measure/detection-lag.ts';
import type { MoveMemory } from './move-memory.ts';
import type { PeerService } from './peers/peer-records.ts';
import type { PeerState } from './peers/peer-state.ts';
import { reportImports } from './peers/reported-imports.ts';
import type { DirtySet } from './plan/dirty-set.ts';
import type { Plans } from './plan/plans.ts';
import type { SyncState } from './plan/state.ts';
import type { Reconciler } from './reconciler.ts';
import type { Role } from './role.ts';

interface EventDependencies {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly dirty: DirtySet;
  readonly driver: RegistryDriver;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly log: OfferingLog;
  readonly exporter: Exporter;
  readonly markers: ContinuityMarkers;
  readonly grants: CallGrants | undefined;
  readonly moveMemory: MoveMemory;
  readonly role: Role;
  readonly queue: WriteQueue;
  readonly leases: LeaseKeeper;
  readonly verifier: WriteVerifier;
  readonly detectionLag: DetectionLag;
  readonly canary: Canary;
  readonly consumerViews: ConsumerViews;
  readonly noteUnexported: () => void;
  readonly tamperDetector: TamperDetector;
  readonly decisions: DecisionLog;
  readonly reconciler: Reconciler;
  readonly changed: () => void;
}

export class Events implements RegistryObserver {
  readonly #deps: EventDependencies;

  constructor(deps: EventDependencies) {
    this.#deps = deps;
    // Copies at other sites depend on the kind, and those sites may connect before the first read.
    const { kind, ignoresCase = false } = deps.driver;
    deps.log.updateHealth({ registryNames: { kind, ignoresCase } });
    deps.exporter.onCondition((condition) => this.#conditionChanged(condition));
  }

  /** The content of the registry has changed. */
  changed(incoming: RegistryChange): void {
    const { state, dirty, leases, verifier, tamperDetector, exporter, canary } = this.#deps;
    const change = state.view.complete(canary.sift(incoming));
    const removed = change.removedInstances;
    for (const ref of removed) {
      leases.forget(ref);
      this.#freeId(ref);
    }
    for (const instance of change.instances) {
      if (instance.properties[stampKeys.originCluster] !== undefined) this.#freeId(instance);
    }
    verifier.onReading(change);
    const affected = state.view.apply(change, (copy) => tamperDetector.lost(copy));
    // Without applications here, the only sign of lost data is that everything is gone.
    const isWiped = change.removedServices.length > 0 && state.view.isEmpty;
    if (isWiped || state.condition.state !== 'answering') tamperDetector.reset();
    for (const instance of change.instances) this.#keepLease(instance);
    this.#deps.moveMemory.noteNatives(affected);
    this.#deps.grants?.viewChanged(change);
    this.#deps.log.followClock();
    exporter.changed(this.#dated(change));
    if (!state.viewed) this.#firstView();
    for (const keyText of affected) {
      dirty.mark(keyText);
      if (!state.rules.hasFallbacks) continue;
      // Copies of another version may be its fallback.
      for (const version of state.desired.versionsOf(keyText)) dirty.mark(version);
    }
    this.#deps.changed();
  }

  condition(condition: RegistryCondition): void {
    this.#deps.exporter.condition(condition, this.#deps.clock.nowMs());
  }

  /** The registry answers again, stopped answering, or is unknown for another reason now. */
  #conditionChanged(condition: RegistryCondition): void {
    const { state, dirty, logger, decisions, markers, leases, queue } = this.#deps;
    const before = state.condition;
    state.setCondition(condition);
    if (before.state !== condition.state) {
      // The driver has already logged this in words, as a warning if it is one. This line is for scripts.
      logger.info({ condition }, 'the condition of the registry changed');
    }
    if (this.#deps.exporter.awaitsEarlierExport && !mayHaveLostData(before)) {
      logger.warn(
        { condition },
        'the registry may have lost instances since the last run: their removal waits until their applications had time to register again, or until `syncer stop-waiting`',
      );
    }
    decisions.registry(condition);
    this.#deps.noteUnexported();
    this.#deps.log.updateHealth({ registryVersion: this.#deps.driver.facts().version });
    if (before.state !== condition.state) this.#deps.tamperDetector.reset();
    if (mayHaveEndedLeases(condition)) markers.revoke();
    if (mayHaveLost(before, condition)) leases.renewSoon();
    if (state.moves.hasLostNatives) dirty.markAll();
    if (before.state === 'unknown' && condition.state === 'answering') {
      queue.retryNow();
      dirty.markAll();
    } else if (state.driver.builtIn?.replication !== undefined) dirty.markYielding();
    this.#deps.changed();
  }

  consumerViewChanged(key: ServiceKey): void {
    this.#deps.consumerViews.forget(key);
  }

  /** Only the leader writes to the registry, and only once it has read the registry. */
  roleChanged(): void {
    const { role, state, dirty, queue, leases, clock } = this.#deps;
    this.#deps.decisions.setFollowing(role.name === 'follower');
    const leads = state.viewed && role.name === 'leader';
    if (leads !== state.leads) {
      state.leads = leads;
      state.ledSince = new Moment(clock);
      role.leadChanged(leads);
    }
    queue.setOpen(leads);
    leases.setRunning(leads);
    if (leads) dirty.markAll();
    this.#deps.changed();
  }

  /** The registry has lost copies that the view still shows. */
  copiesLost(refs: readonly InstanceRef[]): void {
    const { state, dirty, tamperDetector, driver, verifier } = this.#deps;
    for (const ref of refs) {
      const copy = state.view.copy(ref);
      const local = state.view.byId(ref.serviceId);
      if (copy !== undefined && local !== undefined) {
        tamperDetector.lost(copy);
        verifier.onLost(ref, local.service);
      }
      const keyText = state.lose(ref);
      if (keyText !== undefined) dirty.mark(keyText);
    }
    driver.wake();
  }

  /** A copy was read by itself. If it is not what we want there, it is written or removed again. */
  copyFound(instance: Instance, leftFrom: Service | undefined): void {
    const isKnown = this.#deps.state.view.byId(instance.serviceId) !== undefined;
    // A service may have left the view with its last copy.
    const services = isKnown || leftFrom === undefined ? [] : [leftFrom];
    if (!isKnown && services.length === 0) return;
    this.changed({
      services,
      instances: [instance],
      removedInstances: [],
      removedServices: [],
      seenAtMs: this.#deps.clock.nowMs(),
    });
  }

  /** A peer's export of this service has changed. */
  peerServiceChanged(peer: PeerState, service: PeerService): void {
    const { state, dirty } = this.#deps;
    for (const keyText of state.desired.refresh(peer, service)) dirty.mark(keyText);
    this.#deps.moveMemory.notePeer(peer, service);
    if (service.record !== undefined) return;
    // Under earlier rules, copies may have gone to other services.
    dirty.markCopiesOf(peer.cluster);
  }

  /** A peer's stream, its health, or the completeness of its export has changed. */
  peerChanged(peer: PeerState): void {
    const { state, dirty, decisions, log } = this.#deps;
    if (peer.streamState === 'connected') state.peers.setQuarantined(peer.cluster, false);
    decisions.peer(peer);
    log.updateHealth({ links: reportImports(state.peers.all) });
    if (state.moves.refresh()) dirty.markAll();
    if (state.moves.active.some(({ from }) => from === peer.cluster))
      this.#deps.moveMemory.refresh();
    dirty.markPeer(peer.cluster);
    this.#deps.changed();
  }

  /** Adds the estimated time of a change if the driver does not report it, and no reading was missed before. */
  #dated(change: RegistryChange): RegistryChange {
    const { state, detectionLag } = this.#deps;
    if (change.since !== undefined || !state.viewed || !state.isAnswering) return change;
    const since = detectionLag.since(change.seenAtMs);
    return { ...change, since: () => since };
  }

  /** The registry was read for the first time: planning and writing can begin. */
  #firstView(): void {
    const { state, driver, reconciler } = this.#deps;
    state.viewed = true;
    this.#deps.moveMemory.refresh();
    // There may be copies of peers that have not connected yet: their absence policies start counting.
    const parked = Array.from(state.lost.all(), ({ copy }) => copy.stamp.originCluster);
    for (const site of new Set([...state.view.clusters(), ...parked])) {
      if (site !== state.cluster) state.peers.get(site);
    }
    driver.awaited?.(state.peers.all.size > 0);
    driver.builtIn?.toolCopies.onChange((places) => {
      this.#deps.dirty.markPlaces(places);
      this.#deps.changed();
    });
    reconciler.start();
    this.roleChanged();
  }

  /** A copy that was rejected because an application had its id may be written as soon as that has left. */
  #freeId({ serviceId, instanceId }: Pick<InstanceRef, 'serviceId' | 'instanceId'>): void {
    const { state, plans } = this.#deps;
    const local = state.view.byId(serviceId);
    if (local?.natives.has(instanceId) !== true) return;
    plans.forgetRejection(copyJobKey(local.keyText, instanceId));
  }

  #keepLease({ serviceId, instanceId }: Instance): void {
    const { state, leases } = this.#deps;
    const local = state.view.byId(serviceId);
    const copy = local?.copies.get(instanceId);
    if (local === undefined) return;
    if (copy === undefined) {
      // An application may have taken the id of a copy. Renewals would keep it registered after its death.
      leases.forget({ ...refOf(local.service), instanceId });
      return;
    }
    if (copy.stamp.originCluster === state.cluster) return;
    leases.keep({ ...refOf(local.service), instanceId }, leaseSecondsOf(copy.instance), false);
  }
}
