// Creates, changes and deletes Services of ours. Each write fails if somebody has changed the Service since we checked
// that it is ours.

import type { WriteResult } from '../../../driver.ts';
import type { Result } from '../../../result.ts';
import { done, failedAs } from '../../../write-failure.ts';
import type { AddressRange } from './address-range.ts';
import {
  collectionPath,
  isConflict,
  isForbidden,
  isNotFound,
  kubernetesFailure,
  objectPath,
  slicesPath,
} from '../api.ts';
import type { Client } from '../client.ts';
import type { ClusterWatches } from '../cluster-watches.ts';
import { isAppliedOver, isOurs } from '../ownership.ts';
import {
  handedOver,
  hasContent,
  isEarlierWith,
  needsHandover,
  newService,
  updatedService,
  type RawService,
  type ServiceContent,
} from './service-body.ts';
import type { Identity } from '../service-id.ts';
import type { Settings } from '../settings.ts';
import {
  historyOf,
  objectKey,
  prefix,
  serviceShape,
  siteLabel,
  type RawMetadata,
  type ServiceObject,
} from '../wire.ts';

export interface ServiceWritesOptions {
  readonly client: Client;
  readonly watches: ClusterWatches;
  readonly settings: Settings;
  readonly range: AddressRange;
}

export class ServiceWrites {
  readonly #options: ServiceWritesOptions;
  readonly #client: Client;

  constructor(options: ServiceWritesOptions) {
    this.#options = options;
    this.#client = options.client;
  }

  /**
   * Returns the existing Service instead, whoever's it is, if somebody was faster. `replaced` is deleted first, but only if
   * there is an address for the new one.
   */
  create(
    identity: Identity,
    content: ServiceContent,
    signal: AbortSignal,
    replaced?: ServiceObject,
  ): Promise<WriteResult<ServiceObject>> {
    const { settings, range } = this.#options;
    const { place } = identity;
    const body = newService(identity, content, settings.marks);
    const post = () =>
      this.#client.call('POST', collectionPath('services', place.namespace), body, signal);
    const create = async (): Promise<WriteResult<ServiceObject>> => {
      const deleted = replaced && (await this.#delete(replaced, signal));
      if (deleted?.ok === false) return deleted;
      let answer = await post();
      if (isNotFound(answer) && settings.options.isolate) {
        const metadata = { name: place.namespace, ...settings.marks };
        const made = await this.#client.call('POST', '/api/v1/namespaces', { metadata }, signal);
        if (!made.ok && !isConflict(made))
          return kubernetesFailure(made.error, `making the namespace ${place.namespace}`);
        answer = await post();
      }
      if (isConflict(answer))
        answer = await this.#client.call('GET', objectPath('services', place));
      return this.#record(answer, `making the Service ${objectKey(place)}`);
    };
    const isHeadless = 'clusterIP' in content.spec && content.spec.clusterIP === 'None';
    return isHeadless ? create() : range.take(place.namespace, create);
  }

  /** Brings a Service to this content. The result is an application's if that has taken the Service meanwhile. */
  async update(
    service: ServiceObject,
    content: ServiceContent,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    const { marks, options } = this.#options.settings;
    // An upgrade alone changes nothing in the cluster.
    if (!options.isolate && isEarlierWith(service, content, marks))
      return { ok: true, value: service };
    const updated: WriteResult<ServiceObject> = hasContent(service, content, marks)
      ? { ok: true, value: service }
      : await this.#change(service, (raw) => updatedService(raw, content, marks), signal);
    if (!updated.ok || !needsHandover(updated.value)) return updated;
    // A write of its own, because the server gives every field that a write changes to its sender.
    return this.#change(updated.value, handedOver, signal);
  }

  /** Makes a Service the former name of another one in its namespace. */
  forward(
    service: ServiceObject,
    target: string,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    const change = (raw: RawService): RawService => {
      const annotations = { ...raw.metadata.annotations, [`${prefix}moved-to`]: target };
      return { ...raw, metadata: { ...raw.metadata, annotations } };
    };
    return this.#change(service, change, signal);
  }

  /** Returns whether a Service surely has no slices or `Endpoints` of an application, which would go with it. */
  async isUnshared(service: ServiceObject): Promise<boolean> {
    const group = this.#options.watches.view.group(objectKey(service.metadata));
    const slices = [...(group?.slices.values() ?? [])];
    if (slices.some(({ metadata }) => metadata.labels[siteLabel] === undefined)) return false;
    const applied = await this.#hasAppliedEndpoints(service);
    return applied.ok && !applied.value;
  }

  /** Deletes a Service, unless the server shows a slice of it, or `Endpoints` of an application. */
  async deleteEmpty(service: ServiceObject, signal: AbortSignal): Promise<WriteResult<void>> {
    const slices = await this.#client.call('GET', `${slicesPath(service.metadata)}&limit=1`);
    if (!slices.ok)
      return kubernetesFailure(slices.error, `reading the Service ${objectKey(service.metadata)}`);
    const { items } = slices.value as { readonly items?: readonly unknown[] };
    if (items?.length !== 0) return done;
    const applied = await this.#hasAppliedEndpoints(service);
    if (!applied.ok) return applied;
    return applied.value ? done : this.#delete(service, signal);
  }

  /** Kubernetes deletes the `Endpoints` of a Service with it, whoever has written them. */
  async #hasAppliedEndpoints({ metadata }: ServiceObject): Promise<WriteResult<boolean>> {
    const found = await this.#client.call('GET', objectPath('endpoints', metadata));
    if (isNotFound(found) || isForbidden(found)) return { ok: true, value: false };
    if (!found.ok)
      return kubernetesFailure(found.error, `reading the Endpoints ${objectKey(metadata)}`);
    const endpoints = found.value as { readonly metadata: RawMetadata };
    return { ok: true, value: isAppliedOver(historyOf(endpoints.metadata)) };
  }

  async #delete(service: ServiceObject, signal: AbortSignal): Promise<WriteResult<void>> {
    const { metadata } = service;
    const preconditions = { uid: metadata.uid, resourceVersion: metadata.resourceVersion };
    const deleted = await this.#client.call(
      'DELETE',
      objectPath('services', metadata),
      { preconditions },
      signal,
    );
    if (!deleted.ok && !isNotFound(deleted)) {
      return kubernetesFailure(deleted.error, `deleting the Service ${objectKey(metadata)}`);
    }
    this.#options.watches.services(metadata.namespace)?.removed(service);
    return done;
  }

  async #change(
    { metadata }: ServiceObject,
    change: (current: RawService) => RawService,
    signal: AbortSignal,
  ): Promise<WriteResult<ServiceObject>> {
    const action = `changing the Service ${objectKey(metadata)}`;
    // The watch drops most fields, but the update must keep everything that others have added.
    const path = objectPath('services', metadata);
    const found = await this.#client.call('GET', path, undefined, signal);
    const current = this.#record(found, action);
    if (!found.ok || !current.ok || !isOurs(current.value)) return current;
    return this.#record(
      await this.#client.call('PUT', path, change(found.value as RawService), signal),
      action,
    );
  }

  /** Adds the Service in an answer to the view, before the watch reports it. */
  #record(answer: Result<unknown>, action: string): WriteResult<ServiceObject> {
    if (!answer.ok) return kubernetesFailure(answer.error, action);
    const service = serviceShape.safeParse(answer.value).data;
    if (service === undefined)
      return failedAs('server-error', `${action}: the answer is no Service`);
    this.#options.watches.services(service.metadata.namespace)?.wrote(service);
    return { ok: true, value: service };
  }
}
