// Writes and deletes the slice of a copy. The API server rejects a write if the slice has changed since it was read,
// which makes it safe to write on what the watch shows.

import type { Instance } from '../../../model/service.ts';
import type { Written } from '../../assemble.ts';
import type { WriteResult } from '../../driver.ts';
import type { Result } from '../../result.ts';
import { collectionPath, isConflict, isNotFound, objectPath } from './api.ts';
import type { Client } from './client.ts';
import type { ClusterFamilies } from './shape/cluster-families.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { encodeSlice, hasSameContent, type SliceBody } from './codec.ts';
import type { HostAddresses } from './host-address.ts';
import type { ManagedServices } from './services/managed-services.ts';
import { isOurs } from './ownership.ts';
import { locate } from './service-id.ts';
import { sliceTargetOf } from './shape/service-shape.ts';
import type { Settings } from './settings.ts';
import { sliceShape, withMarks, type RawMetadata, type SliceObject } from './wire.ts';

export interface SliceWriterOptions {
  readonly client: Client;
  readonly watches: ClusterWatches;
  readonly settings: Settings;
  readonly managed: ManagedServices;
  readonly hosts: HostAddresses;
  readonly families: ClusterFamilies;
}

/** Creates the Service of the copy if there is none, because the slice depends on it. */
async function sliceFor(
  { settings, managed, hosts, families }: SliceWriterOptions,
  copy: Instance,
  content: string | undefined,
  signal: AbortSignal,
): Promise<WriteResult<SliceBody>> {
  const identity = locate(copy.serviceId);
  const service = await managed.ensure(identity, copy, signal);
  if (!service.ok) return service;
  const { host, hostname, ports } = sliceTargetOf(service.value, copy, families.known);
  const address = await hosts.of(host, service.value.spec.ipFamilies[0]);
  const reserve = !isOurs(service.value) && settings.options.reserve;
  const target = { address, hostname, ports, reserve };
  return { ok: true, value: encodeSlice(identity, copy, content, target, settings.site) };
}

/** `content` is that of the copy's service. */
export async function putCopy(
  options: SliceWriterOptions,
  copy: Instance,
  content: string | undefined,
  existing: SliceObject | undefined,
  signal: AbortSignal,
): Promise<Written | 'unchanged'> {
  const wanted = await sliceFor(options, copy, content, signal);
  if (!wanted.ok) return wanted;
  if (existing !== undefined && hasSameContent(existing, wanted.value)) return 'unchanged';
  return putSlice(options, wanted.value, existing, signal);
}

export async function putSlice(
  options: Pick<SliceWriterOptions, 'client' | 'watches' | 'settings'>,
  body: Pick<SliceObject, 'addressType'> & { readonly metadata: RawMetadata },
  existing: SliceObject | undefined,
  signal: AbortSignal,
): Promise<Written> {
  const { client, watches, settings } = options;
  let slice = existing;
  // The address type of a slice cannot be changed.
  if (slice !== undefined && slice.addressType !== body.addressType) {
    if ((await deleteSlice(options, slice, signal)).ok) slice = undefined;
  }
  const { namespace } = body.metadata;
  const metadata = {
    ...withMarks(body.metadata, settings.marks),
    resourceVersion: slice?.metadata.resourceVersion,
  };
  const written = await (slice === undefined
    ? client.call(
        'POST',
        collectionPath('endpointslices', namespace),
        { ...body, metadata },
        signal,
      )
    : client.call('PUT', objectPath('endpointslices', metadata), { ...body, metadata }, signal));
  signal.throwIfAborted();
  if (written.ok) watches.slices(namespace)?.wrote(sliceShape.parse(written.value));
  const isOvertaken = isConflict(written) || (isNotFound(written) && slice !== undefined);
  return isOvertaken ? 'overtaken' : written;
}

/** Returns whether the slice still existed. */
export async function deleteSlice(
  { client, watches }: Pick<SliceWriterOptions, 'client' | 'watches'>,
  slice: SliceObject,
  signal: AbortSignal,
): Promise<Result<boolean>> {
  const { metadata } = slice;
  const preconditions = { uid: metadata.uid, resourceVersion: metadata.resourceVersion };
  const path = objectPath('endpointslices', metadata);
  const answer = await client.call('DELETE', path, { preconditions }, signal);
  if (!answer.ok && !isNotFound(answer)) return answer;
  watches.slices(metadata.namespace)?.removed(slice);
  return { ok: true, value: answer.ok };
}
