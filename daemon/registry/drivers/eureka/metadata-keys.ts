// In the metadata of an instance, the driver stores data for which Eureka has no field. This file
// separates its keys from those of applications.

import type { StringMap } from '../../../model/service.ts';
import { mapKeys } from '../../../model/string-map.ts';
import { contentKeys, identityKeys } from '../../codec/metadata-keys.ts';
import { nacosSyncKeys } from '../../codec/other-tools.ts';

/**
 * Prefix of a property whose key the driver or the server uses itself, or that is no name in XML. A
 * single such key would make the whole list unreadable for clients that request XML.
 */
export const keptPrefix = 'syncer-kept.';
/** Earlier versions used this prefix. */
const formerPrefix = 'syncer-kept:';

const ours = new Set<string>([
  ...Object.values(contentKeys),
  ...Object.values(identityKeys),
  '@class',
]);
/** Properties must not have these keys in the metadata that we write. */
const taken = new Set<string>([...ours, ...nacosSyncKeys]);

/** Converts properties to metadata. Keys that cannot stand there get a prefix. */
export function propertiesToMetadata(properties: StringMap): Record<string, string> {
  return mapKeys(properties, (key) =>
    isPlainKey(key) ? key : keptPrefix + key.replaceAll('%', '%25').replaceAll(':', '%3A'),
  );
}

/** Whether a property keeps its key in the metadata. */
export function isPlainKey(key: string): boolean {
  return /^[^:]+$/.test(key) && !taken.has(key) && !key.startsWith(keptPrefix);
}

/** Converts metadata to properties. Leaves out our keys, and removes the prefix from the others. */
export function metadataToProperties(metadata: StringMap): StringMap {
  const others = contentKeys.model in metadata ? taken : ours;
  return mapKeys(metadata, (key) => {
    if (others.has(key)) return undefined;
    if (key.startsWith(formerPrefix)) return key.slice(formerPrefix.length);
    if (!key.startsWith(keptPrefix)) return key;
    return key.slice(keptPrefix.length).replaceAll('%3A', ':').replaceAll('%25', '%');
  });
}
