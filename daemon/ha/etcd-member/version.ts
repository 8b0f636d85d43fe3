// Which etcd versions are supported, and which may run together. etcd allows a difference of one
// minor version. A newer member writes data that an older one cannot read, and that stops the older
// one for good.

import { get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import { json } from 'node:stream/consumers';
import type { SecureContextOptions } from 'node:tls';

/** 3.4 (which Debian has and the tests use) and later versions of this major version. */
const oldest = { major: 3, minor: 4 };

/** Returns whether a version such as `3.4.23` is supported. */
export function isSupportedEtcd(version: string): boolean {
  const [major, minor] = version.split('.').map(Number);
  return major === oldest.major && (minor ?? 0) >= oldest.minor;
}

/** The etcd of one replica. */
export interface ReplicaEtcd {
  readonly node: string;
  readonly version: string;
  /** It is a member and answers. */
  readonly runs: boolean;
}

/**
 * Returns a replica that `own` must not start beside, or `undefined` if it may start. Of two
 * incompatible ones the running one stays, else the one that is compatible with more of the others,
 * else the older one. So all replicas decide the same.
 */
export function findIncompatible(
  own: ReplicaEtcd,
  others: readonly ReplicaEtcd[],
): ReplicaEtcd | undefined {
  const compatibleCount = (one: ReplicaEtcd): number =>
    [own, ...others].filter((other) => areCompatible(one.version, other.version)).length;
  return others.find((other) => {
    if (areCompatible(own.version, other.version)) return false;
    if (own.runs !== other.runs) return other.runs;
    const difference = compatibleCount(own) - compatibleCount(other);
    return difference === 0 ? minorOf(own.version) > minorOf(other.version) : difference < 0;
  });
}

/** Returns whether members of these versions may form a cluster, or use each other's data. */
export function areCompatible(one: string, other: string): boolean {
  return Math.abs(minorOf(one) - minorOf(other)) <= 1;
}

/** How long a member has to answer its peers. */
export const peerTimeoutMs = 1_000;

/**
 * Returns the version of the member at this peer address, or `undefined` if it does not answer. An `https` address
 * needs `tls`.
 */
export async function fetchVersion(
  peerUrl: string,
  tls?: SecureContextOptions,
  signal = AbortSignal.timeout(peerTimeoutMs),
): Promise<string | undefined> {
  try {
    const get = peerUrl.startsWith('https:') ? httpsGet : httpGet;
    const options = { ...tls, agent: false, signal };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      get(`${peerUrl}/version`, options, resolve).on('error', reject);
    });
    const { etcdserver } = (await json(answer)) as { readonly etcdserver?: string };
    return answer.statusCode === 200 ? etcdserver : undefined;
  } catch {
    return undefined;
  }
}

export function minorOf(version: string): number {
  return Number(version.split('.')[1]);
}
