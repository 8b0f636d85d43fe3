// The marks of other tools that copy instances between registries. Two rules prevent loops while such a tool runs beside
// us: its copies do not count as native, and ours carry the mark that makes it ignore them.

import type { StringMap } from '../../model/service.ts';

export const otherTools = ['nacos-sync', 'polaris-sync', 'consul-k8s'] as const;
export type OtherTool = (typeof otherTools)[number];

/** The stamps of nacos-sync: the kind of registry that an instance was copied from, and which one. */
const sourceKey = 'syncSource';
const clusterKey = 'sourceClusterId';

/** In our copies, a property with one of these names is stored under another key. */
export const nacosSyncKeys: readonly string[] = [sourceKey, clusterKey];

/** Our copies carry this, so that nacos-sync does not copy them again. */
export const markForNacosSync: StringMap = { [clusterKey]: 'syncer' };

/** `markForNacosSync` as tags: in a Consul, nacos-sync writes and reads no metadata. */
export const tagsForNacosSync: readonly string[] = [`${clusterKey}=syncer`];

/** polaris-sync writes the name of the source here. It skips every instance with the key, and removes only its own. */
const polarisKey = '__sync__';
const polarisMark = 'syncer-copy';

/** On a Service in Kubernetes, this annotation makes consul-k8s skip it. */
export const markForConsulK8s: StringMap = { 'consul.hashicorp.com/service-sync': 'false' };

/** Whether nacos-sync wrote the instance with this metadata. */
export function isOfNacosSync(metadata: StringMap): boolean {
  return sourceKey in metadata && clusterKey in metadata;
}

/** Returns the tool whose marks an instance has. Our own copies may have them too, from their original. */
export function toolOf(metadata: StringMap, tags: readonly string[] = []): OtherTool | undefined {
  if (isOfNacosSync(metadata) || (tags.length > 1 && isTaggedByNacosSync(tags)))
    return 'nacos-sync';
  if ((metadata[polarisKey] ?? polarisMark) !== polarisMark) return 'polaris-sync';
  // Its tag and its node can be configured. The instances of its service mesh are applications, and have other keys.
  const isOfCatalogSync =
    metadata['external-source'] === 'kubernetes' &&
    ('external-k8s-ns' in metadata || tags.includes('k8s'));
  return isOfCatalogSync ? 'consul-k8s' : undefined;
}

/** The property that holds the tags of a Consul instance, as JSON. */
export const consulTagsKey = 'consul-tags';

export function consulTagsOf({ [consulTagsKey]: json }: StringMap): readonly string[] {
  if (json === undefined) return [];
  try {
    const value: unknown = JSON.parse(json);
    return Array.isArray(value) && value.every((each) => typeof each === 'string') ? value : [];
  } catch {
    // An application's own property can have this name.
    return [];
  }
}

function isTaggedByNacosSync(tags: readonly string[]): boolean {
  return nacosSyncKeys.every((key) => tags.some((tag) => tag.startsWith(`${key}=`)));
}

/**
 * Returns the metadata of a copy with the mark for polaris-sync, if that `fits`. The mark is no part of the content, so
 * it displaces nothing, and no copy is written again for it.
 */
export function markedForPolarisSync(
  metadata: StringMap,
  fits: (marked: StringMap) => boolean,
): StringMap {
  const marked = { [polarisKey]: polarisMark, ...metadata };
  return fits(marked) ? marked : metadata;
}

/** Whether a pair of metadata is that mark, and so no property. */
export function isMarkForPolarisSync(key: string, value: string): boolean {
  return key === polarisKey && value === polarisMark;
}
