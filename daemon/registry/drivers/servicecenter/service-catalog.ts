// Reads the services of one tenant, with the tags and schema texts that no list contains
// (servicecenter.md §8, §11). These are read if a service is new or has changed, if a dump or our
// own write shows that they may have changed, and by a slow sweep.

import { isCanaryService } from '../../../model/canary.ts';
import type { Service } from '../../../model/service.ts';
import { eachLimited, untilTrouble } from '../../each-limited.ts';
import type { RegistryError } from '../../result.ts';
import type { ServiceRef } from '../../driver.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import { differingDetails, readDetails, type Details, type DumpedTenant } from './details.ts';
import { isRegistryItself, type KnownService, type TenantView } from './tenant-view.ts';
import { mayBeOfOneService } from './unreadable.ts';
import type { ListedService } from './wire.ts';

/**
 * Details that are read in parallel. With a higher value, the start is faster, but the registry has
 * more load.
 */
const parallel = 6;

export interface ServiceReader {
  /** Call this with the ids of the services that the last run exported. */
  remember(exported: ReadonlySet<string>): void;
  /** Lists the services, and reads the details of those that are new or have changed. */
  list(): Promise<RegistryError | undefined>;
  /** Reads details again if they may have changed, and those of the next `sweep` services. */
  refresh(sweep: number): Promise<RegistryError | undefined>;
  /** Reads these services, bypassing the cache. If that fails, `refresh` reads them later. */
  read(serviceIds: Iterable<string>): Promise<RegistryError | undefined>;
  /** Call this when the tags or schemas of a service may have changed. */
  changed(serviceId: string): void;
  /** Compares the services with a dump. `refresh` then reads those that differ. */
  compare(dumped: DumpedTenant): void;
  /** Returns what was read but not reported yet. */
  takeNews(): readonly Service[];
  readonly hasNews: boolean;
  /** Whether the last list was empty. */
  readonly empty: boolean;
  /** When the registry was last seen empty. `undefined` if never. */
  readonly lastEmptyMs: number | undefined;
  /** Whether all lists so far were empty. */
  readonly emptyFromStart: boolean;
}

/** Returns the reader. `missing` is called with all services that a list lacks. */
export function createServiceReader(
  view: TenantView,
  api: ServiceCenterApi,
  now: () => number,
  missing: (refs: readonly ServiceRef[]) => void,
): ServiceReader {
  const { tenant } = view;
  const dirty = new Set<string>();
  const news = new Map<string, Service>();
  let summaries: DumpedTenant['summaries'] | undefined;
  let sweepAt = 0;
  let empty = false;
  let lastEmptyMs: number | undefined;
  let neverNamed = true;
  /** When the last list was requested. */
  let listedMs = -Infinity;
  /** Whether the last list was applied and contains everything in the view. */
  let isListed = false;
  /** Whether a list was ever applied completely. */
  let isWhole = false;
  let exported: ReadonlySet<string> = new Set();

  const put = (listed: ListedService, details: Details, askedMs: number): void => {
    const service = view.putService(listed, details, askedMs);
    if (service !== undefined) news.set(service.serviceId, service);
  };

  /** Goes on without the details of one service, unless the trouble concerns the whole registry. */
  const skip = (
    listed: ListedService,
    trouble: RegistryError,
    askedMs: number,
  ): RegistryError | undefined => {
    if (!mayBeOfOneService(trouble)) return trouble;
    // What the first view lacks counts as gone, so that waits for all attempts.
    if (!view.unreadable.failed(listed, trouble, now()) && !isWhole) return trouble;
    // A new service stays out, because a rule may withhold it by its tags. One that other sites have keeps its instances.
    if (exported.has(listed.serviceId) && !view.services.has(listed.serviceId)) {
      put(listed, { tags: {}, schemas: [] }, askedMs);
    }
    return undefined;
  };

  const load = (
    services: readonly ListedService[],
    askedMs: number,
    /** The entries of the view from which `services` were made, if they are not from a new list. */
    before?: ReadonlyMap<ListedService, KnownService>,
  ): Promise<RegistryError | undefined> =>
    untilTrouble(services, parallel, async (listed) => {
      const details = await readDetails(api, tenant, listed);
      if (!details.ok && !isRefusal(details.error, codes.serviceGone)) {
        return skip(listed, details.error, askedMs);
      }
      view.unreadable.succeeded(listed.serviceId);
      // The service was removed after the list was read. The next list shows that.
      if (!details.ok) return undefined;
      // Another list was applied meanwhile, and may contain other schemas than we have read.
      if (before !== undefined && view.services.get(listed.serviceId) !== before.get(listed)) {
        dirty.add(listed.serviceId);
        return undefined;
      }
      put(listed, details.value, askedMs);
      return undefined;
    });

  return {
    remember: (ids) => void (exported = ids),

    async list() {
      const askedMs = now();
      const list = await api.listAgain(tenant, isListed);
      if (!list.ok) return list.error;
      if (list.value === undefined) view.listedAgain(askedMs);
      else empty = list.value.every(isCanaryService);
      if (empty) lastEmptyMs = now();
      else neverNamed = false;
      if (list.value === undefined) return undefined;
      const compared = view.compareList(list.value, askedMs);
      listedMs = askedMs;
      missing(compared.missing);
      const trouble = await load(compared.differing, askedMs);
      // A repeated list can only be skipped if it was applied completely.
      isListed = trouble === undefined && compared.missing.length === 0;
      isWhole ||= trouble === undefined;
      return trouble;
    },

    async refresh(sweep) {
      const ids = [...view.services.keys()];
      for (let step = 0; step < Math.min(sweep, ids.length); step += 1) {
        sweepAt = (sweepAt + 1) % ids.length;
        const id = ids[sweepAt];
        if (id !== undefined) dirty.add(id);
      }
      const services = new Map<ListedService, KnownService>();
      for (const id of dirty) {
        const known = view.services.get(id);
        // What the list lacks is gone, or may no longer be read.
        if (known === undefined || known.lastPresentMs < listedMs) continue;
        const { tags: _tags, schemas: _schemas, ...rest } = known.service;
        services.set({ ...rest, schemaIds: known.schemaIds }, known);
      }
      dirty.clear();
      const due = view.unreadable.due(now());
      return (await load([...services.keys()], now(), services)) ?? load(due, listedMs);
    },

    async read(serviceIds) {
      const ids = [...serviceIds];
      const askedMs = now();
      const services: ListedService[] = [];
      await eachLimited(ids, parallel, async (serviceId) => {
        const read = await api.service(tenant, serviceId, true);
        if (read.ok && read.value !== undefined) services.push(read.value);
      });
      const own = services.filter((service) => !isRegistryItself(service));
      const trouble = await load(own, askedMs);
      if (trouble !== undefined || services.length < ids.length)
        for (const id of ids) dirty.add(id);
      return trouble;
    },

    changed(serviceId) {
      if (view.services.has(serviceId)) dirty.add(serviceId);
    },
    compare(dumped) {
      for (const id of differingDetails(view, dumped, summaries)) dirty.add(id);
      summaries = dumped.summaries;
    },
    takeNews() {
      const services = [...news.values()];
      news.clear();
      return services;
    },
    get hasNews() {
      return news.size > 0;
    },
    get empty() {
      return empty;
    },
    get lastEmptyMs() {
      return lastEmptyMs;
    },
    get emptyFromStart() {
      return empty && neverNamed;
    },
  };
}
