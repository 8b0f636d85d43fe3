// Measures the delay from a site where nothing else changes. The syncer there updates a service of its own, the canary,
// in its registry; the change travels like any other and is read back here. The canary has no endpoints, so no
// application can call it, and `sift` removes it from everything that is counted, shown and exported.

import { canaryKey, isCanary, isCanaryService } from '../../model/canary.ts';
import type { CanaryChange } from '../../model/records.ts';
import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { readInstanceStamp, stampInstance, stampKeys } from '../../model/stamp.ts';
import { instanceKey } from '../../registry/codec/instance-fields.ts';
import type { InstanceRef, RegistryChange, RegistryDriver } from '../../registry/driver.ts';
import { ClockWatch, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { ExportLog } from '../export/export-log.ts';
import { refOf } from '../local/local-view.ts';
import type { PeerState } from '../peers/peer-state.ts';
import type { SyncState } from '../plan/state.ts';
import { copyHash, copyInstanceId, leaseCheck } from '../rules/copy.ts';
import { outOfServiceAt } from '../rules/copy-status.ts';
import type { ReadBack } from './read-back.ts';

const canaryName = canaryKey.name;
/** As long as the lease of ordinary copies, so that a killed syncer leaves the canary no longer than those. */
const leaseSeconds = 86_400;
/** A registry that has not shown a canary after this time has lost it. */
const visibleWithinMs = 60_000;
/** The other site counts from the arrival of our last change, so we may change the canary a little early. */
const earlyShare = 0.9;
/** How long a stop waits for the registry. */
const stopTimeoutMs = 2_000;

interface CanaryDependencies {
  readonly state: SyncState;
  readonly driver: RegistryDriver;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A site is quiet if nothing from it was measured for this long; 0 turns the canary off. */
  readonly quietMs: number;
  readonly log: ExportLog;
  readonly readBack: ReadBack;
  readonly leases: { keepCanary(ref: InstanceRef): void; forget(ref: InstanceRef): void };
  readonly role: { readonly epoch: number };
}

/** A canary that the registry has shown. */
interface PresentCanary {
  readonly ref: InstanceRef;
  readonly origin: string;
  /** The site whose syncer wrote it. */
  readonly writer: string;
}

interface Awaited {
  readonly text: string;
  readonly sentMs: number;
  /** A change during which the clock was set has no date. */
  readonly clockWatch: ClockWatch;
  takenMs?: number;
}

export class Canary {
  readonly #deps: CanaryDependencies;
  readonly #present = new Map<string, PresentCanary>();
  readonly #services = new Map<string, Service>();
  /** By site: since when its changes could be measured. */
  readonly #openMs = new Map<string, number>();
  readonly #abort = new AbortController();
  #serviceId: string | undefined;
  #changedMs = -Infinity;
  #registeredMs = -Infinity;
  #shownUntilMs = -Infinity;
  /** The last change of our own canary, until a reading shows it. */
  #awaited: Awaited | undefined;
  #isBusy = false;

  constructor(deps: CanaryDependencies) {
    this.#deps = deps;
  }

  /** Removes all canaries from a reading of the registry. */
  sift(change: RegistryChange): RegistryChange {
    const isPlain =
      this.#services.size === 0 &&
      this.#present.size === 0 &&
      !change.services.some(isCanaryService) &&
      !change.instances.some(isCanary);
    if (isPlain) return change;
    const services: Service[] = [];
    for (const service of change.services) {
      if (isCanaryService(service)) this.#services.set(service.serviceId, service);
      else {
        this.#services.delete(service.serviceId);
        services.push(service);
      }
    }
    const instances = change.instances.filter((instance) => {
      if (isCanary(instance)) return !this.#seen(instance);
      // An application has registered under our name: the service now belongs to it.
      const taken = this.#services.get(instance.serviceId);
      if (taken !== undefined) services.push(taken);
      this.#services.delete(instance.serviceId);
      return true;
    });
    return {
      ...change,
      services,
      instances,
      removedInstances: change.removedInstances.filter((ref) => !this.#forgetCanary(ref)),
      removedServices: change.removedServices.filter(({ serviceId }) => !this.#forget(serviceId)),
    };
  }

  /** Changes our canary if another site asked for it, and asks quiet sites to change theirs. */
  tick(): void {
    const { state, clock, quietMs } = this.#deps;
    if (!this.#mayWrite) return;
    this.#requestChanges();
    const { cluster, peers } = state;
    const isAsked = [...peers.all.values()].some(
      ({ streamState, health }) =>
        streamState === 'connected' && health.unmeasured?.includes(cluster) === true,
    );
    const restMs = this.#changedMs + quietMs * earlyShare - clock.monotonicMs();
    void this.#exclusively(async () => {
      await this.#removeCanaries(({ origin }) => !this.#isWanted(origin));
      if (isAsked && restMs <= 0 && this.#isWanted(cluster)) await this.#change();
    });
  }

  /** Copies a change of another site's canary, like any other change. */
  async follow(peer: PeerState, change: CanaryChange): Promise<void> {
    const { cluster } = peer;
    const { state, readBack, clock } = this.#deps;
    if (!this.#mayWrite || !this.#isWanted(cluster) || state.peers.isPaused(cluster)) return;
    const receivedAtMs = clock.nowMs();
    const written = await this.#put(cluster, String(change.originTimeMs));
    if (written === undefined) return;
    readBack.written(peer, { ...change, receivedAtMs }, written.ref, written.hash);
  }

  /**
   * Puts our canary into the registry, so that another site can see whether it reads the same one. Returns whether a
   * reading has shown it yet, or `undefined` if this syncer cannot write.
   */
  async show(): Promise<boolean | undefined> {
    const { state, clock } = this.#deps;
    if (!this.#mayWrite) return undefined;
    this.#shownUntilMs = clock.monotonicMs() + visibleWithinMs;
    if (this.#isThere) return true;
    return (await this.#put(state.cluster, 'new')) === undefined ? undefined : false;
  }

  /** Removes the canaries that this site wrote: a syncer that stops for good must leave none behind. */
  async stop(): Promise<void> {
    if (this.#mayWrite && this.#services.size > 0) {
      const timer = this.#deps.clock.after(stopTimeoutMs, () => this.#end());
      await this.#removeCanaries(() => true);
      timer.cancel();
    }
    this.#end();
  }

  /** Forgets a service that left the registry; returns whether it was a canary's. */
  #forget(serviceId: string): boolean {
    if (serviceId === this.#serviceId) this.#serviceId = undefined;
    for (const { ref } of this.#present.values()) {
      if (ref.serviceId === serviceId) this.#forgetCanary(ref);
    }
    return this.#services.delete(serviceId);
  }

  /** Returns whether `ref` was a canary. */
  #forgetCanary(ref: InstanceRef): boolean {
    const wasPresent = this.#present.delete(instanceKey(ref));
    if (wasPresent) this.#deps.leases.forget(ref);
    return wasPresent;
  }

  #end(): void {
    this.#abort.abort(new Error('the syncer stops'));
  }

  /** Names the quiet sites in our heartbeats, so that they change their canaries. */
  #requestChanges(): void {
    const { state, readBack, clock, quietMs, log } = this.#deps;
    const { peers } = state;
    const nowMs = clock.monotonicMs();
    const unmeasured: string[] = [];
    for (const { cluster, streamState, health, clockOffsetMs } of peers.all.values()) {
      const isOpen =
        this.#isWanted(cluster) &&
        ![streamState === 'connected', health.state === 'healthy'].includes(false) &&
        clockOffsetMs !== undefined &&
        !peers.isPaused(cluster);
      const openMs = isOpen ? (this.#openMs.get(cluster) ?? nowMs) : undefined;
      if (openMs === undefined) this.#openMs.delete(cluster);
      else {
        this.#openMs.set(cluster, openMs);
        const quietSinceMs = Math.max(openMs, readBack.meter(cluster).lastMs ?? openMs);
        if (nowMs - quietSinceMs >= quietMs) unmeasured.push(cluster);
      }
    }
    log.updateHealth({ unmeasured });
  }

  get #mayWrite(): boolean {
    const { state } = this.#deps;
    return state.leads && state.isAnswering;
  }

  get #isThere(): boolean {
    const { cluster } = this.#deps.state;
    return [...this.#present.values()].some(
      ({ origin, writer }) => origin === cluster && writer === cluster,
    );
  }

  #isWanted(origin: string): boolean {
    const { cluster, peers } = this.#deps.state;
    const { quietMs, clock } = this.#deps;
    if (origin === cluster && clock.monotonicMs() < this.#shownUntilMs) return true;
    if (quietMs === 0 || peers.withdrawn) return false;
    if (origin === cluster) return peers.all.size > 0;
    const peer = peers.all.get(origin);
    return peer !== undefined && !peer.isClosed && peer.streamState !== 'left';
  }

  /** Changes our canary. The first registration is not measured, because it may take longer than a change. */
  async #change(): Promise<void> {
    const { state, clock } = this.#deps;
    const { cluster } = state;
    const nowMs = clock.monotonicMs();
    if (!this.#isThere) {
      if (nowMs - this.#registeredMs < visibleWithinMs) return;
      this.#registeredMs = nowMs;
      await this.#put(cluster, 'new');
      return;
    }
    this.#changedMs = nowMs;
    const sentMs = clock.nowMs();
    const awaited: Awaited = { text: String(sentMs), sentMs, clockWatch: new ClockWatch(clock) };
    this.#awaited = awaited;
    if ((await this.#put(cluster, awaited.text)) !== undefined) awaited.takenMs = clock.nowMs();
  }

  /** Notes a canary in a reading; returns false if `instance` is none. */
  #seen(instance: Instance): boolean {
    const stamp = readInstanceStamp(instance.properties);
    if (stamp === undefined) return false;
    const { state, clock, log } = this.#deps;
    const { originCluster: origin, originInstance: writer } = stamp;
    const { serviceId, instanceId } = instance;
    const service = this.#services.get(serviceId);
    const ref = { ...this.#tenantOf(service), serviceId, instanceId };
    this.#present.set(instanceKey(instance), { ref, origin, writer });
    if (writer === state.cluster) this.#deps.leases.keepCanary(ref);
    const awaited = this.#awaited;
    const isAwaited = awaited?.text === instance.properties[stampKeys.canary];
    if (origin !== state.cluster || awaited === undefined || !isAwaited) return true;
    this.#awaited = undefined;
    const takenMs = awaited.takenMs ?? clock.nowMs();
    if (awaited.clockWatch.isSet) return true;
    const spreadMs = (takenMs - awaited.sentMs) / 2;
    log.updateHealth({ canary: { originTimeMs: awaited.sentMs + spreadMs, spreadMs } });
    log.notify();
    return true;
  }

  /** Writes the canary of `origin`; returns `undefined` if the registry refused it. */
  async #put(
    origin: string,
    text: string,
  ): Promise<{ readonly ref: InstanceRef; readonly hash: number } | undefined> {
    const { driver, state, role, logger } = this.#deps;
    const { cluster } = state;
    const { signal } = this.#abort;
    const service = { ...canaryService, ...this.#tenantOf(undefined) };
    try {
      if (this.#serviceId === undefined) {
        const ensured = await driver.ensureService(service, cluster, signal);
        if (!ensured.ok) {
          logger.debug({ ...ensured.failure }, 'the service of the canary could not be registered');
          return undefined;
        }
        this.#serviceId = ensured.value.serviceId;
      }
      const serviceId = this.#serviceId;
      const status = outOfServiceAt(driver.kind);
      const copy = buildCanary({
        status,
        origin,
        writer: cluster,
        epoch: role.epoch,
        text,
        serviceId,
      });
      const written = await driver.putInstance(service, copy, signal);
      if (written.ok) {
        const ref = { ...refOf({ ...service, serviceId }), instanceId: copy.instanceId };
        return { ref, hash: copyHash(driver.normalise(copy)) };
      }
      this.#serviceId = undefined;
      logger.debug({ ...written.failure }, 'the canary could not be registered');
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    return undefined;
  }

  /**
   * Removes the canaries that this site wrote and `isOver` selects. After the last one, it removes their service,
   * too.
   */
  async #removeCanaries(isOver: (of: Pick<PresentCanary, 'origin'>) => boolean): Promise<void> {
    const { driver, state } = this.#deps;
    const { cluster } = state;
    const own = { origin: cluster };
    const { signal } = this.#abort;
    const over = [...this.#present.values()].filter(
      (canary) => canary.writer === cluster && isOver(canary),
    );
    try {
      for (const { ref, origin } of over) {
        const removed = await driver.removeInstance(ref, origin, signal);
        if (removed.ok) this.#forgetCanary(ref);
      }
      if (this.#present.size > 0 || this.#services.size === 0 || !isOver(own)) return;
      for (const service of this.#services.values()) {
        await driver.removeService(refOf(service), signal);
      }
      this.#serviceId = undefined;
    } catch (error) {
      if (!signal.aborted) throw error;
    }
  }

  /** Returns the domain and project in which this registry keeps its services. */
  #tenantOf(service: Service | undefined): Pick<ServiceKey, 'domain' | 'project'> {
    const [first] = service === undefined ? this.#deps.state.view.services() : [{ service }];
    const { domain = 'default', project = 'default' } = first?.service ?? {};
    return { domain, project };
  }

  async #exclusively(work: () => Promise<void>): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      await work();
    } finally {
      this.#isBusy = false;
    }
  }
}

export const canaryService: Service = {
  domain: 'default',
  project: 'default',
  ...canaryKey,
  serviceId: '',
  alias: '',
  level: 'BACK',
  status: 'UP',
  description: 'ServiceCenter Syncer measures by it how fast changes get to other sites.',
  registerBy: '',
  framework: undefined,
  properties: {},
  tags: {},
  schemas: [],
  paths: [],
};

/** Returns an instance that nobody can call, hidden from consumers by its status. */
export function buildCanary(of: {
  readonly origin: string;
  readonly writer: string;
  readonly epoch: number;
  readonly text: string;
  readonly serviceId: string;
  readonly status: Instance['status'];
}): Instance {
  const { origin, writer, epoch, text, serviceId, status } = of;
  const identity = { cluster: origin, serviceId: canaryName, instanceId: writer };
  const stamp = { originCluster: origin, originService: canaryName, originInstance: writer, epoch };
  return {
    serviceId,
    instanceId: copyInstanceId(identity),
    endpoints: [],
    hostName: canaryName,
    status,
    properties: stampInstance({ [stampKeys.canary]: text }, stamp, undefined),
    healthCheck: leaseCheck(leaseSeconds),
    dataCenterInfo: undefined,
    version: canaryService.version,
  };
}
