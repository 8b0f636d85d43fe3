// Finds the namespaces that the option `namespaces` leaves out, although Services there have ready endpoints.

import type { OtherContent } from '../../driver.ts';
import { unlessDenied } from '../../other-content.ts';
import type { Client } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { listAll } from './resource-watch.ts';
import { isSystemService } from './service-id.ts';
import type { Settings } from './settings.ts';
import {
  objectKey,
  owner,
  serviceLabel,
  sliceManager,
  sliceShape,
  type SliceObject,
} from './wire.ts';

interface Sources {
  readonly client: Client;
  readonly watches: Pick<ClusterWatches, 'view'>;
  readonly settings: Pick<Settings, 'selection'>;
}

export async function otherContent(
  { client, watches, settings }: Sources,
  signal: AbortSignal,
): Promise<readonly OtherContent[]> {
  const { namespaces } = settings.selection;
  if (namespaces.length === 0) return [];
  const path = '/apis/discovery.k8s.io/v1/endpointslices';
  const slices = unlessDenied(await listAll(client, path, sliceShape, signal), 'namespaces');
  if (slices === undefined) return [{ kind: 'unreadable', name: 'namespaces' }];
  const isLeftOut = ({ metadata: { namespace, labels }, endpoints }: SliceObject): boolean => {
    const service = { namespace, name: labels[serviceLabel] ?? '' };
    const watched = watches.view.group(objectKey(service))?.service;
    // The annotation overrides the option. The syncer's own Service has it, too.
    const isAnnotated = watched?.metadata.annotations.export !== undefined;
    const isOurs = labels[sliceManager]?.startsWith(owner) === true;
    return (
      !namespaces.includes(namespace) &&
      !isAnnotated &&
      !isSystemService(service) &&
      !isOurs &&
      endpoints.some(({ conditions }) => conditions.ready !== false)
    );
  };
  const used = [...slices.found.values()]
    .filter(isLeftOut)
    .map(({ metadata }) => metadata.namespace);
  return Array.from(new Set(used), (name) => ({ kind: 'instances', name }));
}
