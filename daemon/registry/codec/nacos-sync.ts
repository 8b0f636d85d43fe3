// nacos-sync is another tool that copies instances between Nacos and Eureka, Consul, ZooKeeper or a second Nacos. Two
// rules prevent loops if both tools run: its copies do not count as native, and ours carry the mark that makes it
// ignore them.

import type { StringMap } from '../../model/service.ts';

/** Its stamps: the kind of registry that an instance was copied from, and which one. */
const sourceKey = 'syncSource';
const clusterKey = 'sourceClusterId';

/** In our copies, a property with one of these names is stored under another key. */
export const nacosSyncKeys: readonly string[] = [sourceKey, clusterKey];

/** Our copies carry this, so that nacos-sync does not copy them again. */
export const markForNacosSync: StringMap = { [clusterKey]: 'syncer' };

/** Whether nacos-sync wrote the instance with this metadata. */
export function isOfNacosSync(metadata: StringMap): boolean {
  return sourceKey in metadata && clusterKey in metadata;
}

/** The same for tags (`syncSource=NACOS`): in a Consul it writes and reads no metadata. */
export function isTaggedByNacosSync(tags: readonly string[]): boolean {
  return nacosSyncKeys.every((key) => tags.some((tag) => tag.startsWith(`${key}=`)));
}

/** `markForNacosSync` as tags. */
export const tagsForNacosSync: readonly string[] = Object.entries(markForNacosSync).map(
  ([key, value]) => `${key}=${value}`,
);
