// Converts instances between Consul and the common model (field-table.ts).

import type { DataCenterInfo, Instance, InstanceStatus } from '../../../model/service.ts';
import { readInstanceStamp, type InstanceStamp } from '../../../model/stamp.ts';
import type { Entry, Tools } from '../../assemble.ts';
import { announcedEndpoints } from '../../codec/announced-protocol.ts';
import {
  dataCenterFrom,
  dataCenterText,
  defaultHealthCheck,
  healthFrom,
  healthText,
  instanceKey,
  listIn,
  outdated,
  statuses,
} from '../../codec/instance-fields.ts';
import { tagsForNacosSync } from '../../codec/other-tools.ts';
import { modelVersion } from '../../codec/metadata-keys.ts';
import { sameEndpoints } from '../../codec/endpoints.ts';
import { endpointsOf, nativeEndpointsOf, noAddress, addressIn, addressOf } from './endpoints.ts';
import { contentKeys, pairsOf, propertiesIn, valueIn, type Pairs } from './metadata.ts';
import { nativeFieldsFrom, nativeProperties } from './native-fields.ts';
import { identityMetadata, identityOf, serviceIdOf, type Identity } from './service-id.ts';
import { mainAddressFrom, ownTags, taggedEndpoints, taggedFrom } from './tagged-addresses.ts';
import type { ServiceEntry } from './transaction-wire.ts';
import type { ConsulInstance } from './wire.ts';

/** An entry with its check, which is critical unless `status` is `UP`. */
export interface Registration extends Omit<ServiceEntry, 'meta'> {
  readonly meta: Pairs;
  /** The status that consumers see. */
  readonly status: InstanceStatus;
  /** Whether it gets a passing check if it is `UP`. */
  readonly checked: boolean;
}

/** What the cache keeps of an entry, so that the sink can replace or delete it without a read. */
export interface EntryData {
  readonly node: string;
  /** Unique on its node. */
  readonly id: string;
  /** `undefined` for a native. */
  readonly stamp: InstanceStamp | undefined;
}

/** fabio routes to instances with such a tag, but only if they have a passing check. */
const routeTag = 'urlprefix-';

/** Returns the id of the check that shows the status of a copy. */
export const checkIdOf = (entryId: string): string => `syncer:${entryId}`;

/**
 * Decodes the instances of one name. Of two with the same ids, a native takes precedence
 * over a copy, and otherwise the first in the order of nodes, so that every read returns the same one.
 */
export function decodeEntries(
  instances: readonly ConsulInstance[],
  tools: Pick<Tools, 'of'>,
): Iterable<Entry<EntryData>> {
  const entries = new Map<string, Entry<EntryData> & { readonly data: EntryData }>();
  for (const from of instances) {
    const instance = decodeInstance(from);
    const key = instanceKey(instance);
    const data = { node: from.node, id: from.id, stamp: readInstanceStamp(instance.properties) };
    const other = entries.get(key);
    if (other !== undefined && !takesPrecedence(data, other.data)) continue;
    entries.set(key, {
      instance,
      key,
      serviceKey: identityOf(from.name, from.meta).key,
      registration: from.registered,
      serviceContent: serviceContentIn(from),
      version: from.modifyIndex,
      data,
      tool: toolIn(from, tools),
    });
  }
  return entries.values();
}

function takesPrecedence(one: EntryData, other: EntryData): boolean {
  const isOtherCopy = other.stamp !== undefined;
  return (one.stamp !== undefined) === isOtherCopy ? one.node < other.node : isOtherCopy;
}

/** Returns the other sync tool that wrote an instance, if one did. */
export function toolIn(from: ConsulInstance, tools: Pick<Tools, 'of'>): string | undefined {
  return tools.of(from.meta, () => stampIn(from) !== undefined, from.tags);
}

export function serviceContentIn({ meta }: ConsulInstance): string | undefined {
  return valueIn(meta, contentKeys.service);
}

export function decodeInstance(from: ConsulInstance): Instance {
  const { meta } = from;
  const identity = identityOf(from.name, meta);
  const serviceId = serviceIdOf(identity);
  const modelled = isModelled(from);
  const stored = valueIn(meta, contentKeys.health);
  const properties = modelled ? propertiesIn(meta) : { ...nativeProperties(from), ...meta };
  const instance: Instance = {
    serviceId,
    instanceId: instanceIdOf(from, serviceId),
    endpoints:
      listIn(valueIn(meta, contentKeys.endpoints)) ??
      (modelled
        ? endpointsOf(addressIn(from))
        : (taggedEndpoints(from)?.endpoints ??
          announcedEndpoints({ endpoints: nativeEndpointsOf(addressIn(from)), properties }))),
    hostName: valueIn(meta, contentKeys.hostName) ?? from.node,
    status: statusOf(from),
    properties,
    healthCheck: healthFrom(stored) ?? defaultHealthCheck,
    dataCenterInfo: modelled
      ? dataCenterFrom(valueIn(meta, contentKeys.dataCenter))
      : nativeDataCenter(from),
    version: identity.key.version,
  };
  if (readInstanceStamp(instance.properties) === undefined || isUpToDate(from, instance))
    return instance;
  return { ...instance, properties: { ...instance.properties, ...outdated } };
}

/** Returns the address, the weights and the status that consumers see. */
function visibleFieldsOf({ endpoints, properties, status }: Instance) {
  const dial = mainAddressFrom(properties) ?? addressOf(endpoints);
  const { tags, weights } = nativeFieldsFrom(properties);
  return {
    ...(dial ?? noAddress),
    tags,
    weights,
    checked: tags.some((tag) => tag.startsWith(routeTag)),
    status: dial === undefined && status === 'UP' ? 'OUTOFSERVICE' : status,
  } as const;
}

