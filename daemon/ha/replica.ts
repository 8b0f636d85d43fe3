// Connects the parts of one replica: its etcd, its store, the election, and the export that it follows.
// `syncer.ts` starts it last and stops it first.

import { describeError, SyncerError } from '../../proto/errors.ts';
import { createTranslator } from '../../proto/translate.ts';
import type { GossipPool, PoolMember } from '../mesh/gossip/pool.ts';
import type { Membership } from '../mesh/membership/membership.ts';
import { hostPort } from '../support/address.ts';
import { readTags } from '../mesh/membership/tags.ts';
import type { RegistryDriver } from '../registry/driver.ts';
import type { Replication } from '../mesh/replication/replication.ts';
import { createEtcdStore, type EtcdStore } from '../store/etcd/store.ts';
import { EtcdHeldList } from '../store/etcd/held.ts';
import { EtcdOverrides } from '../store/etcd/overrides.ts';
import type { HeldList, Store } from '../store/ports.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import type { ReplicaEngine } from '../sync/engine.ts';
import type { SyncRole } from '../sync/local/writer-epoch.ts';
import type { EtcdAccess, EtcdClient } from '../support/etcd/client.ts';
import type { SitePool } from './etcd-member/certificates.ts';
import { existingEncryption } from './etcd-member/encryption.ts';
import { createEtcdEndpoints } from './etcd-member/endpoints.ts';
import { fenceDriver } from './election/fence.ts';
import { probeTcp, type Liveness } from './failure-detector/tcp-probe.ts';
import { watchLiveness, type LivenessWatch } from './failure-detector/liveness.ts';
import { Leadership } from './election/leadership.ts';
import type { LeaderEntry } from './election/election.ts';
import { createOperations, type ClusterOperations } from './operations.ts';
import { prepareManagedEtcd } from './etcd-member/managed-etcd.ts';
import { register, type Registration } from './election/registration.ts';
import { isServed, watchRegistryHealth, type RegistryHealth } from './election/registry-health.ts';
import { createConfirmation } from './failure-detector/confirmation.ts';
import { followStandaloneOverrides } from './standalone-overrides.ts';
import { watchStandalone, type StandaloneWatch } from './standalone.ts';
import { startMaintenance, type Maintenance } from './etcd-member/maintenance.ts';

export interface ReplicaOptions {
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  readonly dataDir: string;
  /** An existing etcd. `undefined` if each replica runs a member of its own. */
  readonly etcd: EtcdAccess | undefined;
  /** The program of that member. */
  readonly etcdBinary: string;
  readonly listenHost: string;
  /** Its keys encrypt that member. Missing if the pool is open. */
  readonly closedPool?: SitePool | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Called if the replica cannot continue. The reason is logged, and the daemon must end. */
  readonly refused: () => void;
}

/** The parts of the daemon that must run before the replica begins. */
export interface ReplicaSurroundings {
  readonly pool: GossipPool;
  readonly membership: Membership;
  readonly replication: Replication;
  readonly engine: ReplicaEngine;
}

export interface Replica {
  readonly store: EtcdStore;
  /** The held removals, shared by all replicas. */
  readonly held: HeldList;
  /** The orders of people, shared by all replicas. */
  readonly orders: EtcdOverrides;
  readonly role: SyncRole;
  /** The version of the etcd that it will run. `undefined` if it uses an existing one. */
  readonly etcdVersion: string | undefined;
  /** Whether that etcd can use TLS. */
  readonly etcdTls: boolean;
  /** The address at which the other replicas expect that etcd, if it has run before. */
  readonly etcdHost: string | undefined;
  /** The syncer in single mode that runs beside the replicas, if any. */
  single(): string | undefined;
  fence(driver: RegistryDriver): RegistryDriver;
  /** Joins the cluster. Returns the operations of `syncer cluster …`. */
  begin(surroundings: ReplicaSurroundings): ClusterOperations;
  /** Hands the lead over and stops etcd. */
  stop(): Promise<void>;
}

/** How long a leader that hands over waits until its mapping and held removals are in etcd. */
const settleMs = 1_000;
const english = createTranslator('en');

/** The parts that exist once this replica is registered in etcd. */
interface Running {
  readonly registration: Registration;
  readonly election: Leadership;
  readonly single: StandaloneWatch;
  readonly reach: RegistryHealth;
}

