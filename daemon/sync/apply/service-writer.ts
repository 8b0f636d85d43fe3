// Writes the services that copies live in, as jobs for the write queue, or at once for a copy that waits for them.

import { serviceCenterKind } from '../../model/frameworks.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { Service } from '../../model/service.ts';
import { stampService } from '../../model/stamp.ts';
import type { RegistryDriver, WriteResult } from '../../registry/driver.ts';
import type { DecisionLog } from '../history/decision-log.ts';
import { refOf, type LocalService } from '../local/local-view.ts';
import { completed } from '../plan/contracts.ts';
import type { Contribution } from '../plan/desired.ts';
import type { DirtySet } from '../plan/dirty-set.ts';
import type { SyncState } from '../plan/state.ts';
import { priorities } from './write-lanes.ts';
import type { WriteJob } from './write-job.ts';

export interface ServiceWriterOptions {
  readonly driver: RegistryDriver;
  readonly state: SyncState;
  readonly dirty: DirtySet;
  readonly decisions: DecisionLog;
}

/** What all writes to a service have in common. */
function serviceJob(keyText: string, { name }: Service) {
  return { key: keyText, service: name, instance: '', work: 'service' } as const;
}

/** What a service is made from. */
type ServiceTemplate = Pick<Contribution, 'keyText' | 'service'> & {
  readonly peer: Pick<Contribution['peer'], 'cluster'>;
};

export class ServiceWriter {
  readonly #options: ServiceWriterOptions;
  /** Calls that find or create a service, by its key. All its instances wait for the same one. */
  readonly #ensuring = new Map<string, Promise<WriteResult<string>>>();
  /** Calls that update the content of a service. */
  readonly #updating = new Map<Contribution, Promise<WriteResult<unknown> | undefined>>();
  /** The ids of services that the registry no longer has, and that stay in the view for their natives. */
  readonly #gone = new Set<string>();

  constructor(options: ServiceWriterOptions) {
    this.#options = options;
  }

  /** Creates a missing service. A job of its own lets services be created concurrently, ahead of their copies. */
  make(contribution: Contribution, isFromSnapshot: boolean): WriteJob {
    const { keyText, peer, service } = contribution;
    return {
      ...serviceJob(keyText, service),
      priority: isFromSnapshot ? priorities.prepare : priorities.make,
      cluster: peer.cluster,
      contentKey: 'make service',
      run: async (signal) => {
        const { view, desired } = this.#options.state;
        if (view.byKey(keyText) !== undefined) return undefined;
        if (!desired.isCurrent(contribution)) return undefined;
        return this.ensure(contribution, signal);
      },
    };
  }

  update(contribution: Contribution): WriteJob {
    const { keyText, peer, service } = contribution;
    return {
      ...serviceJob(keyText, service),
      // Consumers read the schemas only once, with the first instance.
      priority: priorities.make,
      cluster: peer.cluster,
      contentKey: 'update service',
      run: (signal) => this.updateNow(contribution, signal),
    };
  }

  release(local: LocalService): WriteJob {
    const { keyText } = local;
    const site = local.madeBy ?? '';
    return {
      ...serviceJob(keyText, local.service),
      priority: priorities.update,
      cluster: site,
      contentKey: 'release service',
      run: async (signal) => {
        const now = this.#options.state.view.byKey(keyText);
        if (now?.madeBy === undefined || now.natives.size === 0) return undefined;
        const result = await this.#options.driver.releaseService(refOf(now.service), signal);
        if (result.ok) this.#record('released', site, now.service, because('application-in-it'));
        return result;
      },
    };
  }

