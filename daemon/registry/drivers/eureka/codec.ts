// Converts instances between Eureka and the common model (registry/fields.md).

import type { DataCenterInfo, Instance, InstanceStatus } from '../../../model/service.ts';
import { leaseSecondsOf } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { announcedEndpoints } from '../../codec/announced-protocol.ts';
import {
  contentText,
  dataCenterFrom,
  dataCenterText,
  defaultHealthCheck,
  healthFrom,
  healthOfLease,
  healthText,
  listIn,
  outdated,
} from '../../codec/instance-fields.ts';
import { markForNacosSync } from '../../codec/other-tools.ts';
import { sameEndpoints } from '../../codec/endpoints.ts';
import {
  endpointsOf,
  nativeEndpointsOf,
  noAddress,
  addressOf,
  sameAddress,
  type Address,
} from './endpoints.ts';
import { contentKeys, identityKeys, modelVersion } from '../../codec/metadata-keys.ts';
import type { InstanceRef } from '../../driver.ts';
import { metadataToProperties, propertiesToMetadata } from './metadata-keys.ts';
import { nativeFieldsFrom, nativeProperties } from './native-fields.ts';
import { pageUrlsOf } from './page-urls.ts';
import { identityMetadata, identityOf, serviceIdOf, type Identity } from './service-id.ts';
import type { EurekaInstance, EurekaStatus } from './wire.ts';

/** Returns the service that an instance belongs to. */
export function identityIn({ app, metadata, vip }: EurekaInstance): Identity {
  // The metadata of a copy contains the name of its service, unless that is the default. So `vip`
  // only counts for natives.
  return identityOf(app, metadata, metadata[contentKeys.model] === undefined ? vip : '');
}

export function serviceIdIn(instance: EurekaInstance): string {
  return serviceIdOf(identityIn(instance));
}

/**
 * Returns the reference under which earlier versions reported a native, if that differs. They used the name of the
 * application, and the host name of an instance at Amazon without an id. An instance that they have exported has moved,
 * and is not missing.
 */
export function formerRefOf(instance: EurekaInstance): InstanceRef | undefined {
  const { app, id, hostName, dataCenter, metadata } = instance;
  const { key } = identityIn(instance);
  const hasNewName = key.name.toUpperCase() !== app && metadata[identityKeys.name] === undefined;
  const hasNewId = dataCenter.metadata['instance-id'] === id && hostName !== '';
  if (isCopy(instance) || !(hasNewName || hasNewId)) return undefined;
  const former = hasNewName ? { ...key, name: app.toLowerCase() } : key;
  const { domain, project } = key;
  const instanceId = hasNewId ? hostName : id;
  return { domain, project, serviceId: serviceIdOf({ app, key: former }), instanceId };
}

export function decodeInstance(from: EurekaInstance, identity = identityIn(from)): Instance {
  const { metadata } = from;
  const modelled = metadata[contentKeys.model] !== undefined;
  const properties = metadataToProperties(metadata);
  const endpoints = modelled ? endpointsOf(from) : nativeEndpointsOf(from);
  const instance: Instance = {
    serviceId: serviceIdOf(identity),
    instanceId: from.id,
    endpoints:
      listIn(metadata[contentKeys.endpoints]) ??
      (modelled ? endpoints : announcedEndpoints({ endpoints, properties })),
    hostName: metadata[contentKeys.hostName] ?? from.hostName,
    status: statusFrom(from.status, modelled ? metadata[contentKeys.status] : undefined),
    properties: modelled
      ? properties
      : { ...nativeProperties(from, identity.key.name), ...properties },
    healthCheck:
      healthFrom(metadata[contentKeys.health]) ??
      healthOfLease(from.renewalSeconds, from.durationSeconds),
    dataCenterInfo: modelled
      ? dataCenterFrom(metadata[contentKeys.dataCenter])
      : nativeDataCenter(from),
    version: identity.key.version,
  };
  if (!isCopy(from) || isInCurrentFormat(from, instance, identity)) return instance;
  return { ...instance, properties: { ...properties, ...outdated } };
}

/** Returns the address, the fields and the status that consumers see. */
function visibleFieldsOf(
  instance: Instance,
  identity: Identity,
): Address & ReturnType<typeof nativeFieldsFrom> & Pick<EurekaInstance, 'status'> {
  const address = addressOf(instance);
  // Consumers call every instance that is UP, so one without an address must not be UP.
  const isHidden = address === undefined && instance.status === 'UP';
  const { properties, hostName } = instance;
  const fields = nativeFieldsFrom(properties, identity.key.name);
  return {
    ...(address ?? noAddress),
    ...fields,
    ...(address && pageUrlsOf(fields, hostName, address, properties)),
    status: isHidden ? 'OUT_OF_SERVICE' : statusTo(instance.status),
  };
}

