// Takes our labels off the objects that an application has applied over ours. Kubernetes copies the labels of a Service
// to the application's slices and `Endpoints`, and corrects those by itself.

import { boundedMap } from '../../../../support/expiring-map.ts';
import { markForConsulK8s } from '../../../codec/other-tools.ts';
import type { WriteResult } from '../../../driver.ts';
import type { Result } from '../../../result.ts';
import { done } from '../../../write-failure.ts';
import {
  isDeniedByPolicy,
  isForbidden,
  isNotFound,
  kubernetesFailure,
  objectPath,
} from '../api.ts';
import type { Client } from '../client.ts';
import { decodeSlice } from '../codec.ts';
import { hasOwnConfiguration, isAppliedOver, isOurs, isOwnWriter } from '../ownership.ts';
import { configurationIn, without, type RawService } from './service-body.ts';
import type { ObjectName } from '../service-id.ts';
import { hasPortsFor } from '../shape/service-shape.ts';
import {
  historyOf,
  lastAppliedKey,
  manager,
  objectKey,
  owner,
  serviceShape,
  skipMirrorLabel,
  writerOf,
  type Marks,
  type RawMetadata,
  type ServiceObject,
  type SliceObject,
} from '../wire.ts';

const maxRemembered = 10_000;
const nothingToDo: Result<unknown> = { ok: true, value: undefined };

/** Every write names the version that was checked, so it fails if the application writes meanwhile. */
export class Takeovers {
  readonly #client: Client;
  readonly #marks: Marks;
  /** By uid. If the application applies our label again, it wants that label. */
  readonly #released = boundedMap<string, true>(maxRemembered);

  constructor(client: Client, marks: Marks) {
    this.#client = client;
    this.#marks = marks;
  }

  /** Takes the Service of an application. With copies it may have been ours, even if the label is gone. */
  async release(
    { metadata }: ServiceObject,
    hasCopies: boolean,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    const isLabelled = metadata.labels[manager] === owner;
    if (!(isLabelled || hasCopies) || this.#released.get(metadata.uid) !== undefined) return done;
    const results = await Promise.all([
      isLabelled ? releaseService(this.#client, metadata, signal) : nothingToDo,
      releaseEndpoints(this.#client, metadata, this.#marks, signal),
    ]);
    const failed = results.find((result) => !result.ok);
    if (failed !== undefined)
      return kubernetesFailure(
        failed.error,
        `taking our label off the Service ${objectKey(metadata)}`,
      );
    this.#released.set(metadata.uid, true);
    return done;
  }
}

/** Whether a copy is still the reserve of an application whose Service was deleted, or has the ports of another shape. */
export function isStandby(slice: SliceObject, service: ServiceObject): boolean {
  const copy = decodeSlice(slice)?.instance;
  return (
    slice.endpoints.some(({ conditions }) => conditions.terminating === true) ||
    (copy !== undefined && !hasPortsFor(service, slice, copy))
  );
}

async function releaseService(
  client: Client,
  place: ObjectName,
  signal: AbortSignal,
): Promise<Result<unknown>> {
  const path = objectPath('services', place);
  const found = await client.call('GET', path, undefined, signal);
  if (!found.ok) return isNotFound(found) ? nothingToDo : found;
  const service = found.value as RawService;
  const { metadata } = service;
  if (metadata.labels?.[manager] !== owner || isOurs(serviceShape.parse(service)))
    return nothingToDo;
  const own = hasOwnConfiguration(historyOf(metadata)) ? configurationIn(metadata) : undefined;
  const annotations = { ...own?.annotations, ...markForConsulK8s };
  return unmark(client, path, service, { labels: own?.labels ?? {}, annotations }, signal);
}

/** Deletes the `Endpoints` that we wrote for a Service, or else leaves them to whoever has applied over them. */
export async function releaseEndpoints(
  client: Client,
  place: ObjectName,
  marks: Marks,
  signal: AbortSignal,
): Promise<Result<unknown>> {
  const path = objectPath('endpoints', place);
  const found = await client.call('GET', path, undefined, signal);
  // Without the permission to read them, we have not written them either.
  if (!found.ok) return isNotFound(found) || isForbidden(found) ? nothingToDo : found;
  const endpoints = found.value as { readonly metadata: RawMetadata };
  const { labels, uid, resourceVersion } = endpoints.metadata;
  if (labels?.[manager] !== owner || labels[skipMirrorLabel] === undefined) return nothingToDo;
  const own = { ...marks, labels: { ...marks.labels, [skipMirrorLabel]: 'true' } };
  if (isAppliedOver(historyOf(endpoints.metadata)))
    return unmark(client, path, endpoints, own, signal);
  const preconditions = { uid, resourceVersion };
  const deleted = await client.call('DELETE', path, { preconditions }, signal);
  if (!isForbidden(deleted)) return deleted;
  // Earlier manifests do not allow deleting them.
  const emptied = { ...endpoints, subsets: [] };
  return unmark(client, path, emptied, own, signal);
}

/** Removes our label, and those of `marks` that the application has not set as well. */
async function unmark(
  client: Client,
  path: string,
  object: { readonly metadata: RawMetadata },
  marks: Marks,
  signal: AbortSignal,
): Promise<Result<unknown>> {
  const { metadata } = object;
  const history = historyOf(metadata);
  const isOwn = hasOwnConfiguration(history);
  const applied = isOwn ? undefined : configurationIn(metadata);
  const others = (metadata.managedFields ?? []).filter(
    (each) => !isOwnWriter(writerOf(each), history),
  );
  const onlyOurs = (part: keyof Marks): readonly string[] =>
    Object.keys(marks[part]).filter(
      (key) =>
        applied?.[part][key] === undefined &&
        others.every(({ fieldsV1 }) => !fieldsV1?.['f:metadata']?.[`f:${part}`]?.[`f:${key}`]),
    );
  const write = (labelKeys: readonly string[], annotationKeys: readonly string[]) => {
    const labels = without(metadata.labels, [manager, ...labelKeys]);
    const annotations = without(metadata.annotations, [
      ...annotationKeys,
      ...(isOwn ? [lastAppliedKey] : []),
    ]);
    return client.call(
      'PUT',
      path,
      { ...object, metadata: { ...metadata, labels, annotations } },
      signal,
    );
  };
  const [labels, annotations] = [onlyOurs('labels'), onlyOurs('annotations')];
  const written = await write(labels, annotations);
  if (!isDeniedByPolicy(written)) return written;
  // The policy demands the labels or annotations of the options.
  return write(
    labels.filter((key) => key === skipMirrorLabel),
    annotations.filter((key) => key in markForConsulK8s),
  );
}
