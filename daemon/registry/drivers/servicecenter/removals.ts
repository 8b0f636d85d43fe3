// Decides whether something that is missing from the last answer is gone. A second, different
// reading confirms each absence, and trust.ts judges it. If it is not proven yet, it is held and
// judged again in each round.

import { isCanaryService } from '../../../model/canary.ts';
import { readServiceStamp } from '../../../model/stamp.ts';
import type { InstanceRef, RegistryChange, ServiceRef } from '../../driver.ts';
import { Absences, type Leaver } from '../../informer/absences.ts';
import { heldTogether, type Held } from '../../informer/condition.ts';
import { eachLimited } from '../../each-limited.ts';
import type { LeaseHabits } from './server-defaults.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { RegistryError } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import type { NameEntry, TenantView } from './tenant-view.ts';
import { copyWaitMs, type Circumstances } from '../../informer/trust.ts';

/** Lease of a service whose instances are not known. This is the longest usual one. */
const defaultLeaseMs = 120_000;
/** A reading notices our own removals within this time. Otherwise, the entry was already gone. */
const noticedWithinMs = 30_000;
/** Parallel readings. */
const parallel = 6;
/** How often to ask for a service that the syncer's account may no longer read. */
const refusedAgainMs = 30_000;

type Removed = Pick<RegistryChange, 'removedInstances' | 'removedServices'>;

export interface Removals {
  /**
   * Notes the instances that a reading of this name did not contain. Those that it contained are no
   * longer held.
   */
  missingInstances(entry: NameEntry, refs: readonly InstanceRef[]): void;
  /** Notes the services that a list did not contain. Those that it contained are no longer held. */
  missingServices(refs: readonly ServiceRef[]): void;
  /**
   * Notes that we removed this instance or service ourselves, so that its absence is neither a loss
   * nor judged.
   */
  takenOut(key: string, nowMs: number): void;
  /** Absences that were noticed but not confirmed yet. */
  readonly noticed: { readonly instances: number; readonly services: number };
  /** Number of missing instances that are still in the view. */
  readonly heldInstances: number;
  holds(instanceKey: string): boolean;
  /** Whether a loss is held as suspicious, so that the totals have to be read. */
  readonly suspicious: boolean;
  /**
   * Confirms and judges all absences, and removes from the view what is gone. Returns the removals,
   * and the troubles that prevented decisions.
   */
  decide(around: Circumstances): Promise<{ removed: Removed; troubles: readonly RegistryError[] }>;
  held(): Held | undefined;
  /** Why a service is missing although it may exist: the syncer's account may no longer read it. */
  readonly lack: RegistryError | undefined;
}

interface Entry<R> extends Leaver {
  readonly ref: R;
}

