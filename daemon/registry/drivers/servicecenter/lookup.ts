// The confirmation reads, past the server's cache. They also find services that only look deleted: a 2.x leaves a
// service out of its list if the syncer's account may no longer read it.

import type { Clock } from '../../../support/clock.ts';
import type { Cached } from '../../assemble.ts';
import type { ServiceRef } from '../../driver.ts';
import { eachLimited, untilError } from '../../each-limited.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import { noRevision } from './find-bodies.ts';
import { parallelReads, type ServiceCatalog } from './service-catalog.ts';

/** How often to ask for a service that the account may no longer read. */
const forbiddenRetryMs = 30_000;

interface Confirmed<T> {
  readonly absent: readonly T[];
  readonly error: RegistryError | undefined;
}

/** The confirmation reads of one tenant. */
export class Lookups {
  readonly #catalog: ServiceCatalog;
  readonly #api: ServiceCenterApi;
  readonly #clock: Clock;
  /** The unlisted services that the account may not read, and when that was last seen. */
  readonly #forbidden = new Map<string, { readonly atMs: number; readonly error: RegistryError }>();

  constructor(catalog: ServiceCatalog, api: ServiceCenterApi, clock: Clock) {
    this.#catalog = catalog;
    this.#api = api;
    this.#clock = clock;
  }

  /** Why a service is missing although it may exist. */
  get error(): RegistryError | undefined {
    return this.#stillForbidden().values().next().value?.error;
  }

  async instances(missing: readonly Cached[]): Promise<Confirmed<Cached>> {
    const catalog = this.#catalog;
    const forbidden = this.#stillForbidden();
    const absent: Cached[] = [];
    let error: RegistryError | undefined;
    const byService = Map.groupBy(missing, ({ serviceId }) => serviceId);
    await eachLimited([...byService], parallelReads, async ([serviceId, instances]) => {
      const list = forbidden.has(serviceId)
        ? undefined
        : await this.#api.instances(catalog.tenant, serviceId);
      if (list?.ok === false && !catalog.unreadable.has(serviceId)) error ??= list.error;
      const present = list?.ok === true && new Set(list.value?.map((each) => each.instanceId));
      // Whether all data is gone with this service, only the next list shows.
      const needsList =
        list?.ok === true &&
        list.value === undefined &&
        catalog.nameOf(serviceId) !== undefined &&
        !catalog.isUnlisted(serviceId);
      for (const instance of instances) {
        const isAbsent = present !== false && !present.has(instance.instanceId);
        if (isAbsent && !(needsList && instance.origin === undefined)) absent.push(instance);
        // The two reads differ, or this one failed, so the next poll must not trust the revision.
        else catalog.resetRevision(serviceId);
      }
    });
    return { absent, error };
  }

  /** Returns the applications that one of these servers has. A server that fails is asked no further. */
  async elsewhere(missing: readonly Cached[], addresses: readonly string[]): Promise<Set<Cached>> {
    const found = new Set<Cached>();
    const natives = missing.filter(({ origin }) => origin === undefined);
    const byService = [...Map.groupBy(natives, ({ serviceId }) => serviceId)];
    for (const address of addresses) {
      await untilError(byService, parallelReads, async ([serviceId, instances]) => {
        const list = await this.#api.instances(
          this.#catalog.tenant,
          serviceId,
          undefined,
          'read',
          address,
        );
        if (!list.ok) return list.error;
        const present = new Set(list.value?.map((each) => each.instanceId));
        for (const each of instances) if (present.has(each.instanceId)) found.add(each);
        return undefined;
      });
    }
    return found;
  }

  async services(missing: readonly ServiceRef[]): Promise<Confirmed<ServiceRef>> {
    const forbidden = this.#stillForbidden();
    const nowMs = this.#clock.monotonicMs();
    const absent: ServiceRef[] = [];
    let error: RegistryError | undefined;
    await eachLimited(missing, parallelReads, async (ref) => {
      const { serviceId } = ref;
      if (nowMs < (forbidden.get(serviceId)?.atMs ?? -Infinity) + forbiddenRetryMs) return;
      const read = await this.#api.service(this.#catalog.tenant, serviceId, true);
      if (read.ok) {
        forbidden.delete(serviceId);
        if (read.value === undefined) absent.push(ref);
      } else if (read.error.kind === 'refused' && read.error.status === 403) {
        forbidden.set(serviceId, { atMs: nowMs, error: read.error });
      } else error ??= read.error;
    });
    return { absent, error };
  }

  /** Returns the registry's own total, without the instances of services that the catalog leaves out. */
  async count(): Promise<number | undefined> {
    const catalog = this.#catalog;
    const totals = await this.#api.statistics(catalog.tenant);
    if (!totals.ok) return undefined;
    const leftOut = catalog.unreadable.all().filter(({ serviceId }) => !catalog.nameOf(serviceId));
    if (leftOut.length === 0) return totals.value.instances;
    const names = leftOut.map((key) => ({ key, rev: noRevision }));
    const found = await this.#api.batchFind(catalog.tenant, names, true);
    if (!found.ok) return undefined;
    // A name has the instances of all its versions.
    const ignored = found.value.flatMap((item, index) =>
      (item.kind === 'updated' ? item.instances : []).filter(
        (instance) => (instance as { serviceId?: unknown }).serviceId === leftOut[index]?.serviceId,
      ),
    );
    return totals.value.instances - ignored.length;
  }

  #stillForbidden() {
    for (const serviceId of this.#forbidden.keys()) {
      if (!this.#catalog.isUnlisted(serviceId)) this.#forbidden.delete(serviceId);
    }
    return this.#forbidden;
  }
}

/**
 * Looks for services that the last run exported and no tenant lists, because the account may have lost the right while
 * no syncer was running. Deletes from `exported` what is listed or deleted, and returns why the rest is in doubt.
 */
export function lookUpExported(
  exported: Set<string>,
  catalogs: readonly ServiceCatalog[],
  api: Pick<ServiceCenterApi, 'service'>,
): Promise<RegistryError | undefined> {
  for (const serviceId of exported) {
    if (catalogs.some((catalog) => catalog.nameOf(serviceId))) exported.delete(serviceId);
  }
  return untilError([...exported], parallelReads, async (serviceId) => {
    for (const { tenant } of catalogs) {
      const read = await api.service(tenant, serviceId, true);
      if (!read.ok) return read.error;
      // The right has come back since the list was read.
      if (read.value !== undefined) return badAnswer(`a list without service ${serviceId}`);
    }
    exported.delete(serviceId);
    return undefined;
  });
}
