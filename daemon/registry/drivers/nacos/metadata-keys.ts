// The metadata keys for everything that Nacos has no field for, and how to distinguish them from
// those of an application. They are short, because all keys and values of an instance may have only
// 1,024 characters together (docs/protocols/nacos.md, "Metadata").

import type { StringMap } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { mapKeys } from '../../../model/string-map.ts';
import { isMarkForPolarisSync, nacosSyncKeys } from '../../codec/other-tools.ts';

/** Limit of a server for all keys and values together (docs/protocols/nacos.md, "Metadata"). */
export const metadataLimit = 1_024;

export const contentKeys = {
  /**
   * The id. It marks an instance that was written from the common model. All its other keys are
   * properties.
   */
  id: 'sy',
  /** The packed stamp of a copy. */
  from: 'sy-from',
  endpoints: 'sy-ep',
  hostName: 'sy-h',
  status: 'sy-s',
  health: 'sy-l',
  dataCenter: 'sy-dc',
  service: 'sy-svc',
  /** `ephemeral` or `persistent`. Only written before 2.2, where metadata has no limit. */
  type: 'sy-type',
} as const;

/** Spring Cloud Alibaba reads this key to know whether to use TLS. */
export const secureKey = 'secure';

/** Metadata keys that identify the service of an instance. Applications can set them too. */
export const identityKeys = {
  version: 'sy-v',
  environment: 'sy-e',
  app: 'sy-a',
  domain: 'sy-d',
  project: 'sy-p',
  // This key must be the last, so that ids without it remain valid.
  name: 'sy-n',
} as const;

/**
 * Times in milliseconds: the heartbeat interval, when the server considers a silent instance
 * unhealthy, and when it removes it.
 */
export const leaseKeys = {
  interval: 'preserved.heart.beat.interval',
  unhealthy: 'preserved.heart.beat.timeout',
  gone: 'preserved.ip.delete.timeout',
} as const;

/** Prefix for a property whose key is one of ours. */
const escapePrefix = 'sy-k:';

const leases = new Set<string>(Object.values(leaseKeys));
const ours = new Set<string>([
  ...Object.values(contentKeys),
  ...Object.values(identityKeys),
  ...leases,
  secureKey,
]);
/** Keys that a property cannot have in metadata that we write. */
const taken = new Set<string>([...ours, ...nacosSyncKeys]);
const packed = [
  stampKeys.originCluster,
  stampKeys.originService,
  stampKeys.originInstance,
  stampKeys.epoch,
] as const;
const packable: readonly string[] = [...packed, stampKeys.originHealth];

/**
 * Returns properties as metadata. Those with our keys get a prefix, and a complete stamp is packed.
 */
export function propertiesToMetadata(properties: StringMap): StringMap {
  const stamp = packed.map((key) => properties[key]);
  if (stamp.includes(undefined)) return mapKeys(properties, escapeKey);
  const health = properties[stampKeys.originHealth];
  const parts = health === undefined ? stamp : [...stamp, health];
  const metadata = mapKeys(properties, (key) =>
    packable.includes(key) ? undefined : escapeKey(key),
  );
  metadata[contentKeys.from] = parts.map((part) => escaped(part ?? '')).join('|');
  return metadata;
}

/** Returns the properties in the metadata of an instance that was written from the common model. */
export function metadataToProperties(metadata: StringMap): StringMap {
  const own = mapKeys(metadata, (key, value) => {
    if (taken.has(key) || isMarkForPolarisSync(key, value)) return undefined;
    return key.startsWith(escapePrefix) ? key.slice(escapePrefix.length) : key;
  });
  return Object.assign(own, unpacked(metadata[contentKeys.from]));
}

/** Returns whether this is the metadata of a copy, without unpacking it. */
export function hasStamp(metadata: StringMap): boolean {
  return contentKeys.from in metadata;
}

export function originSiteIn(metadata: StringMap): string | undefined {
  return unpacked(metadata[contentKeys.from])[stampKeys.originCluster];
}

/** Returns the properties in the metadata of a native application. */
export function nativeProperties(metadata: StringMap): StringMap {
  return mapKeys(metadata, (key) =>
    !leases.has(key) && (key === secureKey || !ours.has(key)) ? key : undefined,
  );
}

/**
 * Returns the size of metadata: the number of characters, which a server counts, and more for
 * characters beyond ASCII. Servers forward a write in the headers of a request, which are limited
 * to 8 KB, and a Chinese character takes nine bytes there.
 */
export function lengthOf(metadata: StringMap): number {
  const text = Object.keys(metadata).join('') + Object.values(metadata).join('');
  return text.length + Math.ceil((Buffer.byteLength(text) - text.length) / 5);
}

function escapeKey(key: string): string {
  return taken.has(key) || key.startsWith(escapePrefix) ? escapePrefix + key : key;
}

function unpacked(text: string | undefined): StringMap {
  const parts = text?.split('|') ?? [];
  if (parts.length !== packed.length && parts.length !== packed.length + 1) return {};
  const stamp: Record<string, string> = {};
  for (const [index, part] of parts.entries()) stamp[packable[index] ?? ''] = unescaped(part);
  return stamp;
}

/** `|` is the separator, so it is replaced by `%p`. A percent sign is doubled. */
function escaped(part: string): string {
  return /[%|]/.test(part) ? part.replaceAll('%', '%%').replaceAll('|', '%p') : part;
}

function unescaped(part: string): string {
  if (!part.includes('%')) return part;
  return part.replace(/%([%p])/g, (_all, mark) => (mark === 'p' ? '|' : '%'));
}
