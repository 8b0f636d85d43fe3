// Ids of services. Kubernetes identifies a Service by namespace and name. Several services of the
// common model may share one: the versions of a service. An id contains the place and the key, so
// that it can be decoded without any memory: `shop:orders`, or `shop:orders:::1.2.3`.

import { domainToASCII } from 'node:url';
import {
  serviceKeyText,
  withoutVersion,
  type ServiceKey,
  type StringMap,
} from '../../../model/service.ts';
import { createServiceIds, defaultKey } from '../../codec/service-ids.ts';
import type { ServiceObject } from './wire.ts';

const ownNamespaces = new Set(['kube-system', 'kube-public', 'kube-node-lease']);

/** Where a Service is. */
export interface ObjectName {
  readonly namespace: string;
  readonly name: string;
}

export interface Identity {
  readonly place: ObjectName;
  readonly key: ServiceKey;
}

const ids = createServiceIds<Pick<Identity, 'place'>>({
  /** Annotations with the parts of the key. */
  keys: {
    app: 'app',
    name: 'service',
    version: 'version',
    environment: 'environment',
    domain: 'domain',
    project: 'project',
  },
  // By default, the app of an application is its namespace, because that groups what belongs
  // together.
  defaultKeyAt: ({ place: { namespace, name } }) => ({ ...defaultKey, app: namespace, name }),
  textsOf: ({ place: { namespace, name } }) => [namespace, name],
  placeIn: ([namespace = '', name = '']) =>
    namespace === '' || name === '' ? undefined : { place: { namespace, name } },
});
export const { serviceIdOf, parseServiceId, locate } = ids;

/** Returns the service of an object with this place and these annotations. */
export function identityOf({ namespace, name }: ObjectName, annotations: StringMap): Identity {
  return ids.identityOf({ place: { namespace, name } }, annotations);
}

/** Returns the annotations that identify a service at its place. */
export function identityAnnotations(identity: Identity): StringMap {
  return ids.identityMetadata(identity, {});
}

/**
 * Returns whether a Service belongs to the cluster itself, such as that of the API server. It is no
 * application.
 */
export function isSystemService({ namespace, name }: ObjectName): boolean {
  return ownNamespaces.has(namespace) || (namespace === 'default' && name === 'kubernetes');
}

/** Returns what all versions of a service have in common. They share one Service. */
export function familyOf(key: ServiceKey): string {
  return withoutVersion(serviceKeyText(key));
}

/** Returns the family that a Service belongs to. */
export function familyIn({ metadata }: ServiceObject): string {
  return familyOf(identityOf(metadata, metadata.annotations).key);
}

/** Longest name of a Service, in characters. */
const maxNameLength = 63;

/**
 * Converts a name to that of a Service. A name with other letters gets its form in DNS: `订单` becomes
 * `xn--4kr132k`, which curl and browsers look up for `http://订单`.
 */
export function asServiceName(name: string): string {
  if (name.length <= maxNameLength && /^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/.test(name)) return name;
  const words = name.normalize('NFKC').replaceAll(/[^\p{L}\p{M}\p{N}]+/gu, '-');
  const plain = words.replaceAll(/^-|-$/g, '');
  const inDns = /[^ -~]/.test(plain) ? domainToASCII(plain) : '';
  return inDns === '' ? asObjectName(name) : inDns.slice(0, maxNameLength).replace(/-+$/, '');
}

/** Converts a string to lower-case letters, digits and hyphens, starting with a letter. */
export function asObjectName(text: string): string {
  const plain = text
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-+|-+$/g, '');
  const named = /^[a-z]/.test(plain) ? plain : `s-${plain}`;
  return named.slice(0, maxNameLength).replace(/-+$/, '');
}
