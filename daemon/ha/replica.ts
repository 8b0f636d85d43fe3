// The coordinator of one of several replicas: its etcd, the state that it shares there, and its part in the election.

import { Emitter } from '../../proto/system/emitter.ts';
import { describeError, SyncerError } from '../../proto/errors.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { EtcdHeldList } from '../store/etcd/held.ts';
import { EtcdOverrides } from '../store/etcd/overrides.ts';
import { EtcdValues } from '../store/etcd/leader-values.ts';
import { createEtcdStore } from '../store/etcd/store.ts';
import type { HeldRemoval, Store } from '../store/ports.ts';
import type { Clock } from '../support/clock.ts';
import type { EtcdAccess, EtcdClient } from '../support/etcd/client.ts';
import type { Logger } from '../support/logger.ts';
import type { Random } from '../support/random.ts';
import { ElectedRole, type Election } from '../sync/role-elected.ts';
import type { Coordinator, CoordinatorContext } from './coordinator.ts';
import { fenceDriver } from './election/fence.ts';
import { register, type Registration } from './election/registration.ts';
import type { SitePool } from './etcd-member/site-keys.ts';
import { existingEncryption } from './etcd-member/encryption.ts';
import { createEtcdEndpoints } from './etcd-member/endpoints.ts';
import { startMaintenance, type Maintenance } from './etcd-member/maintenance.ts';
import { prepareManagedEtcd } from './etcd-member/managed-etcd.ts';
import { GoMembers } from './go-members.ts';
import { LeaderChanges } from './leader-changes.ts';
import { leaderRecorder } from './leader-history.ts';
import { createOperations, type ClusterOperations } from './operations.ts';
import { createReplicaCalls, type ReplicaCalls } from './replica-calls.ts';
import { createElection, isReachable, type ReplicaElection } from './replica-election.ts';
import { ReplicaPeers, type ReplicaIdentity } from './replica-peers.ts';
import { shareRules } from './site-rules.ts';
import { followSingleSyncerOverrides } from './single-syncer-overrides.ts';
import { answerStartingSingle } from './single-syncer-start.ts';

export interface ReplicaOptions extends ReplicaIdentity {
  readonly dataDir: string;
  readonly clusterPort: number;
  /** An existing etcd. `undefined` if each replica runs a managed member. */
  readonly etcd: EtcdAccess | undefined;
  /** The program of the managed member. */
  readonly etcdBinary: string;
  readonly listenHost: string;
  /** Of the mapping of the Go syncer that this replica replaces, if any. */
  readonly goRevision?: number | undefined;
  /** Its keys encrypt the managed member. Missing if the pool is open, where the replicas pin each other's keys. */
  readonly closedPool?: SitePool | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Runs if the replica cannot continue. The reason is logged, and the daemon must end. */
  readonly refused: (reason: string) => void;
}

/** How long a leader that hands over waits until its mapping and held removals are in etcd. */
const flushTimeoutMs = 1_000;
const english = createTranslator('en');

