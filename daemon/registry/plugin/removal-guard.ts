// Decides which removals an external driver may report. The driver must prove them. But if it omits instances after a
// restart, or reports that most of them left at once, it may be wrong. The informer's rules (absences.ts) then hold
// them for a lease, and the caller looks them up.

import { isCanary, isCanaryService } from '../../model/canary.ts';
import type { RemovalProof } from '../../model/records.ts';
import { leaseSecondsOf, type Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { InstanceRef, RegistryChange, ServiceRef } from '../driver.ts';
import { Absences, type Counts, type MissingEntry } from '../informer/absences.ts';
import { summariseHolds, type Held, type Hold } from '../informer/condition.ts';
import { serviceLeaseMs } from '../informer/services.ts';
import { copyWaitMs, leaseSlackMs, unseen } from '../informer/trust.ts';

type RemovedInstance = RegistryChange['removedInstances'][number];
type RemovedService = RegistryChange['removedServices'][number];

interface Reported extends MissingEntry {
  readonly ref: InstanceRef;
  /** The driver's proof, once it has reported the removal. */
  readonly proof?: RemovalProof;
}

/** The situation in which a change arrives. */
export interface ChangeContext {
  readonly nowMs: number;
  /** The change contains everything, because the driver has just started. */
  readonly complete: boolean;
  /** When the driver's condition became `unknown`. `undefined` while it is `answering`. */
  readonly unknownSinceMs: number | undefined;
}

export interface RemovalGuard {
  /** Returns the part of a change to report, and holds the rest. Throws for an impossible change. */
  take(change: RegistryChange, context: ChangeContext): RegistryChange;
  /** Held instances whose time is over. The caller reads each one, past all caches. */
  due(nowMs: number): readonly InstanceRef[];
  /** Takes those that no longer exist, and returns the removals to report, including empty services. */
  confirmed(
    refs: readonly InstanceRef[],
    nowMs: number,
  ): Pick<RegistryChange, 'removedInstances' | 'removedServices'>;
  /** Releases one that still exists. */
  refuted(ref: InstanceRef): void;
  held(): Held | undefined;
  /** Makes everything that is held due. */
  stopWaiting(nowMs: number): void;
  /** Number of services and instances. */
  readonly size: number;
}

export function createRemovalGuard(): RemovalGuard {
  const services = new Map<string, ServiceRef>();
  const instances = new Map<string, Reported>();
  const counts = new Map<string, number>();
  /** `omitted`: the driver had reported the instance before its restart, and no longer does. */
  const absences = new Absences<Reported, 'removed' | 'omitted'>();
  const heldServices = new Map<string, Hold>();
  /** The ids of canaries and of their services. They pass unguarded. */
  const canaries = new Set<string>();
  let continuity = unseen;

  const count = (serviceId: string, step: number): void => {
    const next = (counts.get(serviceId) ?? 0) + step;
    if (next === 0) counts.delete(serviceId);
    else counts.set(serviceId, next);
  };
  const put = (instance: Instance): void => {
    const key = instanceKey(instance);
    if (isCanary(instance)) {
      canaries.add(key);
      return;
    }
    const service = services.get(instance.serviceId);
    if (service === undefined) {
      throw new Error(`instance ${instance.instanceId} belongs to a service that was not reported`);
    }
    if (!instances.has(key)) count(instance.serviceId, 1);
    const ref = { ...service, instanceId: instance.instanceId };
    const from = readInstanceStamp(instance.properties)?.originCluster;
    const maxLeaseMs = from === undefined ? Infinity : copyWaitMs;
    const leaseMs = Math.min(leaseSecondsOf(instance) * 1_000, maxLeaseMs);
    instances.set(key, { key, ref, leaseMs, from, isNative: from === undefined });
    absences.forget({ key });
  };
  const remove = ({ key, ref, proof = 'absence' }: Reported): RemovedInstance => {
    instances.delete(key);
    absences.forget({ key });
    count(ref.serviceId, -1);
    return { ...ref, proof };
  };
  const judge = (nowMs: number) =>
    absences.judge(({ where, missing }) => {
      // The driver's restart is a gap, but only for what it has omitted since.
      const restart = { endMs: missing.sinceMs, lengthMs: 0, interrupted: true };
      return {
        nowMs,
        continuity: where === 'omitted' ? { ...continuity, gaps: [restart] } : continuity,
        empty: false,
        lastEmptyMs: undefined,
        totalsAgree: true,
        serversDiffer: false,
      };
    });

  const holdOmitted = (change: RegistryChange, nowMs: number): void => {
    const named = new Set(change.instances.map(instanceKey));
    const omitted = [...instances.values()].filter(
      (each) => !named.has(each.key) && !absences.of(each),
    );
    absences.addFound(omitted, 'omitted', nowMs);
    const namedServices = new Set(change.services.map(({ serviceId }) => serviceId));
    for (const serviceId of services.keys()) {
      if ([namedServices, heldServices, canaries].some((ids) => ids.has(serviceId))) continue;
      const untilMs = nowMs + serviceLeaseMs + leaseSlackMs;
      heldServices.set(serviceId, { reason: 'waiting-for-owners', untilMs });
    }
  };

  const countListed = (without?: ReadonlyMap<string, Reported>): Counts => {
    const counted = { listed: 0, natives: 0 };
    for (const each of instances.values()) {
      if (without?.has(each.key) === true || absences.of(each)) continue;
      counted.listed += 1;
      if (each.from === undefined) counted.natives += 1;
    }
    return counted;
  };

  const guardInstances = (
    removals: readonly RemovedInstance[],
    { nowMs, unknownSinceMs = Infinity }: ChangeContext,
    countsBefore: Counts | undefined,
  ): RemovedInstance[] => {
    const removed = new Map<string, Reported>();
    for (const { proof, ...ref } of removals) {
      const reported = instances.get(instanceKey(ref));
      if (reported === undefined || absences.of(reported)?.where === 'removed') continue;
      absences.forget(reported);
      removed.set(reported.key, { ...reported, proof, countsBefore });
    }
    absences.listed = instances.size - absences.size - removed.size;
    if (removed.size + absences.size > 0) absences.natives = countListed(removed).natives;
    absences.addLost([...removed.values()], 'removed', nowMs);
    // The driver has already waited for these, while its condition was unknown.
    const waitedFor = [...removed.values()]
      .filter(
        ({ proof, leaseMs }) =>
          proof === 'absence' && nowMs - unknownSinceMs >= leaseMs - leaseSlackMs,
      )
      .map(remove);
    return [...waitedFor, ...judge(nowMs).gone.map(({ entry }) => remove(entry))];
  };

  const guardService = ({ serviceId }: RemovedService, nowMs: number): boolean => {
    if (!services.has(serviceId)) return false;
    if (counts.has(serviceId)) {
      heldServices.set(serviceId, { reason: 'suspicious-loss', untilMs: nowMs });
      return false;
    }
    services.delete(serviceId);
    heldServices.delete(serviceId);
    return true;
  };

  /** Removes the held services that have no instances, and whose time is over. */
  const removeEmptyServices = (nowMs: number): RemovedService[] => {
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

  return {
    take(change, context) {
      const hadInstances = instances.size > 0;
      for (const service of change.services) {
        const { domain, project, serviceId } = service;
        if (isCanaryService(service)) canaries.add(serviceId);
        else canaries.delete(serviceId);
        services.set(serviceId, { domain, project, serviceId });
        heldServices.delete(serviceId);
      }
      const hasSuccessors = change.instances.length > 0 && change.removedInstances.length > 0;
      const countsBefore = hasSuccessors ? countListed() : undefined;
      for (const instance of change.instances) put(instance);
      if (context.complete && hadInstances) holdOmitted(change, context.nowMs);
      const removedInstances = [
        ...guardInstances(change.removedInstances, context, countsBefore),
        ...change.removedInstances.filter((ref) => canaries.delete(instanceKey(ref))),
      ];
      const removedServices = change.removedServices.filter((ref) =>
        guardService(ref, context.nowMs),
      );
      return { ...change, removedInstances, removedServices };
    },

    due: (nowMs) => judge(nowMs).matured.map(({ ref }) => ref),

    confirmed(refs, nowMs) {
      const held = refs.flatMap((ref) => absences.of({ key: instanceKey(ref) })?.entry ?? []);
      const removedInstances = held.map((each) => remove({ ...each, proof: 'absence' }));
      return { removedInstances, removedServices: removeEmptyServices(nowMs) };
    },

    refuted: (ref) => absences.forget({ key: instanceKey(ref) }),

    held: () => summariseHolds(absences.holds(), [...heldServices.values()]),

    stopWaiting(nowMs) {
      continuity = { ...continuity, waitEndedMs: nowMs };
      for (const [key, hold] of heldServices) heldServices.set(key, { ...hold, untilMs: nowMs });
    },

    get size() {
      return [...services.keys()].filter((id) => !canaries.has(id)).length + instances.size;
    },
  };
}
