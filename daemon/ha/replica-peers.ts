// The other syncers of this cluster as gossip and replication show them, and the stream of the export that a follower
// receives from one of them.

import type { PoolMember } from '../mesh/gossip/pool.ts';
import { readTags } from '../mesh/directory/tags.ts';
import type { Membership } from '../mesh/membership/membership.ts';
import type { Replication } from '../mesh/replication/replication.ts';
import { hostPort } from '../support/address.ts';
import { probeTcp, type Liveness } from './failure-detector/tcp-probe.ts';

export interface ReplicaIdentity {
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
}

interface Mesh {
  readonly membership: Membership;
  readonly replication: Replication;
}

export class ReplicaPeers {
  readonly #own: ReplicaIdentity;
  readonly #mesh: Mesh;
  /** The RPC address of the syncer whose export is followed; empty if there is none. */
  #followed = '';

  constructor(own: ReplicaIdentity, mesh: Mesh) {
    this.#own = own;
    this.#mesh = mesh;
  }

  /** All syncers of this cluster in any state, including this one. */
  get all(): readonly PoolMember[] {
    return this.#mesh.membership.view.replicas;
  }
  get aliveReplicas(): readonly PoolMember[] {
    return this.all.filter((member) => member.status === 'alive' && !isSingleSyncer(member));
  }
  /** The syncer that runs in single mode while a cluster is formed or dissolved. */
  get singleSyncer(): string | undefined {
    return this.all.find((member) => member.status === 'alive' && isSingleSyncer(member))?.name;
  }

  /** Whether gossip reports the leader as failed, or the stream of its export has ended. */
  seemsLost(leader: string): boolean {
    return (
      this.all.some(({ name, status }) => name === leader && status === 'failed') ||
      this.#mesh.replication
        .streams()
        .some(
          ({ direction, cluster, state, node }) =>
            direction === 'import' &&
            cluster === this.#own.cluster &&
            state !== 'connected' &&
            node !== '',
        )
    );
  }

  readonly probe = async (node: string): Promise<Liveness> => {
    const rpc = this.rpcOf(node);
    return rpc === undefined ? 'silent' : probeTcp(rpc.host, rpc.port, rpc.tls);
  };

  /** Follows the export of whoever writes: a syncer in single mode, or else the leader. */
  follow(leader: string | undefined): void {
    const { cluster, node, registry } = this.#own;
    const { replication } = this.#mesh;
    const writer = this.singleSyncer ?? leader;
    const rpc = writer === undefined || writer === node ? undefined : this.rpcOf(writer);
    const address = rpc === undefined ? '' : hostPort(rpc.host, rpc.port);
    if (address === this.#followed) return;
    if (this.#followed !== '') replication.disconnect(cluster, false);
    this.#followed = address;
    if (rpc === undefined) return;
    replication.connect({ cluster, addresses: [address], tls: rpc.tls, registry, push: 'never' });
  }

  rpcOf(
    node: string,
  ): { readonly host: string; readonly port: number; readonly tls: boolean } | undefined {
    const member = this.all.find(({ name }) => name === node);
    const tags = member && readTags(member);
    if (member === undefined || tags === undefined) return undefined;
    return { host: member.address, port: tags.rpcPort, tls: tags.tls };
  }
}

/** Unlike a replica, a syncer in single mode has no cluster port in its tags. */
export function isSingleSyncer(member: PoolMember): boolean {
  const tags = readTags(member);
  return tags !== undefined && tags.api > 0 && tags.clusterPort === 0;
}
