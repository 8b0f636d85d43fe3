// Reads the simulated registry as the ServiceCenter driver reads a real one: a poll lists the services, and finds the
// instances of each with its last revision. It decides nothing about what is missing.

import type { Service } from '../../daemon/model/service.ts';
import type {
  Cached,
  Group,
  InformerContext,
  ListResult,
  Lookup,
  Pacing,
  Page,
  PageOutput,
  Read,
  RegistryDatabase,
  ServiceLookup,
  Source,
  SourceStatus,
} from '../../daemon/registry/assemble.ts';
import type { RegistryFacts, ServiceRef } from '../../daemon/registry/driver.ts';
import type { Result } from '../../daemon/registry/result.ts';
import type { ModelClient } from './model-client.ts';
import type { HeldInstance, ModelRegistry } from './model-registry.ts';

/** What a find has returned. It serves as the revision, because the registry replaces an instance that changes. */
type Found = readonly HeldInstance[];

/** What an unchanged service and an instance cost a real server (servicecenter.md §11). */
const costs = { groupCostMs: 0.024, instanceCostMs: 0.02 };

export class ModelSource implements Source {
  readonly traits = { realServices: true, markersProveContinuity: true };
  readonly database: RegistryDatabase = {
    perTenant: false,
    lookUpServices: (missing) => this.#lookUpServices(missing),
    count: () => this.#count(),
    pacing: () => ({ groups: this.#serviceIds.size, ...costs }),
  };
  readonly #registry: ModelRegistry;
  readonly #client: ModelClient;
  readonly #informer: InformerContext;
  /** By group, which is a service id. */
  readonly #revisions = new Map<Group, Found>();
  #services: readonly Service[] = [];
  #serviceIds: ReadonlySet<string> = new Set();

  constructor(registry: ModelRegistry, client: ModelClient, informer: InformerContext) {
    this.#registry = registry;
    this.#client = client;
    this.#informer = informer;
  }

  async list(read: Read, output: PageOutput<undefined>): Promise<ListResult> {
    if (read.scope === 'all') this.#revisions.clear();
    const pages = await this.#ask(() => this.#pagesFor(read));
    if (!pages.ok) return pages;
    for (const page of pages.value) output.emit(page);
    return { ok: true };
  }

  async lookUp(missing: readonly Cached[]): Promise<Lookup> {
    const found = await this.#ask(() => missing.filter((each) => !this.#registry.find(each)));
    // The two reads may differ, so the next poll must not trust the revision.
    for (const each of missing) {
      if (!found.ok || !found.value.includes(each)) this.#revisions.delete(each.group);
    }
    return found.ok ? { absent: found.value } : { absent: [], error: found.error };
  }

  async #lookUpServices(missing: readonly ServiceRef[]): Promise<ServiceLookup> {
    const { services } = this.#registry;
    const found = await this.#ask(() => missing.filter((each) => !services.has(each.serviceId)));
    return found.ok ? { absent: found.value } : { absent: [], error: found.error };
  }

  async #count(): Promise<number | undefined> {
    const { services } = this.#registry;
    const total = await this.#ask(() =>
      [...services.values()].reduce((sum, { instances }) => sum + instances.size, 0),
    );
    return total.ok ? total.value : undefined;
  }

  groupOf(serviceId: string): Group {
    return serviceId;
  }

  pacing(): Pacing {
    return { maxCostMs: 1 };
  }

  status(): SourceStatus {
    return { address: 'model' };
  }

  facts(): Pick<RegistryFacts, 'version' | 'findings'> {
    return { version: '1', findings: {} };
  }

  async #ask<T>(perform: () => T): Promise<Result<T>> {
    const result = await this.#client.read(perform);
    // Another server may answer next time, or the database may be back with older data.
    if (!result.ok) this.#informer.interrupted();
    return result;
  }

  #pagesFor({ scope, throttled }: Read): readonly Page[] {
    if (typeof scope !== 'string') return [...scope].flatMap((group) => this.#find(group) ?? []);
    const before = this.#serviceIds;
    const pages = [this.#listServices()];
    for (const group of this.#serviceIds) {
      const page =
        throttled.has(group) && this.#revisions.has(group) ? undefined : this.#find(group);
      if (page !== undefined) pages.push(page);
    }
    if (before === this.#serviceIds) return pages;
    for (const group of before) {
      if (this.#serviceIds.has(group)) continue;
      this.#revisions.delete(group);
      pages.push({ group, complete: true });
    }
    return pages;
  }

  #listServices(): Page {
    const services = Array.from(this.#registry.services.values(), ({ service }) => service);
    const before = this.#services;
    if (services.length === before.length && services.every((each, at) => each === before[at])) {
      return { serviceIds: this.#serviceIds };
    }
    this.#services = services;
    this.#serviceIds = new Set(services.map(({ serviceId }) => serviceId));
    for (const group of this.#revisions.keys())
      if (!this.#serviceIds.has(group)) this.#revisions.delete(group);
    return { services, serviceIds: this.#serviceIds };
  }

  /** Returns `undefined` if the revision is the same. */
  #find(group: Group): Page | undefined {
    // The revision may be the same because our copy was registered and removed again since the last find.
    const isUnread = this.#informer.hasUnreadPut(group, Infinity);
    const revision = isUnread ? undefined : this.#revisions.get(group);
    // Without a revision, a ServiceCenter reads past its cache (servicecenter.md §7).
    const found = this.#registry.instancesOf(group, revision === undefined ? 'database' : 'cache');
    const isSame =
      revision?.length === found.length &&
      found.every(({ instance }, at) => instance === revision[at]?.instance);
    if (isSame) return undefined;
    this.#revisions.set(group, found);
    const entries = found.map(({ instance, registeredMs }) => ({
      instance,
      registration: String(Math.floor(registeredMs / 1000)),
    }));
    return { group, entries, complete: true };
  }
}
