// How a replica gets its etcd member: from its disk, by founding a cluster over gossip
// (`founding.ts`), or by joining a running one. The result is on disk before etcd starts.

import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { SyncerError } from '../../proto/errors.ts';
import { renameWithRetry, replaceFile } from '../../proto/replace-file.ts';
import type { GossipPool, PoolMember } from '../gossip/pool.ts';
import { readAddress } from '../support/address.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { randomInt, type Random } from '../support/random.ts';
import { admit, type Admission, type Joiner } from './admission.ts';
import type { EtcdClient } from '../support/etcd/client.ts';
import { checkNeighbours, fitting, peerUrlOf } from './etcd-neighbours.ts';
import {
  afterAccept,
  afterPrepare,
  answerFounding,
  foundingQuorum,
  unfounded,
  type FromReplica,
  type FoundingPlan,
  type FoundingReply,
  type FoundingRequest,
  type FoundingState,
} from './founding.ts';

/** The initial cluster that etcd starts with. */
export interface Formed {
  readonly initialCluster: FoundingPlan;
  readonly initialState: 'new' | 'existing';
}

interface Kept {
  /** Created with the data directory. A new value means that the old data is lost. */
  readonly incarnation: string;
  readonly founding: FoundingState;
  readonly formed: Formed | undefined;
  /** The etcd that last ran on the data, if known. */
  readonly version?: string | undefined;
  /** Its etcd member was removed or never started. It has to join, and may not found a cluster. */
  readonly outside: boolean;
}

type Question =
  | { readonly cluster: string; readonly founding: FoundingRequest }
  | { readonly cluster: string; readonly join: Joiner };

type Answer =
  | { readonly founding: FoundingReply }
  | { readonly admission: Admission }
  | { readonly nothing: true };

