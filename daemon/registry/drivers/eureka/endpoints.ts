// Converts addresses. Eureka has one host with a plain and a secure port, the common model a list
// of endpoints with schemes. Consumers of Eureka (Spring Cloud's `EurekaServiceInstance`) call
// `hostName`, at the secure port if that is enabled.

import type { Instance } from '../../../model/service.ts';
import { bracketed } from '../../../support/address.ts';
import { dialsOf, endpointAt, sameEndpoints, type Dial } from '../../codec/endpoints.ts';
import type { EurekaInstance, EurekaPort } from './wire.ts';

export type Address = Pick<EurekaInstance, 'ipAddr' | 'hostName' | 'port' | 'securePort'>;

/** This property contains a native's address and ports, if its endpoints do not contain them. */
const addressKey = 'eureka-address';
/** Spring Cloud writes these numbers for ports that an application does not use. */
const unused = { plain: 80, secure: 443 } as const;

/** For an instance without an address to call. Eureka requires one. */
export const noAddress: Address = {
  ipAddr: '0.0.0.0',
  hostName: '0.0.0.0',
  port: { number: 0, enabled: false },
  securePort: { number: 0, enabled: false },
};

/**
 * Returns the endpoints of an address. If both ports have the same number, it is a single port,
 * which Eureka's own consumers call with TLS.
 */
export function endpointsOf(address: Address): readonly string[] {
  const { port, securePort } = address;
  const host = hostOf(address);
  const isOne = securePort.enabled && securePort.number === port.number;
  return [
    ...(port.enabled && !isOne ? [endpointAt({ host, port: port.number, secure: false })] : []),
    ...(securePort.enabled ? [endpointAt({ host, port: securePort.number, secure: true })] : []),
  ];
}

/**
 * Returns the endpoints of an application. Among several with `rest`, Spring Cloud Huawei calls the first, go-chassis the last
 * and Java Chassis each in turn. So a plain port beside a secure one has the scheme `http`, which they all pass over.
 */
export function nativeEndpointsOf(address: Address): readonly string[] {
  const endpoints = endpointsOf(address);
  const [plain = '', secure] = endpoints;
  return secure === undefined ? endpoints : [plain.replace(/^rest/, 'http'), secure];
}

/**
 * Returns a property with the whole address if the endpoints do not contain all of it, so that a
 * copy gets the same address.
 */
export function addressProperty(address: Address): Readonly<Record<string, string>> {
  const { ipAddr, port, securePort } = address;
  const implied = addressAt(dialsOf(endpointsOf(address)));
  if (implied !== undefined && sameAddress(implied, address)) return {};
  return { [addressKey]: [ipAddr, portText(port), portText(securePort)].join(' ') };
}

/**
 * Returns the address that Eureka's consumers call, or `undefined` if there is none. An instance
 * from another Eureka keeps its `ipAddr` and its ports, unless a rule has changed its endpoints.
 */
export function addressOf(
  instance: Pick<Instance, 'endpoints' | 'hostName' | 'properties'>,
): Address | undefined {
  const { endpoints, hostName, properties } = instance;
  const match = /^(\S+) (-?\d{1,5}) (-?\d{1,5})$/.exec(properties[addressKey] ?? '');
  const [, ipAddr = '', port = '', securePort = ''] = match ?? [];
  const kept = { ipAddr, hostName, port: portIn(port), securePort: portIn(securePort) };
  const isKept =
    match !== null &&
    hostName !== '' &&
    [nativeEndpointsOf, endpointsOf].some((of) => sameEndpoints(of(kept), endpoints));
  if (!isKept) return addressAt(dialsOf(endpoints));
  // Any name is more likely to work than a loopback address.
  const isReplaced = hostOf(kept) !== hostName && !ownHost.test(ipAddr);
  return isReplaced ? { ...kept, hostName: bracketed(ipAddr) } : kept;
}

/** Returns true if consumers call the same ports of the same host. */
export function sameAddress(left: Address, right: Address): boolean {
  const called = ({ enabled, number }: EurekaPort) => (enabled ? number : undefined);
  return (
    left.ipAddr === right.ipAddr &&
    left.hostName === right.hostName &&
    called(left.port) === called(right.port) &&
    called(left.securePort) === called(right.securePort)
  );
}

/** Returns the first address, with the other port of the same host. */
function addressAt(dials: readonly Dial[]): Address | undefined {
  const [first] = dials;
  if (first === undefined) return undefined;
  const { host } = first;
  const portOf = (secure: boolean): EurekaPort => {
    const found = dials.find((dial) => dial.host === host && dial.secure === secure);
    const number = found?.port ?? (secure ? unused.secure : unused.plain);
    return { number, enabled: found !== undefined };
  };
  const shown = bracketed(host);
  return { ipAddr: host, hostName: shown, port: portOf(false), securePort: portOf(true) };
}

const ownHost = /^(127\.|0\.0\.0\.0$|\[?::1?\]?$)|\.?localdomain$|\.localhost$/;
/** The domains that multicast DNS, Kubernetes, Docker, Windows and the large clouds give to the machines of one network. */
const homeDomain =
  /(^[^.]+\.local|\.(svc|cluster\.local|mshome\.net|internal\.cloudapp\.net|(docker|ec2|compute|c\.[^.]+)\.internal))\.?$/i;

/**
 * Returns the host that other networks can call. A name without a domain, or with a `homeDomain`, only works in its own
 * network, and a loopback address only on its own machine, so `ipAddr` replaces them.
 */
function hostOf({ hostName, ipAddr }: Pick<Address, 'hostName' | 'ipAddr'>): string {
  const isAddress = hostName.includes(':') || /^\d+(\.\d+){3}$/.test(hostName);
  const isKnown = isAddress || /^[^\s/?#@]+\.[^\s/?#@.]+\.?$/.test(hostName);
  const isLocal = ownHost.test(hostName) || (homeDomain.test(hostName) && !ownHost.test(ipAddr));
  return ipAddr === '' || (isKnown && !isLocal) ? hostName : ipAddr;
}

/** A disabled port has a minus sign. */
function portText({ number, enabled }: EurekaPort): string {
  return `${enabled ? '' : '-'}${number}`;
}

function portIn(text: string): EurekaPort {
  return { number: Math.abs(Number(text)), enabled: !text.startsWith('-') };
}
