// Finds the instances of one tenant by name and revision (servicecenter.md §7, §11), and emits a page for each name
// whose revision has changed.

import type { Instance } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { inBatches } from '../../../support/batches.ts';
import type { Clock } from '../../../support/clock.ts';
import type { CacheView, Entry, Group, InformerContext, PageOutput } from '../../assemble.ts';
import { decoded } from '../../http/json.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { FoundItem, ServiceCenterApi } from './api.ts';
import type { MongoDb } from './mongodb.ts';
import type { ServerDefaults } from './server-defaults.ts';
import { noRevision } from './find-bodies.ts';
import type { Name, ServiceCatalog } from './service-catalog.ts';
import { decodeInstance, registeredIn } from './wire.ts';

/** Names in one find if most are unchanged (§11). One that we have written to counts with all its instances. */
const itemsPerFind = 1_000;
/** Limits how long the process is blocked while it parses an answer. */
const instancesPerAnswer = 4_000;
/** The least size assumed for a name that was never read. */
const unknownSize = 40;
/** The same in the first find after the start, when nothing is known about any name. */
const firstSize = 200;
/** No lease is shorter (§5). */
const minLeaseSeconds = 2;

export interface NameFinderOptions {
  readonly api: Pick<ServiceCenterApi, 'batchFind'>;
  readonly clock: Clock;
  readonly informer: Pick<InformerContext, 'synced' | 'hasUnreadPut'>;
  readonly defaults: Pick<ServerDefaults, 'leaseSeconds' | 'reported'>;
  readonly mongodb: Pick<MongoDb, 'withoutDuplicates'>;
  readonly catalog: ServiceCatalog;
  readonly output: PageOutput<undefined>;
  hotGroups(): readonly Group[];
  changedAfterMs(group: Group): number | undefined;
}

/** The finds of one read in one tenant. */
export class NameFinder {
  /** The names that this read has found and can explain. */
  readonly done = new Set<Name>();
  /** Whether an answer differs from the catalog, so that the services have to be listed. */
  needsList = false;
  /** The shortest time that an unchanged name took. `undefined` if there was none. */
  nameCostMs: number | undefined;
  readonly #options: NameFinderOptions;
  readonly #cache: CacheView;
  /** Services in which an application has registered the first instance. */
  #opened: string[] = [];
  /** What this read has received, from which the size of the other names is estimated. */
  readonly #received = { names: 0, instances: 0 };

  constructor(options: NameFinderOptions) {
    this.#options = options;
    this.#cache = options.catalog.cache;
  }

