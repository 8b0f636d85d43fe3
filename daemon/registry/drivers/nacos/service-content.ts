// The content of a service in the metadata of its copies. Pure.

import type { StringMap } from '../../../model/service.ts';
import { dubboGroupKey, dubboServiceKey } from '../../codec/dubbo/metadata.ts';
import { contentTextOf, type ServiceContent } from '../../codec/service-content.ts';
import {
  contentKeys,
  lengthOf,
  metadataLimit,
  originSiteIn,
  identityKeys,
} from './metadata-keys.ts';
import { isInOwnGroup, providersPrefix } from './service-id.ts';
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
  const text = instance.metadata[contentKeys.service];
  if (text !== undefined && !isInFormerGroup(instance, text)) return text;
  return impliedContent(instance, instance.metadata) ?? text;
}

const namesGroup = new RegExp(`"${dubboGroupKey}":"(?!default")`);

/** Whether the option `group` has changed since a Dubbo copy was written. The engine moves it only if its content differs. */
function isInFormerGroup(location: ServiceLocation, content: string): boolean {
  return (
    !isInOwnGroup(location) &&
    content.includes(`"${dubboServiceKey}":`) &&
    !namesGroup.test(content)
  );
}

/**
 * Returns the content that follows from where the copy of a Dubbo provider is, as `contentTextOf` would write it. These
 * copies need all their room.
 */
function impliedContent(location: ServiceLocation, metadata: StringMap): string | undefined {
  const { group, name } = location;
  if (!name.startsWith(providersPrefix) || !(identityKeys.name in metadata)) return undefined;
  return JSON.stringify({
    from: originSiteIn(metadata),
    properties: {
      [dubboGroupKey]: isInOwnGroup(location) ? undefined : group,
      [dubboServiceKey]: name.slice(providersPrefix.length),
    },
  });
}
