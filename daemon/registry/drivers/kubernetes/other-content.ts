// Finds the namespaces and Services with ready endpoints that options or annotations leave out.

import type { OtherContent } from '../../driver.ts';
import { unlessDenied } from '../../other-content.ts';
import type { Client } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { isDeselected } from './exporting/left-out.ts';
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
  readonly settings: Pick<Settings, 'selection' | 'scopes'>;
}

export async function otherContent(
  { client, watches, settings }: Sources,
  signal: AbortSignal,
): Promise<readonly OtherContent[]> {
  const { selection } = settings;
  const { namespaces } = selection;
  const unreadable: OtherContent[] = [];
  const slicesIn = async (scope: string): Promise<SliceObject[] | undefined> => {
    const [path, name] = [
      `/apis/discovery.k8s.io/v1${scope}/endpointslices`,
      scope.slice(1) || 'namespaces',
    ];
    const listed = unlessDenied(await listAll(client, path, sliceShape, signal), name);
    if (listed === undefined) unreadable.push({ kind: 'unreadable', name });
    return listed && [...listed.found.values()];
  };
  // An account that is confined to some namespaces still shows what is hidden in these.
  const slices =
    (await slicesIn('')) ??
    (await Promise.all(settings.scopes.filter(Boolean).map(slicesIn))).flatMap(
      (each) => each ?? [],
    );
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
        : isDeselected(watched, selection, () => watches.hasExport(watched));
    return isHidden ? [isElsewhere ? namespace : objectKey(service)] : [];
  };
  const used = new Set(slices.flatMap(hiddenPlace));
  return [...unreadable, ...Array.from(used, (name) => ({ kind: 'instances', name }) as const)];
}
