// How a replica gets its etcd member: from its disk, by bootstrapping a cluster over gossip (`bootstrap-paxos.ts`), or
// by joining a running one, which also replaces a member whose data is damaged or lost.

import { mkdirSync, rmSync } from 'node:fs';
import { SyncerError } from '../../../proto/errors.ts';
import type { GossipPool, PoolMember } from '../../mesh/gossip/pool.ts';
import type { RootId } from '../../mesh/trust/site-key.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { admit, maxMembers } from './admission.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import type { EtcdCertificates } from './certificates.ts';
import {
  newIncarnation,
  readFormation,
  writeFormation,
  type Formation,
  type InitialCluster,
} from './formation.ts';
import type { ExitReason } from './exit-reason.ts';
import { hasData, memberFolder, setAside } from './member-data.ts';
import { checkPeers, compatibleReplicas, isTlsUrl, peerUrlOf } from './peers.ts';
import { pinnedNodes, type PinnedKeys } from './pinned-keys.ts';
import {
  exchangeMessages,
  type BootstrapResponse,
  type BootstrapRequest,
} from './bootstrap-messages.ts';
import {
  afterAccept,
  afterPrepare,
  answerPaxos,
  bootstrapQuorum,
  type FromReplica,
  type BootstrapPlan,
  type PaxosRequest,
  type AcceptorState,
} from './bootstrap-paxos.ts';

