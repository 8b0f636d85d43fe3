// The source's cursor for one tenant: the services of the last list, and the revision of each name. No list contains
// tags and schema texts (servicecenter.md §8, §11), so the catalog reads them if a service is new or has changed, if a
// dump or our own write shows that they may have changed, and in a slow sweep.

import { isDeepStrictEqual } from 'node:util';
import { isSameAccessList } from '../../../model/service.ts';
import type { CacheView, Group, InformerContext, PageOutput, Page } from '../../assemble.ts';
import { eachLimited, untilError } from '../../each-limited.ts';
import type { RegistryError } from '../../result.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import { equalMaps } from './content.ts';
import { restoreService } from './codec.ts';
import {
  readAccess,
  readDetails,
  type Access,
  type Details,
  type DumpedTenant,
} from './details.ts';
import { noRevision, type NameKey } from './find-bodies.ts';
import type { Tenant } from './options.ts';
import { mayBeOfOneService, UnreadableServices } from './unreadable.ts';
import type { ListedService } from './wire.ts';

/** How many services are read at the same time. */
export const parallelReads = 6;

/** A text that is written without its summary does not show in a dump, but clients send both. */
const summarisedEveryNthSweep = 10;

/** All versions of one service name. The server finds instances by name, so a name is a group. */
export interface Name {
  readonly group: Group;
  readonly key: NameKey;
  /** How many services have this name. */
  versions: number;
  /** The revision of the last find. */
  rev: string;
  /** Whether the last find said that the registry does not know this name. */
  isUnknown: boolean;
}

interface KnownService {
  readonly listed: ListedService;
  readonly name: Name;
}

export function groupOf({ domain, project }: Tenant, { environment, app, name }: NameKey): Group {
  return `${domain}/${project}/${environment}|${app}|${name}`;
}

export class ServiceCatalog {
  readonly tenant: Tenant;
  /** Services that were never readable are not in the catalog, and their instances are ignored. */
  readonly unreadable = new UnreadableServices();
  /** The ids of the services that the last run exported. */
  exported: ReadonlySet<string> = new Set();
  readonly #api: ServiceCenterApi;
  readonly #informer: Pick<InformerContext, 'cacheOf'>;
  readonly #now: () => number;
  readonly #hasAccessLists: () => boolean;
  readonly #services = new Map<string, KnownService>();
  readonly #names = new Map<Group, Name>();
  /** The ids in the last list. */
  #listedIds: ReadonlySet<string> = new Set();
  /** Known services that the last list lacks. They stay until the informer has removed them. */
  readonly #unlisted = new Set<string>();
  /** Whether the catalog equals the last list, so that an identical answer need not be parsed. */
  #equalsList = false;
  #synced = false;
  /** Services whose tags or schemas may have changed. */
  readonly #dirty = new Set<string>();
  #sweep: Iterator<string, undefined> = this.#services.keys();
  #sweeps = 0;
  #summaries: DumpedTenant['summaries'] | undefined;

  constructor(
    tenant: Tenant,
    api: ServiceCenterApi,
    informer: Pick<InformerContext, 'cacheOf'>,
    now: () => number,
    hasAccessLists: () => boolean,
  ) {
    this.#hasAccessLists = hasAccessLists;
    this.tenant = tenant;
    this.#api = api;
    this.#informer = informer;
    this.#now = now;
  }

  get cache(): CacheView {
    return this.#informer.cacheOf(this.tenant);
  }

  get names(): ReadonlyMap<Group, Name> {
    return this.#names;
  }

  nameOf(serviceId: string): Name | undefined {
    return this.#services.get(serviceId)?.name;
  }

  /** Whether the instances of some name have to be read, whatever else has changed. */
  get hasUnfoundName(): boolean {
    for (const { rev, isUnknown } of this.#names.values()) {
      if (rev === noRevision && !isUnknown) return true;
    }
    return false;
  }

  get hasUnlisted(): boolean {
    return this.#unlisted.size > 0;
  }

  isUnlisted(serviceId: string): boolean {
    return this.#unlisted.has(serviceId);
  }

  /** Makes the next find return all instances of this service's name. */
  resetRevision(serviceId: string): void {
    const name = this.nameOf(serviceId);
    if (name !== undefined) name.rev = noRevision;
  }

