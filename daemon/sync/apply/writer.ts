// Carries out plans: each step becomes a job for the write queue, which works out the content when it runs. Accepted
// writes are entered into the view at once, without waiting for the driver to read them back.

import { addressed, because, type Reason } from '../../model/reason.ts';
import { instanceRecordKey } from '../../model/records.ts';
import { leaseSecondsOf } from '../../model/service.ts';
import { stampKeys } from '../../model/stamp.ts';
import type { WriteFailure, WriteResult } from '../../registry/driver.ts';
import type { MappingStore } from '../../store/ports.ts';
import type { Clock } from '../../support/clock.ts';
import type { Contests } from './tamper-detector.ts';
import { copyHash, copyIdOf } from '../rules/copy.ts';
import { isOfSnapshot, type Contribution, type DesiredInstance } from '../plan/desired.ts';
import type { RemovalGround } from '../plan/guard.ts';
import type { HeldRemovals } from '../removal/held-removals.ts';
import type { LeaseKeeper } from './lease-keeper.ts';
import type { LocalCopy, LocalService } from '../local/local-view.ts';
import type { LostCopy } from '../local/lost-copies.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import type { ReadBack } from '../measure/read-back.ts';
import { refOf, ServiceWriter, type ServiceWriterOptions } from './service-writer.ts';
import type { Shown } from './write-verifier.ts';
import { awaitsSuccessor } from '../plan/make-before-break.ts';
import { priorities } from './write-lanes.ts';
import type { WriteJob } from './write-queue.ts';
import type { WriterEpoch } from '../local/writer-epoch.ts';

export interface WriterOptions extends ServiceWriterOptions {
  readonly clock: Pick<Clock, 'monotonicMs' | 'nowMs'>;
  readonly store: MappingStore;
  readonly epoch: WriterEpoch;
  readonly held: HeldRemovals;
  // These follow what happens to written copies.
  readonly leases: LeaseKeeper;
  readonly readBack: ReadBack;
  readonly shown: Shown;
  readonly contests: Contests;
}

/**
 * How long the last copy of a service waits for its replacements. A higher value helps with a slow registry, but
 * keeps a dead copy longer if its replacement is refused.
 */
const bridgeMs = 2_000;
/** After this time, the service waits again: for other replacements. */
const bridgeAgainMs = 60_000;

/** The key of a copy in the write queue. */
export function copyJobKey(keyText: string, copyId: string): string {
  return `${keyText}/${copyId}`;
}
const restoring = 'restore';

/** Whether a pause prevents a write. Copies that the registry loses meanwhile still come back: they stay as they were. */
export function isStopped(
  { cluster, aim }: WriteJob,
  peers: Pick<PeerRegistry, 'isPaused'>,
): boolean {
  return aim !== restoring && peers.isPaused(cluster);
}

export class Writer {
  readonly services: ServiceWriter;
  readonly #options: WriterOptions;
  /** By service key: since when an unwanted copy has been waiting for its replacements. */
  readonly #bridging = new Map<string, number>();

