// Writes and deletes the slice of a copy. The API server rejects a write if the slice has changed since it was read,
// which makes it safe to write on what the watch shows.

import * as z from 'zod';
import type { Written } from '../../assemble.ts';
import { badAnswer, type Result } from '../../result.ts';
import { collectionPath, isConflict, isNotFound, objectPath } from './api.ts';
import type { Client } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import type { Settings } from './settings.ts';
import { withMarks, type RawMetadata, type SliceObject } from './wire.ts';

/** The answer of an API server that has deleted an object at once. */
const deletionShape = z.object({ details: z.object({ uid: z.string() }) });
const objectShape = z.object({ metadata: z.object({ uid: z.string() }) });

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
  if (written.ok && !objectShape.safeParse(written.value).success) {
    return { ok: false, error: badAnswer('the answer is not the EndpointSlice that was written') };
  }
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
  if (!answer.ok || deletionShape.safeParse(answer.value).data?.details.uid !== metadata.uid) {
    // A finalizer keeps the slice, or a proxy has answered. The watch would not report the slice again.
    const read = await client.call('GET', path, undefined, signal);
    if (!read.ok && !isNotFound(read)) return read;
    if (read.ok && objectShape.safeParse(read.value).data?.metadata.uid === metadata.uid) {
      const detail = `${path} still exists after its deletion; it may have a finalizer`;
      return { ok: false, error: badAnswer(detail) };
    }
  }
  watches.slices(metadata.namespace)?.removed(slice);
  return { ok: true, value: answer.ok };
}
