// Keeps a name working after its copies have moved to their own name. The former Service gets a plain slice for each of
// them, so pods that call either name reach the same instances.

import { isDeepStrictEqual } from 'node:util';
import type { WriteResult } from '../../../driver.ts';
import { done } from '../../../write-failure.ts';
import { kubernetesFailure } from '../api.ts';
import { isMirror, prefixed } from '../codec.ts';
import type { ObjectName } from '../service-id.ts';
import { deleteSlice, putSlice, type SliceWriterOptions } from '../slice-writer.ts';
import {
  manager,
  objectKey,
  owner,
  serviceLabel,
  siteLabel,
  sliceManager,
  type SliceObject,
} from '../wire.ts';

/** Gives the Service at `place` a mirror of each of these copies, and no other. */
export async function mirrorCopies(
  options: SliceWriterOptions,
  place: ObjectName,
  copies: readonly SliceObject[],
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const { watches, settings } = options;
  const action = `forwarding the Service ${objectKey(place)}`;
  const slices = [...(watches.view.group(objectKey(place))?.slices.values() ?? [])];
  const left = new Map(slices.filter(isMirror).map((slice) => [slice.metadata.name, slice]));
  const labels = {
    [serviceLabel]: place.name,
    [sliceManager]: owner,
    [manager]: owner,
    [siteLabel]: settings.site,
  };
  for (const { metadata, addressType, endpoints, ports } of copies) {
    const name = `${place.name}-${metadata.name}`;
    const existing = left.get(name);
    left.delete(name);
    if (isDeepStrictEqual([existing?.endpoints, existing?.ports], [endpoints, ports])) continue;
    const annotations = prefixed({ 'mirror-of': metadata.name });
    const body = {
      metadata: { ...place, name, labels, annotations },
      addressType,
      endpoints,
      ports,
    };
    const written = await putSlice(options, body, existing, signal);
    // The watch reports whatever has overtaken the write, which leads here again.
    if (written === 'overtaken' || written.ok) continue;
    return 'failure' in written ? written : kubernetesFailure(written.error, action);
  }
  for (const slice of left.values()) {
    const deleted = await deleteSlice(options, slice, signal);
    if (!deleted.ok) return kubernetesFailure(deleted.error, action);
  }
  return done;
}