/** Returns the replica. Rejects with `etcd.missing` or `etcd.unsupported`. */
export async function createReplica(sqlite: Store, options: ReplicaOptions): Promise<Replica> {
  const { cluster, node, clock, logger } = options;
  const listeners = new Set<() => void>();
  const stopping = new AbortController();
  let around: ReplicaSurroundings | undefined;
  let connection: { readonly etcd: EtcdClient; readonly upkeep: Maintenance } | undefined;
  let running: Running | undefined;
  /** RPC address of the syncer whose export is followed. */
  let followed = '';
  let loggedSingle = '';

  const alive = (): readonly PoolMember[] =>
    (around?.membership.view.replicas ?? []).filter(({ status }) => status === 'alive');
  const replicas = (): readonly PoolMember[] => alive().filter((one) => !isSingle(one));
  /** The syncer in single mode while a cluster is formed or dissolved. Only it may write. */
  const singleNode = (): string | undefined => running?.single.node ?? alive().find(isSingle)?.name;

  const rpcAddressOf = (
    name: string,
  ): { readonly host: string; readonly port: number; readonly tls: boolean } | undefined => {
    const at = around?.membership.view.replicas.find((one) => one.name === name);
    const tags = at === undefined ? undefined : readTags(at);
    if (at === undefined || tags === undefined) return undefined;
    return { host: at.address, port: tags.rpcPort, tls: tags.tls };
  };

  const follow = (leader: LeaderEntry | undefined): void => {
    const name = alive().find(isSingle)?.name ?? leader?.node;
    const at = name === undefined || name === node ? undefined : rpcAddressOf(name);
    const wanted = at === undefined ? '' : hostPort(at.host, at.port);
    if (wanted === followed) return;
    if (followed !== '') around?.replication.disconnect(cluster, false);
    followed = wanted;
    if (at === undefined) return;
    around?.replication.connect({
      cluster,
      addresses: [wanted],
      tls: at.tls,
      registry: options.registry,
      push: 'never',
    });
  };

  const announce = (): void => {
    for (const listener of [...listeners]) listener();
  };

  const changed = (leader: LeaderEntry | undefined): void => {
    const guard = running?.election.guard;
    store.lead(guard);
    held.lead(guard);
    orders.lead(guard, announce);
    follow(leader);
    announce();
  };

  const ask = async (name: string): Promise<Liveness> => {
    const at = rpcAddressOf(name);
    return at === undefined ? 'silent' : probeTcp(at.host, at.port, at.tls);
  };

  const reaches = (): boolean => {
    const condition = around?.engine.condition;
    const isUnreachable = condition?.state === 'unknown' && condition.reason === 'unreachable';
    return !isUnreachable;
  };

  const poolChanged = ({ election, single }: Running): void => {
    const name = singleNode() ?? '';
    single.check();
    if (name !== loggedSingle) {
      logger.info(
        { single: name },
        name === ''
          ? `${loggedSingle} no longer runs in mode single: the replicas may lead`
          : `${name} of this cluster runs in mode single: the replicas write nothing while it does`,
      );
      loggedSingle = name;
    }
    if (name !== '' && election.leads) void election.handOver();
    follow(election.leader);
    election.reconsider();
  };

  const failed = (error: unknown): void => {
    if (stopping.signal.aborted) return;
    const text =
      error instanceof SyncerError
        ? `${error.message} ${describeError(error, english).remedy}`
        : String(error);
    logger.error({ error: text }, text);
    options.refused();
  };

  const own =
    options.etcd === undefined
      ? await prepareManagedEtcd({
          ...options,
          replicas,
          failed,
          signal: stopping.signal,
          client: () => connection?.etcd,
        })
      : undefined;
  const store = await createEtcdStore(sqlite, options);
  const held = await EtcdHeldList.open(sqlite, options);
  const orders = await EtcdOverrides.open(sqlite, options);

  const start = async (surroundings: ReplicaSurroundings): Promise<void> => {
    const { pool, membership, replication, engine } = surroundings;
    const { signal } = stopping;
    const access = options.etcd ?? (await own?.start(pool)) ?? { endpoints: [] };
    const etcd = createEtcdEndpoints(access);
    const upkeep = startMaintenance({
      etcd,
      own: own !== undefined,
      leads: () => running?.election.leads === true,
      certificates: own?.certificates,
      clock,
      logger,
      random: options.random,
    });
    connection = { etcd, upkeep };
    own?.keepEncrypted({
      etcd,
      etcdView: () => upkeep.view,
      leader: () => running?.election.leader?.node,
      handOver: async () => running?.election.handOver(),
    });
    const who = { cluster, node, registry: options.registry, isMember: own !== undefined };
    const registration = await register(etcd, who, { clock, logger, signal });
    store.attach(etcd);
    held.attach(etcd);
    orders.attach(etcd);
    followStandaloneOverrides(
      { pool, single: singleNode, adopt: (...order) => orders.adopt(...order), clock, logger },
      signal,
    );

    const isFailed = (name: string): boolean =>
      membership.view.replicas.some((one) => one.name === name && one.status === 'failed');
    /** Whether the replication stream from the leader has ended. */
    const isCut = (): boolean =>
      replication
        .links()
        .some(
          (link) =>
            link.direction === 'import' &&
            link.cluster === cluster &&
            link.state !== 'connected' &&
            link.node !== '',
        );
    /** Whether there is a first sign that the leader is lost. */
    const suspects = ({ node: name }: LeaderEntry): boolean =>
      name !== node && (isFailed(name) || isCut() || (pulse.of(name) ?? 'answers') !== 'answers');

    const election: Leadership = new Leadership({
      node,
      etcd,
      suspects,
      changed,
      clock,
      logger,
      probe: createConfirmation({
        etcd,
        probe: ask,
        node,
        clock,
        isSilent: (name) => pulse.of(name) === 'silent',
        leader: () => election.leader,
        revisionBefore: () => election.revisionBefore,
        // Including those that gossip reports as failed: one that answers is alive.
        replicas: () => membership.view.replicas.map(({ name }) => name),
      }),
      isEligible: () => engine.viewed && reaches() && single.node === undefined && orders.isCurrent,
      newestEpoch: () => engine.newestEpoch,
      flushed: () => Promise.all([store.flushed(settleMs), held.flushed(settleMs)]),
    });
    const pulse: LivenessWatch = watchLiveness(
      {
        leader: () => (election.leader?.node === node ? undefined : election.leader?.node),
        lost: (name) => election.suspect(name),
        probe: ask,
        clock,
      },
      signal,
    );
    const single = watchStandalone(
      {
        etcd,
        clock,
        logger,
        pool: () =>
          membership.view.replicas.map((one) => ({
            name: one.name,
            status: one.status,
            isSingle: isSingle(one),
          })),
        changed: () => poolChanged(parts),
      },
      signal,
    );
    const reach = watchRegistryHealth(
      {
        pool,
        clock,
        logger,
        reaches: () => isServed(engine.condition),
        leads: () => election.leads,
        nobodyLeads: () => election.leader === undefined,
        others: () => replicas().flatMap(({ name }) => (name === node ? [] : [name])),
        handOver: () => election.handOver(),
      },
      signal,
    );
    const parts: Running = { registration, election, single, reach };
    running = parts;
    membership.onChange(() => poolChanged(parts));
    replication.onChange(() => {
      const { leader } = election;
      if (leader !== undefined && suspects(leader)) election.suspect(leader.node);
    });
    poolChanged(parts);
    election.start();
  };

  return {
    store,
    held,
    orders,
    etcdVersion: own?.version,
    etcdTls: own?.certificates !== undefined,
    etcdHost: own?.host,
    role: {
      get role() {
        // A new leader exports nothing before it has read the site's rules and pauses.
        return running?.election.leads === true && orders.isReadInTerm ? 'leader' : 'follower';
      },
      get epoch() {
        return running?.election.leader?.epoch ?? 0;
      },
      onChange(listener) {
        listeners.add(listener);
        return () => {
          listeners.delete(listener);
        };
      },
    },
    single: singleNode,
    fence: (driver) =>
      fenceDriver(driver, {
        begin: async (signal) => running?.election.begin(signal),
        mayRenew: () => running?.election.mayRenew() === true,
      }),
    begin(surroundings) {
      around = surroundings;
      start(surroundings).catch(failed);
      return createOperations({
        node,
        pool: surroundings.pool,
        clock,
        logger,
        replicas: () => surroundings.membership.view.replicas,
        leadership: () => running?.election,
        etcd: () => connection?.etcd,
        etcdView: () => connection?.upkeep.view,
        ownsEtcd: options.etcd === undefined,
        memberError: () => own?.error,
        startupDetail: () => own?.error ?? own?.waitsFor ?? 'starting',
        etcdRuns: () => own?.hasStarted === true,
        encryption: () => own?.encryption ?? existingEncryption(options.etcd),
        mapping: () => store.mapping,
        single: singleNode,
        reach: () => ({ own: reaches(), others: running?.reach.others ?? new Map() }),
      });
    },
    async stop() {
      stopping.abort();
      connection?.upkeep.stop();
      await running?.election.resign();
      await running?.registration.leave();
      held.close();
      orders.close();
      connection?.etcd.close();
      await own?.stop();
    },
  };
}

/** Unlike a replica, a syncer in single mode has no cluster port in its tags (membership/tags.ts). */
function isSingle(member: PoolMember): boolean {
  const tags = readTags(member);
  return tags !== undefined && tags.api > 0 && tags.clusterPort === 0;
}
