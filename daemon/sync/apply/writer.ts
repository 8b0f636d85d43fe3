// Carries out plans: each step becomes a job for the write queue, which works out the content when it runs. Accepted
// writes are entered into the view at once, without waiting for the driver to read them back (write-verifier.ts).

import { Emitter } from '../../../proto/system/emitter.ts';
import type { Reason } from '../../model/reason.ts';
import { instanceRecordKey } from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import { stampKeys } from '../../model/stamp.ts';
import { hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import type { WriteFailure, WriteResult } from '../../registry/driver.ts';
import { failedRemoval } from '../../registry/write-failure.ts';
import type { Clock } from '../../support/clock.ts';
import { refOf, type LocalCopy, type LocalService } from '../local/local-view.ts';
import type { LostCopy } from '../local/lost-copies.ts';
import type { ReadBack } from '../measure/read-back.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { isInQuarantine } from '../plan/copy-policy.ts';
import { isFromSnapshot, type Contribution, type DesiredInstance } from '../plan/desired.ts';
import { isWithheld, type RemovalCause } from '../plan/guard.ts';
import { awaitsReplacement } from '../plan/make-before-break.ts';
import type { Plans } from '../plan/plans.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import type { Router } from '../routes/router.ts';
import { copyHash, copyIdOf, firstIdOf } from '../rules/copy.ts';
import { outOfServiceAt } from '../rules/copy-status.ts';
import { isRouted } from '../rules/routed-copy.ts';
import { isReplaced } from './replaced.ts';
import { ServiceWriter, type ServiceWriterOptions } from './service-writer.ts';
import type { WriteEvent } from './write-event.ts';
import { priorities } from './write-lanes.ts';
import type { WriteJob } from './write-job.ts';
import type { WriteVerifier } from './write-verifier.ts';

export interface WriterOptions extends ServiceWriterOptions {
  readonly clock: Pick<Clock, 'monotonicMs' | 'nowMs'>;
  readonly role: { readonly epoch: number };
  readonly held: HeldRemovals;
  readonly plans: Plans;
  readonly router: Pick<Router, 'isBroken' | 'isWorking'>;
  readonly readBack: Pick<ReadBack, 'isThere'>;
  readonly verifier: Pick<WriteVerifier, 'put' | 'remove'>;
}

/**
 * How long the last copy of a service waits for its replacements. A dead copy stays this long if its replacement is rejected.
 */
const replacementWaitMs = 2_000;
/** After this time, the service waits again: for other replacements. */
const replacementWaitResetMs = 60_000;

/** The key of a copy in the write queue. */
export function copyJobKey(keyText: string, copyId: string): string {
  return `${keyText}/${copyId}`;
}
const restoring = 'restore';
const markingRouted = 'mark routed';
const withholding = 'withhold';
const despitePause: readonly unknown[] = [restoring, markingRouted, withholding];

/**
 * Whether a pause prevents a write. Copies that the registry loses meanwhile still come back: they stay as they were.
 * The status of a routed copy still follows its route, and one that does not work is still kept from callers.
 */
export function isStopped(
  { cluster, contentKey }: WriteJob,
  peers: Pick<PeerRegistry, 'isPaused'>,
): boolean {
  return !despitePause.includes(contentKey) && peers.isPaused(cluster);
}

export class Writer {
  readonly services: ServiceWriter;
  readonly #events = new Emitter<[WriteEvent]>();
  /** Subscribes to accepted writes of copies. */
  readonly onWrite = this.#events.on;
  readonly #options: WriterOptions;
  /** By service key: since when an unwanted copy has been waiting for its replacements. */
  readonly #replacementWaits = new Map<string, number>();
  /** The ids of copies that were up until their policy marked them. A held copy has no record that would bring it back. */
  readonly #quarantined = new Set<string>();

  constructor(options: WriterOptions) {
    this.services = new ServiceWriter(options);
    this.#options = options;
    this.onWrite((event) => {
      const comesBack = event.type === 'removed' ? isWithheld(event.cause) : event.type !== 'put';
      if (!comesBack) this.#quarantined.delete(event.ref.instanceId);
    });
  }

  /**
   * Writes a copy, after updating its service if necessary, because consumers read the service only once, with its first
   * instance.
   */
  put(wanted: DesiredInstance, isNew: boolean, update?: Contribution): WriteJob {
    const { keyText, peer } = wanted.contribution;
    return {
      key: copyJobKey(keyText, wanted.copyId),
      service: wanted.contribution.service.name,
      instance: wanted.copyId,
      priority: priorities[!isNew ? 'update' : isFromSnapshot(wanted) ? 'fill' : 'add'],
      cluster: peer.cluster,
      contentKey: wanted.hash,
      work: 'put',
      run: async (signal) => {
        // A failure is reported by the service's own job.
        if (update !== undefined)
          await this.services.updateNow(update, signal).catch(() => undefined);
        return this.#put(wanted, isNew, signal);
      },
    };
  }

  remove(keyText: string, copy: LocalCopy, cause: RemovalCause): WriteJob {
    return {
      key: copyJobKey(keyText, copy.instance.instanceId),
      service: this.#options.state.view.byKey(keyText)?.service.name ?? '',
      instance: copy.instance.instanceId,
      priority: priorities[cause.kind === 'decision' && !isWithheld(cause) ? 'drop' : 'remove'],
      cluster: copy.stamp.originCluster,
      contentKey: isWithheld(cause) ? withholding : 'remove',
      work: 'remove',
      run: (signal) => this.#remove(keyText, copy, cause, signal),
    };
  }

  /** Registers a copy again, as the registry had it. */
  restore(lost: LostCopy, reason: Reason): WriteJob {
    const { copy, local } = lost;
    const { keyText, service, madeBy } = local;
    const { instanceId } = copy.instance;
    const site = copy.stamp.originCluster;
    return {
      key: copyJobKey(keyText, instanceId),
      service: service.name,
      instance: instanceId,
      priority: priorities.fill,
      cluster: site,
      contentKey: restoring,
      work: 'put',
      run: async (signal) => {
        const { verifier, state, role, dirty } = this.#options;
        if (state.lost.get(keyText, instanceId) !== lost) return undefined;
        const maker = { keyText, service, peer: { cluster: madeBy ?? site } };
        const ensured = await this.services.ensure(maker, signal);
        if (!ensured.ok) return ensured;
        const properties = { ...copy.instance.properties, [stampKeys.epoch]: String(role.epoch) };
        const status = this.statusFor(copy, service);
        const instance = { ...copy.instance, serviceId: ensured.value, status, properties };
        const result = await verifier.put(service, instance, signal);
        if (!result.ok) {
          this.#noteFailure(result.failure, ensured.value, keyText);
          return result;
        }
        state.lost.delete(lost);
        state.view.putInstance(instance);
        const ref = { ...refOf({ ...service, serviceId: ensured.value }), instanceId };
        const wasParked = lost.withheld !== undefined;
        this.#events.emit({ type: 'restored', ref, copy, service, reason, wasParked });
        dirty.markWritten(keyText);
        return result;
      },
    };
  }

  needsMark(copy: LocalCopy): boolean {
    const { service } = this.#options.state.view.byId(copy.instance.serviceId) ?? {};
    return service !== undefined && this.statusFor(copy, service) !== copy.instance.status;
  }

  /** A copy is taken out of service by a person, by its absence policy, or because its route is broken. */
  statusFor(copy: LocalCopy, service: Service): Instance['status'] {
    const { state, router, driver } = this.#options;
    const { instance, stamp } = copy;
    const peer = state.peers.originOf(stamp.originCluster);
    if (peer !== undefined && isRouted(instance)) {
      const isPaused = state.peers.isPaused(stamp.originCluster);
      const { status: out } = driver.normalise({
        ...instance,
        status: outOfServiceAt(driver.kind),
      });
      if (isPaused && instance.status === 'UP') return router.isBroken(copy, peer) ? out : 'UP';
      // No record is written during a pause or a hold, so a mark has to bring the copy back too.
      const isServed = peer.calls.servesKept(stamp.originService, stamp.originInstance) === true;
      const mayReturn =
        (isPaused || isServed) &&
        instance.status === out &&
        !peer.isQuarantined &&
        !isInQuarantine(state, copy, service);
      if (mayReturn && router.isWorking(copy, peer)) return 'UP';
      if (isPaused) return instance.status;
    }
    // Earlier versions have marked routed copies with this word at every registry.
    if (instance.status === 'OUTOFSERVICE' && isRouted(instance))
      return outOfServiceAt(driver.kind);
    const wasUp = instance.status === 'UP' || this.#quarantined.has(instance.instanceId);
    if (!wasUp || peer === undefined) return instance.status;
    const isOut =
      peer.isQuarantined || router.isBroken(copy, peer) || isInQuarantine(state, copy, service);
    // A registry may know no other status.
    if (isOut) return driver.normalise({ ...instance, status: outOfServiceAt(driver.kind) }).status;
    // Only a record shows whether a route works again.
    return peer.position === undefined || isRouted(instance) ? instance.status : 'UP';
  }

  /** Changes the status of a copy without the record of its instance, which is not kept across a restart. */
  mark(keyText: string, planned: LocalCopy): WriteJob {
    const { driver, verifier, state, role, dirty } = this.#options;
    const { instanceId, serviceId } = planned.instance;
    return {
      key: copyJobKey(keyText, instanceId),
      service: state.view.byId(serviceId)?.service.name ?? '',
      instance: instanceId,
      priority: priorities.update,
      cluster: planned.stamp.originCluster,
      contentKey: isRouted(planned.instance) ? markingRouted : 'mark',
      work: 'put',
      run: async (signal) => {
        const { service } = state.view.byId(serviceId) ?? {};
        const copy = state.view.copy(planned.instance);
        if (service === undefined || copy === undefined || !this.needsMark(copy)) return undefined;
        const properties = { ...copy.instance.properties, [stampKeys.epoch]: String(role.epoch) };
        const status = this.statusFor(copy, service) === 'UP' ? 'UP' : outOfServiceAt(driver.kind);
        if (isInQuarantine(state, copy, service)) this.#quarantined.add(instanceId);
        const instance = driver.normalise({ ...copy.instance, status, properties });
        const result = await verifier.put(service, instance, signal);
        if (!result.ok) {
          this.#noteFailure(result.failure, serviceId, keyText);
          return result;
        }
        state.view.putInstance(instance);
        dirty.markWritten(keyText);
        return result;
      },
    };
  }

  async #put(
    planned: DesiredInstance,
    isNew: boolean,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    const { verifier, state, dirty, role, readBack } = this.#options;
    const { contribution } = planned;
    const { peer, source, keyText } = contribution;
    // Write the present data of the peer, which may be newer than the plan.
    const current = source.instances.get(planned.source.instanceId);
    if (current === undefined || !state.desired.isCurrent(contribution)) {
      return undefined;
    }
    // It may need other ports now, which the next plan knows.
    if (planned.route !== undefined && current !== planned.source) return undefined;
    const ensured = await this.services.ensure(contribution, signal);
    if (!ensured.ok) return ensured;
    const serviceId = ensured.value;
    const copy = state.desired.build({ ...planned, source: current }, role.epoch, serviceId);
    // Another address may need another id, which the next plan knows.
    if (current !== planned.source && !hasSameEndpoints(copy, planned)) return undefined;
    // The planned hash is still right, unless the peer has changed the instance since.
    const hash = current === planned.source ? planned.hash : copyHash(copy);
    const { domain, project } = contribution.service;
    const ref = { domain, project, serviceId, instanceId: copy.instanceId };
    const isInherited = current.receivedAtMs > 0 && current.receivedAtMs < state.ledSince.dateMs;
    const isRepeat =
      current.wasWritten ||
      (isInherited && (await readBack.isThere(peer.cluster, ref, hash, signal)));
    const copies = state.view.byId(serviceId)?.copies;
    const before = state.view.addresses.present(firstIdOf(copy.instanceId), copies);
    const result = await verifier.put(contribution.service, copy, signal);
    if (!result.ok) {
      this.#noteFailure(result.failure, serviceId, keyText);
      return result;
    }
    state.view.putInstance(copy, hash);
    if (before?.instanceId === copy.instanceId) state.view.noteReplaced(before, copy);
    current.wasWritten = true;
    this.#events.emit({
      type: 'put',
      ref,
      copy,
      hash,
      planned,
      source: current,
      // A copy with a new id for its new address is the same copy for people.
      isNew: isNew && (before === undefined || before.instanceId === copy.instanceId),
      before,
      isRepeat,
    });
    dirty.markWritten(keyText);
    return result;
  }

  #noteFailure({ code }: WriteFailure, serviceId: string, keyText: string): void {
    if (code !== 'service-gone') return;
    const { state, dirty } = this.#options;
    for (const instanceId of state.view.byId(serviceId)?.copies.keys() ?? []) {
      state.lose({ serviceId, instanceId });
    }
    this.services.foundGone(serviceId);
    dirty.markWritten(keyText);
  }

  async #remove(
    keyText: string,
    copy: LocalCopy,
    cause: RemovalCause,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    const { verifier, state, dirty, held } = this.#options;
    const { view, peers } = state;
    const { stamp, instance } = copy;
    const local = view.byId(instance.serviceId);
    if (!state.mayRemove(cause)) return undefined;
    if (local?.copies.get(instance.instanceId) === undefined) {
      const parked = isWithheld(cause) ? undefined : state.lost.get(keyText, instance.instanceId);
      if (parked?.withheld === undefined) return undefined;
      state.lost.delete(parked);
      dirty.markWritten(keyText);
      return undefined;
    }
    // A successor of this process has written the copy, so it hears the site that is silent here.
    if (cause.kind === 'expired' && stamp.epoch > this.#options.role.epoch) return undefined;
    // Since the job was queued, the removal may have been held, or another replica may have led.
    const isGuarded = cause.kind === 'absence' || cause.kind === 'expired';
    if (isGuarded && !held.mayRemove(instance.instanceId)) return undefined;
    const peer = peers.originOf(stamp.originCluster);
    const named = peer?.service(stamp.originService)?.instances.has(stamp.originInstance) === true;
    const proofOfOrigin = cause.kind === 'tombstone' || cause.kind === 'absence';
    if (named && proofOfOrigin) return undefined;
    // A rule, a person or the site's return may have taken the decision back. The next plan queues it again if not.
    if (!proofOfOrigin && dirty.has(local.keyText)) return undefined;
    const isOverdue = cause.kind === 'tombstone' && this.#isLongDead(local.keyText, copy);
    // The better instance may have just stopped working too.
    const isEarly =
      isWithheld(cause) && state.alternatives.around(keyText).some((key) => dirty.has(key));
    if (isEarly || (!isOverdue && this.#waitsForReplacement(local.keyText, instance.instanceId))) {
      dirty.markWritten(local.keyText);
      return undefined;
    }
    const ref = { ...refOf(local.service), instanceId: instance.instanceId };
    const wasApproved = held.isApproved(instance.instanceId);
    const removal = { service: local.service, site: stamp.originCluster };
    const result = await verifier.remove(ref, removal, signal);
    if (!result.ok) return failedRemoval(result.failure);
    // Not earlier: a job may begin before the plan that made it is stored.
    const plan = this.#options.plans.of(local.keyText)?.plan;
    view.removeInstance(instance.serviceId, instance.instanceId);
    const successor = view.addresses.present(firstIdOf(instance.instanceId), local.copies);
    const wasDuplicate = successor !== undefined || hasDuplicate(local, copy, cause);
    this.#events.emit({
      type: 'removed',
      ref,
      copy,
      service: local.service,
      cause,
      wasApproved,
      wasDuplicate,
      wasReplaced: !wasApproved && isReplaced(copy, cause, plan),
    });
    if (!isWithheld(cause)) {
      peer?.removalDone(
        instanceRecordKey({ serviceId: stamp.originService, instanceId: stamp.originInstance }),
      );
      held.release(instance.instanceId);
    } else if (!named || peers.isPaused(stamp.originCluster)) {
      // A plan may have wanted it back while it was being removed.
      state.lost.park({ copy, local }, cause.reason);
    }
    // The registry may have refused to remove the service because of this copy.
    if (local.copies.size === 0) this.#options.plans.forgetRejection(local.keyText);
    dirty.markWritten(local.keyText);
    return result;
  }

  /**
   * Whether the replacements of a copy have had their time. Under overload they die as soon as they are written, and
   * waiting for each next one would stop all removals.
   */
  #isLongDead(keyText: string, { instance, stamp }: LocalCopy): boolean {
    const { state, plans, clock } = this.#options;
    const dueMs = plans.of(keyText)?.since.get(instance.instanceId) ?? Infinity;
    const resumedMs = Math.max(
      state.ledSince.dateMs,
      state.peers.pauses.endedMs(stamp.originCluster),
    );
    return Math.min(clock.monotonicMs() - dueMs, clock.nowMs() - resumedMs) >= replacementWaitMs;
  }

  /** Whether a removal still has to wait until the replacements are there. */
  #waitsForReplacement(keyText: string, copyId: string): boolean {
    const { state, clock } = this.#options;
    if (!awaitsReplacement(keyText, copyId, state.view, state.desired)) {
      this.#replacementWaits.delete(keyText);
      return false;
    }
    const nowMs = clock.monotonicMs();
    const waitedMs = nowMs - (this.#replacementWaits.get(keyText) ?? Number.NEGATIVE_INFINITY);
    if (waitedMs >= replacementWaitResetMs) this.#replacementWaits.set(keyText, nowMs);
    return waitedMs < replacementWaitMs || waitedMs >= replacementWaitResetMs;
  }
}

/**
 * Whether the service has another copy of the same instance. A driver writes one for a moment where a copy cannot be
 * changed, and it may have been read meanwhile.
 */
function hasDuplicate(
  { copies }: LocalService,
  { stamp, instance }: LocalCopy,
  { reason }: RemovalCause,
): boolean {
  const copyId = copyIdOf(instance, stamp);
  // The plan has seen the other copy, which the view lacks while the driver writes it again.
  return (
    copyId !== instance.instanceId && (copies.has(copyId) || reason.key === 'reason.place-now')
  );
}
