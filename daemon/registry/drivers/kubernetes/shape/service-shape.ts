// Decides what a Service of ours looks like for its copies, and which address and ports the slice of a copy has. Pure.

import { isIP } from 'node:net';
import { stampKeys } from '../../../../model/stamp.ts';
import { isOurs } from '../ownership.ts';
import {
  deriveOffer,
  portBesideNatives,
  type Copy,
  type NamedPort,
  type Offer,
  type OfferedPort,
} from './ports.ts';
import { asServiceName } from '../service-id.ts';
import { prefix, type ServiceObject, type ServicePort, type SliceObject } from '../wire.ts';

interface ShapedPort extends NamedPort {
  readonly targetPort: number;
  readonly appProtocol?: string;
}

export interface Shape {
  readonly spec: {
    readonly clusterIP?: 'None';
    /** Only in a cluster that has both families. */
    readonly ipFamilies?: readonly string[];
    readonly ipFamilyPolicy?: 'SingleStack' | 'RequireDualStack';
    readonly sessionAffinity: 'ClientIP' | 'None';
    readonly ports: readonly ShapedPort[];
  };
  readonly labels: Readonly<Record<string, string>>;
}

export interface ShapeContext {
  /** The option of that name. It takes the cluster IP from no existing Service. */
  readonly headless: boolean;
  /** The address families of the cluster, its default first. `undefined` if they are unknown. */
  readonly families: readonly string[] | undefined;
  /** The Service as it is now. */
  readonly current?: ServiceObject | undefined;
}

/** A Service with a cluster IP must have a port. This one is used if no copy can be called. */
const placeholderPort = { name: 'http', port: 80, protocol: 'TCP', appProtocol: 'http' };

/**
 * Names the site whose own Service is the only reason for the cluster IP. Pods cache that address, so it is given up only
 * if that Service becomes headless: not at an upgrade, and not each time that the copies of a second site leave.
 */
const clusterIpLabel = `${prefix}cluster-ip-for`;

export function chooseShape(copies: readonly Copy[], context: ShapeContext): Shape {
  const offers = copies.map(deriveOffer);
  const allDeclare = (flag: 'isHeadless' | 'isSticky'): boolean =>
    offers.length > 0 && offers.every(({ declaration }) => declaration?.[flag] === true);
  const { current } = context;
  const origin = offers.every(({ declaration }) => declaration) ? onlyOrigin(copies) : undefined;
  const isHeadlessThere = allDeclare('isHeadless');
  const isHeadless =
    current === undefined || current.spec.clusterIP === 'None'
      ? context.headless || isHeadlessThere
      : isHeadlessThere &&
        origin !== undefined &&
        current.metadata.labels[clusterIpLabel] === origin;
  const needed = choosePorts(offers, current?.spec.ports ?? []);
  const ports = needed.length === 0 && !isHeadless ? [placeholderPort] : needed;
  const ipFamilies = isHeadless ? undefined : familiesFor(offers, context);
  const [main] = needed;
  const isDeclared = main?.source === 'service';
  return {
    spec: {
      ...(isHeadless && { clusterIP: 'None' }),
      ...(ipFamilies && {
        ipFamilies,
        ipFamilyPolicy: ipFamilies.length === 1 ? 'SingleStack' : 'RequireDualStack',
      }),
      sessionAffinity: allDeclare('isSticky') ? 'ClientIP' : 'None',
      ports: ports.map(({ name, port, protocol, appProtocol }) => ({
        name,
        port,
        targetPort: port,
        protocol,
        ...(appProtocol !== undefined && { appProtocol }),
      })),
    },
    labels: {
      ...(!isHeadless && !isHeadlessThere && origin !== undefined && { [clusterIpLabel]: origin }),
      // Spring Cloud Kubernetes chooses a port, and TLS, by these.
      ...(isDeclared && needed.length > 1 && { 'primary-port-name': main.name }),
      ...(isDeclared && main.target.secure && main.name !== 'https' && { secured: 'true' }),
    },
  };
}

function onlyOrigin(copies: readonly Copy[]): string | undefined {
  const [site, ...others] = new Set(
    copies.map(({ properties }) => properties[stampKeys.originCluster]),
  );
  return site === undefined || others.length > 0 ? undefined : asServiceName(site);
}

/** Returns whether a Service cannot get this shape, because Kubernetes allows no change of its cluster IP or first family. */
export function needsReplacing({ spec }: ServiceObject, shape: Shape): boolean {
  const { clusterIP, ipFamilies = spec.ipFamilies } = shape.spec;
  return (
    (spec.clusterIP === 'None') !== (clusterIP === 'None') || spec.ipFamilies[0] !== ipFamilies[0]
  );
}

/** Returns what the slice of a copy contains under this Service. The host may be a name, which must be resolved. */
export function sliceTargetOf(
  service: ServiceObject,
  copy: Copy,
  ofCluster: readonly string[] | undefined,
): {
  readonly host: string | undefined;
  readonly hostname: string | undefined;
  readonly ports: readonly NamedPort[];
} {
  const offer = deriveOffer(copy);
  return {
    host: hostOf(offer, callableFamilies(service, ofCluster)),
    // Beside natives, the name belongs to a pod of this cluster.
    hostname: isOurs(service) ? offer.declaration?.hostname : undefined,
    ports: slicePortsOf(service, copy),
  };
}

