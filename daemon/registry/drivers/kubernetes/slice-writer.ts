// Writes and deletes the slice of a copy. The API server rejects a write if the slice has changed since it was read,
// which makes it safe to write on what the watch shows.

import type { Written } from '../../assemble.ts';
import type { Result } from '../../result.ts';
import { collectionPath, isConflict, isNotFound, objectPath } from './api.ts';
import type { Client } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import type { Settings } from './settings.ts';
import { withMarks, type RawMetadata, type SliceObject } from './wire.ts';

export interface SliceWriterOptions {
  readonly client: Client;
  readonly watches: ClusterWatches;
  readonly settings: Settings;
}

export async function putSlice(
  options: SliceWriterOptions,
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
  const watch = watches.slices(namespace);
  if (written.ok) watch?.wrote(watch.parse(written.value));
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
