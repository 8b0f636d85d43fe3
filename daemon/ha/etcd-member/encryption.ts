// Keeps the etcd member of a replica encrypted: renews its certificate, performs the steps of
// `tls-migration.ts`, and restarts it when the roots of the site have changed.

import type { PoolMember } from '../../mesh/gossip/pool.ts';
import { ownPrefix } from '../../store/etcd/mapping.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { EtcdAccess, EtcdClient, EtcdMemberEntry } from '../../support/etcd/client.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import type { Logger } from '../../support/logger.ts';
import {
  nextStep,
  waitForUnready,
  type ReplicaFacts,
  type Step,
  type Wait,
} from './tls-migration.ts';
import type { EtcdCertificates } from './certificates.ts';
import type { EtcdMember } from './member.ts';
import { reachableMembers, isTlsMember, isTlsUrl, peerUrlOf } from './peers.ts';
import { fetchVersion } from './version.ts';
import type { EtcdView } from './maintenance.ts';

export interface EncryptionView {
  /** Whether all members use TLS; of an existing etcd, whether our connections do. `undefined` if it is not known. */
  readonly encrypted: boolean | undefined;
  /** What the TLS migration waits for. Once encrypted: what keeps replicas out. */
  readonly reason: Wait['reason'] | 'foreign' | 'none';
  readonly nodes: readonly string[];
}

