// Compares what a consumer gets for a copy with what a consumer gets at its origin. Pure.

import { isIP, isIPv6, SocketAddress } from 'node:net';
import type { ConsumerView, Target, ViewDifference } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { Instance } from '../../model/service.ts';
import { hostPort, plainAddress } from '../../support/address.ts';
import { announces } from './announced-protocol.ts';
import { targetOf } from './consumer-view.ts';
import { dubboRoutesKey } from './dubbo/metadata.ts';
import { lostNames } from './virtual-addresses.ts';

const none: readonly ViewDifference[] = [];
const twinProtocols = new Map([
  ['http', ['https']],
  ['highway', ['http', 'https']],
]);

/**
 * Returns the differences, the worst first. `origin` is the exported instance, after the user's rules, and `originKind` the
 * kind of its registry, if that is known. At the same `kind`, consumers read the protocol in the metadata as they do there.
 */
export function compareView(
  view: ConsumerView,
  origin: Pick<Instance, 'endpoints' | 'status'> & Partial<Pick<Instance, 'properties'>>,
  originKind?: string,
  kind?: string,
): readonly ViewDifference[] {
  // At the origin, too, nobody calls an instance that is not UP, or an application that only consumes.
  const isCalled = origin.status === 'UP' && origin.endpoints.length > 0;
  const read = kind !== undefined && kind === originKind ? asAnnounced(view, origin) : view;
  let found = isCalled ? callDifferences(read, inOrderOfUse(origin.endpoints, originKind)) : none;
  const rules = origin.properties?.[dubboRoutesKey];
  if (isCalled && rules !== undefined) {
    found = [...found, { kind: 'changed', reason: because('view-dubbo-routes', { rules }) }];
  }
  const lost = lostNames(view, origin.properties);
  if (lost.length > 0) found = [...found, ...lost];
  if (view.isRenamed !== true) return found;
  return [...found, { kind: 'renamed', reason: because('view-renamed', { name: view.name }) }];
}

function asAnnounced(
  view: ConsumerView,
  { endpoints, properties = {} }: Parameters<typeof compareView>[1],
): ConsumerView {
  const [{ target }, there] = [view, targetOf(endpoints)];
  if (target === undefined || there === undefined || there.protocol.startsWith('http')) return view;
  const { protocol, port } = there;
  return announces(properties, protocol, port)
    ? { ...view, target: { ...target, protocol } }
    : view;
}

/** Eureka exports the plain port first, as all versions have, but its consumers call the secure one. */
function inOrderOfUse(endpoints: readonly string[], kind: string | undefined): readonly string[] {
  if (kind !== 'eureka' || endpoints.length !== 2) return endpoints;
  const [first, second] = endpoints.map((endpoint) => targetOf([endpoint])?.protocol);
  return first === 'http' && second === 'https' ? endpoints.toReversed() : endpoints;
}

function callDifferences(
  { target, defects = [] }: ConsumerView,
  endpoints: readonly string[],
): readonly ViewDifference[] {
  const found = defects.map(({ effect, reason }): ViewDifference => ({ kind: effect, reason }));
  const unusable = found.filter(({ kind }) => kind === 'unusable');
  // The driver knows why no call arrives, which says more than the address does.
  if (unusable.length > 0) return [...unusable, ...found.filter(({ kind }) => kind === 'changed')];
  const other = targetDifference(target, endpoints);
  if (other !== undefined) found.unshift(other);
  return found.length === 0 ? none : found;
}

function targetDifference(
  target: Target | undefined,
  endpoints: readonly string[],
): ViewDifference | undefined {
  const there = targetOf(endpoints);
  if (there === undefined) return undefined;
  if (target === undefined) {
    const reason = because('view-no-address', { endpoints: endpoints.join(', ') });
    return { kind: 'unusable', reason };
  }
  if (fits(target, there) || twinsOf(there, endpoints).some((twin) => fits(target, twin))) {
    return undefined;
  }
  const values = { here: textOf(target), there: textOf(there) };
  return { kind: 'changed', reason: because('view-other-target', values) };
}

/**
 * Returns the other endpoints that serve the same calls. An application offers the same operations with and without TLS,
 * and over Highway and HTTP. Any other port may serve something else, such as metrics.
 */
function twinsOf(first: Target, endpoints: readonly string[]): readonly Target[] {
  const others = endpoints.flatMap((endpoint) => targetOf([endpoint]) ?? []);
  return (twinProtocols.get(first.protocol) ?? []).flatMap(
    (protocol) =>
      others.find((each) => each.protocol === protocol && each.host === first.host) ?? [],
  );
}

function fits(here: Target, there: Target): boolean {
  // `tcp` leaves the protocol of the application open.
  const isOpen = there.protocol === 'tcp' && here.protocol !== 'udp';
  return (
    here.port === there.port &&
    (here.protocol === there.protocol || isOpen) &&
    isSameHost(here.host, there.host)
  );
}

function isSameHost(here: string, there: string): boolean {
  if (here === there) return true;
  // A registry that only holds addresses has resolved the name.
  if (isIP(there) === 0 && isIP(here) !== 0) return true;
  return spellingOf(here) === spellingOf(there);
}

function spellingOf(host: string): string {
  if (!isIPv6(host)) return host.toLowerCase().replace(/\.$/, '');
  return plainAddress(new SocketAddress({ address: host, family: 'ipv6' }).address);
}

function textOf({ host, port, protocol }: Target): string {
  return `${protocol}://${hostPort(host, port)}`;
}
