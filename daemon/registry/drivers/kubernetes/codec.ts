// Converts slices and Services to the common model and back. An instance that describes itself
// completely, as copies do, has its own slice. An annotation of that slice contains the whole
// instance.

import { mapKeys } from '../../../model/string-map.ts';
import { instanceShape } from '../../codec/instance-shape.ts';
import { hash } from 'node:crypto';
import type { Instance, Service } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import type { Entry } from '../../assemble.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import type { InstanceRef } from '../../driver.ts';
import {
  importLabel,
  manager,
  objectKey,
  owner,
  prefix,
  serviceLabel,
  siteLabel,
  sliceManager,
  sourceLabel,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';
import { isOurs } from './ownership.ts';
import { isCallable, type NamedPort } from './shape/ports.ts';
import {
  asServiceName,
  identityAnnotations,
  identityOf,
  isSystemService,
  serviceIdOf,
  type Identity,
} from './service-id.ts';

/** Without the service, which follows from the place of the slice. */
const shape = instanceShape.omit({ serviceId: true, version: true });

/** An instance that is described completely, and its service. */
export interface DecodedSlice {
  readonly identity: Identity;
  readonly instance: Instance;
  /** The content of its service that it carries (`service-content.ts`). */
  readonly content: string | undefined;
  /** The site of the original. `undefined` if an application registered the instance itself. */
  readonly origin: string | undefined;
}

const decodedSlices = new WeakMap<SliceObject, { readonly decoded: DecodedSlice | undefined }>();

/**
 * Returns the instance that a slice describes completely, or `undefined` if it is an ordinary
 * slice.
 */
export function decodeSlice(slice: SliceObject): DecodedSlice | undefined {
  let cached = decodedSlices.get(slice);
  if (cached === undefined) {
    cached = { decoded: parseSlice(slice) };
    decodedSlices.set(slice, cached);
  }
  return cached.decoded;
}

function parseSlice({ metadata }: SliceObject): DecodedSlice | undefined {
  const { annotations, labels, namespace } = metadata;
  const annotation = annotations.instance;
  const name = labels[serviceLabel];
  if (annotation === undefined || name === undefined) return undefined;
  let json: unknown;
  try {
    json = JSON.parse(annotation);
  } catch {
    // Somebody edited the annotation, so only the endpoints of the slice count.
    return undefined;
  }
  const read = shape.safeParse(json);
  if (!read.success) return undefined;
  const identity = identityOf({ namespace, name }, annotations);
  const { healthCheck, dataCenterInfo, ...rest } = read.data;
  const serviceId = serviceIdOf(identity);
  const { version } = identity.key;
  return {
    identity,
    instance: { serviceId, ...rest, healthCheck, dataCenterInfo, version },
    content: annotations.content,
    origin: readInstanceStamp(rest.properties)?.originCluster,
  };
}

/** Returns the reference of the copy in a slice, or `undefined` if the slice holds no copy. */
export function copyRefOf(slice: SliceObject): InstanceRef | undefined {
  const decoded = decodeSlice(slice);
  if (decoded?.origin === undefined) return undefined;
  const { domain, project } = decoded.identity.key;
  const { serviceId, instanceId } = decoded.instance;
  return { domain, project, serviceId, instanceId };
}

/** Returns the name of the slice for an instance. */
export function sliceNameOf({ place, key }: Identity, instanceId: string): string {
  const id = JSON.stringify([serviceIdOf({ place, key }), instanceId]);
  return `${place.name}-${hash('sha256', id, 'hex').slice(0, 16)}`;
}

/** The endpoint of a copy in its Service. */
interface SliceTarget {
  /** An IP address. `undefined` if pods cannot call the copy. */
  readonly address: string | undefined;
  readonly ports: readonly NamedPort[];
  /** Its own name in the DNS of a headless Service. */
  readonly hostname?: string | undefined;
  /** Whether the copy is called only while no other instance of the Service is ready. */
  readonly reserve: boolean;
}

/**
 * Returns the slice of an instance. `site` is the site whose syncer writes it, or `undefined` if an
 * application registers itself.
 */
export function encodeSlice(
  identity: Identity,
  instance: Instance,
  content: string | undefined,
  { address, ports, hostname, reserve }: SliceTarget,
  site: string | undefined,
) {
  const { serviceId: _, version: __, ...decoded } = instance;
  const up = instance.status === 'UP';
  const callable = address !== undefined && isCallable(address) ? [address] : [];
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: sliceNameOf(identity, instance.instanceId),
      namespace: identity.place.namespace,
      labels: {
        [serviceLabel]: identity.place.name,
        ...(site === undefined
          ? {}
          : {
              [sliceManager]: owner,
              [manager]: owner,
              [siteLabel]: site,
              [importLabel]: identity.place.name,
              [sourceLabel]: asServiceName(
                readInstanceStamp(instance.properties)?.originCluster ?? site,
              ),
            }),
      },
      annotations: prefixed({
        ...identityAnnotations(identity),
        instance: JSON.stringify(decoded),
        ...(content === undefined ? {} : { content }),
      }),
    },
    addressType: address?.includes(':') === true ? 'IPv6' : 'IPv4',
    // If no instance is ready, Kubernetes sends requests to those that are terminating but still
    // serving.
    endpoints: callable.map((one) => ({
      addresses: [one],
      conditions: { ready: up && !reserve, serving: up, terminating: up && reserve },
      hostname,
    })),
    ports: ports.map(({ name, port, protocol }) => ({ name, port, protocol })),
  };
}
export type SliceBody = ReturnType<typeof encodeSlice>;

