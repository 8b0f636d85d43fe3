// Connects the election to what influences it: the failure detector, the health of the registry, and a syncer in
// single mode, which no replica may lead beside.

import type { RegistryCondition } from '../registry/driver.ts';
import type { Clock } from '../support/clock.ts';
import type { EtcdClient } from '../support/etcd/client.ts';
import type { Logger } from '../support/logger.ts';
import type { CoordinatorContext } from './coordinator.ts';
import type { LeaderEntry } from './election/election.ts';
import { Leadership } from './election/leadership.ts';
import { isServed, watchRegistryHealth, type RegistryHealth } from './election/registry-health.ts';
import { createConfirmation } from './failure-detector/confirmation.ts';
import { watchLiveness, type LivenessWatch } from './failure-detector/liveness.ts';
import type { GoMembers } from './go-members.ts';
import { isSingleSyncer, type ReplicaPeers } from './replica-peers.ts';
import { watchSingleSyncer, type SingleSyncerWatch } from './single-syncer-watch.ts';

interface ElectionDependencies extends Pick<
  CoordinatorContext,
  'queries' | 'membership' | 'replication' | 'engine'
> {
  readonly node: string;
  readonly etcd: EtcdClient;
  readonly peers: ReplicaPeers;
  readonly goMembers: GoMembers | undefined;
  /** Whether this replica has read the state that the replicas share. */
  readonly isCurrent: () => boolean;
  /** Resolves when etcd has what the next leader needs. */
  readonly flushed: () => Promise<unknown>;
  readonly leaderChanged: (leader: LeaderEntry | undefined) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface ReplicaElection {
  readonly leadership: Leadership;
  readonly singleSyncer: SingleSyncerWatch;
  readonly registryHealth: RegistryHealth;
  /** Resolves when this replica has ended its writes for a single syncer that the pool shows. */
  giveWay(): Promise<unknown>;
  /** Begins to campaign. */
  start(): void;
}

/** Its watchers run until `signal` aborts. */
export function createElection(deps: ElectionDependencies, signal: AbortSignal): ReplicaElection {
  const { node, etcd, peers, engine, clock, logger } = deps;
  const { probe } = peers;

  const suspects = ({ node: leader }: LeaderEntry): boolean =>
    leader !== node &&
    (peers.seemsLost(leader) || (liveness.of(leader) ?? 'answers') !== 'answers');

  const leadership: Leadership = new Leadership({
    node,
    etcd,
    suspects,
    changed: deps.leaderChanged,
    clock,
    logger,
    probe: createConfirmation({
      etcd,
      probe,
      node,
      clock,
      isSilent: (name) => liveness.of(name) === 'silent',
      leader: () => leadership.leader,
      revisionBefore: () => leadership.revisionBefore,
      // Including those that gossip reports as failed: a replica that answers is alive.
      replicas: () => peers.all.map(({ name }) => name),
    }),
    isEligible: () =>
      engine.viewed &&
      isReachable(engine.condition) &&
      singleSyncer.node === undefined &&
      deps.goMembers?.mayLead() !== false &&
      deps.isCurrent(),
    newestEpoch: () => engine.newestEpoch,
    flushed: deps.flushed,
  });
  const liveness: LivenessWatch = watchLiveness(
    {
      leader: () => (leadership.leader?.node === node ? undefined : leadership.leader?.node),
      lost: (name) => leadership.suspect(name),
      probe,
      clock,
    },
    signal,
  );
  const singleSyncer = watchSingleSyncer(
    {
      etcd,
      clock,
      logger,
      pool: () =>
        peers.all.map((member) => ({
          name: member.name,
          status: member.status,
          isSingle: isSingleSyncer(member),
        })),
      changed: () => poolChanged(),
    },
    signal,
  );
  const registryHealth = watchRegistryHealth(
    {
      queries: deps.queries,
      clock,
      logger,
      reaches: () => isServed(engine.condition),
      leads: () => leadership.leads,
      nobodyLeads: () => leadership.leader === undefined,
      others: () => peers.aliveReplicas.flatMap(({ name }) => (name === node ? [] : [name])),
      handOver: () => leadership.handOver(),
    },
    signal,
  );

  let logged = '';
  let handedOver: Promise<unknown> = Promise.resolve();
  const poolChanged = (): void => {
    const single = singleSyncer.node ?? '';
    singleSyncer.check();
    if (single !== logged) {
      logger.info(
        { single },
        single === ''
          ? `${logged} no longer runs in mode single: the replicas may lead`
          : `${single} of this cluster runs in mode single: the replicas write nothing while it does`,
      );
      logged = single;
    }
    if (single !== '' && leadership.leads) handedOver = leadership.handOver();
    peers.follow(leadership.leader?.node);
    leadership.reconsider();
  };

  return {
    leadership,
    singleSyncer,
    registryHealth,
    giveWay: () => (leadership.leads ? leadership.handOver() : handedOver),
    start() {
      deps.membership.onChange(poolChanged);
      deps.replication.onChange(() => {
        const { leader } = leadership;
        if (leader !== undefined && suspects(leader)) leadership.suspect(leader.node);
      });
      poolChanged();
      leadership.start();
    },
  };
}

export function isReachable(condition: RegistryCondition): boolean {
  return condition.state !== 'unknown' || condition.reason !== 'unreachable';
}