/** Returns the ports of a copy's slice: the names of its Service, with the numbers that the instance listens on. */
export function slicePortsOf(service: ServiceObject, copy: Copy): readonly NamedPort[] {
  const offer = deriveOffer(copy);
  const { ports } = service.spec;
  const isManaged = isOurs(service);
  const served = ports.map((wanted) =>
    isManaged ? portFor(wanted, offer) : portBesideNatives(wanted, ports, copy, offer),
  );
  return offer.ports.flatMap((own) => {
    const names = ports.filter((_, index) => served[index] === own).map(({ name }) => name);
    // Our Service may be about to get this name. With both names, calls arrive before and after that.
    const isNew = isManaged && ports.every(({ name }) => name !== own.name);
    // The `Endpoints` repeat these ports, and there only a single port may have no name.
    const canAdd = isNew && own.name !== '' && !names.includes('');
    return (canAdd ? [...names, own.name] : names).map((name) => ({
      name,
      port: own.target.port,
      protocol: own.protocol,
    }));
  });
}

/** Returns whether the slice of a copy has the ports that its Service needs now. */
export function hasPortsFor(service: ServiceObject, slice: SliceObject, copy: Copy): boolean {
  const wanted = slicePortsOf(service, copy);
  return (
    wanted.length === slice.ports.length &&
    wanted.every(({ name, port }) =>
      slice.ports.some((each) => (each.name ?? '') === name && each.port === port),
    )
  );
}

/** Returns the address families that pods can call through a Service; `undefined` if that is unknown. */
export function callableFamilies(
  service: ServiceObject | undefined,
  ofCluster: readonly string[] | undefined,
): readonly string[] | undefined {
  // A headless Service without a selector claims both families, whatever the cluster has.
  if (service === undefined || service.spec.clusterIP === 'None') return ofCluster;
  const own = service.spec.ipFamilies.length === 0 ? undefined : service.spec.ipFamilies;
  return isOurs(service) ? (ofCluster ?? own) : own;
}

/** Returns the host of a copy's slice. It is the first one, unless only the second is of one of these families. */
export function hostOf(
  { hosts }: Offer,
  families: readonly string[] | undefined,
): string | undefined {
  return hosts.find((host) => families?.includes(familyOfAddress(host) ?? '')) ?? hosts[0];
}

/** Returns `IPv4` or `IPv6`, or `undefined` for a host name. */
export function familyOfAddress(host: string): string | undefined {
  const version = isIP(host);
  return version === 0 ? undefined : `IPv${version}`;
}

/** Returns the port of a copy that a port of our Service leads to. */
function portFor(wanted: NamedPort, offer: Offer): OfferedPort | undefined {
  const ports = offer.ports.filter(({ protocol }) => protocol === wanted.protocol);
  return (
    ports.find(({ port, source }) => port === wanted.port && source !== 'instance') ??
    ports.find(({ name }) => name === wanted.name || `${name}-${wanted.port}` === wanted.name)
  );
}

/** Returns the ports that these copies need, whatever their order. */
function choosePorts(offers: readonly Offer[], current: readonly ServicePort[]): OfferedPort[] {
  const distinct = new Map<string, OfferedPort>();
  for (const { ports } of offers) {
    for (const [index, each] of ports.entries()) {
      const rank = ['service', 'number', 'instance'].indexOf(each.source);
      const { port, protocol, name, appProtocol, target } = each;
      const numbers = [rank, index, port].map((number) => String(number).padStart(5, '0'));
      distinct.set([...numbers, protocol, name, appProtocol, target.secure].join(' '), each);
    }
  }
  const joined: OfferedPort[] = [];
  const hasName = (name: string): boolean => joined.some((each) => each.name === name);
  for (const [, each] of [...distinct].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const hasNumber = (number: number): boolean =>
      joined.some(({ port, protocol }) => port === number && protocol === each.protocol);
    if (each.source !== 'instance') {
      // Sites may differ in the number of a port, and pods may know either.
      const name = hasName(each.name)
        ? `${each.name.slice(0, 57) || each.kind}-${each.port}`
        : each.name;
      if (!hasNumber(each.port) && !hasName(name)) joined.push({ ...each, name });
    } else if (!hasName(each.name)) {
      // Instances may listen on any port, so the Service keeps the number that it has got first.
      let { port } = current.find(({ name }) => name === each.name) ?? each;
      while (hasNumber(port)) port = port === 65_535 ? 1_024 : port + 1;
      joined.push({ ...each, port });
    }
  }
  // Only a single port may have no name. It keeps one that older syncers have given it, because a change interrupts calls.
  return joined.map((each) => {
    const keepsKind = current.length === 1 && current[0]?.name === each.kind;
    if (each.name !== '' || (joined.length === 1 && !keepsKind)) return each;
    return { ...each, name: hasName(each.kind) ? `port-${each.port}` : each.kind };
  });
}

/**
 * Returns the families of a Service in a cluster that has both. It gets only those of its copies, because a cluster IP
 * without endpoints refuses connections, and not every client tries the other one.
 */
function familiesFor(
  offers: readonly Offer[],
  { families, current }: ShapeContext,
): readonly string[] | undefined {
  if (families === undefined || families.length < 2) return undefined;
  const hosts = offers.flatMap((offer) => offer.hosts);
  const first = current?.spec.ipFamilies[0] ?? familyOfAddress(hosts[0] ?? '') ?? families[0] ?? '';
  // A host name is resolved to an address of the first family.
  const used = new Set(hosts.map((host) => familyOfAddress(host) ?? first));
  const wanted = [...new Set([first, ...families])].filter((family) => used.has(family));
  return wanted.length === 0 ? [first] : wanted;
}
