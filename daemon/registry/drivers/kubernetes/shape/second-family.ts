// A slice has addresses of one family. So in a cluster with both, a copy with an address of each gets a second slice,
// which follows the first and describes no instance.

import { isDeepStrictEqual } from 'node:util';
import type { WriteResult } from '../../../driver.ts';
import { done } from '../../../write-failure.ts';
import { kubernetesFailure } from '../api.ts';
import { decodeSlice } from '../codec.ts';
import { isOurs } from '../ownership.ts';
import type { ClusterFamilies } from './cluster-families.ts';
import { isCallable, deriveOffer } from './ports.ts';
import type { ObjectName } from '../service-id.ts';
import { familyOfAddress } from './service-shape.ts';
import { deleteSlice, putSlice, type SliceWriterOptions } from '../slice-writer.ts';
import { objectKey, secondFamilyManager, sliceManager, type SliceObject } from '../wire.ts';

/** Writes and deletes the second slices of the Service at `place`. Only a Service of ours has any. */
export async function syncSecondFamily(
  options: SliceWriterOptions & { readonly families: ClusterFamilies },
  place: ObjectName,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const group = options.watches.view.group(objectKey(place));
  const slices = [...(group?.slices.values() ?? [])];
  const left = new Map(
    slices
      .filter(({ metadata }) => metadata.labels[sliceManager] === secondFamilyManager)
      .map((slice) => [slice.metadata.name, slice]),
  );
  const { known } = options.families;
  // While the families are unknown, existing slices show that the cluster has both.
  const hasBoth = known === undefined ? left.size > 0 : known.length > 1;
  const isNeeded = hasBoth && group?.service !== undefined && isOurs(group.service);
  const action = `writing the second address family of ${objectKey(place)}`;
  for (const body of isNeeded ? slices.flatMap((first) => buildSecondSlice(first) ?? []) : []) {
    const existing = left.get(body.metadata.name);
    left.delete(body.metadata.name);
    const content = [body.endpoints, body.ports];
    if (isDeepStrictEqual([existing?.endpoints, existing?.ports], content)) continue;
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

function buildSecondSlice(first: SliceObject) {
  const copy = decodeSlice(first)?.instance;
  const [endpoint] = first.endpoints;
  const address = copy && deriveOffer(copy).hosts[1];
  if (endpoint === undefined || address === undefined || !isCallable(address)) return undefined;
  const addressType = familyOfAddress(address) ?? '';
  if (addressType === first.addressType) return undefined;
  const { namespace, name, uid, labels } = first.metadata;
  return {
    metadata: {
      namespace,
      name: `${name}-${addressType.toLowerCase()}`,
      labels: { ...labels, [sliceManager]: secondFamilyManager },
      // Kubernetes deletes it with the first, whoever deletes that.
      ownerReferences: [{ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', name, uid }],
    },
    addressType,
    endpoints: [{ ...endpoint, addresses: [address] }],
    ports: first.ports,
  };
}
