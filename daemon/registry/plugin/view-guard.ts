// Decides which removals an external driver may report. The driver must prove them. But if it omits instances after a
// restart, or reports that most of them left at once, it may be wrong. Such instances stay for a lease and are then
// read.

import { isCanary, isCanaryService } from '../../model/canary.ts';
import { leaseSecondsOf, type Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { heldTogether, type Held, type Hold } from '../informer/condition.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import { isMassLoss, lossWindow } from '../informer/loss-window.ts';
import { copyWaitMs } from '../informer/trust.ts';
import type { InstanceRef, RegistryChange, ServiceRef, UnknownReason } from '../driver.ts';

/** A registry removes an instance a little later than its lease ends. */
const leaseSlackMs = 2_000;
/** For a service whose instances are unknown. */
const serviceLeaseMs = 120_000;

type RemovedInstance = RegistryChange['removedInstances'][number];
type RemovedService = RegistryChange['removedServices'][number];

/** A removal that was reported together with too many others. */
interface Loss {
  readonly proof: RemovedInstance['proof'];
  /** How many instances there were. */
  readonly before: number;
}

interface Known {
  readonly ref: InstanceRef;
  readonly leaseMs: number;
  /** The disappearance of a copy is no loss, because it is written again. */
  readonly isCopy: boolean;
}

/** The situation in which a change arrives. */
export interface ChangeCircumstances {
  readonly nowMs: number;
  /** The change contains everything, because the driver has just started. */
  readonly whole: boolean;
  /** When the driver's condition became `unknown`. `undefined` while it is `answering`. */
  readonly unknownSinceMs: number | undefined;
}

export interface ViewGuard {
  /** Returns the part of a change to report, and holds the rest. Throws for an impossible change. */
  take(change: RegistryChange, around: ChangeCircumstances): RegistryChange;
  /** Held instances whose time is over. The caller reads each one, past all caches. */
  due(nowMs: number): readonly InstanceRef[];
  /** Call this for those that no longer exist. Returns the removals to report, including empty services. */
  confirmed(
    refs: readonly InstanceRef[],
    nowMs: number,
  ): Pick<RegistryChange, 'removedInstances' | 'removedServices'>;
  /** Call this for one that still exists. */
  refuted(ref: InstanceRef): void;
  held(): Held | undefined;
  /** Makes everything that is held due. */
  stopWaiting(nowMs: number): void;
  /** Number of services and instances. */
  readonly size: number;
}

export function createViewGuard(): ViewGuard {
  const services = new Map<string, ServiceRef>();
  const instances = new Map<string, Known>();
  const counts = new Map<string, number>();
  const heldInstances = new Map<string, Hold & { readonly loss?: Loss | undefined }>();
  const heldServices = new Map<string, Hold>();
  const losses = lossWindow();
  /** The ids of canaries and of their services. They pass unguarded. */
  const canaries = new Set<string>();

  const count = (serviceId: string, step: number): void => {
    const next = (counts.get(serviceId) ?? 0) + step;
    if (next === 0) counts.delete(serviceId);
    else counts.set(serviceId, next);
  };
  const put = (instance: Instance): void => {
    if (isCanary(instance)) {
      canaries.add(instanceKey(instance));
      return;
    }
    const service = services.get(instance.serviceId);
    if (service === undefined) {
      throw new Error(`instance ${instance.instanceId} belongs to a service that was not reported`);
    }
    const ref = { ...service, instanceId: instance.instanceId };
    const key = instanceKey(ref);
    if (!instances.has(key)) count(ref.serviceId, 1);
    const isCopy = readInstanceStamp(instance.properties) !== undefined;
    const leaseMs = Math.min(leaseSecondsOf(instance) * 1_000, isCopy ? copyWaitMs : Infinity);
    instances.set(key, { ref, leaseMs, isCopy });
    heldInstances.delete(key);
  };
  const drop = (key: string): void => {
    const known = instances.get(key);
    if (known === undefined) return;
    instances.delete(key);
    heldInstances.delete(key);
    count(known.ref.serviceId, -1);
  };
  const hold = (key: string, reason: UnknownReason, nowMs: number, loss?: Loss): void => {
    const leaseMs = instances.get(key)?.leaseMs ?? 0;
    if (!heldInstances.has(key)) {
      heldInstances.set(key, { reason, untilMs: nowMs + leaseMs + leaseSlackMs, loss });
    }
  };
  /** Removals that are believed now, because `left` instances are as many as there were before. */
  const madeUp = (left: number): RemovedInstance[] =>
    [...heldInstances].flatMap(([key, { loss }]) => {
      const ref = instances.get(key)?.ref;
      if (ref === undefined || loss === undefined || left < loss.before) return [];
      drop(key);
      return [{ ...ref, proof: loss.proof }];
    });
  /** Holds what the driver reported before its restart, and no longer does. */
  const holdUnnamed = (change: RegistryChange, nowMs: number): void => {
    const named = new Set(change.instances.map(instanceKey));
    for (const key of instances.keys()) if (!named.has(key)) hold(key, 'waiting-for-owners', nowMs);
    const namedServices = new Set(change.services.map(({ serviceId }) => serviceId));
    for (const serviceId of services.keys()) {
      if ([namedServices, heldServices, canaries].some((ids) => ids.has(serviceId))) continue;
      const untilMs = nowMs + serviceLeaseMs + leaseSlackMs;
      heldServices.set(serviceId, { reason: 'waiting-for-owners', untilMs });
    }
  };
  /** Services without instances, whose time is over. */
  const emptiedServices = (nowMs: number): RemovedService[] => {
    const gone: RemovedService[] = [];
    for (const [serviceId, { untilMs }] of heldServices) {
      const ref = services.get(serviceId);
      if (ref !== undefined && (counts.has(serviceId) || nowMs < untilMs)) continue;
      heldServices.delete(serviceId);
      services.delete(serviceId);
      if (ref !== undefined) gone.push({ ...ref, proof: 'absence' });
    }
    return gone;
  };

  const passes = (removed: RemovedInstance, around: ChangeCircumstances): boolean => {
    const { unknownSinceMs, nowMs } = around;
    const known = instances.get(instanceKey(removed));
    if (removed.proof === 'tombstone' || unknownSinceMs === undefined) return false;
    return known === undefined || nowMs - unknownSinceMs >= known.leaseMs - leaseSlackMs;
  };

  return {
    take(change, around) {
      const { nowMs } = around;
      const before = instances.size;
      for (const service of change.services) {
        const { domain, project, serviceId } = service;
        if (isCanaryService(service)) canaries.add(serviceId);
        else canaries.delete(serviceId);
        services.set(serviceId, { domain, project, serviceId });
        heldServices.delete(serviceId);
      }
      for (const instance of change.instances) put(instance);
      if (around.whole && before > 0) holdUnnamed(change, nowMs);

      const removals = change.removedInstances.filter((ref) => {
        const key = instanceKey(ref);
        return instances.has(key) && heldInstances.get(key)?.loss === undefined;
      });
      const isCopy = (ref: InstanceRef): boolean =>
        instances.get(instanceKey(ref))?.isCopy === true;
      const gone = removals.filter((ref) => !isCopy(ref)).length;
      const left = instances.size - heldInstances.size - removals.length;
      const most = gone > 0 ? losses.add(nowMs, gone, left) : left;
      const suspicious = isMassLoss(most, left);
      const restarted = madeUp(left);
      const told = removals.filter((removed) => {
        const key = instanceKey(removed);
        if (suspicious && !isCopy(removed) && !passes(removed, around)) {
          hold(key, 'suspicious-loss', nowMs, { proof: removed.proof, before: most });
          return false;
        }
        drop(key);
        return true;
      });
      const toldServices = change.removedServices.filter(({ serviceId }) => {
        if (!services.has(serviceId)) return false;
        if (counts.has(serviceId)) {
          heldServices.set(serviceId, { reason: 'suspicious-loss', untilMs: nowMs });
          return false;
        }
        services.delete(serviceId);
        heldServices.delete(serviceId);
        return true;
      });
      const ofCanaries = change.removedInstances.filter((ref) => canaries.delete(instanceKey(ref)));
      return {
        ...change,
        removedInstances: [...restarted, ...told, ...ofCanaries],
        removedServices: toldServices,
      };
    },

    due: (nowMs) =>
      [...heldInstances].flatMap(([key, { untilMs }]) => {
        const ref = instances.get(key)?.ref;
        return ref !== undefined && nowMs >= untilMs ? [ref] : [];
      }),

    confirmed(refs, nowMs) {
      const removedInstances: RemovedInstance[] = [];
      for (const ref of refs) {
        if (!heldInstances.has(instanceKey(ref))) continue;
        drop(instanceKey(ref));
        removedInstances.push({ ...ref, proof: 'absence' });
      }
      return { removedInstances, removedServices: emptiedServices(nowMs) };
    },

    refuted(ref) {
      heldInstances.delete(instanceKey(ref));
    },

    held: () => heldTogether([...heldInstances.values()], [...heldServices.values()]),

    stopWaiting(nowMs) {
      for (const held of [heldInstances, heldServices]) {
        for (const [key, each] of held) held.set(key, { ...each, untilMs: nowMs });
      }
    },

    get size() {
      return [...services.keys()].filter((id) => !canaries.has(id)).length + instances.size;
    },
  };
}
