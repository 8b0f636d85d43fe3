// What the settings say about whom an open pool admits, and the present addresses of the names among them.

import dns from 'node:dns/promises';
import { isIP, SocketAddress } from 'node:net';
import type { Config } from '../../config/schema.ts';
import { plainAddress, readAddress } from '../../support/address.ts';

export interface AdmissionSettings {
  /** The hosts of the join addresses and static peers. */
  readonly typed: readonly string[];
  /** The hosts that this syncer is told to advertise. */
  readonly advertised: readonly string[];
  readonly needsLogin: boolean;
  readonly hasReplicas: boolean;
}

export function admissionSettings(config: Config): AdmissionSettings {
  const { gossip, rpc, peers, registry } = config;
  const advertised = [gossip.advertise, rpc.advertise].flatMap((one) => one?.host ?? []);
  const typed = [
    ...gossip.join.map((address) => readAddress(address).host),
    ...peers.static.map(({ address }) => address.host),
  ];
  const { token, account } = registry.credentials;
  const logins = [token, account, registry.options.credentials, registry.tls.cert];
  return {
    typed,
    advertised,
    // A Kubernetes takes its login from the pod or from a kubeconfig.
    needsLogin: registry.kind === 'kubernetes' || logins.some((one) => one !== undefined),
    hasReplicas: config.mode === 'cluster',
  };
}

/** Returns the one spelling of an IP address, and a name as it is. */
export function canonicalHost(host: string): string {
  const address = host.replace(/%.*/, '');
  if (isIP(address) !== 6) return host;
  return plainAddress(new SocketAddress({ address, family: 'ipv6' }).address);
}

/** Rejects if the name is unknown. */
export async function addressesOf(host: string): Promise<readonly string[]> {
  const found = isIP(host) === 0 ? await dns.lookup(host, { all: true }) : [{ address: host }];
  return found.map(({ address }) => canonicalHost(address));
}
