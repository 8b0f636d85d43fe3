// What a pod gets for a copy: the name to call, the instance's address and port, and what keeps calls from arriving. Pure.

import type { ConsumerView, Defect, Target } from '../../../model/consumer-view.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { Instance, ServiceKey } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { targetOf, viewOf } from '../../codec/consumer-view.ts';
import { endpointPartsOf, mainEndpointOf } from '../../codec/endpoints.ts';
import type { KubernetesOptions } from './options.ts';
import { isOurs } from './ownership.ts';
import {
  isCallable,
  deriveOffer,
  portsProperty,
  type Offer,
  type OfferedPort,
} from './shape/ports.ts';
import type { ObjectName } from './service-id.ts';
import { callableFamilies, familyOfAddress, hostOf, slicePortsOf } from './shape/service-shape.ts';
import { objectKey, type ServiceObject, type SliceObject } from './wire.ts';

/** The first minor version whose kube-proxy uses terminating endpoints by default. */
const failoverSince = 26;

/** What the driver knows about the place of a copy. Whatever is missing is unknown, or does not exist yet. */
export interface ConsumerContext {
  readonly place: ObjectName;
  readonly options: Pick<KubernetesOptions, 'headless' | 'reserve'>;
  readonly service?: ServiceObject | undefined;
  /** Returns the slice of the copy, which shows what its host name was resolved to. */
  readonly slice?: () => SliceObject | undefined;
  /** The address families of the cluster. */
  readonly families?: readonly string[] | undefined;
  /** Of the API server: `v1.34.3`. */
  readonly version?: string;
}

export function consumerViewOf(copy: Instance, key: ServiceKey, at: ConsumerContext): ConsumerView {
  const { place, service } = at;
  // DNS ignores case.
  const isRenamed = place.name !== key.name.toLowerCase();
  const named = { name: `${place.name}.${place.namespace}`, ...(isRenamed && { isRenamed }) };
  const offer = deriveOffer(copy);
  const called = mainEndpointOf(copy.endpoints);
  const main = offer.ports.find(({ target }) => target.port === called?.port) ?? offer.ports.at(0);
  const native = service === undefined || isOurs(service) ? undefined : service;
  const unusable =
    whyNoAddress(copy, offer, at) ?? (native && whyNotCalled(copy, main, native, at));
  if (unusable !== undefined) {
    return viewOf(copy, { ...named, target: undefined }, { effect: 'unusable', reason: unusable });
  }
  const changes = findChanges(copy, offer, main, at).map((reason): Defect => ({
    effect: 'changed',
    reason,
  }));
  return viewOf(copy, { ...named, target: targetAt(copy, offer, main) }, ...changes);
}

/** The host is that of the endpoint. A resolved name, or the address of the second family, leads to the same place. */
function targetAt(
  { endpoints }: Instance,
  { hosts: [host] }: Offer,
  main: OfferedPort | undefined,
): Target | undefined {
  if (host === undefined) return undefined;
  if (main === undefined) return { host, port: 0, protocol: 'ip' };
  return targetOf(
    endpoints.filter((endpoint) => {
      const parts = endpointPartsOf(endpoint);
      return parts?.host === host && parts.port === main.target.port;
    }),
  );
}

function whyNoAddress(copy: Instance, offer: Offer, at: ConsumerContext): Reason | undefined {
  const families = callableFamilies(at.service, at.families);
  const host = hostOf(offer, families);
  if (host === undefined) {
    // Older syncers export a pod or a node without TCP ports like this.
    const isOfService = copy.hostName === copy.properties[stampKeys.originInstance];
    return isOfService && copy.endpoints.length === 0 ? because('view-no-tcp-port') : undefined;
  }
  let address: string | undefined = host;
  if (familyOfAddress(host) === undefined) {
    const slice = at.slice?.();
    if (slice === undefined) return undefined;
    address = slice.endpoints[0]?.addresses[0];
    if (address === undefined) return because('view-not-resolved', { host });
  }
  if (!isCallable(address)) return because('view-local-address', { host });
  const family = familyOfAddress(address) ?? '';
  if (families === undefined || families.includes(family)) return undefined;
  return because('view-other-family', { host: address, family, families: families.join(', ') });
}

/** Returns why the Service of an application never passes a call to the copy. */
function whyNotCalled(
  copy: Instance,
  main: OfferedPort | undefined,
  native: ServiceObject,
  { options, version = '' }: ConsumerContext,
): Reason | undefined {
  const service = objectKey(native.metadata);
  if (native.spec.clusterIP === 'None') {
    return options.reserve ? because('view-no-failover-headless', { service }) : undefined;
  }
  if (native.spec.internalTrafficPolicy === 'Local') return because('view-node-local', { service });
  if (options.reserve && Number(/^v?1\.(\d+)/.exec(version)?.[1]) < failoverSince) {
    return because('view-no-failover-version', { service, version });
  }
  if (main === undefined) return undefined;
  const isOffered = slicePortsOf(native, copy).some(
    ({ port, protocol }) => port === main.target.port && protocol === main.protocol,
  );
  return isOffered ? undefined : because('view-port-not-offered', { service, port: labelOf(main) });
}

/** Returns how a call differs from one to the Service at the origin. */
function findChanges(
  copy: Instance,
  { declaration, ports, hosts: [host = ''] }: Offer,
  main: OfferedPort | undefined,
  { service, options }: ConsumerContext,
): readonly Reason[] {
  if (declaration === undefined && copy.properties[portsProperty] === undefined) return [];
  const missing = (declaration?.ports ?? []).filter(({ name, port }) =>
    ports.every((each) => each.port !== port || (each.source === 'service' && each.name !== name)),
  );
  const isHeadless = service === undefined ? options.headless : service.spec.clusterIP === 'None';
  const wasHeadless = declaration?.isHeadless === true;
  const isTranslated = main?.port !== main?.target.port;
  // A cluster IP serves the callers of a headless Service too, unless they ask for single pods or know other ports.
  const needsHeadless =
    wasHeadless && (declaration.hostname !== undefined || main === undefined || isTranslated);
  return [
    ...(declaration?.isBehindIngress === true ? [because('view-ingress-host', { host })] : []),
    ...(missing.length > 0
      ? [because('view-ports-missing', { ports: missing.map(labelOf).join(', ') })]
      : []),
    ...(needsHeadless && !isHeadless && service !== undefined && isOurs(service)
      ? [because('view-not-headless', { service: objectKey(service.metadata) })]
      : []),
    ...(isHeadless && !wasHeadless && isTranslated && main !== undefined
      ? [because('view-headless-port', { here: `${main.target.port}`, there: `${main.port}` })]
      : []),
  ];
}

function labelOf({ name, port }: { readonly name: string; readonly port: number }): string {
  return name === '' ? String(port) : `${port} (${name})`;
}