/** Rejects with `etcd.missing` or `etcd.unsupported`. */
export async function createReplica(sqlite: Store, options: ReplicaOptions): Promise<Coordinator> {
  const { cluster, node, registry, clock, random, logger } = options;
  const stopping = new AbortController();
  const { signal } = stopping;
  const leaderChanges = new LeaderChanges(clock);
  const roleChanges = new Emitter();
  // These come to exist in this order, as the replica joins its cluster.
  let peers: ReplicaPeers | undefined;
  let replicaCalls: ReplicaCalls | undefined;
  let goMembers: GoMembers | undefined;
  let connection: { readonly etcd: EtcdClient; readonly maintenance: Maintenance } | undefined;
  let registration: Registration | undefined;
  let election: ReplicaElection | undefined;
  let readSingleOverrides: (() => Promise<boolean>) | undefined;
  /** The held removals of the single syncer, until the first leader has stored them. */
  let inherited: readonly HeldRemoval[] | undefined;

  const failed = (error: unknown): void => {
    if (signal.aborted) return;
    const message =
      error instanceof SyncerError
        ? `${error.message} ${describeError(error, english).remedy}`
        : String(error);
    logger.error({ error: message }, message);
    options.refused(message);
  };
  const managed =
    options.etcd === undefined
      ? await prepareManagedEtcd({
          ...options,
          replicas: () => peers?.aliveReplicas ?? [],
          client: () => connection?.etcd,
          failed,
          signal,
        })
      : undefined;
  const store = await createEtcdStore(sqlite, options);
  const held = await EtcdHeldList.open(sqlite, options);
  const history = await EtcdValues.open('site-history', sqlite, options);
  /** The ports for calls are only added at a site that uses them. */
  const leaderValues = [history];
  const overrides = await EtcdOverrides.open(sqlite, options);

  held.onChange(() => {
    if (inherited === undefined || !held.isOpen) return;
    for (const one of inherited) held.put(one);
    inherited = undefined;
    roleChanges.emit();
  });

  const single = (): string | undefined => election?.singleSyncer.node ?? peers?.singleSyncer;
  const outcome: Election = {
    get isLeader() {
      // A new leader exports nothing before it has read the site's rules, pauses and decisions.
      const hasRead = overrides.isReadInTerm && inherited === undefined;
      return election?.leadership.leads === true && hasRead;
    },
    get epoch() {
      return election?.leadership.leader?.epoch ?? 0;
    },
    onChange: roleChanges.on,
  };

  /** Starts the managed member, if there is one, and registers this replica in etcd. */
  const connect = async ({ pool }: CoordinatorContext): Promise<EtcdClient> => {
    const etcd = createEtcdEndpoints(
      options.etcd ?? (await managed?.start(pool)) ?? { endpoints: [] },
    );
    const isMember = managed !== undefined;
    const maintenance = startMaintenance({
      etcd,
      own: isMember,
      replicas: () => peers?.aliveReplicas.map(({ name }) => name) ?? [],
      leads: () => election?.leadership.leads === true,
      certificates: managed?.certificates,
      clock,
      logger,
      random,
    });
    connection = { etcd, maintenance };
    managed?.keepEncrypted({
      etcd,
      etcdView: () => maintenance.view,
      leader: () => election?.leadership.leader?.node,
      handOver: async () => election?.leadership.handOver(),
    });
    registration = await register(
      etcd,
      { cluster, node, registry, isMember },
      { clock, logger, signal },
    );
    return etcd;
  };

  const join = async (context: CoordinatorContext, others: ReplicaPeers): Promise<void> => {
    const etcd = await connect(context);
    for (const shared of [store, held, overrides, ...leaderValues]) shared.attach(etcd);
    readSingleOverrides = followSingleSyncerOverrides(
      {
        queries: context.queries,
        single,
        adopt: (key, value) => overrides.adopt(key, value),
        clock,
        logger,
      },
      signal,
    );
    const recordLeader = leaderRecorder(node, context.engine.record);
    election = createElection(
      {
        ...context,
        node,
        etcd,
        peers: others,
        goMembers,
        clock,
        logger,
        isCurrent: () => overrides.isCurrent,
        flushed: () =>
          Promise.all(
            [store, held, ...leaderValues].map((shared) => shared.flushed(flushTimeoutMs)),
          ),
        leaderChanged(leader) {
          const guard = election?.leadership.guard;
          if (leader !== undefined && leader.node !== node) inherited = undefined;
          store.lead(guard);
          held.lead(guard);
          for (const values of leaderValues) values.lead(guard);
          overrides.lead(guard, roleChanges.emit);
          others.follow(leader?.node);
          recordLeader(leader);
          if (leader !== undefined) leaderChanges.noteTerm(leader.epoch);
          roleChanges.emit();
        },
      },
      signal,
    );
    election.start();
  };

  const resign = async (): Promise<void> => {
    if (election?.leadership.leads === true) leaderChanges.announce();
    await election?.leadership.resign();
  };

  const operations = ({
    pool,
    queries,
    membership,
    engine,
  }: CoordinatorContext): ClusterOperations =>
    createOperations({
      node,
      pool,
      queries,
      clock,
      logger,
      replicas: () => membership.view.replicas,
      leadership: () => election?.leadership,
      leaderChanges,
      etcd: () => connection?.etcd,
      etcdView: () => connection?.maintenance.view,
      ownsEtcd: managed !== undefined,
      pins: () => managed?.pins,
      memberDamage: () => managed?.damage,
      memberError: () => managed?.error,
      startupDetail: () => managed?.error ?? managed?.waitsFor ?? 'starting',
      etcdRuns: () => managed?.hasStarted === true,
      encryption: () => managed?.encryption ?? existingEncryption(options.etcd),
      mapping: () => store.mapping,
      single,
      goSyncers: () => goMembers?.running ?? [],
      reach: () => ({
        own: isReachable(engine.condition),
        others: election?.registryHealth.others ?? new Map(),
      }),
    });

  return {
    store,
    overrides,
    openHeldList: () => Promise.resolve(held),
    openHistory: () => Promise.resolve(history),
    async openCallPorts() {
      const ports = await EtcdValues.open('call-ports', sqlite, options);
      leaderValues.push(ports);
      if (election !== undefined && connection !== undefined && !signal.aborted) {
        ports.attach(connection.etcd);
        ports.lead(election.leadership.guard);
      }
      return ports;
    },
    createRole: (deps) => new ElectedRole(outcome, deps),
    tags: { clusterPort: options.clusterPort, ...managed?.tags },
    preferredHost: managed?.host,
    // Otherwise the first replica, whose only join address is its own, would find nobody after a restart.
    alwaysRejoins: true,
    get replicaCalls() {
      return replicaCalls;
    },
    mappingLocation: () => ({ isInEtcd: store.mapping.state === 'following' }),
    flushOverrides: () => overrides.flush(),
    async inherit(removals) {
      if ((await readSingleOverrides?.()) !== true) throw new Error('the pauses could not be read');
      await overrides.flush();
      inherited = removals.length === 0 ? undefined : removals;
    },
    fence: (driver) =>
      fenceDriver(driver, {
        begin: async (waiting) => election?.leadership.begin(waiting),
        mayRenew: () => election?.leadership.mayRenew() === true,
      }),

    start(context) {
      const { pool, queries, membership, transport, engine, rules } = context;
      if (rules !== undefined) {
        shareRules({
          node,
          overrides,
          rules,
          clock,
          logger,
          replicas: () =>
            membership.view.replicas.flatMap(({ name, status }) =>
              status === 'alive' ? name : [],
            ),
          single,
          withheld: () => engine.withheldRules(),
        });
      }
      // A leader that no other site talks to would stop the whole site.
      if (context.isIsolated) return undefined;
      const hasBeenLed = (): boolean => engine.newestEpoch > 0 || outcome.epoch > 0;
      const changed = (): void => {
        const leadership = election?.leadership;
        leadership?.reconsider();
        if (leadership?.leads === true && goMembers?.mayLead() === false)
          void leadership.handOver();
      };
      goMembers = new GoMembers({ ...options, pool, queries, hasBeenLed, changed }, signal);
      peers = new ReplicaPeers(options, context);
      answerStartingSingle(queries, store, async (name) => {
        if (peers?.singleSyncer !== name) return false;
        await election?.giveWay();
        return true;
      });
      join(context, peers).catch(failed);
      const started = operations(context);
      const otherLeader = (): string | undefined => {
        const { leader, problem } = started.view();
        return problem === undefined && leader?.node !== node ? leader?.node : undefined;
      };
      replicaCalls = createReplicaCalls(
        { site: cluster, transport, peers, otherLeader, secret: () => registration?.secret },
        signal,
      );
      return started;
    },

    resign,

    async stop() {
      stopping.abort();
      connection?.maintenance.stop();
      await resign();
      await registration?.leave();
      held.close();
      for (const values of leaderValues) values.close();
      overrides.close();
      connection?.etcd.close();
      await managed?.stop();
    },
  };
}
