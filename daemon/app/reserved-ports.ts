// The ports that a configuration gives to the syncer, its registry and its etcd. No call through the pool may reach them. Pure.

import { usualPorts } from '../../proto/text/registry-address.ts';
import type { PortRange } from '../model/dial-policy.ts';
import { readAddress } from '../support/address.ts';
import type { Config } from '../config/schema.ts';

/** `host` is an address or a name. */
export interface ReservedPorts extends PortRange {
  readonly host: string;
}

/** As a `host`, it stands for all addresses of this machine. */
export const thisMachine = '127.0.0.1';

/** Tells the second daemon of a move the `reservedPorts` of the first, whose flags it cannot read. */
export const firstPortsVariable = 'FIRST_SYNCER_PORTS';

/** What else the servers of a registry usually listen on: for each other, for their storage, and for administrators. */
const companionPorts = new Map<string, readonly number[]>([
  ['servicecenter', [2379, 2380, 30_103]],
  ['consul', [8300, 8301, 8302, 8500, 8501, 8502, 8503, 8600]],
  ['zookeeper', [2888, 3888]],
  ['kubernetes', [2379, 2380, 10_250]],
]);

export function portsAt(host: string, ports: readonly (number | undefined)[]): ReservedPorts[] {
  return ports.flatMap((port = 0) => (port > 0 ? { host, from: port, to: port } : []));
}

/** Returns the ports of a syncer with this configuration on `host`. */
export function syncerPorts(config: Config, host: string): readonly ReservedPorts[] {
  const { gossip, rpc, ui, metrics, cluster, calls } = config;
  const ports = [gossip, rpc, ui, metrics].map(({ bind }) => bind?.port);
  return [...portsAt(host, [...ports, cluster.port]), { host, ...calls.ports }];
}

export function reservedPorts(config: Config): readonly ReservedPorts[] {
  const { gossip, rpc, calls, registry, cluster } = config;
  const { kind, options } = registry;
  const ofRegistry = (port: number): readonly number[] => {
    if (kind !== 'nacos') return companionPorts.get(kind) ?? [];
    // gRPC for clients and for servers, and Raft.
    return [Number(options.pushPortOffset ?? 1000), 1001, -1000].map((offset) => port + offset);
  };
  // Only the ZooKeeper driver does not use the port of the scheme.
  const usual = kind === 'zookeeper' ? usualPorts.get(kind) : undefined;
  return [
    ...syncerPorts(config, thisMachine),
    ...(calls.advertise === undefined ? [] : syncerPorts(config, calls.advertise)),
    ...[gossip, rpc].flatMap(({ advertise: at }) => (at ? portsAt(at.host, [at.port]) : [])),
    ...registry.addresses.flatMap((url) => serverPorts(url, ofRegistry, usual)),
    ...cluster.etcd.flatMap((url) => serverPorts(url, (port) => [port + 1])),
  ];
}

function serverPorts(url: string, others: (port: number) => readonly number[], usual?: number) {
  const { scheme, host, port: written } = readAddress(url);
  const port = written === '' ? (usual ?? (scheme === 'https://' ? 443 : 80)) : Number(written);
  return portsAt(host, [port, ...others(port)]);
}