  constructor(options: WriterOptions) {
    this.services = new ServiceWriter(options);
    this.#options = options;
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
      priority: priorities[!isNew ? 'update' : isOfSnapshot(wanted) ? 'fill' : 'add'],
      cluster: peer.cluster,
      aim: `put ${wanted.hash}`,
      work: 'put',
      run: async (signal) => {
        // A failure is reported by the service's own job.
        if (update !== undefined)
          await this.services.updateNow(update, signal).catch(() => undefined);
        return this.#put(wanted, isNew, signal);
      },
    };
  }

  remove(keyText: string, copy: LocalCopy, ground: RemovalGround): WriteJob {
    return {
      key: copyJobKey(keyText, copy.instance.instanceId),
      service: this.#options.known.view.byKey(keyText)?.service.name ?? '',
      instance: copy.instance.instanceId,
      priority: ground.kind === 'decision' ? priorities.drop : priorities.remove,
      cluster: copy.stamp.originCluster,
      aim: 'remove',
      work: 'remove',
      run: (signal) => this.#remove(copy, ground, signal),
    };
  }

  /** Registers a copy again, as the registry had it. */
  restore(lost: LostCopy, reason: Reason): WriteJob {
    const { copy, local } = lost;
    const { keyText, service, madeBy } = local;
    const { instanceId } = copy.instance;
    const cluster = copy.stamp.originCluster;
    return {
      key: copyJobKey(keyText, instanceId),
      service: service.name,
      instance: instanceId,
      priority: priorities.fill,
      cluster,
      aim: restoring,
      work: 'put',
      run: async (signal) => {
        const { driver, known, epoch, leases, shown, decisions, plans } = this.#options;
        if (!known.lost.of(keyText).includes(lost)) return undefined;
        const maker = { keyText, service, peer: { cluster: madeBy ?? cluster } };
        const ensured = await this.services.ensure(maker, signal);
        if (!ensured.ok) return ensured;
        const properties = { ...copy.instance.properties, [stampKeys.epoch]: String(epoch.value) };
        const instance = { ...copy.instance, serviceId: ensured.value, properties };
        const result = await driver.putInstance(service, instance, signal);
        if (!result.ok) {
          this.#noteFailure(result.failure, ensured.value, keyText);
          return result;
        }
        known.lost.delete(lost);
        known.view.putInstance(instance);
        const ref = { ...refOf({ ...service, serviceId: ensured.value }), instanceId };
        leases.keep(ref, leaseSecondsOf(instance), true);
        shown.written(ref);
        const names = { cluster, service: service.name, instance: instanceId };
        decisions.add({ action: 'created', ...names, reason });
        plans.touchLater(keyText);
        return result;
      },
    };
  }

  async #put(
    planned: DesiredInstance,
    isNew: boolean,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    const { driver, known, plans, epoch } = this.#options;
    const { contribution } = planned;
    const { peer, source, keyText } = contribution;
    // Write the present data of the peer, which may be newer than the plan.
    const current = source.instances.get(planned.source.instanceId);
    if (current === undefined || known.desired.contributionOf(source) !== contribution) {
      return undefined;
    }
    const ensured = await this.services.ensure(contribution, signal);
    if (!ensured.ok) return ensured;
    const serviceId = ensured.value;
    const copy = known.desired.build({ ...planned, source: current }, epoch.value, serviceId);
    // The planned hash is still right, unless the peer has changed the instance since.
    const hash = current === planned.source ? planned.hash : copyHash(copy);
    const { domain, project } = contribution.service;
    const ref = { domain, project, serviceId, instanceId: copy.instanceId };
    const isInherited = current.receivedAtMs > 0 && current.receivedAtMs < known.ledSinceMs;
    const isRepeat =
      current.wasWritten ||
      (isInherited && (await this.#options.readBack.isThere(peer.cluster, ref, hash, signal)));
    const result = await driver.putInstance(contribution.service, copy, signal);
    if (!result.ok) {
      this.#noteFailure(result.failure, serviceId, keyText);
      return result;
    }
    known.view.putInstance(copy, hash);
    const leaseSeconds = leaseSecondsOf(copy);
    this.#options.leases.keep(ref, leaseSeconds, true);
    this.#options.shown.written(ref);
    this.#options.contests.written(ref, hash);
    this.#options.store.putMapping({
      cluster: peer.cluster,
      domain: ref.domain,
      project: ref.project,
      originServiceId: source.serviceId,
      originInstanceId: current.instanceId,
      serviceId,
      instanceId: copy.instanceId,
      hash,
      leaseSeconds,
    });
    this.#options.decisions.add({
      action: isNew ? 'created' : 'updated',
      cluster: peer.cluster,
      service: contribution.service.name,
      instance: copy.instanceId,
      reason: addressed(because('written', { revision: current.revision }), copy.endpoints),
    });
    const dueMs = plans.of(keyText)?.since.get(planned.copyId);
    // The time that a change waited for the end of a pause is no delay.
    const pausedUntilMs = known.peers.pauses.endedMs(peer.cluster);
    if (!isRepeat) {
      this.#options.readBack.written(peer, current, ref, hash, { dueMs, pausedUntilMs });
    }
    current.wasWritten = true;
    plans.touchLater(keyText);
    return result;
  }

  #noteFailure({ code }: WriteFailure, serviceId: string, keyText: string): void {
    if (code !== 'service-gone') return;
    const { known, plans } = this.#options;
    for (const instanceId of known.view.byId(serviceId)?.copies.keys() ?? []) {
      known.lose({ serviceId, instanceId });
    }
    known.view.removeService(serviceId);
    plans.touchLater(keyText);
  }

  async #remove(
    copy: LocalCopy,
    ground: RemovalGround,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    const { driver, known, plans, held } = this.#options;
    const { view, peers } = known;
    const { stamp, instance } = copy;
    const local = view.byId(instance.serviceId);
    if (local?.copies.get(instance.instanceId) === undefined) return undefined;
    if (!known.mayRemove(ground)) return undefined;
    // Since the job was queued, the removal may have been held, or another replica may have led.
    const isGuarded = ground.kind === 'absence' || ground.kind === 'expired';
    if (isGuarded && !held.mayGo(instance.instanceId)) return undefined;
    const peer = peers.all.get(stamp.originCluster);
    const named = peer?.service(stamp.originService)?.instances.has(stamp.originInstance) === true;
    const proofOfOrigin = ground.kind === 'tombstone' || ground.kind === 'absence';
    if (named && proofOfOrigin) return undefined;
    // A rule, a person or the site's return may have taken the decision back. The next plan orders it again if not.
    if (!proofOfOrigin && plans.isTouched(local.keyText)) return undefined;
    const isOverdue = ground.kind === 'tombstone' && this.#isLongDead(local.keyText, copy);
    if (!isOverdue && this.#waitsForReplacement(local.keyText, instance.instanceId)) {
      plans.touchLater(local.keyText);
      return undefined;
    }
    const ref = { ...refOf(local.service), instanceId: instance.instanceId };
    const result = await driver.removeInstance(ref, stamp.originCluster, signal);
    if (!result.ok) return result;
    const isSpare = hasOther(local, copy);
    view.removeInstance(instance.serviceId, instance.instanceId);
    this.#options.leases.forget(ref);
    if (!isSpare) {
      this.#options.store.deleteMapping({
        cluster: stamp.originCluster,
        originServiceId: stamp.originService,
        originInstanceId: stamp.originInstance,
      });
    }
    const removal = {
      action: 'removed',
      cluster: stamp.originCluster,
      service: local.service.name,
      instance: instance.instanceId,
      reason: addressed(ground.reason, instance.endpoints),
    };
    this.#options.decisions.add(removal, !isSpare);
    peer?.removalDone(
      instanceRecordKey({ serviceId: stamp.originService, instanceId: stamp.originInstance }),
    );
    this.#options.shown.removed(ref, local.service);
    this.#options.contests.removed(ref);
    held.release(instance.instanceId);
    plans.touchLater(local.keyText);
    return result;
  }

  /**
   * Whether the replacements of a copy have had their time. Under overload they die as soon as they are written, and
   * waiting for each next one would stop all removals.
   */
  #isLongDead(keyText: string, { instance, stamp }: LocalCopy): boolean {
    const { known, plans, clock } = this.#options;
    const dueMs = plans.of(keyText)?.since.get(instance.instanceId) ?? Infinity;
    const resumedMs = Math.max(known.ledSinceMs, known.peers.pauses.endedMs(stamp.originCluster));
    return Math.min(clock.monotonicMs() - dueMs, clock.nowMs() - resumedMs) >= bridgeMs;
  }

  /** Whether a removal still has to wait until the replacements are there. */
  #waitsForReplacement(keyText: string, copyId: string): boolean {
    const { known, clock } = this.#options;
    if (!awaitsSuccessor(keyText, copyId, known.view, known.desired)) {
      this.#bridging.delete(keyText);
      return false;
    }
    const nowMs = clock.monotonicMs();
    const waitedMs = nowMs - (this.#bridging.get(keyText) ?? Number.NEGATIVE_INFINITY);
    if (waitedMs >= bridgeAgainMs) this.#bridging.set(keyText, nowMs);
    return waitedMs < bridgeMs || waitedMs >= bridgeAgainMs;
  }
}

/**
 * Whether the service has another copy of the same instance. A driver writes one for a moment where a copy cannot be
 * changed, and it may have been read meanwhile.
 */
function hasOther({ copies }: LocalService, { stamp, instance }: LocalCopy): boolean {
  const copyId = copyIdOf(stamp);
  return copyId !== instance.instanceId && copies.has(copyId);
}

/** Returns why a write failed, in the registry's own words. */
export function failureReason({ code, detail }: WriteFailure): Reason {
  return because(`failed-${code}`, { detail });
}
