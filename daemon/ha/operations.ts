// The requests of `syncer replicas …`: the state of the cluster and its etcd, a hand-over, and the
// removal of a replica, for good or to start again with an empty member.

import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { GossipPool, PoolMember } from '../mesh/gossip/pool.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import { hostPort } from '../support/address.ts';
import { readTags } from '../mesh/directory/tags.ts';
import type { MappingState } from '../store/etcd/store.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { forgetAdmission } from './etcd-member/admission.ts';
import type { LeaderEntry } from './election/election.ts';
import type { EtcdClient } from '../support/etcd/client.ts';
import type { EncryptionView } from './etcd-member/encryption.ts';
import { unpin, type PinnedKeys } from './etcd-member/pinned-keys.ts';
import { createHandOver } from './hand-over.ts';
import type { FrequentChanges, LeaderChanges } from './leader-changes.ts';
import { forgetSingleSyncer } from './single-syncer-watch.ts';
import {
  diagnoseCluster,
  assessFaultTolerance,
  type ClusterProblem,
  type EtcdProblem,
  type FaultTolerance,
  type MembersDown,
} from './diagnosis.ts';
import type { EtcdView } from './etcd-member/maintenance.ts';

export interface ReplicaRow {
  readonly node: string;
  /** RPC address. Empty if it is not in the pool. */
  readonly address: string;
  /** Its state in the pool: `alive`, `leaving`, `left` or `failed`. `absent` if only etcd knows it. */
  readonly status: string;
  readonly self: boolean;
  readonly leads: boolean;
  /** Its etcd member. `added`: it never ran. `silent`: it does not answer, although the replica runs. `foreign`: the etcd is not ours. */
  readonly etcd: 'started' | 'added' | 'silent' | 'damaged' | 'none' | 'unknown' | 'foreign';
  /** The version of its syncer. Empty if it is not in the pool, or too old to publish it. */
  readonly version: string;
}

export interface ClusterView {
  readonly leader: LeaderEntry | undefined;
  readonly replicas: readonly ReplicaRow[];
  readonly etcd: {
    /** `forming`: it does not run yet. `away`: it does not answer. */
    readonly state: 'forming' | 'answering' | 'away';
    /** The reason for the state. Empty while it answers. */
    readonly detail: string;
    readonly version: string;
    readonly members: number;
    readonly bytes: number;
  };
  readonly encryption: EncryptionView;
  readonly mapping: MappingState;
  /** Why nobody leads, or why the leader may not write. */
  readonly problem: ClusterProblem | undefined;
  readonly membersDown?: MembersDown | undefined;
  /** Whether one more machine may fail now. */
  readonly spare: FaultTolerance;
  /** How long nobody has led. `undefined` if somebody leads, or etcd was not asked yet. */
  readonly leaderlessMs: number | undefined;
  readonly frequentChanges?: FrequentChanges | undefined;
}

/** What the control API can ask of a cluster. Rejects with `cluster.*` errors. */
export interface ClusterOperations {
  view(): ClusterView;
  /** Resolves when `to`, or else any other replica, leads. */
  transferLeader(to?: string): Promise<{ readonly from: string; readonly to: string }>;
  /**
   * Removes a replica's etcd member. With `rejoin`, the replica starts again with an empty member,
   * at once if it runs. Otherwise it is also removed from the pool, and its key is no longer pinned. It must
   * have stopped then, or a replica with another key must run under its name.
   */
  remove(node: string, rejoin: boolean): Promise<void>;
}

export interface OperationsOptions {
  readonly node: string;
  readonly pool: GossipPool;
  readonly queries: ReplicaQueries;
  /** All replicas that the pool knows, including dead ones. */
  readonly replicas: () => readonly PoolMember[];
  readonly leadership: () =>
    | {
        readonly leader: LeaderEntry | undefined;
        readonly leaderlessMs: number | undefined;
        readonly foreign: string | undefined;
        handOver(): Promise<boolean>;
        prefer(node: string): boolean;
      }
    | undefined;
  readonly leaderChanges: LeaderChanges;
  readonly etcd: () => EtcdClient | undefined;
  readonly etcdView: () => EtcdView | undefined;
  /** Whether each replica runs an etcd member of its own. */
  readonly ownsEtcd: boolean;
  /** `undefined` unless the keys of the members are pinned. */
  readonly pins?: () => Pick<PinnedKeys, 'nodes' | 'isAnother'> | undefined;
  /** Whether our own etcd has been started. */
  readonly etcdRuns: () => boolean;
  /** What the bootstrap of the cluster waits for. */
  readonly startupDetail: () => string;
  /** Why our own etcd does not run. `undefined` if it runs, as far as is known. */
  readonly memberError: () => string | undefined;
  /** See `ManagedEtcd.damage`. */
  readonly memberDamage: () => string | undefined;
  readonly encryption: () => EncryptionView;
  readonly mapping: () => MappingState;
  /** The syncer in single mode that runs beside the replicas. */
  readonly single: () => string | undefined;
  /** Go syncers of this site that still run. */
  readonly goSyncers?: () => readonly string[];
  /** Whether the registry answers this replica, and the others according to their last answers. */
  readonly reach: () => { readonly own: boolean; readonly others: ReadonlyMap<string, boolean> };
  readonly clock: Clock;
  readonly logger: Logger;
}