/**
 * Returns false if an earlier version wrote this copy, and this version would write another
 * address, weight, status or check.
 */
function isUpToDate(from: ConsulInstance, instance: Instance): boolean {
  const { address, port, secure, weights, status, checked } = visibleFieldsOf(instance);
  return (
    from.address === address &&
    from.port === port &&
    (from.meta[contentKeys.secure] === 'true') === secure &&
    (contentKeys.tagged in from.meta || ownTags(instance.properties).length === 0) &&
    from.weights.passing === weights.passing &&
    from.weights.warning === weights.warning &&
    (hidingChecks(from).length === 0) === (status === 'UP') &&
    (!checked || from.checks.some(({ id }) => id === checkIdOf(from.id)))
  );
}

/**
 * Returns the entry of `instance` in the service of `identity`. `serviceContent` is the content of
 * that service, from service-content.ts.
 */
export function encodeInstance(
  instance: Instance,
  identity: Identity,
  serviceContent: string | undefined,
): Registration {
  const { properties, endpoints, hostName } = instance;
  const view = visibleFieldsOf(instance);
  const { address, port, secure, tags, weights, status, checked } = view;
  const { healthCheck = defaultHealthCheck, dataCenterInfo } = instance;
  const own = { ...identityMetadata(identity, {}) };
  own[contentKeys.model] = modelVersion;
  if (secure) own[contentKeys.secure] = 'true';
  if (!sameEndpoints(endpointsOf(view), endpoints))
    own[contentKeys.endpoints] = JSON.stringify(endpoints);
  own[contentKeys.hostName] = hostName;
  if (ownTags(properties).length > 0) own[contentKeys.tagged] = 'true';
  if (status !== 'UP') own[contentKeys.status] = instance.status;
  own[contentKeys.health] = healthText(healthCheck);
  if (dataCenterInfo !== undefined) own[contentKeys.dataCenter] = dataCenterText(dataCenterInfo);
  if (serviceContent !== undefined) own[contentKeys.service] = serviceContent;
  return {
    tags: readInstanceStamp(properties) === undefined ? tags : [...tags, ...tagsForNacosSync],
    weights,
    id: entryIdOf(serviceIdOf(identity), instance.instanceId),
    name: identity.name,
    address,
    port,
    tagged: taggedFrom(properties, view),
    // Without these pairs, a property `version` would be read as the version of the service.
    meta: pairsOf(properties, { ...own, ...versionMetadata(identity, properties) }),
    status,
    checked,
  };
}

/**
 * Returns the id of the entry on our node. It contains both ids, because an instance id is only
 * unique in its service, but an entry id must be unique on its node.
 */
export function entryIdOf(serviceId: string, instanceId: string): string {
  return `${serviceId}/${instanceId}`;
}

/**
 * Returns the instance id in the common model. That of a native includes the node, because Consul's
 * ids are only unique on a node, and are usually the name of the service.
 */
function instanceIdOf(from: ConsulInstance, serviceId: string): string {
  const prefix = `${serviceId}/`;
  if (isModelled(from) && from.id.startsWith(prefix) && from.id.length > prefix.length) {
    return from.id.slice(prefix.length);
  }
  return `${from.id}@${from.node}`;
}

/**
 * Returns `instance` as the registry will return it, except for service and version, which the
 * registry decides.
 */
export function normaliseInstance(instance: Instance): Instance {
  return { ...instance, healthCheck: instance.healthCheck ?? defaultHealthCheck };
}

/** Returns the stamp of a copy, or `undefined` for an application's own instance. */
export function stampIn({ meta }: Pick<ConsulInstance, 'meta'>): InstanceStamp | undefined {
  const hasCombined = contentKeys.model in meta && contentKeys.more in meta;
  return readInstanceStamp(hasCombined ? propertiesIn(meta) : meta);
}

function isModelled({ meta }: ConsulInstance): boolean {
  return meta[contentKeys.model] !== undefined;
}

/**
 * Returns the status that consumers see. A critical check of the instance or its node hides the
 * instance, a warning does not. The metadata of a hidden instance may contain the exact status.
 */
function statusOf(from: ConsulInstance): InstanceStatus {
  const hiding = hidingChecks(from);
  if (hiding.length === 0) return 'UP';
  const stored = from.meta[contentKeys.status] ?? '';
  // A copy can be UP and still hidden, if it has no endpoint to call.
  if (statuses.has(stored) && (stored !== 'UP' || isModelled(from)))
    return stored as InstanceStatus;
  const maintained = hiding.some(({ id }) => /^_(node|service)_maintenance(:|$)/.test(id));
  return maintained ? 'OUTOFSERVICE' : 'DOWN';
}

/** Returns the checks that hide an instance from consumers. */
function hidingChecks({ checks }: ConsulInstance): ConsulInstance['checks'] {
  return checks.filter(({ status }) => status !== 'passing' && status !== 'warning');
}

function versionMetadata(
  identity: Identity,
  properties: Instance['properties'],
): Readonly<Record<string, string>> {
  const { version } = properties;
  return version === undefined ? {} : identityMetadata(identity, { version });
}

/** ServiceCenter requires a region and a zone. The datacenter replaces what is missing. */
function nativeDataCenter({ datacenter, zone }: ConsulInstance): DataCenterInfo | undefined {
  if (datacenter === '') return undefined;
  return { name: datacenter, region: datacenter, availableZone: zone === '' ? datacenter : zone };
}
