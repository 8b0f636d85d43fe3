// Checks whether our etcd may run beside those of the other replicas. This happens before each
// start, because etcd cannot undo what a newer version has written.

import { SyncerError } from '../../proto/errors.ts';
import type { PoolMember } from '../gossip/pool.ts';
import { readTags } from '../membership/tags.ts';
import { hostPort } from '../support/address.ts';
import { apartFrom, askVersion, goTogether, type ReplicaEtcd } from './etcd-version.ts';
import type { FoundingPlan } from './founding.ts';

/** Returns the address at which the other members reach a member's etcd. */
export function peerUrlOf(member: PoolMember): string {
  return `http://${hostPort(member.address, readTags(member)?.clusterPort ?? 0)}`;
}

/**
 * Returns the replicas without those whose etcd is incompatible with the others. Those end by
 * themselves.
 */
export function fitting(replicas: readonly PoolMember[]): readonly PoolMember[] {
  const etcds = replicas.flatMap((member): ReplicaEtcd[] => {
    const version = readTags(member)?.etcd;
    return version === undefined ? [] : [{ node: member.name, version, runs: false }];
  });
  const apart = etcds.filter(
    (one) =>
      apartFrom(
        one,
        etcds.filter((other) => other !== one),
      ) !== undefined,
  );
  return replicas.filter(({ name }) => apart.every(({ node }) => node !== name));
}

/**
 * Rejects with `etcd.apart` if etcd `version` is incompatible with the others, and with
 * `etcd.data-apart` if it is incompatible with our data, which `before` wrote. `founders` may run
 * although the pool does not know them yet.
 */
export async function checkNeighbours(own: {
  readonly node: string;
  readonly version: string;
  readonly before: string | undefined;
  /** Where our data is. */
  readonly directory: string;
  readonly replicas: readonly PoolMember[];
  readonly founders: FoundingPlan;
}): Promise<void> {
  const { node, version, before, replicas, founders, directory } = own;
  if (before !== undefined && !goTogether(version, before)) {
    throw new SyncerError('etcd.data-apart', { node, version, before, directory });
  }
  const urls = new Map([
    ...founders.map(({ name, peerUrl }) => [name, peerUrl] as const),
    ...replicas.map((member) => [member.name, peerUrlOf(member)] as const),
  ]);
  urls.delete(node);
  const others = await Promise.all(
    [...urls].map(async ([name, url]): Promise<readonly ReplicaEtcd[]> => {
      const running = await askVersion(url);
      const member = replicas.find((one) => one.name === name);
      const known = running ?? (member === undefined ? undefined : readTags(member)?.etcd);
      const runs = running !== undefined;
      return known === undefined ? [] : [{ node: name, version: known, runs }];
    }),
  );
  const other = apartFrom({ node, version, runs: false }, others.flat());
  if (other === undefined) return;
  throw new SyncerError('etcd.apart', { node, version, beside: other.node, other: other.version });
}