export interface BootstrapOptions {
  readonly cluster: string;
  readonly node: string;
  readonly pool: GossipPool;
  /** `etcd` below the data directory. */
  readonly directory: string;
  /** Live replicas of our cluster, including this one. */
  readonly replicas: () => readonly PoolMember[];
  /** Returns the version of the program that will be started. */
  readonly version: () => Promise<string>;
  /** Our own etcd once it runs. Then we can admit others. */
  readonly etcd: () => EtcdClient | undefined;
  /** Missing if this replica has lost its key. */
  readonly certificates?: EtcdCertificates | undefined;
  /** Returns the pinned keys, while the certificates are made from those. */
  readonly pins?: () => PinnedKeys | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * How long two replicas wait for a third. A higher value starts more clusters with three members at once, which keep
 * their quorum when one fails. A cluster of two waits this long once.
 */
const waitForThirdMs = 6_000;
const pollIntervalMs = 500;
const rejoinIntervalMs = 2_000;
/** A replica that waits to be admitted asks again within this time. */
const joinRetryMs = 30_000;
/** A disk that damages each new member must not keep the others busy with replacing it. */
const replacementLimit = { count: 3, withinMs: 3_600_000 };

export interface Bootstrap {
  /** What `initialCluster` is waiting for. */
  readonly waitsFor: string;
  /** Whether this replica has had a member, and waits for a new one. */
  readonly isRejoining: boolean;
  /**
   * Why our etcd will never have a quorum again, and what to do: most of its members are back without their data, or
   * it is encrypted and this replica has no key, or another than the pinned one. `undefined` if that is not so.
   */
  readonly permanentError: string | undefined;
  /**
   * Resolves when etcd may start. Rejects with `cluster.fourth-replica`, `etcd.apart` or
   * `etcd.data-apart`, or if aborted. `exit` says why its last run has ended.
   */
  initialCluster(exit?: ExitReason): Promise<InitialCluster & { readonly tls: boolean }>;
  /** From its next start on, the member listens with TLS. Throws if that cannot be stored. */
  encrypt(): void;
  /** To be called while etcd runs, so that a later loss of its data is noticed. Throws if that cannot be stored. */
  noteRunning(): void;
}

/** Returns the bootstrap, which answers the other replicas from now on. */
export function createBootstrap(options: BootstrapOptions): Bootstrap {
  const { cluster, node, pool, certificates, clock, logger, signal } = options;
  mkdirSync(options.directory, { recursive: true, mode: 0o700 });
  let stored = readFormation(options.directory, options.random);
  const folder = memberFolder(options.directory);
  /** The incarnation that is to replace a damaged or lost member. */
  let successor = newIncarnation(options.random);
  let replacedAtMs: readonly number[] = [];
  let waitsFor = 'a second replica of this site';
  let isOtherKey = false;
  /** When replicas without data last asked our etcd in vain to admit them. */
  const notAdmitted = new Map<string, number>();

  const store = (changed: Partial<Formation>): void => {
    writeFormation(options.directory, { ...stored, ...changed });
    stored = { ...stored, ...changed };
  };
  const encrypt = (): void => {
    if (stored.tls !== true) store({ tls: true });
  };
  const lacksKey = (): boolean => stored.tls === true && certificates === undefined;

  const answer = async (request: BootstrapRequest, signer?: RootId): Promise<BootstrapResponse> => {
    if (request.cluster !== cluster) return { nothing: true };
    if ('join' in request) {
      const etcd = options.etcd();
      if (etcd === undefined) return { nothing: true };
      // A member that ours does not trust yet could not start, and might cost the quorum.
      const isTrusted = certificates?.loaded.some((root) => root === signer) === true;
      if (stored.tls === true && !isTrusted) return { nothing: true };
      notAdmitted.set(request.join.name, clock.monotonicMs());
      const admission = await admit(etcd, request.join, logger);
      notAdmitted.clear();
      return { admission };
    }
    const { state, reply } = answerPaxos(stored.founding, request.founding);
    if (state !== stored.founding) store({ founding: state });
    return { founding: reply };
  };

  /** In an open pool, no invitation tells a new replica what it lacks. Changes nothing. */
  const answerStranger = async (
    request: BootstrapRequest,
  ): Promise<BootstrapResponse | undefined> => {
    const [pins, etcd, { formed }] = [options.pins?.(), options.etcd(), stored];
    if (pins === undefined || formed === undefined || request.cluster !== cluster) return undefined;
    // Otherwise two replicas that have lost their data would bootstrap a second etcd, without the site's rules.
    if ('founding' in request)
      return { founding: { type: 'decided', plan: formed.initialCluster } };
    if (etcd === undefined) return { nothing: true };
    const { name } = request.join;
    if (pins.nodes.includes(name)) notAdmitted.set(name, clock.monotonicMs());
    // Our copy may not show yet that a replica was forgotten.
    const nodes = await pinnedNodes(etcd);
    if (nodes.includes(name))
      return pins.isAnother(name) ? { isOtherKey: true } : { nothing: true };
    if (nodes.length < maxMembers) return { nothing: true };
    return { admission: { type: 'refused', members: nodes.join(', ') } };
  };

  const ask = exchangeMessages({
    node,
    pool,
    certificates,
    answer,
    answerStranger,
    logger,
    replicas: options.replicas,
    isEncrypted: () => stored.tls === true,
    learnEncrypted: encrypt,
  });

  const broadcastPaxos = async (founding: PaxosRequest): Promise<readonly FromReplica[]> => {
    const own = { from: node, answer: await answer({ cluster, founding }) };
    const others = await ask({ cluster, founding });
    return [own, ...others].flatMap((one) =>
      'founding' in one.answer ? [{ from: one.from, reply: one.answer.founding }] : [],
    );
  };

  const decide = (plan: BootstrapPlan): void => {
    if (stored.founding.decided === undefined) {
      store({ founding: answerPaxos(stored.founding, { type: 'decided', plan }).state });
    }
    logger.info({ plan }, 'the etcd cluster is agreed on');
  };

  /** Rejects if this version of etcd is incompatible with the others or with our data. */
  const check = async (version: string): Promise<void> => {
    await options.pins?.()?.learn();
    const { areEncrypted } = await checkPeers({
      node,
      version,
      before: stored.version,
      replicas: options.replicas(),
      directory: options.directory,
      initialMembers: stored.formed?.initialCluster ?? [],
      tls: certificates?.peerTls,
    });
    // Also after a restore from before the TLS migration, the member must not open its port again.
    if (areEncrypted) encrypt();
  };

  /** A new etcd is encrypted from the start, unless a replica is not able to. */
  const startsEncrypted = (): boolean =>
    stored.tls === true ||
    options.replicas().every((one) => certificates?.keys.needsPlainText(one) === false);

  /**
   * Tries once to bootstrap the cluster. Fails if another replica has a higher ballot or a majority is missing. Returns
   * the highest round that was seen.
   */
  const propose = async (round: number): Promise<number> => {
    const own = planOf(compatibleReplicas(options.replicas()), startsEncrypted());
    const ballot = { round, node };
    const promises = await broadcastPaxos({ type: 'prepare', ballot });
    const prepared = afterPrepare(
      own,
      promises.map(({ reply }) => reply),
    );
    if (prepared.type === 'failed') return prepared.highest;
    if (prepared.type === 'decided') {
      decide(prepared.plan);
      return round;
    }
    const { plan } = prepared;
    const result = afterAccept(plan, await broadcastPaxos({ type: 'accept', ballot, plan }));
    if (result.type === 'failed') return result.highest;
    decide(result.plan);
    await broadcastPaxos({ type: 'decided', plan: result.plan });
    return round;
  };

  /** Asks the others once for a member, which takes their quorum. Returns whether they have admitted us. */
  const join = async (incarnation: string): Promise<boolean> => {
    const self = options.replicas().find(({ name }) => name === node);
    if (self === undefined) return false;
    const joiner = { name: node, peerUrl: peerUrlOf(self, stored.tls === true), incarnation };
    const answers = await ask({ cluster, join: joiner });
    isOtherKey = answers.some((one) => 'isOtherKey' in one.answer);
    for (const { answer: one } of answers) {
      if (!('admission' in one)) continue;
      const { admission } = one;
      if (admission.type === 'refused') {
        throw new SyncerError('cluster.fourth-replica', { node, members: admission.members });
      }
      isOtherKey = false;
      setAside(folder);
      const formed = {
        initialCluster: admission.initialCluster,
        initialState: 'existing',
      } as const;
      store({ incarnation, formed, version: undefined });
      return true;
    }
    return false;
  };

  /** Tries once. Until it succeeds, nothing changes on disk, so the member returns if its data does. */
  const replaceMember = async (reason: string): Promise<void> => {
    const nowMs = clock.monotonicMs();
    replacedAtMs = replacedAtMs.filter((atMs) => nowMs - atMs < replacementLimit.withinMs);
    if (replacedAtMs.length >= replacementLimit.count) return;
    await check(await options.version());
    if (!(await join(successor))) return;
    successor = newIncarnation(options.random);
    replacedAtMs = [...replacedAtMs, nowMs];
    logger.warn({ reason }, `the etcd member of this replica is replaced: ${reason}`);
  };

  const isDataLost = (): boolean => stored.formed?.hasRun === true && !hasData(folder);

  const handleExit = async ({ type, detail = '' }: ExitReason): Promise<void> => {
    if (type === 'damaged') await replaceMember(`its data is damaged (${detail})`);
    else if (type === 'removed' && hasData(folder)) {
      const incarnation = newIncarnation(options.random);
      store({ incarnation, version: undefined, formed: undefined, outside: true });
    } else if (stored.formed?.initialState === 'existing' && !hasData(folder) && !isDataLost()) {
      // It has never started. The members may have changed since its admission.
      rmSync(folder, { recursive: true, force: true });
      store({ formed: undefined, outside: true });
    }
  };

  const bootstrap = async (): Promise<InitialCluster> => {
    const version = await options.version();
    let round = 0;
    let quorumSinceMs: number | undefined;
    for (;;) {
      await sleep(clock, pollIntervalMs, signal);
      await check(version);
      const { decided } = stored.founding;
      // A replica that did not vote for the decision may have lost the data of a member that ran
      // before.
      const isInitialMember = !stored.outside && hasAgreed(stored.founding, node);
      if (decided !== undefined && isInitialMember) {
        store({ formed: { initialCluster: decided, initialState: 'new' } });
      } else {
        // A running cluster may admit us.
        await join(stored.incarnation);
      }
      if (stored.formed !== undefined) return stored.formed;
      const names = compatibleReplicas(options.replicas()).map(({ name }) => name);
      if (names.length < bootstrapQuorum) {
        quorumSinceMs = undefined;
        continue;
      }
      quorumSinceMs ??= clock.monotonicMs();
      waitsFor = `the agreement of ${names.join(', ')}`;
      // The first replica by name proposes. The others only do so if it does not.
      const proposeAfterMs = waitForThirdMs + 6_000 * names.indexOf(node);
      const waitedMs = clock.monotonicMs() - quorumSinceMs;
      if (names.length < maxMembers && waitedMs < waitForThirdMs) continue;
      if (decided !== undefined || (names[0] !== node && waitedMs < proposeAfterMs)) continue;
      round = Math.max(await propose(round + 1), round + 1);
    }
  };

  return {
    get waitsFor() {
      return waitsFor;
    },
    get isRejoining() {
      return stored.formed === undefined ? stored.outside : isDataLost();
    },
    get permanentError() {
      if (lacksKey()) {
        return (
          `it is encrypted, but this syncer has lost its key. In a closed pool, run “syncer invite” at another replica, ` +
          `and “syncer join” here. In an open pool, stop this syncer, delete ${options.directory}, run ` +
          `“syncer replicas forget ${node}” at another replica, and start it. If no replica has its key, delete that folder on each`
        );
      }
      if (isOtherKey) {
        return (
          `the other replicas know ${node} by another key. If this machine takes its place, ` +
          `run “syncer replicas forget ${node}” at one of them`
        );
      }
      const sinceMs = clock.monotonicMs() - joinRetryMs;
      const names = [...notAdmitted].flatMap(([name, atMs]) => (atMs > sinceMs ? [name] : []));
      // One of three without its data is admitted by the other two.
      if (names.length < maxMembers - 1) return undefined;
      return (
        `${names.sort().join(', ')} came without the data of this etcd, which therefore has no quorum. ` +
        `If that data is lost, stop all replicas, delete ${options.directory} on each, and start them again`
      );
    },
    async initialCluster(exit) {
      if (exit !== undefined) await handleExit(exit);
      // An empty member under the old id could vote for one that lacks confirmed writes.
      while (isDataLost()) {
        await sleep(clock, rejoinIntervalMs, signal);
        await replaceMember('its data is lost');
      }
      const formed = stored.formed ?? (await bootstrap());
      if (formed.initialCluster.some(({ peerUrl }) => isTlsUrl(peerUrl))) encrypt();
      // The daemon keeps running, so that `syncer join` can give it a key. That restarts it.
      while (lacksKey()) await sleep(clock, pollIntervalMs, signal);
      const version = await options.version();
      await check(version);
      if (version !== stored.version) store({ version });
      return { ...formed, tls: stored.tls === true };
    },
    encrypt,
    noteRunning() {
      const { formed } = stored;
      if (formed === undefined || formed.hasRun === true || !hasData(folder)) return;
      store({ formed: { ...formed, hasRun: true } });
    },
  };
}

/** Returns whether this replica voted for the decision and is one of its members. */
function hasAgreed({ accepted, decided }: AcceptorState, node: string): boolean {
  if (decided?.some(({ name }) => name === node) !== true) return false;
  return JSON.stringify(accepted?.plan) === JSON.stringify(decided);
}

/** Returns at most three members, in the same order on every replica. */
function planOf(replicas: readonly PoolMember[], tls: boolean): BootstrapPlan {
  return replicas
    .map((member) => ({ name: member.name, peerUrl: peerUrlOf(member, tls) }))
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .slice(0, maxMembers);
}
