// The etcd members of the other replicas: where they are, whether they answer, and whether ours may run beside them.
// That is checked before each start, because etcd cannot undo what a newer version has written.

import type { SecureContextOptions } from 'node:tls';
import { SyncerError } from '../../../proto/errors.ts';
import type { PoolMember } from '../../mesh/gossip/pool.ts';
import { readTags } from '../../mesh/directory/tags.ts';
import { hostPort } from '../../support/address.ts';
import type { EtcdMemberEntry } from '../../support/etcd/client.ts';
import { findIncompatible, fetchVersion, areCompatible, type ReplicaEtcd } from './version.ts';
import type { BootstrapPlan } from './bootstrap-paxos.ts';

/** Returns the address at which the other members reach a member's etcd. */
export function peerUrlOf(member: PoolMember, tls: boolean): string {
  return withScheme(`http://${hostPort(member.address, readTags(member)?.clusterPort ?? 0)}`, tls);
}

export function withScheme(url: string, tls: boolean): string {
  return url.replace(/^https?:/, tls ? 'https:' : 'http:');
}

export function isTlsUrl(url: string): boolean {
  return url.startsWith('https:');
}

export function isTlsMember({ peerUrls }: EtcdMemberEntry): boolean {
  return peerUrls.every(isTlsUrl);
}

/** Returns the members that answer at the peer address that etcd lists for them. */
export async function reachableMembers(
  members: readonly EtcdMemberEntry[],
  tls: SecureContextOptions | undefined,
  deadline?: AbortSignal,
): Promise<readonly EtcdMemberEntry[]> {
  const versions = await Promise.all(
    members.map(({ peerUrls }) => fetchVersion(peerUrls[0] ?? '', tls, deadline)),
  );
  return members.filter((_, index) => versions[index] !== undefined);
}

/** Returns the replicas without those whose etcd is incompatible with the others. Those end by themselves. */
export function compatibleReplicas(replicas: readonly PoolMember[]): readonly PoolMember[] {
  const etcds = replicas.flatMap((member): ReplicaEtcd[] => {
    const version = readTags(member)?.etcd;
    return version === undefined ? [] : [{ node: member.name, version, runs: false }];
  });
  const incompatible = etcds.filter(
    (one) =>
      findIncompatible(
        one,
        etcds.filter((other) => other !== one),
      ) !== undefined,
  );
  return replicas.filter(({ name }) => incompatible.every(({ node }) => node !== name));
}

/**
 * Rejects with `etcd.apart` if etcd `version` is incompatible with the others, and with
 * `etcd.data-apart` if it is incompatible with our data, which `before` wrote. `initialMembers` may run
 * although the pool does not know them yet. Returns whether one of the others already uses TLS.
 */
export async function checkPeers(own: {
  readonly node: string;
  readonly version: string;
  readonly before: string | undefined;
  /** Where our data is. */
  readonly directory: string;
  readonly replicas: readonly PoolMember[];
  readonly initialMembers: BootstrapPlan;
  /** `undefined` if this replica has no key. */
  readonly tls: SecureContextOptions | undefined;
}): Promise<{ readonly areEncrypted: boolean }> {
  const { node, version, before, replicas, initialMembers, directory, tls } = own;
  if (before !== undefined && !areCompatible(version, before)) {
    throw new SyncerError('etcd.data-apart', { node, version, before, directory });
  }
  const urls = new Map([
    ...initialMembers.map(({ name, peerUrl }) => [name, peerUrl] as const),
    ...replicas.map((member) => [member.name, peerUrlOf(member, false)] as const),
  ]);
  urls.delete(node);
  let areEncrypted = false;
  const others = await Promise.all(
    [...urls].map(async ([name, url]): Promise<readonly ReplicaEtcd[]> => {
      const encrypted = tls && (await fetchVersion(withScheme(url, true), tls));
      areEncrypted ||= encrypted !== undefined;
      const running = encrypted ?? (await fetchVersion(withScheme(url, false)));
      const member = replicas.find((one) => one.name === name);
      const known = running ?? (member === undefined ? undefined : readTags(member)?.etcd);
      const runs = running !== undefined;
      return known === undefined ? [] : [{ node: name, version: known, runs }];
    }),
  );
  const other = findIncompatible({ node, version, runs: false }, others.flat());
  if (other === undefined) return { areEncrypted };
  throw new SyncerError('etcd.apart', { node, version, beside: other.node, other: other.version });
}
