// Reads one tenant, completely or only some of its names (servicecenter.md §11). Combines what
// services and names show, and decides about removals.

import type { Held } from '../../informer/condition.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { RegistryError } from '../../result.ts';
import type { Circumstances, Continuity } from '../../informer/trust.ts';
import { hasKeptNewest } from '../../informer/markers.ts';
import type { RegistryChange } from '../../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import { readDump } from './details.ts';
import type { LeaseHabits } from './server-defaults.ts';
import { createNameFinder, type FindContext, type Found } from './name-finder.ts';
import type { Tenant } from './options.ts';
import { createRemovals } from './removals.ts';
import { createServiceReader } from './service-catalog.ts';
import { createTenantView, type NameEntry, type TenantView } from './tenant-view.ts';

export interface RoundContext extends Omit<FindContext, 'answered'> {
  continuity(): Continuity;
  readonly nodesDiffer: boolean;
  /** Number of services whose details the sweep reads in this round. */
  readonly sweep: number;
  /**
   * Called with new content as soon as it was read. Removals are reported at the end of the round.
   */
  readonly told: (change: Pick<RegistryChange, 'services' | 'instances'>) => void;
}

export interface TenantRound {
  /** The changes that were not reported during the round. */
  readonly change: Omit<RegistryChange, 'seenAtMs'>;
  readonly trouble: RegistryError | undefined;
  /** How long the finds took, including waiting. */
  readonly findMs: number;
  /**
   * The cost of the finds of unchanged names for the registry, in milliseconds. `undefined` if
   * there were none.
   */
  readonly costMs: number | undefined;
  /** How long the list took. `undefined` if it was not read. */
  readonly listMs: number | undefined;
}

export interface Glance extends Pick<TenantRound, 'change' | 'trouble'> {
  /** Whether only a full round can explain what it saw. */
  readonly unsettled: boolean;
}

interface Look extends Glance {
  /** Services that were left out, because their names have to rest. */
  readonly postponed: readonly string[];
}

export interface TenantReader {
  readonly view: TenantView;
  /** Call this with the ids of the services that the last run exported. */
  remember(exported: ReadonlySet<string>): void;
  round(context: RoundContext, listDue: boolean): Promise<TenantRound>;
  /**
   * Reads only the `most` names that changed last. Anything that needs more waits for a full round.
   */
  glance(context: RoundContext, most: number): Promise<Glance>;
  /** Reads these services and their instances, because etcd reported that they have changed. */
  look(context: RoundContext, serviceIds: readonly string[]): Promise<Look>;
  /** Returns how many names changed recently, `most` at most. */
  livelyNames(nowMs: number, most: number): number;
  /**
   * Returns a service with instances and its revision, to compare with etcd. `undefined` if none is
   * suitable.
   */
  comparable(): { readonly serviceId: string; readonly revision: string } | undefined;
  /** Returns whether the newest of these registrations still exist, or whether there were none. */
  hasKeptNewest(witnesses: readonly string[]): boolean;
  forgetRevisions(): void;
  /** Call this after we wrote tags or schemas, which no list shows. */
  written(serviceId: string): void;
  /** Call this after we removed an instance, or a service if `instanceId` is `undefined`. */
  takenOut(serviceId: string, instanceId: string | undefined, nowMs: number): void;
  /** Compares the view with a dump. Differences are read again in the next round. */
  takeDump(cache: Readonly<Record<string, unknown>>): void;
  held(): Held | undefined;
  /** Why a service is missing although it may exist. */
  readonly lack: RegistryError | undefined;
  readonly emptyFromStart: boolean;
}