export interface FormationOptions {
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
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const fileName = 'formation.json';
const queryName = 'syncer-etcd-formation';
/**
 * How long two replicas wait for a third. A higher value founds more clusters with three members at
 * once, which keep their quorum when one fails. A cluster of two waits this long once.
 */
const settleMs = 6_000;
const roundMs = 500;
const queryMs = 1_500;
const maxMembers = 3;
/** A replica that waits to be admitted asks again within this time. */
const askedAgainMs = 30_000;

export interface Formation {
  /** What `formed` is waiting for, for people. */
  readonly waitsFor: string;
  /**
   * Why our etcd will never have a quorum again, and what to do: most of its members are back without their data.
   * `undefined` if that is not so.
   */
  readonly stranded: string | undefined;
  /**
   * Resolves when etcd may start. Rejects with `cluster.fourth-replica`, `etcd.apart` or
   * `etcd.data-apart`, or if aborted.
   */
  formed(): Promise<Formed>;
  /**
   * Called if etcd could not start as it was formed. The next `formed` asks the others again. With
   * `removed`, its member was removed from the cluster and its data is useless.
   */
  lost(how: 'removed' | 'never-started'): void;
}

/** Returns the formation, which answers the other replicas from now on. */
export function createFormation(options: FormationOptions): Formation {
  const { cluster, node, pool, clock, logger, signal } = options;
  const file = path.join(options.directory, fileName);
  mkdirSync(options.directory, { recursive: true, mode: 0o700 });
  let kept = load(file, options.random);
  let waitsFor = 'a second replica of this cluster';
  /** When replicas without data last asked our etcd in vain to admit them. */
  const notAdmitted = new Map<string, number>();

  const keep = (changed: Partial<Kept>): void => {
    kept = { ...kept, ...changed };
    replaceFile(file, JSON.stringify(kept, undefined, 2));
  };

  const answer = async (question: Question): Promise<Answer> => {
    if (question.cluster !== cluster) return { nothing: true };
    if ('join' in question) {
      const etcd = options.etcd();
      if (etcd === undefined) return { nothing: true };
      notAdmitted.set(question.join.name, clock.monotonicMs());
      const admission = await admit(etcd, question.join, logger);
      notAdmitted.clear();
      return { admission };
    }
    const { state, reply } = answerFounding(kept.founding, question.founding);
    if (state !== kept.founding) keep({ founding: state });
    return { founding: reply };
  };

  pool.answer(queryName, async ({ payload, from }) => {
    try {
      const question = JSON.parse(Buffer.from(payload).toString()) as Question;
      const known = options.replicas().some(({ name }) => name === from);
      return known ? Buffer.from(JSON.stringify(await answer(question))) : undefined;
    } catch (error) {
      logger.debug({ from, error: String(error) }, 'could not answer a question about etcd');
      return undefined;
    }
  });

  const ask = async (
    question: Question,
  ): Promise<readonly { readonly from: string; readonly answer: Answer }[]> => {
    const others = options.replicas().filter(({ name }) => name !== node);
    if (others.length === 0) return [];
    const { responses } = await pool.query(queryName, Buffer.from(JSON.stringify(question)), {
      timeoutMs: queryMs,
      filterNodes: others.map(({ name }) => name),
    });
    return responses.map(({ from, payload }) => ({
      from,
      answer: JSON.parse(Buffer.from(payload).toString()) as Answer,
    }));
  };

  const askFounding = async (founding: FoundingRequest): Promise<readonly FromReplica[]> => {
    const own = { from: node, answer: await answer({ cluster, founding }) };
    const others = await ask({ cluster, founding });
    return [own, ...others].flatMap((one) =>
      'founding' in one.answer ? [{ from: one.from, reply: one.answer.founding }] : [],
    );
  };

  const decide = (plan: FoundingPlan): void => {
    if (kept.founding.decided === undefined) {
      keep({ founding: answerFounding(kept.founding, { type: 'decided', plan }).state });
    }
    logger.info({ plan }, 'the etcd cluster is agreed on');
  };

  /** Rejects if this version of etcd is incompatible with the others or with our data. */
  const check = (version: string): Promise<void> =>
    checkNeighbours({
      ...{ node, version, before: kept.version, replicas: options.replicas() },
      directory: options.directory,
      founders: kept.formed?.initialCluster ?? [],
    });

  /**
   * Tries once to found the cluster. Fails if another replica has a higher ballot or a majority is
   * missing. Returns the highest round that was seen.
   */
  const propose = async (round: number): Promise<number> => {
    const own = planOf(fitting(options.replicas()));
    const ballot = { round, node };
    const promises = await askFounding({ type: 'prepare', ballot });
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
    const outcome = afterAccept(plan, await askFounding({ type: 'accept', ballot, plan }));
    if (outcome.type === 'failed') return outcome.highest;
    decide(outcome.plan);
    await askFounding({ type: 'decided', plan: outcome.plan });
    return round;
  };

  const join = async (): Promise<Formed | undefined> => {
    const self = options.replicas().find(({ name }) => name === node);
    if (self === undefined) return undefined;
    const { incarnation } = kept;
    const joiner = { name: node, peerUrl: peerUrlOf(self), incarnation };
    const answers = await ask({ cluster, join: joiner });
    for (const { answer: one } of answers) {
      if (!('admission' in one)) continue;
      const { admission } = one;
      if (admission.type === 'refused') {
        throw new SyncerError('cluster.fourth-replica', { node, members: admission.members });
      }
      return { initialCluster: admission.initialCluster, initialState: 'existing' };
    }
    return undefined;
  };

  const pause = (ms: number): Promise<void> =>
    new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(new Error('the syncer stops'));
        return;
      }
      const timer = clock.after(ms, resolve);
      signal.addEventListener('abort', () => {
        timer.cancel();
        reject(new Error('the syncer stops'));
      });
    });

  const form = async (): Promise<Formed> => {
    const version = await options.version();
    let round = 0;
    let companySinceMs: number | undefined;
    for (;;) {
      await pause(roundMs);
      await check(version);
      const { decided } = kept.founding;
      // A replica that did not vote for the decision may have lost the data of a member that ran
      // before.
      const founds = !kept.outside && hasAgreed(kept.founding, node);
      if (decided !== undefined && founds) {
        keep({ formed: { initialCluster: decided, initialState: 'new' } });
      } else {
        // A running cluster may admit us.
        const joined = await join();
        if (joined !== undefined) keep({ formed: joined });
      }
      if (kept.formed !== undefined) return kept.formed;
      const names = fitting(options.replicas()).map(({ name }) => name);
      if (names.length < foundingQuorum) {
        companySinceMs = undefined;
        continue;
      }
      companySinceMs ??= clock.monotonicMs();
      waitsFor = `the agreement of ${names.join(', ')}`;
      // The first replica by name proposes. The others only do so if it does not.
      const patienceMs = settleMs + 6_000 * names.indexOf(node);
      const waitedMs = clock.monotonicMs() - companySinceMs;
      if (names.length < maxMembers && waitedMs < settleMs) continue;
      if (decided !== undefined || (names[0] !== node && waitedMs < patienceMs)) continue;
      round = Math.max(await propose(round + 1), round + 1);
    }
  };

  return {
    get waitsFor() {
      return waitsFor;
    },
    get stranded() {
      const sinceMs = clock.monotonicMs() - askedAgainMs;
      const names = [...notAdmitted].flatMap(([name, atMs]) => (atMs > sinceMs ? [name] : []));
      // One of three without its data is admitted by the other two.
      if (names.length < maxMembers - 1) return undefined;
      return (
        `${names.sort().join(', ')} came without the data of this etcd, which therefore has no quorum. ` +
        `If that data is lost, stop this syncer, delete ${options.directory}, and start it again`
      );
    },
    async formed() {
      const formed = kept.formed ?? (await form());
      const version = await options.version();
      await check(version);
      if (version !== kept.version) keep({ version });
      return formed;
    },
    lost(how) {
      if (how === 'removed') {
        const member = path.join(options.directory, 'member');
        rmSync(`${member}.removed`, { recursive: true, force: true });
        renameWithRetry(member, `${member}.removed`);
      }
      const incarnation = how === 'removed' ? newIncarnation(options.random) : kept.incarnation;
      const version = how === 'removed' ? undefined : kept.version;
      keep({ incarnation, version, formed: undefined, outside: true });
    },
  };
}

