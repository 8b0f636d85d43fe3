// Finds the namespaces and Services with ready endpoints that the options `namespaces`, `labels` and `export` leave out.

import type { OtherContent } from '../../driver.ts';
import { unlessDenied } from '../../other-content.ts';
import type { Client } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { isHiddenByOptions } from './exporting/left-out.ts';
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
  readonly watches: Pick<ClusterWatches, 'view' | 'hasExport'>;
  readonly settings: Pick<Settings, 'selection'>;
}

export async function otherContent(
  { client, watches, settings }: Sources,
  signal: AbortSignal,
): Promise<readonly OtherContent[]> {
  const { selection } = settings;
  const { namespaces } = selection;
  if (namespaces.length + selection.labels.length === 0 && selection.export === 'all') return [];
  const path = '/apis/discovery.k8s.io/v1/endpointslices';
  const slices = unlessDenied(await listAll(client, path, sliceShape, signal), 'namespaces');
  if (slices === undefined) return [{ kind: 'unreadable', name: 'namespaces' }];
  const hiddenPlace = ({ metadata: { namespace, labels }, endpoints }: SliceObject): string[] => {
    const service = { namespace, name: labels[serviceLabel] ?? '' };
    const isOurs = labels[sliceManager]?.startsWith(owner) === true;
    const isReady = endpoints.some(({ conditions }) => conditions.ready !== false);
    if (isOurs || !isReady || isSystemService(service)) return [];
    const isElsewhere = namespaces.length > 0 && !namespaces.includes(namespace);
    const watched = watches.view.group(objectKey(service))?.service;
    const isHidden =
      watched === undefined
        ? isElsewhere
        : isHiddenByOptions(watched, selection, () => watches.hasExport(watched));
    return isHidden ? [isElsewhere ? namespace : objectKey(service)] : [];
  };
  const used = [...slices.found.values()].flatMap(hiddenPlace);
  return Array.from(new Set(used), (name) => ({ kind: 'instances', name }));
}