/** etcd refuses to remove a member until it has heard all members for 5 s (its strict reconfiguration check). */
const removeAttempts = 10;
const forgetAttempts = 5;

/** Returns the operations. From now on this replica also answers hand-over queries. */
export function createOperations(options: OperationsOptions): ClusterOperations {
  const { node, pool, clock, logger } = options;
  const alive = (): readonly PoolMember[] =>
    options.replicas().filter(({ status }) => status === 'alive');

  const { leaderChanges } = options;
  leaderChanges.connect(options.queries, () =>
    alive().flatMap(({ name }) => (name === node ? [] : name)),
  );
  const transferLeader = createHandOver({ ...options, alive });

  const view = (): ClusterView => {
    const etcd = options.etcdView();
    const trouble = etcdProblem(etcd);
    const isDamaged = trouble?.type === 'damaged';
    // The others go on without this replica, and may have another leader by now.
    const leader = isDamaged ? undefined : options.leadership()?.leader;
    const down = trouble === undefined ? (etcd?.down ?? []) : [];
    const members = etcd?.members ?? [];
    const known = options.replicas();
    const names = new Set([
      ...known.map(({ name }) => name),
      ...(options.ownsEtcd ? members.map(({ name }) => name).filter((name) => name !== '') : []),
    ]);
    const problem = diagnoseCluster({
      leader: leader?.node,
      single: options.single(),
      goSyncers: options.goSyncers?.(),
      etcd: trouble,
      foreign: options.leadership()?.foreign,
      isRegistryReachable: options.reach().own,
      reachableFromOthers: options.reach().others,
      others: alive()
        .map(({ name }) => name)
        .filter((name) => name !== node && name !== options.single()),
    });
    return {
      leader,
      replicas: [...names].sort().map((name): ReplicaRow => {
        const at = known.find((one) => one.name === name);
        const tags = at === undefined ? undefined : readTags(at);
        return {
          node: name,
          address: at === undefined || tags === undefined ? '' : hostPort(at.address, tags.rpcPort),
          status: at?.status ?? 'absent',
          self: name === node,
          leads: leader?.node === name,
          etcd: memberState(name, tags?.clusterPort),
          version: tags?.version ?? '',
        };
      }),
      etcd: {
        ...(isDamaged
          ? { state: 'away', detail: trouble.detail || 'its member has no data' }
          : etcdState(etcd)),
        version: etcd?.version ?? '',
        members: members.length,
        bytes: etcd?.dbBytes ?? 0,
      },
      encryption: options.encryption(),
      mapping: options.mapping(),
      problem,
      membersDown: down.length === 0 ? undefined : { names: down, areOwn: options.ownsEtcd },
      spare: assessFaultTolerance({
        down,
        problem,
        hasTimedOut: etcd?.hasTimedOut,
        replicas: alive().length,
        etcd: options.ownsEtcd
          ? { answering: etcd?.answering ?? 0, members: members.length }
          : undefined,
      }),
      leaderlessMs: options.leadership()?.leaderlessMs,
      frequentChanges: leaderChanges.frequent,
    };
  };

  const etcdState = (etcd: EtcdView | undefined): Pick<ClusterView['etcd'], 'state' | 'detail'> => {
    if (etcd === undefined) return { state: 'forming', detail: options.startupDetail() };
    if (etcd.error === undefined) return { state: 'answering', detail: '' };
    return { state: 'away', detail: options.memberError() ?? etcd.error };
  };

  const memberState = (name: string, port = 0): ReplicaRow['etcd'] => {
    if (!options.ownsEtcd) return 'foreign';
    const etcd = options.etcdView();
    const problem = etcdProblem(etcd)?.type;
    const members = etcd?.members ?? [];
    if (name === node && problem === 'damaged') return 'damaged';
    if (members.length === 0 && problem !== 'forming') return name === node ? 'silent' : 'unknown';
    if (members.some((one) => one.name === name)) {
      return etcd?.silent?.includes(name) === true ? 'silent' : 'started';
    }
    const unstarted = members.filter((one) => one.name === '').flatMap(({ peerUrls }) => peerUrls);
    return unstarted.some((url) => url.endsWith(`:${port}`)) ? 'added' : 'none';
  };

  const etcdProblem = (etcd: EtcdView | undefined): EtcdProblem | undefined => {
    if (etcd !== undefined && etcd.error === undefined) return undefined;
    const damage = options.memberDamage();
    if (damage !== undefined) return { type: 'damaged', detail: damage };
    if (etcd === undefined) {
      return options.ownsEtcd && !options.etcdRuns() && options.memberError() === undefined
        ? { type: 'forming', replicas: alive().length }
        : { type: 'away', detail: options.startupDetail() };
    }
    const members = etcd.members.length;
    const { answering = members } = etcd;
    return answering <= members / 2 && members > 0
      ? { type: 'quorum', answering, members }
      : { type: 'away', detail: etcdState(etcd).detail };
  };

  const remove: ClusterOperations['remove'] = async (name, rejoin) => {
    const etcd = options.etcd();
    if (!rejoin && etcd !== undefined && (await tryForgetSingleSyncer(etcd, name))) return;
    if (!options.ownsEtcd) throw new SyncerError('cluster.foreign-etcd');
    if (etcd === undefined)
      throw new SyncerError('cluster.etcd-away', { reason: options.startupDetail() });
    const members = await etcd.members().catch((cause: unknown) => {
      throw new SyncerError('cluster.etcd-away', { reason: errorMessage(cause) }, cause);
    });
    const member = members.find((one) => one.name === name);
    const at = options.replicas().find((one) => one.name === name);
    const pins = options.pins?.();
    const isKnown = at !== undefined || pins?.nodes.includes(name) === true;
    if (member === undefined && (rejoin || !isKnown)) {
      throw new SyncerError('request.not-found', { kind: 'replica', name });
    }
    const hasSuccessor = pins?.isAnother(name) === true;
    const runs = at?.status === 'alive' && !hasSuccessor;
    if (!rejoin && runs) throw new SyncerError('cluster.still-alive', { node: name });
    if (options.leadership()?.leader?.node === name && runs) await transferLeader();
    if (member !== undefined) {
      await removeMember(etcd, name, member.id);
      await deleteAdmission(etcd, name);
      logger.warn({ replica: name, rejoin }, `the etcd member of ${name} was taken out`);
    }
    if (rejoin) return;
    if (pins !== undefined) await deletePin(etcd, name);
    // Even if it failed before our start, and only the other replicas list it.
    if (!hasSuccessor) await pool.forceLeave(name, true);
  };

  /** Retries, because etcd may be electing a leader. */
  const deletePin = async (etcd: EtcdClient, name: string): Promise<void> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await unpin(etcd, name);
        return;
      } catch (cause) {
        if (attempt >= forgetAttempts) {
          throw new SyncerError('cluster.etcd-away', { reason: errorMessage(cause) }, cause);
        }
        await sleep(clock, 500);
      }
    }
  };

  /** Handles a syncer in single mode that stopped without leaving: a person confirms that it is gone. */
  const tryForgetSingleSyncer = async (etcd: EtcdClient, name: string): Promise<boolean> => {
    if (options.single() !== name) return false;
    if (options.replicas().some((one) => one.name === name && one.status === 'alive')) {
      throw new SyncerError('cluster.still-alive', { node: name });
    }
    const isGone = await forgetSingleSyncer(etcd, name).catch((cause: unknown) => {
      throw new SyncerError('cluster.etcd-away', { reason: errorMessage(cause) }, cause);
    });
    if (!isGone) return false;
    logger.warn({ single: name }, `${name}, which ran alone, was confirmed to have stopped`);
    if (options.replicas().some((one) => one.name === name)) await pool.forceLeave(name, true);
    return true;
  };

  /** Retries, because etcd may be electing a leader. A record that remains does no harm. */
  const deleteAdmission = async (etcd: EtcdClient, name: string): Promise<void> => {
    for (let attempt = 1; attempt <= forgetAttempts; attempt += 1) {
      try {
        await forgetAdmission(etcd, name);
        return;
      } catch (error) {
        logger.debug(
          { replica: name, error: errorMessage(error) },
          'could not delete its record yet',
        );
        await sleep(clock, 500);
      }
    }
  };

  const removeMember = async (etcd: EtcdClient, name: string, id: string): Promise<void> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        await etcd.removeMember(id);
        return;
      } catch (cause) {
        const reason = errorMessage(cause);
        if (reason.includes('member not found')) return;
        if (attempt >= removeAttempts || !reason.includes('unhealthy cluster')) {
          throw new SyncerError('cluster.etcd-refused', { node: name, reason }, cause);
        }
        await sleep(clock, 1_000);
      }
    }
  };

  return { view, transferLeader, remove };
}