  async find(names: readonly Name[], noCache: boolean): Promise<RegistryError | undefined> {
    const { api, clock, catalog, output } = this.#options;
    for (const batch of this.#batchesOf(names)) {
      const requestedMs = clock.monotonicMs();
      const asked = noCache ? batch.map(({ key }) => ({ key, rev: noRevision })) : batch;
      const found = await api.batchFind(catalog.tenant, asked, noCache);
      if (!found.ok) return found.error;
      if (asked[0]?.rev !== noRevision) {
        const costMs = (clock.monotonicMs() - requestedMs) / asked.length;
        this.nameCostMs = Math.min(this.nameCostMs ?? Infinity, costMs);
      }
      for (const [index, item] of found.value.entries()) {
        const name = batch[index];
        const error = name === undefined ? undefined : this.#apply(name, item, requestedMs);
        if (error !== undefined) return error;
      }
      // An application uploads its contracts before it registers, and consumers read them only once. So a service is
      // read again before its first instance is reported.
      if (this.#opened.length > 0) await catalog.read(this.#opened.splice(0), output);
      output.flush();
    }
    return undefined;
  }

  /**
   * Finds names that the etcd has reported. Without a revision, the registry reads its etcd (§7), but it keeps that
   * answer until its own watch reports the next change, which may be after ours. So names that look unchanged are read
   * again without any cache, which takes longer.
   */
  async findHinted(names: readonly Name[], noCache: boolean): Promise<RegistryError | undefined> {
    const before = names.map(({ rev }) => rev);
    for (const name of names) name.rev = noRevision;
    const error = await this.find(names, noCache);
    const unchanged = names.filter(({ rev }, index) => rev === before[index]);
    return error ?? this.find(unchanged, true);
  }

  #apply(name: Name, item: FoundItem, requestedMs: number): RegistryError | undefined {
    const { catalog, informer, output } = this.#options;
    const { group } = name;
    if (item.kind === 'error') return badAnswer(item.detail);
    if (item.kind === 'unknown-name') {
      this.needsList ||= !name.isUnknown;
      name.isUnknown = true;
      name.rev = noRevision;
      output.emit({ database: { tenant: catalog.tenant }, group, requestedMs, complete: true });
      return undefined;
    }
    name.isUnknown = false;
    if (item.kind === 'updated' && item.rev !== name.rev) {
      name.rev = noRevision;
      this.#received.names += 1;
      this.#received.instances += item.instances.length;
      const instances = decoded(() => item.instances.map(decodeInstance));
      if (!instances.ok) return instances.error;
      if (this.#emit(name, instances.value, item.instances, requestedMs)) name.rev = item.rev;
      else this.needsList = true;
    } else if (informer.hasUnreadPut(group, requestedMs)) {
      // The revision may be the same because our copy was registered and removed again since the last find.
      name.rev = noRevision;
    }
    if (name.rev !== noRevision) this.done.add(name);
    return undefined;
  }

  /** Emits the instances of a name. Returns false if some belong to services that no list has contained yet. */
  #emit(
    name: Name,
    instances: readonly Instance[],
    raw: readonly unknown[],
    requestedMs: number,
  ): boolean {
    const { catalog, defaults, informer, mongodb, output } = this.#options;
    const entries: Entry[] = [];
    const unknownServices = new Set<string>();
    for (const [index, instance] of mongodb.withoutDuplicates(instances).entries()) {
      if (instance === undefined) continue;
      const own = catalog.nameOf(instance.serviceId);
      if (own === undefined) unknownServices.add(instance.serviceId);
      // If a name is the alias of another service, the find returns the instances of that service (§4).
      if (own !== name) continue;
      entries.push({
        instance: defaults.reported(instance),
        leaseMs: Math.max(minLeaseSeconds, defaults.leaseSeconds(instance)) * 1_000,
        registration: registeredIn(raw[index]),
      });
    }
    if (informer.synced) this.#opened.push(...this.#openedBy(entries));
    const { group } = name;
    const unlisted = [...unknownServices].filter((serviceId) => !catalog.unreadable.has(serviceId));
    output.emit({
      group,
      requestedMs,
      entries,
      // The cache has copies that we wrote to a service before any list showed it. They are not missing.
      complete: unlisted.every((serviceId) => this.#cache.instancesOf(serviceId) === undefined),
      database: {
        tenant: catalog.tenant,
        skippedServices: unknownServices,
        changedAfterMs: this.#options.changedAfterMs(group),
      },
    });
    return unlisted.length === 0;
  }

  /** Returns the services that have a native instance now, and none of the cached ones. */
  #openedBy(entries: readonly Entry[]): readonly string[] {
    const known = new Set<string>();
    const native = new Set<string>();
    for (const { instance } of entries) {
      const { serviceId } = instance;
      if (known.has(serviceId)) continue;
      if (this.#cache.find(instance) !== undefined) known.add(serviceId);
      else if (readInstanceStamp(instance.properties) === undefined) native.add(serviceId);
    }
    return [...native].filter((serviceId) => !known.has(serviceId));
  }

  /** Splits the names into finds. Hot names go between those of a large poll, so that they do not wait for its end. */
  *#batchesOf(names: readonly Name[]): Generator<readonly Name[]> {
    const { catalog, informer } = this.#options;
    const sizeOf = ({ group }: Name): number => this.#cache.sizeOf(group);
    const withRevision = names.filter(({ rev }) => rev !== noRevision);
    const unread = (name: Name) => (informer.hasUnreadPut(name.group, Infinity) ? sizeOf(name) : 1);
    let isFirst = true;
    for (const batch of inBatches(withRevision, itemsPerFind, unread)) {
      const groups = isFirst ? [] : this.#options.hotGroups();
      const hot = groups.flatMap((group) => catalog.names.get(group) ?? []);
      if (hot.length > 0) yield hot;
      yield batch;
      isFirst = false;
    }
    const others = names.filter(({ rev }) => rev === noRevision);
    const received = this.#received;
    const meanSize = (): number =>
      received.names === 0 ? firstSize : received.instances / received.names;
    yield* inBatches(others, instancesPerAnswer, (name) =>
      Math.max(unknownSize, informer.synced ? 0 : meanSize(), sizeOf(name)),
    );
  }
}