export function createTenantReader(
  tenant: Tenant,
  api: ServiceCenterApi,
  now: () => number,
  leases?: LeaseHabits,
): TenantReader {
  const view = createTenantView(tenant, leases?.leaseSeconds);
  const removals = createRemovals(view, api, leases?.lost);
  const services = createServiceReader(view, api, now, (refs) => removals.missingServices(refs));
  const names = createNameFinder(view, api, now, (entry, refs) =>
    removals.missingInstances(entry, refs),
  );
  /** Whether a full round was read, so that everything new is a change. */
  let isLive = false;

  const takeNews = (): Pick<RegistryChange, 'services' | 'instances'> => ({
    services: services.takeNews(),
    instances: names.takeNews(),
  });

  const find = (context: RoundContext, entries: readonly NameEntry[]): Promise<Found> =>
    names.find(
      {
        ...context,
        async answered(opened) {
          // An application uploads its contracts before it registers, and consumers read them only
          // once. So when the first instance of a service appears, the service is read again before
          // both are reported.
          if (isLive && opened.size > 0) await services.read(opened);
          // Report what was read so far, without waiting for the rest of the round.
          if (services.hasNews || names.hasNews) context.told(takeNews());
        },
      },
      entries,
    );

  const circumstances = (context: RoundContext, totalsAgree: boolean): Circumstances => ({
    nowMs: now(),
    continuity: context.continuity(),
    empty: services.empty,
    lastEmptyMs: services.lastEmptyMs,
    totalsAgree,
    nodesDiffer: context.nodesDiffer,
  });

  /**
   * Returns how many instances the registry itself counts, without those of services that the view
   * leaves out, or `undefined` if it does not answer.
   */
  const total = async (): Promise<number | undefined> => {
    const totals = await api.statistics(tenant);
    if (!totals.ok) return undefined;
    const leftOut = view.unreadable.all().filter(({ serviceId }) => !view.services.has(serviceId));
    if (leftOut.length === 0) return totals.value.instances;
    const asked = leftOut.map(({ environment, app, name }) => ({
      key: { environment, app, name },
      rev: '0',
    }));
    const found = await api.batchFind(tenant, asked, true);
    if (!found.ok) return undefined;
    // A name has the instances of all its versions.
    const ignored = found.value.flatMap((item, index) =>
      (item.kind === 'updated' ? item.instances : []).filter(
        (instance) => (instance as { serviceId?: unknown }).serviceId === leftOut[index]?.serviceId,
      ),
    );
    return totals.value.instances - ignored.length;
  };

  const totalsAgree = async (): Promise<boolean> => {
    if (!removals.suspicious) return true;
    const counted = (await total()) ?? Infinity;
    const present = view.size - removals.heldInstances;
    return counted <= present + Math.max(2, present / 50);
  };

  /**
   * Returns whether only those few instances are missing that a glance noticed. A glance cannot
   * show the loss of most of the registry, so its totals are read. While anything is held, a full
   * round decides.
   */
  const lostNoMore = async (): Promise<boolean> => {
    const { noticed, heldInstances } = removals;
    if (noticed.instances + noticed.services === 0) return true;
    if (heldInstances > 0 || noticed.services > 0) return false;
    const counted = (await total()) ?? -Infinity;
    const left = view.size - noticed.instances;
    return counted >= left - Math.max(2, left / 50);
  };

  /**
   * Finds names that the etcd has reported. Revision 0 makes the registry read its etcd (§7), but it keeps that answer
   * until its own watch reports the next change, which may be after ours. So names that look unchanged are read again
   * without any cache, which takes longer.
   */
  const findReported = async (
    context: RoundContext,
    entries: readonly NameEntry[],
  ): Promise<Found> => {
    const before = entries.map(({ rev }) => rev);
    for (const entry of entries) entry.rev = '0';
    const first = await find(context, entries);
    const same = entries.filter(({ rev }, index) => rev === before[index]);
    if (first.trouble !== undefined || same.length === 0) return first;
    const second = await find({ ...context, cacheOff: true }, same);
    const unexplained = first.unexplained || second.unexplained;
    return { ...second, unexplained, read: new Map([...first.read, ...second.read]) };
  };

  /** After only some names were read, decides whatever does not need a full round. */
  const conclude = async (
    context: RoundContext,
    { trouble, unexplained, read }: Found,
  ): Promise<Glance> => {
    names.noteRead(read);
    const settled = trouble === undefined && (await lostNoMore());
    if (!settled || removals.noticed.instances === 0) {
      const change = { ...takeNews(), removedInstances: [], removedServices: [] };
      return { change, trouble, unsettled: unexplained || !settled };
    }
    const decided = await removals.decide(circumstances(context, true));
    return {
      change: { ...takeNews(), ...decided.removed },
      trouble: decided.troubles[0],
      unsettled: unexplained || removals.heldInstances > 0,
    };
  };

  return {
    view,
    remember: (exported) => services.remember(exported),
    async round(context, listDue) {
      let trouble: RegistryError | undefined;
      let listMs: number | undefined;
      const list = async (): Promise<RegistryError | undefined> => {
        const listedAtMs = now();
        const listTrouble = await services.list();
        listMs = now() - listedAtMs;
        return listTrouble;
      };
      const startMs = now();
      // Without a list, there are no names to find.
      if (listDue && view.names.size === 0) trouble = await list();
      const all = (): readonly NameEntry[] => [...view.names.values()];
      const resting = new Set(all().filter((entry) => names.rests(entry, startMs)));
      const [listed, first, refreshed] = await Promise.all([
        listDue && listMs === undefined ? list() : undefined,
        find(
          context,
          all().filter((entry) => !resting.has(entry)),
        ),
        services.refresh(context.sweep),
      ]);
      trouble ??= first.trouble ?? listed;
      if (trouble === undefined && first.unexplained && !listDue) trouble = await list();
      const read = new Map(first.read);
      if (trouble === undefined) {
        // Read new names, and those that the list has explained. If anything is missing, all names
        // are read, because only that shows how much is missing.
        const { noticed, heldInstances } = removals;
        const isWhole = noticed.instances + noticed.services + heldInstances > 0;
        const rest = all().filter(
          (entry) =>
            !read.has(entry) && !names.isUnknown(entry) && (isWhole || !resting.has(entry)),
        );
        const second = await find(context, rest);
        for (const [entry, askedMs] of second.read) read.set(entry, askedMs);
        trouble = second.trouble;
      }
      isLive ||= trouble === undefined;
      trouble ??= refreshed;
      const findMs = now() - startMs;
      const decided = await removals.decide(circumstances(context, await totalsAgree()));
      names.noteRead(read);
      return {
        change: { ...takeNews(), ...decided.removed },
        trouble: trouble ?? decided.troubles[0],
        findMs,
        costMs: first.nameMs === undefined ? undefined : first.nameMs * view.names.size,
        listMs,
      };
    },

    glance: async (context, most) =>
      conclude(context, await find(context, names.lively(now(), most))),

    async look(context, serviceIds) {
      const askedMs = now();
      const trouble = await services.read(serviceIds.filter((id) => !view.services.has(id)));
      const entries = new Set<NameEntry>();
      const postponed: string[] = [];
      for (const serviceId of serviceIds) {
        const entry = view.entryOf(serviceId);
        if (entry === undefined) continue;
        if (names.rests(entry, askedMs)) postponed.push(serviceId);
        else entries.add(entry);
      }
      const seen = await conclude(context, await findReported(context, [...entries]));
      return { ...seen, trouble: trouble ?? seen.trouble, postponed };
    },

    livelyNames: (nowMs, most) => names.lively(nowMs, most).length,

    comparable() {
      for (const { rev, instances, unread } of view.names.values()) {
        if (rev === '0' || unread !== undefined || instances.size === 0) continue;
        const ids = new Set([...instances.keys()].map((key) => key.split('/', 1)[0] ?? ''));
        const [serviceId = ''] = ids;
        // With several versions, the revision is made of more than one, so it cannot be compared.
        if (ids.size === 1) return { serviceId, revision: rev };
      }
      return undefined;
    },

    hasKeptNewest: (witnesses) =>
      witnesses.length === 0 ||
      hasKeptNewest(witnesses, (one) => view.hasKept([one], (key) => removals.holds(key))),
    forgetRevisions: () => view.forgetRevisions(),
    written: (serviceId) => services.changed(serviceId),
    takenOut(serviceId, instanceId, nowMs) {
      const key = instanceId === undefined ? serviceId : instanceKey({ serviceId, instanceId });
      removals.takenOut(key, nowMs);
    },
    takeDump(cache) {
      const dumped = readDump(cache, tenant);
      services.compare(dumped);
      for (const entry of view.names.values()) {
        for (const key of entry.instances.keys()) if (!dumped.instances.has(key)) entry.rev = '0';
      }
      for (const key of dumped.instances) {
        const entry = view.entryOf(key.slice(0, key.indexOf('/')));
        if (entry !== undefined && !entry.instances.has(key)) entry.rev = '0';
      }
    },
    held: () => removals.held(),
    get lack() {
      return removals.lack;
    },
    get emptyFromStart() {
      return services.emptyFromStart;
    },
  };
}