  remove(local: LocalService): WriteJob {
    const { keyText } = local;
    const site = local.madeBy ?? '';
    return {
      ...serviceJob(keyText, local.service),
      priority: priorities.service,
      cluster: site,
      contentKey: 'remove service',
      run: async (signal) => {
        const now = this.#options.state.view.byKey(keyText);
        if (now?.madeBy === undefined || now.natives.size + now.copies.size > 0) return undefined;
        if (!this.#options.state.mayRemove()) return undefined;
        const result = await this.#options.driver.removeService(refOf(now.service), signal);
        if (!result.ok) return result;
        this.#options.state.view.removeService(now.service.serviceId);
        this.#record('service-removed', site, now.service, because('service-empty'));
        this.#options.dirty.markWritten(keyText);
        return result;
      },
    };
  }

  /**
   * A write has found that the registry no longer has this service. What is native stays in the view until the driver proves
   * its removal, because it does not report one that comes back unchanged.
   */
  foundGone(serviceId: string): void {
    const { view } = this.#options.state;
    const local = view.byId(serviceId);
    const isNative = local !== undefined && (local.madeBy === undefined || local.natives.size > 0);
    if (isNative) this.#gone.add(serviceId);
    else view.removeService(serviceId);
  }

  /** Returns the local id of a service, with a single call that finds or creates it for all instances. */
  ensure(contribution: ServiceTemplate, signal: AbortSignal): Promise<WriteResult<string>> {
    const { keyText } = contribution;
    // This comes first, because a reading may show the service before its schemas are written.
    const begun = this.#ensuring.get(keyText);
    if (begun !== undefined) return begun;
    const serviceId = this.#options.state.view.byKey(keyText)?.service.serviceId;
    if (serviceId !== undefined && !this.#gone.has(serviceId)) {
      return Promise.resolve({ ok: true, value: serviceId });
    }
    const ensuring = this.#create(contribution, signal).finally(() =>
      this.#ensuring.delete(keyText),
    );
    this.#ensuring.set(keyText, ensuring);
    return ensuring;
  }

  /** Updates a service, with a single call for its own job and for the instances that wait for it. */
  updateNow(
    contribution: Contribution,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    let updating = this.#updating.get(contribution);
    if (updating === undefined) {
      updating = this.#writeService(contribution, signal).finally(() =>
        this.#updating.delete(contribution),
      );
      this.#updating.set(contribution, updating);
    }
    return updating;
  }

  async #writeService(
    { keyText, peer, service }: Contribution,
    signal: AbortSignal,
  ): Promise<WriteResult<unknown> | undefined> {
    const { state, driver, dirty } = this.#options;
    const local = state.view.byKey(keyText);
    if (local?.madeBy === undefined || local.natives.size > 0) return undefined;
    const result = await driver.updateService(service, peer.cluster, signal);
    if (!result.ok) return result;
    const { serviceId } = local.service;
    state.view.putService({ ...stamped(service, peer.cluster), serviceId });
    this.#record('service-updated', peer.cluster, service, because('differs'));
    dirty.markWritten(keyText);
    return result;
  }

  async #create(contribution: ServiceTemplate, signal: AbortSignal): Promise<WriteResult<string>> {
    const { driver, state } = this.#options;
    const { peer, keyText } = contribution;
    const others = driver.kind === serviceCenterKind ? state.desired.contributions(keyText) : [];
    const service = completed(contribution.service, others);
    const result = await driver.ensureService(service, peer.cluster, signal);
    if (!result.ok) return result;
    const { serviceId, created, ours } = result.value;
    const { view } = state;
    const goneId = view.byKey(keyText)?.service.serviceId ?? serviceId;
    // An application has registered it again, so the view has its content.
    const isBack = this.#gone.delete(goneId) && goneId === serviceId && !created;
    const content = ours ? stamped(service, peer.cluster) : service;
    // If it already existed, its instances follow with the next reading.
    if (!isBack) view.putService({ ...content, serviceId });
    if (created) {
      this.#record(
        'service-created',
        peer.cluster,
        service,
        because('first-instance', { cluster: peer.cluster }),
      );
    }
    return { ok: true, value: serviceId };
  }

  #record(action: string, site: string, service: Service, reason: Reason): void {
    this.#options.decisions.add({
      action,
      cluster: site,
      service: service.name,
      instance: '',
      reason,
    });
  }
}

function stamped(service: Service, site: string): Service {
  return { ...service, properties: stampService(service.properties, site) };
}