/**
 * Returns false if an earlier version wrote this copy, and this version would write another
 * address, virtual address or status, or add a health URL.
 */
function isInCurrentFormat(from: EurekaInstance, instance: Instance, identity: Identity): boolean {
  const visible = visibleFieldsOf(instance, identity);
  return (
    sameAddress(from, visible) &&
    from.status === visible.status &&
    (from.healthCheckUrl !== '' || visible.healthCheckUrl === '') &&
    from.vip === visible.vip &&
    from.secureVip === visible.secureVip
  );
}

/**
 * Returns the registration of `instance` in the application of `identity`. `serviceContent` is the
 * content of its service, from service-content.ts. README.md, "Fence", explains `lastDirty`.
 */
export function encodeInstance(
  instance: Instance,
  identity: Identity,
  serviceContent: string | undefined,
  lastDirty: number,
): EurekaInstance {
  const { properties, endpoints, hostName, status, dataCenterInfo } = instance;
  const visible = visibleFieldsOf(instance, identity);
  const metadata = propertiesToMetadata(properties);
  Object.assign(metadata, identityMetadata(identity, metadata));
  metadata[contentKeys.model] = modelVersion;
  if (readInstanceStamp(properties) !== undefined) Object.assign(metadata, markForNacosSync);
  if (!sameEndpoints(endpointsOf(visible), endpoints))
    metadata[contentKeys.endpoints] = JSON.stringify(endpoints);
  if (hostName !== visible.hostName) metadata[contentKeys.hostName] = hostName;
  // For a status that Eureka lacks.
  if (statusFrom(visible.status, undefined) !== status) metadata[contentKeys.status] = status;
  metadata[contentKeys.health] = healthText(instance.healthCheck ?? defaultHealthCheck);
  if (dataCenterInfo !== undefined)
    metadata[contentKeys.dataCenter] = dataCenterText(dataCenterInfo);
  if (serviceContent !== undefined) metadata[contentKeys.service] = serviceContent;
  const leaseSeconds = Math.max(1, leaseSecondsOf(instance));
  return {
    ...visible,
    app: identity.app,
    id: instance.instanceId,
    overridden: 'UNKNOWN',
    dataCenter: { name: 'MyOwn', metadata: {} },
    renewalSeconds: Math.max(1, Math.min(30, leaseSeconds)),
    durationSeconds: leaseSeconds,
    metadata,
    lastDirty,
  };
}

/**
 * Returns `instance` as the registry will return it, except for service and version, which the
 * registry decides.
 */
export function normaliseInstance(instance: Instance): Instance {
  return { ...instance, healthCheck: instance.healthCheck ?? defaultHealthCheck };
}

/** Returns true if both have the same content, whatever the order of their properties. */
export function sameInstance(left: Instance, right: Instance): boolean {
  return contentText(left) === contentText(right);
}

export function isCopy({ metadata }: EurekaInstance): boolean {
  return readInstanceStamp(metadata) !== undefined;
}

/**
 * `stored` is the status in the metadata, for those that Eureka lacks. It is ignored if somebody has
 * changed Eureka's own status since.
 */
function statusFrom(status: EurekaStatus, stored: string | undefined): InstanceStatus {
  switch (status) {
    case 'OUT_OF_SERVICE':
      return stored === 'TESTING' || stored === 'UP' ? stored : 'OUTOFSERVICE';
    case 'UNKNOWN':
      return 'DOWN';
    case 'UP':
    case 'DOWN':
    case 'STARTING':
      return status;
  }
}

function statusTo(status: InstanceStatus): EurekaStatus {
  switch (status) {
    case 'OUTOFSERVICE':
    case 'TESTING':
      return 'OUT_OF_SERVICE';
    case 'UP':
    case 'DOWN':
    case 'STARTING':
      return status;
  }
}

/** At Amazon, the name of a zone contains that of its region: `us-east-1c`. */
function nativeDataCenter({ dataCenter }: EurekaInstance): DataCenterInfo | undefined {
  const zone = dataCenter.metadata['availability-zone'];
  if (dataCenter.name !== 'Amazon' || zone === undefined || zone === '') return undefined;
  return { name: 'Amazon', region: zone.replace(/(?<=\d)[a-z]$/, ''), availableZone: zone };
}