  /** Makes the next `refresh` read the tags and schemas of a known service. */
  markDirty(serviceId: string): void {
    if (this.#services.has(serviceId)) this.#dirty.add(serviceId);
  }

  /** Forgets the services whose removal the informer has proven. */
  prune(): void {
    for (const serviceId of this.#unlisted) {
      const name = this.nameOf(serviceId);
      if (name === undefined || this.cache.service(serviceId) !== undefined) continue;
      this.#unlisted.delete(serviceId);
      this.#services.delete(serviceId);
      this.#release(name);
    }
  }

  /** Lists the services, and reads the details of those that are new or have changed. */
  async list(output: PageOutput<undefined>): Promise<RegistryError | undefined> {
    const { tenant } = this;
    const requestedMs = this.#now();
    const list = await this.#api.listAgain(tenant, this.#equalsList);
    if (!list.ok) return list.error;
    const changed = list.value === undefined ? [] : this.#compare(list.value);
    const page: Page = { database: { tenant }, requestedMs, serviceIds: this.#listedIds };
    output.emit(page);
    if (list.value === undefined) return undefined;
    const error = await this.#load(changed, requestedMs, output);
    // Only now can the informer tell which of the ids belong to canaries.
    if (changed.length > 0) output.emit(page);
    this.#equalsList = error === undefined;
    this.#synced ||= error === undefined;
    return error;
  }

  /** Marks the next `count` services as dirty. `withDump` leaves out those whose changes a dump shows. */
  sweep(count: number, withDump: boolean): void {
    for (let left = Math.min(count, this.#services.size); left > 0;) {
      const { value: serviceId } = this.#sweep.next();
      if (serviceId === undefined) {
        this.#sweep = this.#services.keys();
        this.#sweeps += 1;
        continue;
      }
      left -= 1;
      if (!withDump || this.#mayChangeUnseen(serviceId)) this.#dirty.add(serviceId);
    }
  }

  /** Reads the details of dirty services, and retries unreadable ones. */
  async refresh(output: PageOutput<undefined>): Promise<RegistryError | undefined> {
    // An unlisted service is gone, or may no longer be read.
    const dirty = [...this.#dirty].flatMap((serviceId) =>
      this.#unlisted.has(serviceId) ? [] : (this.#services.get(serviceId)?.listed ?? []),
    );
    this.#dirty.clear();
    const due = this.unreadable.due(this.#now());
    const isCurrent = (listed: ListedService): boolean =>
      this.#services.get(listed.serviceId)?.listed === listed;
    const error = await this.#load(dirty, this.#now(), output, isCurrent);
    return error ?? this.#load(due, this.#now(), output);
  }

  /** Reads these services past the cache. If that fails, `refresh` reads the known ones later. */
  async read(
    serviceIds: readonly string[],
    output: PageOutput<undefined>,
  ): Promise<RegistryError | undefined> {
    const requestedMs = this.#now();
    const found: ListedService[] = [];
    await eachLimited(serviceIds, parallelReads, async (serviceId) => {
      const read = await this.#api.service(this.tenant, serviceId, true);
      if (read.ok && read.value !== undefined) found.push(read.value);
    });
    const error = await this.#load(found.filter(isSynced), requestedMs, output);
    if (error !== undefined || found.length < serviceIds.length) {
      for (const serviceId of serviceIds) this.markDirty(serviceId);
    }
    return error;
  }

  /** Marks whatever differs from a dump, so that the next poll reads it again. */
  compareDump(dumped: DumpedTenant): void {
    const { cache } = this;
    const before = this.#summaries ?? dumped.summaries;
    this.#summaries = dumped.summaries;
    for (const serviceId of this.#services.keys()) {
      const cached = cache.service(serviceId);
      const isSame =
        isSameAccessList(cached ?? {}, dumped.access.get(serviceId) ?? {}) &&
        before.get(serviceId) === dumped.summaries.get(serviceId) &&
        equalMaps(cached?.tags ?? {}, dumped.tags.get(serviceId) ?? {});
      if (!isSame) this.#dirty.add(serviceId);
    }
    for (const { key, serviceId } of cache.entries()) {
      if (!dumped.instances.has(key)) this.resetRevision(serviceId);
    }
    for (const key of dumped.instances) {
      if (cache.get(key) === undefined) this.resetRevision(key.slice(0, key.indexOf('/')));
    }
  }

  /** Whether a schema text of this service may change without a sign in the dump. */
  #mayChangeUnseen(serviceId: string): boolean {
    const ids = this.#services.get(serviceId)?.listed.schemaIds ?? [];
    const summarised = this.cache
      .service(serviceId)
      ?.schemas.filter(({ summary }) => summary !== '');
    if (ids.length === 0) return false;
    return summarised?.length !== ids.length || (this.#sweeps + 1) % summarisedEveryNthSweep === 0;
  }

  /** Takes a list, and returns the services that are new or differ. */
  #compare(list: readonly ListedService[]): readonly ListedService[] {
    this.#listedIds = new Set(list.map(({ serviceId }) => serviceId));
    this.unreadable.keepOnly(this.#listedIds);
    this.#unlisted.clear();
    for (const serviceId of this.#services.keys()) {
      if (!this.#listedIds.has(serviceId)) this.#unlisted.add(serviceId);
    }
    return list.filter(
      (listed) =>
        isSynced(listed) &&
        !isDeepStrictEqual(listed, this.#services.get(listed.serviceId)?.listed),
    );
  }

  #load(
    services: readonly ListedService[],
    requestedMs: number,
    output: PageOutput<undefined>,
    isCurrent: (listed: ListedService) => boolean = () => true,
  ): Promise<RegistryError | undefined> {
    return untilError(services, parallelReads, async (listed) => {
      const { serviceId } = listed;
      const read = this.#hasAccessLists()
        ? await readAccess(this.#api, this.tenant, serviceId)
        : undefined;
      const access = read?.ok === true ? read.value : {};
      const details = read?.ok === false ? read : await readDetails(this.#api, this.tenant, listed);
      if (details.ok || isRefusal(details.error, codes.serviceGone)) {
        this.unreadable.succeeded(serviceId);
        // The service was removed after the list was read. The next list shows that.
        if (!details.ok) return undefined;
        // Another list was applied meanwhile, and may name other schemas than we have read.
        if (isCurrent(listed))
          this.#put(listed, { ...details.value, ...access }, requestedMs, output);
        else this.#dirty.add(serviceId);
        return undefined;
      }
      const { error } = details;
      if (!mayBeOfOneService(error)) return error;
      // Whatever the first report lacks counts as gone, so that report waits for all attempts.
      if (!this.unreadable.failed(listed, error, this.#now()) && !this.#synced) return error;
      // A new service stays out, because a rule may withhold it by its tags. An exported one keeps its instances.
      if (this.exported.has(serviceId) && !this.#services.has(serviceId)) {
        this.#put(listed, { tags: {}, schemas: [], ...access }, requestedMs, output);
      }
      return undefined;
    });
  }

  #put(
    listed: ListedService,
    details: Details & Access,
    requestedMs: number,
    output: PageOutput<undefined>,
  ): void {
    const { tenant } = this;
    const { schemaIds: _schemaIds, ...fields } = listed;
    const { serviceId, environment, app } = listed;
    const group = groupOf(tenant, listed);
    const name = this.#names.get(group) ?? {
      group,
      key: { environment, app, name: listed.name },
      versions: 0,
      rev: noRevision,
      isUnknown: false,
    };
    const before = this.nameOf(serviceId);
    if (before !== name) {
      this.#names.set(group, name);
      name.versions += 1;
      // The instances of this version were left out of earlier pages.
      name.rev = noRevision;
      if (before !== undefined) this.#release(before);
    }
    this.#services.set(serviceId, { listed, name });
    if (!this.#listedIds.has(serviceId)) this.#equalsList = false;
    const services = [restoreService({ ...fields, ...details })];
    output.emit({ database: { tenant }, requestedMs, services });
  }

  #release(name: Name): void {
    name.versions -= 1;
    if (name.versions === 0) this.#names.delete(name.group);
  }
}

/** Every service is synced except for the registry's own (§13). */
function isSynced({ app, name }: ListedService): boolean {
  return name !== 'SERVICECENTER' || app !== 'default';
}