export function createRemovals(
  view: TenantView,
  api: ServiceCenterApi,
  /** Called if an instance is missing that we did not remove. */
  missed: LeaseHabits['lost'] = () => undefined,
): Removals {
  const instances = new Absences<Entry<InstanceRef>>();
  const services = new Absences<Entry<ServiceRef>>();
  let newInstances = new Map<string, InstanceRef>();
  let newServices: readonly ServiceRef[] = [];
  /** Services that the account may no longer read, and when that was last seen. */
  const refused = new Map<string, { readonly atMs: number; readonly trouble: RegistryError }>();
  /** Our own removals and their times, until a reading lacks the entry. */
  const ours = new Map<string, number>();

  /** The instances in the view that count in decisions, and are not held. */
  const present = (): number => view.size - view.canaries.size - instances.size;
  const isOfCanary = (serviceId: string): boolean => {
    const known = view.services.get(serviceId);
    return known !== undefined && isCanaryService(known.service);
  };

  /** Returns those `refs` that a reading past the cache does not contain either. */
  const confirmed = async (
    refs: readonly InstanceRef[],
    troubles: RegistryError[],
  ): Promise<InstanceRef[]> => {
    const absent: InstanceRef[] = [];
    const byService = Map.groupBy(refs, ({ serviceId }) => serviceId);
    await eachLimited([...byService], parallel, async ([serviceId, wanted]) => {
      if (refused.has(serviceId)) {
        reread(view, serviceId);
        return;
      }
      const list = await api.instances(view.tenant, serviceId);
      if (!list.ok) {
        if (!view.unreadable.has(serviceId)) troubles.push(list.error);
        reread(view, serviceId);
        return;
      }
      const there = new Set(list.value?.map(({ instanceId }) => instanceId));
      for (const ref of wanted) {
        if (there.has(ref.instanceId)) reread(view, serviceId);
        else absent.push(ref);
      }
    });
    return absent;
  };

  const confirmedServices = async (
    refs: readonly ServiceRef[],
    troubles: RegistryError[],
    nowMs: number,
  ): Promise<ServiceRef[]> => {
    const absent: ServiceRef[] = [];
    await eachLimited(refs, parallel, async (ref) => {
      const { serviceId } = ref;
      if (nowMs < (refused.get(serviceId)?.atMs ?? -Infinity) + refusedAgainMs) return;
      const read = await api.service(view.tenant, serviceId, true);
      if (!read.ok && read.error.kind === 'refused' && read.error.status === 403) {
        refused.set(serviceId, { atMs: nowMs, trouble: read.error });
        return;
      }
      if (!read.ok) {
        troubles.push(read.error);
        return;
      }
      refused.delete(serviceId);
      if (read.value === undefined) absent.push(ref);
    });
    return absent;
  };

  const noteInstances = (refs: readonly InstanceRef[], nowMs: number): void => {
    const entries = refs.flatMap((ref): readonly Entry<InstanceRef>[] => {
      const key = instanceKey(ref);
      const name = view.entryOf(ref.serviceId);
      const seen = name?.instances.get(key);
      if (name === undefined || seen === undefined) return [];
      missed(ref.instanceId);
      const { leaseMs, bornAfterMs } = seen;
      // It disappeared before its lease could end, so it was deregistered (servicecenter.md §17).
      const isYoung = nowMs < bornAfterMs + leaseMs;
      return [{ ref, key, leaseMs, lastPresentMs: name.lastReadMs, isYoung }];
    });
    instances.listed = present() - refs.length;
    instances.noteLost(entries, 'absent', { nowMs, lastWholeMs: nowMs });
  };

  const noteServices = (refs: readonly ServiceRef[], nowMs: number): void => {
    const entries = refs.flatMap((ref): readonly Entry<ServiceRef>[] => {
      const known = view.services.get(ref.serviceId);
      if (known === undefined || isCanaryService(known.service)) return [];
      const { lastPresentMs, service } = known;
      const isCopy = readServiceStamp(service.properties) !== undefined;
      const leaseMs = isCopy ? copyWaitMs : defaultLeaseMs;
      return [{ ref, key: ref.serviceId, leaseMs, lastPresentMs }];
    });
    const counted = [...view.services.keys()].filter((serviceId) => !isOfCanary(serviceId));
    services.listed = counted.length - services.size - entries.length;
    services.noteLost(entries, 'absent', { nowMs, lastWholeMs: nowMs });
  };

  return {
    missingInstances(entry, refs) {
      const missing = new Map(refs.map((ref) => [instanceKey(ref), ref] as const));
      if (instances.size > 0) {
        for (const key of entry.instances.keys()) if (!missing.has(key)) instances.forget({ key });
      }
      for (const [key, ref] of missing) {
        if (instances.of({ key }) === undefined) newInstances.set(key, ref);
      }
    },
    missingServices(refs) {
      const missing = new Set(refs.map(({ serviceId }) => serviceId));
      for (const serviceId of refused.keys())
        if (!missing.has(serviceId)) refused.delete(serviceId);
      services.keepOnly(refs.map(({ serviceId }) => ({ key: serviceId })));
      newServices = refs.filter(({ serviceId }) => services.of({ key: serviceId }) === undefined);
    },
    takenOut: (key, nowMs) => void ours.set(key, nowMs),
    get noticed() {
      return { instances: newInstances.size, services: newServices.length };
    },
    get heldInstances() {
      return instances.size;
    },
    holds: (key) => instances.of({ key }) !== undefined,
    get suspicious() {
      return instances.isSuspicious || services.isSuspicious;
    },

    async decide(around) {
      const troubles: RegistryError[] = [];
      const absentInstances = await confirmed([...newInstances.values()], troubles);
      const absentServices = await confirmedServices(newServices, troubles, around.nowMs);
      newInstances = new Map();
      newServices = [];
      for (const [key, atMs] of ours) if (atMs < around.nowMs - noticedWithinMs) ours.delete(key);
      const [ownInstances, lostInstances] = split(
        absentInstances,
        (ref) => ours.delete(instanceKey(ref)) || view.canaries.has(instanceKey(ref)),
      );
      for (const ref of ownInstances) view.removeInstance(ref);
      const [ownServices, lostServices] = split(
        absentServices,
        ({ serviceId }) =>
          isEmptied(view, serviceId) && (ours.delete(serviceId) || isOfCanary(serviceId)),
      );
      for (const ref of ownServices) view.removeService(ref);
      if (lostInstances.length > 0) noteInstances(lostInstances, around.nowMs);
      if (lostServices.length > 0) noteServices(lostServices, around.nowMs);

      // A registry that fills up again while it answers has not lost its data.
      instances.listed = around.totalsAgree ? present() : 0;
      const ofInstances = instances.judge(() => around);
      const waited = await confirmed(
        ofInstances.matured.map(({ ref }) => ref),
        troubles,
      );
      const removedInstances = [
        ...ofInstances.gone.map(({ entry: { ref }, proof }) => ({ ...ref, proof })),
        ...waited.map((ref) => ({ ...ref, proof: 'absence' as const })),
      ];
      for (const ref of removedInstances) {
        instances.forget({ key: instanceKey(ref) });
        view.removeInstance(ref);
      }

      const ofServices = services.judge(() => around);
      const removedServices = [
        ...ofServices.gone.map(({ entry: { ref }, proof }) => ({ ...ref, proof })),
        ...ofServices.matured.map(({ ref }) => ({ ...ref, proof: 'absence' as const })),
      ].filter(({ serviceId }) => isEmptied(view, serviceId));
      for (const ref of removedServices) {
        services.forget({ key: ref.serviceId });
        view.removeService(ref);
      }
      return {
        removed: {
          removedInstances: [...ownInstances.map(tombstone), ...removedInstances],
          removedServices: [...ownServices.map(tombstone), ...removedServices],
        },
        troubles,
      };
    },

    held: () => heldTogether(instances.holds(), services.holds()),
    get lack() {
      return refused.values().next().value?.trouble;
    },
  };
}

function tombstone<R>(ref: R): R & { readonly proof: 'tombstone' } {
  return { ...ref, proof: 'tombstone' };
}

/** Returns the items that fit, and the others. */
function split<T>(items: readonly T[], fits: (item: T) => boolean): readonly [T[], T[]] {
  const [fitting, others]: [T[], T[]] = [[], []];
  for (const item of items) (fits(item) ? fitting : others).push(item);
  return [fitting, others];
}

function isEmptied(view: TenantView, serviceId: string): boolean {
  const prefix = `${serviceId}/`;
  for (const key of view.entryOf(serviceId)?.instances.keys() ?? []) {
    if (key.startsWith(prefix)) return false;
  }
  return true;
}

/**
 * Makes the next round read the name completely, because the two readings differ, or the second one
 * failed.
 */
function reread(view: TenantView, serviceId: string): void {
  const entry = view.entryOf(serviceId);
  if (entry !== undefined) entry.rev = '0';
}
