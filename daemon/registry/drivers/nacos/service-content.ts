// The content of a service in the metadata of its copies. Pure.

import type { StringMap } from '../../../model/service.ts';
import { dubboGroupKey, dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import { contentTextOf, type ServiceContent } from '../../codec/service-content.ts';
import {
  contentKeys,
  lengthOf,
  metadataLimit,
  originClusterIn,
  identityKeys,
} from './metadata-keys.ts';
import { defaultGroup, providersPrefix } from './service-id.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';

/** Returns the metadata with as much of its service's content as fits. */
export function withContent(
  location: ServiceLocation,
  metadata: StringMap,
  content: ServiceContent | undefined,
): StringMap {
  if (content === undefined) return metadata;
  const room = metadataLimit - lengthOf(metadata) - contentKeys.service.length;
  const implied = impliedContent(location, metadata);
  const text = implied === undefined ? contentTextOf(content, room) : contentTextOf(content);
  if (text === implied) return metadata;
  const complete = { ...metadata, [contentKeys.service]: text };
  return lengthOf(complete) <= metadataLimit ? complete : metadata;
}

/** Returns what an instance carries of its service. */
export function carriedContent(instance: NacosInstance): string | undefined {
  return instance.metadata[contentKeys.service] ?? impliedContent(instance, instance.metadata);
}

/**
 * Returns the content that follows from where the copy of a Dubbo provider is, as `contentTextOf` would write it. These
 * copies need all their room.
 */
function impliedContent({ group, name }: ServiceLocation, metadata: StringMap): string | undefined {
  if (!name.startsWith(providersPrefix) || !(identityKeys.name in metadata)) return undefined;
  return JSON.stringify({
    from: originClusterIn(metadata),
    properties: {
      [dubboGroupKey]: group === defaultGroup ? undefined : group,
      [dubboServiceKey]: name.slice(providersPrefix.length),
    },
  });
}
