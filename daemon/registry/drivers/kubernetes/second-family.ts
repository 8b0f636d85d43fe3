// A slice has addresses of one family. So in a cluster with both, a copy with an address of each gets a second slice,
// which follows the first and describes no instance.

import { collectionPath, isConflict, isNotFound, objectPath } from './api.ts';
import type { Client } from './client.ts';
import { decodeSlice } from './codec.ts';
import { isOurs } from './ownership.ts';
import { isCallable, offerOf } from './ports.ts';
import { familyOfAddress } from './service-shape.ts';
import type { Group } from './view.ts';
import { secondFamilyManager, sliceManager, type SliceObject } from './wire.ts';

/** Writes and deletes the second slices of a Service. Returns `retry` if a write failed. */
export async function syncSecondFamily(
  client: Client,
  { service, slices }: Group,
  families: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<'retry' | undefined> {
  const existing = new Map<string, SliceObject>();
  for (const slice of slices.values()) {
    const { labels, name } = slice.metadata;
    if (labels[sliceManager] === secondFamilyManager) existing.set(name, slice);
  }
  // While the families are unknown, existing slices show that the cluster has both.
  const hasBoth = families === undefined ? existing.size > 0 : families.length > 1;
  const isNeeded = hasBoth && service !== undefined && isOurs(service);
  const writes = (isNeeded ? [...slices.values()] : []).flatMap((first) => {
    const body = secondSliceOf(first);
    if (body === undefined) return [];
    const { metadata } = body;
    const before = existing.get(metadata.name);
    existing.delete(metadata.name);
    if (before === undefined) {
      const path = collectionPath('endpointslices', metadata.namespace);
      return [() => client.call('POST', path, body, signal)];
    }
    if (contentOf(before) === contentOf(body)) return [];
    const { resourceVersion } = before.metadata;
    const update = { ...body, metadata: { ...metadata, resourceVersion } };
    return [() => client.call('PUT', objectPath('endpointslices', metadata), update, signal)];
  });
  const deletions = [...existing.values()].map(({ metadata }) => () => {
    const preconditions = { uid: metadata.uid };
    return client.call('DELETE', objectPath('endpointslices', metadata), { preconditions }, signal);
  });
  let outcome: 'retry' | undefined;
  for (const write of [...deletions, ...writes]) {
    const answer = await write();
    // After these two, the watch reports what has happened meanwhile.
    if (!answer.ok && !isConflict(answer) && !isNotFound(answer)) outcome = 'retry';
  }
  return outcome;
}

function secondSliceOf(first: SliceObject) {
  const copy = decodeSlice(first)?.instance;
  const [endpoint] = first.endpoints;
  const address = copy && offerOf(copy).hosts[1];
  if (endpoint === undefined || address === undefined || !isCallable(address)) return undefined;
  const addressType = familyOfAddress(address) ?? '';
  if (addressType === first.addressType) return undefined;
  const { namespace, name, uid, labels } = first.metadata;
  const { conditions, hostname } = endpoint;
  return {
    metadata: {
      namespace,
      name: `${name}-${addressType.toLowerCase()}`,
      labels: { ...labels, [sliceManager]: secondFamilyManager },
      // Kubernetes deletes it with the first, whoever deletes that.
      ownerReferences: [{ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', name, uid }],
    },
    addressType,
    endpoints: [{ addresses: [address], conditions, hostname }],
    ports: first.ports,
  };
}

function contentOf({ endpoints, ports }: Pick<SliceObject, 'endpoints' | 'ports'>): string {
  return JSON.stringify([
    endpoints.map(({ addresses, conditions, hostname }) => [addresses, conditions, hostname]),
    ports,
  ]);
}