/**
 * Returns whether the existing slice has the same content, so that a write would change nothing.
 */
export function hasSameContent(existing: SliceObject, wanted: SliceBody): boolean {
  const { annotations } = wanted.metadata;
  const own = prefixed(existing.metadata.annotations);
  const read = {
    endpoints: existing.endpoints.map(({ addresses, conditions, hostname }) => ({
      addresses,
      conditions,
      hostname,
    })),
    ports: existing.ports.map(({ name, port, protocol }) => ({ name, port, protocol })),
  };
  return (
    sorted(own) === sorted(annotations) &&
    JSON.stringify(read.endpoints) === JSON.stringify(wanted.endpoints) &&
    JSON.stringify(read.ports) === JSON.stringify(wanted.ports)
  );
}

/** Returns annotations with our prefix. */
export function prefixed(own: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return mapKeys(own, (key) => prefix + key);
}

function sorted(map: Readonly<Record<string, string>>): string {
  return JSON.stringify(Object.entries(map).sort(([left], [right]) => (left < right ? -1 : 1)));
}

/**
 * Returns whether a copy may have its slice under this Service. An `ExternalName` Service is only an
 * alias for an outside name, and has no instances.
 */
export function takesCopies(service: ServiceObject): boolean {
  if (isOurs(service)) return movedTo(service) === undefined;
  return service.spec.type !== 'ExternalName' && !isSystemService(service.metadata);
}

/** For a former name (services/former-names.ts), returns the name of the Service that has the copies now. */
export function movedTo(service: ServiceObject): string | undefined {
  const target = service.metadata.annotations['moved-to'];
  return target !== undefined && isOurs(service) ? target : undefined;
}

/** Returns whether a slice repeats a copy under a former name. */
export function isMirror({ metadata }: SliceObject): boolean {
  return metadata.annotations['mirror-of'] !== undefined && metadata.labels[sliceManager] === owner;
}

/** Returns whether consul-k8s has created a Service, as an alias for the name in Consul's DNS. */
export function isConsulAlias({ metadata, spec }: ServiceObject): boolean {
  return spec.type === 'ExternalName' && metadata.labels.consul === 'true';
}

/** Returns such an alias as the copy of another tool. It has no address of its own. */
export function consulAliasEntry({ metadata }: ServiceObject): Entry<never> {
  const identity = identityOf(metadata, {});
  const instance: Instance = {
    serviceId: serviceIdOf(identity),
    instanceId: metadata.name,
    endpoints: [],
    hostName: metadata.name,
    status: 'UP',
    properties: {},
    healthCheck: undefined,
    dataCenterInfo: undefined,
    version: identity.key.version,
  };
  return { instance, serviceKey: identity.key, place: objectKey(metadata), tool: 'consul-k8s' };
}

/**
 * Returns the service that the Service of an application represents. If it has no annotation
 * `content`, its labels become properties.
 */
export function nativeService(object: ServiceObject): Service {
  const identity = identityOf(object.metadata, object.metadata.annotations);
  const { content } = object.metadata.annotations;
  const described = serviceFrom(identity.key, serviceIdOf(identity), content, undefined);
  const service = { ...described, tags: { ...object.consul?.tags, ...described.tags } };
  if (content !== undefined) return service;
  // Keys with a slash belong to tools, and other registries reject them.
  const labels = Object.entries(object.metadata.labels).filter(([key]) => !key.includes('/'));
  return { ...service, properties: Object.fromEntries(labels) };
}