/** Returns whether this replica voted for the decision and is one of its members. */
function hasAgreed({ accepted, decided }: FoundingState, node: string): boolean {
  if (decided?.some(({ name }) => name === node) !== true) return false;
  return JSON.stringify(accepted?.plan) === JSON.stringify(decided);
}

function newIncarnation(random: Random): string {
  return Array.from({ length: 4 }, () => randomInt(random, 0x1_0000).toString(16)).join('-');
}

/** Returns at most three members, in the same order on every replica. */
function planOf(replicas: readonly PoolMember[]): FoundingPlan {
  return replicas
    .map((member) => ({ name: member.name, peerUrl: peerUrlOf(member) }))
    .sort((left, right) => (left.name < right.name ? -1 : 1))
    .slice(0, maxMembers);
}

/** Returns the host by which the other etcd members know ours. `undefined` before it has been formed. */
export function formedHost(directory: string, node: string, random: Random): string | undefined {
  const { formed } = load(path.join(directory, fileName), random);
  const own = formed?.initialCluster.find(({ name }) => name === node);
  return own && readAddress(own.peerUrl).host;
}

function load(file: string, random: Random): Kept {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Kept;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      const incarnation = newIncarnation(random);
      return { incarnation, founding: unfounded, formed: undefined, outside: false };
    }
    throw new SyncerError('data-dir.unusable', { directory: file, reason: String(error) }, error);
  }
}
