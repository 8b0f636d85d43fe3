// Gives `consumerViewOf` the current state of the cluster, and tells the engine when an answer may have changed.

import type { ConsumerView } from '../../../model/consumer-view.ts';
import type { Instance, ServiceKey } from '../../../model/service.ts';
import type { ClusterFamilies } from './shape/cluster-families.ts';
import { sliceNameOf } from './codec.ts';
import { consumerViewOf } from './consumer-view.ts';
import { familyOf, type ObjectName } from './service-id.ts';
import type { Settings } from './settings.ts';
import type { KubernetesSource } from './source.ts';
import type { View } from './view.ts';
import { objectKey, type SliceObject } from './wire.ts';

export interface CopyViewsOptions {
  readonly view: View;
  readonly settings: Pick<Settings, 'options'>;
  readonly families: ClusterFamilies;
  readonly source: Pick<KubernetesSource, 'version' | 'versionChanged'>;
  /** Returns where the copies of a service are, or would go. */
  placeOf(key: ServiceKey): ObjectName;
  changed(key: ServiceKey): void;
}

export function createCopyViews(
  options: CopyViewsOptions,
): (copy: Instance, service: ServiceKey) => ConsumerView {
  const { view, settings, families, source } = options;
  // What the answers since the last change depend on. The engine asks again after a change, which renews the entry.
  const byFamily = new Map<string, Map<string, ServiceKey>>();
  const bySlice = new Map<string, ServiceKey>();

  const tell = (family: string): void => {
    const keys = byFamily.get(family);
    byFamily.delete(family);
    for (const key of keys?.values() ?? []) options.changed(key);
  };
  const tellAll = (): void => [...byFamily.keys()].forEach(tell);
  view.serviceChanged.on(tell);
  families.found.on(tellAll);
  source.versionChanged.on(tellAll);
  view.sliceChanged.on((sliceKey) => {
    const key = bySlice.get(sliceKey);
    bySlice.delete(sliceKey);
    if (key !== undefined) options.changed(key);
  });

  return (copy, { domain, project, environment, app, name, version }) => {
    const key = { domain, project, environment, app, name, version };
    const family = familyOf(key);
    byFamily.set(family, (byFamily.get(family) ?? new Map<string, ServiceKey>()).set(version, key));
    const place = options.placeOf(key);
    const group = view.group(objectKey(place));
    const slice = (): SliceObject | undefined => {
      const sliceName = sliceNameOf({ place, key }, copy.instanceId);
      const sliceKey = objectKey({ namespace: place.namespace, name: sliceName });
      bySlice.set(sliceKey, key);
      return group?.slices.get(sliceKey);
    };
    return consumerViewOf(copy, key, {
      place,
      options: settings.options,
      service: group?.service,
      slice,
      families: families.known,
      version: source.version,
    });
  };
}