export interface EncryptionOptions {
  readonly node: string;
  readonly certificates: EtcdCertificates;
  readonly member: Pick<EtcdMember, 'isEncrypted' | 'restart'>;
  /** Stores that the member listens with TLS from its next start on. Throws if that fails. */
  readonly encrypt: () => void;
  /** Brings the keys up to date. `etcd` is missing while it does not answer. */
  readonly updateKeys: (etcd?: EtcdClient) => Promise<void>;
  readonly etcd: EtcdClient;
  readonly etcdView: () => EtcdView;
  /** Live replicas, including this one. */
  readonly replicas: () => readonly PoolMember[];
  /** The replica that leads the site. */
  readonly leader: () => string | undefined;
  readonly handOver: () => Promise<unknown>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const pollIntervalMs = 1_000;
/** Held by the replica that restarts its member. */
const lockKey = `${ownPrefix}tls/restart`;
/** After this time, the lock of a replica that crashed is free again. */
const lockSeconds = 20;
/** By replica: the roots that its running member trusts. */
const trustPrefix = `${ownPrefix}tls/trusts/`;
/** Lets a new leader move etcd's lead (maintenance.ts), and the member that restarted last catch up. */
const restartDelayMs = 1_000;
/** If etcd has had no quorum for this long, a restart loses nothing, and outdated roots may be the cause. */
const noQuorumMs = 6_000;

/** Runs until `signal` aborts. Returns a function that reports the state. */
export function keepEncrypted(
  options: EncryptionOptions,
  signal: AbortSignal,
): () => EncryptionView {
  const { node, certificates, member, etcd, clock, logger } = options;
  let waiting: Wait | undefined;
  let published = '';
  let answeredMs = clock.monotonicMs();
  let lastProblem = '';

  const answering = (members: readonly EtcdMemberEntry[]) =>
    reachableMembers(members, certificates.peerTls);

  const lacksOf = (name: string): ReplicaFacts['lacks'] => {
    const replica = options.replicas().find((one) => one.name === name);
    return replica && certificates.keys.lacks(replica);
  };
  const unreadyReplicas = (): Wait | undefined =>
    waitForUnready(options.replicas().map(({ name }) => ({ node: name, lacks: lacksOf(name) })));

  const publishTrust = async (): Promise<void> => {
    const value = certificates.loaded.join();
    if (value === published) return;
    await etcd.commit([], [{ type: 'put', key: trustPrefix + node, value }]);
    published = value;
  };

  /**
   * Tells etcd where a member listens that has switched to TLS or moved. Every replica does this for all, because a
   * member that the others cannot dial may never catch up. An address is never changed back to plain text.
   */
  const correctAddresses = async (): Promise<void> => {
    const members = await etcd.members();
    const reached = await answering(members);
    for (const silent of members.filter((one) => !reached.includes(one))) {
      const replica = options.replicas().find(({ name }) => name === silent.name);
      if (replica === undefined) continue;
      for (const tls of isTlsMember(silent) ? [true] : [true, false]) {
        const url = peerUrlOf(replica, tls);
        if (silent.peerUrls.includes(url)) continue;
        if ((await fetchVersion(url, certificates.peerTls)) === undefined) continue;
        await etcd.updateMember(silent.id, url);
        logger.info(
          { replica: silent.name, url },
          `the etcd member of ${silent.name} is at ${url}`,
        );
      }
    }
  };

  const readStep = async (): Promise<Step> => {
    const members = await etcd.members();
    const reached = await answering(members);
    // Reading needs a quorum, and is of no use while a member is away.
    const entries = reached.length < members.length ? [] : (await etcd.read(trustPrefix)).entries;
    const trusts = new Map(entries.map(({ key, value }) => [key, Buffer.from(value).toString()]));
    trusts.set(trustPrefix + node, certificates.loaded.join());
    const facts = members.map((one): ReplicaFacts => ({
      node: one.name === '' ? one.peerUrls.join() : one.name,
      lacks: lacksOf(one.name),
      answers: reached.includes(one),
      trustsAll: trusts.get(trustPrefix + one.name) === certificates.wanted.join(),
      isEncrypted: isTlsMember(one),
    }));
    const own = facts.find((one) => one.node === node);
    if (own === undefined) throw new Error(`etcd has no member ${node}`);
    const others = facts.filter((one) => one !== own);
    return nextStep(own, others, options.leader() === node);
  };

  const answeringOthers = async (): Promise<readonly EtcdMemberEntry[]> =>
    (await answering(await etcd.members())).filter(({ name }) => name !== node);

  const handOver = async (): Promise<void> => {
    // With a single other member, there is no quorum during the restart, whoever leads.
    if ((await answeringOthers()).length > 1) await options.handOver();
    await sleep(clock, restartDelayMs);
  };

  /** The last step before a restart, because a new leader may just have moved etcd's lead here. */
  const moveEtcdLead = async (): Promise<void> => {
    const others = await answeringOthers();
    const { memberId, leaderId } = await etcd.status();
    const next = others.find(({ name }) => name !== options.leader()) ?? others[0];
    if (memberId !== leaderId || next === undefined) return;
    // A member that does not trust ours yet answers us, but cannot take over.
    await etcd.moveLeader(next.id).catch(() => undefined);
  };

  const restart = async (why: string): Promise<void> => {
    if (signal.aborted) return;
    logger.info({ roots: certificates.wanted }, `etcd restarts ${why}`);
    await member.restart();
    answeredMs = clock.monotonicMs();
  };

  /** Does nothing while another replica holds the lock. Holds it until our member is back. */
  const withRestartLock = async (run: () => Promise<void>): Promise<void> => {
    const lease = await etcd.grant(lockSeconds);
    const endMs = clock.monotonicMs() + lockSeconds * 1_000;
    try {
      const lock = { type: 'put', key: lockKey, value: node, lease } as const;
      if (!(await etcd.commit([{ key: lockKey, createdRevision: 0 }], [lock])).succeeded) return;
      await run();
      while (!signal.aborted && clock.monotonicMs() < endMs) {
        if (await isDone(etcd.get(lockKey).then(publishTrust).then(correctAddresses))) return;
        await sleep(clock, 100);
      }
    } finally {
      await isDone(etcd.revoke(lease));
    }
  };

  const migrateToTls = async (): Promise<void> => {
    const step = unreadyReplicas() ?? (await readStep());
    waiting = step.type === 'wait' ? step : undefined;
    if (step.type === 'wait') return;
    await withRestartLock(async () => {
      await handOver();
      // Another member may have stopped meanwhile.
      const { type } = await readStep();
      if (type === 'wait') return;
      await moveEtcdLead();
      if (type === 'encrypt') options.encrypt();
      await restart(type === 'encrypt' ? 'with TLS' : 'with the roots of all replicas');
    });
  };

  const followRoots = async (): Promise<void> => {
    const { loaded, wanted } = certificates;
    if (loaded.join() === wanted.join()) return;
    // Not in turn: an expelled or forgotten machine could hold the lock.
    if (loaded.some((root) => !wanted.includes(root))) await restart('without a former root');
    else if (clock.monotonicMs() - answeredMs > noQuorumMs) await restart('with a new root');
    else {
      await withRestartLock(async () => {
        await handOver();
        await moveEtcdLead();
        await restart('with a new root');
      });
    }
  };

  const logFailure = (error: unknown): void =>
    logger.debug({ error: grpcReason(error) }, 'could not maintain the encryption of etcd');

  const reconcile = async (): Promise<void> => {
    const { error: etcdError, members, answering: count } = options.etcdView();
    if (etcdError === undefined) answeredMs = clock.monotonicMs();
    await options.updateKeys(etcdError === undefined ? etcd : undefined).catch(logFailure);
    // Even a member in plain text admits its daemon only by the root with which it has started.
    if (member.isEncrypted || !certificates.loaded.includes(certificates.keys.root)) {
      waiting = undefined;
      await followRoots();
    }
    if (etcdError === undefined) await publishTrust();
    if (count !== members.length) await correctAddresses();
    if (!member.isEncrypted) await migrateToTls();
  };

  const renew = (): void => {
    try {
      certificates.renew();
      lastProblem = '';
    } catch (error) {
      const problem = String(error);
      if (problem !== lastProblem) {
        logger.error({ error: problem }, `the certificate of etcd cannot be renewed: ${problem}`);
      }
      lastProblem = problem;
    }
  };

  void (async () => {
    while (!signal.aborted) {
      renew();
      await reconcile().catch(logFailure);
      await sleep(clock, pollIntervalMs);
    }
  })();

  return () => {
    const { members } = options.etcdView();
    if (members.length === 0) return { encrypted: undefined, reason: 'none', nodes: [] };
    const plain = members.filter((one) => !isTlsMember(one)).map(({ name }) => name);
    const { reason, nodes } = unreadyReplicas() ??
      waiting ?? { reason: plain.length === 0 ? 'none' : 'turn', nodes: plain.sort() };
    return { encrypted: member.isEncrypted && plain.length === 0, reason, nodes };
  };
}

/** Of an existing etcd, we know only our own connections. */
export function existingEncryption(access: EtcdAccess | undefined): EncryptionView {
  const encrypted = access?.tls?.ca !== undefined || access?.endpoints.some(isTlsUrl);
  return { encrypted, reason: 'foreign', nodes: [] };
}

function isDone(work: Promise<unknown>): Promise<boolean> {
  return work.then(
    () => true,
    () => false,
  );
}
