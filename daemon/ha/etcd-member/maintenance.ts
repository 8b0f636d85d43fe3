// Maintains a replica's etcd: who its members are, where its leader is, and the size of its file, which only shrinks
// when it is defragmented.

import { ownPrefix } from '../../store/etcd/mapping.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { EtcdMemberEntry } from '../../support/etcd/client.ts';
import type { EtcdCertificates } from './certificates.ts';
import type { EtcdEndpoints } from './endpoints.ts';
import { reachableMembers } from './peers.ts';
import { peerTimeoutMs } from './version.ts';

/** etcd as this replica sees it. */
export interface EtcdView {
  /** Why it does not answer. `undefined` if it answers. */
  readonly error: string | undefined;
  /** How many members answer their peers. `undefined` if they are not ours. */
  readonly answering: number | undefined;
  /** Whether more may answer than that: on a busy machine, the check of a healthy member times out too. */
  readonly hasTimedOut?: boolean;
  /** The running replicas whose member does not answer. */
  readonly silent?: readonly string[];
  /** Those of them that are silent for longer than a restart takes. Of an etcd that is not ours: such endpoints. */
  readonly down?: readonly string[];
  /** From the last answer. */
  readonly members: readonly EtcdMemberEntry[];
  readonly version: string;
  readonly dbBytes: number;
}

export interface Maintenance {
  readonly view: EtcdView;
  stop(): void;
}

/** How often etcd is asked for its members. */
const pollIntervalMs = 2_000;
const downAfterPolls = 5;
/** How often our leader checks whether etcd's leader is on the same machine. */
const leaderCheckMs = 500;
const noMember = { memberId: '', leaderId: '' };
const defragmentEveryMs = 3_600_000;
/** A smaller file is not worth the pause for defragmenting. */
const smallBytes = 64 * 1024 * 1024;
/**
 * The file is defragmented when it is this many times larger than its content. The leader waits
 * longer, because defragmenting delays it.
 */
const fragmentationFactor = { follower: 2, leader: 4 };

/** Tells the operator what to do, because we cannot repair an etcd that is not ours. */
const quotaMessage =
  'its database has reached its quota: defragment it, and run "etcdctl alarm disarm"';
/** How often a full member of our own is defragmented. Without this limit it could be busy with nothing else. */
const makeRoomEveryMs = 60_000;

/** Maintains etcd until stopped. `own` means that the member is ours, so that we maintain its file. */
export function startMaintenance(options: {
  readonly etcd: Pick<
    EtcdEndpoints,
    | 'get'
    | 'members'
    | 'status'
    | 'moveLeader'
    | 'defragment'
    | 'isFull'
    | 'endFull'
    | 'silentEndpoints'
  >;
  readonly own: boolean;
  /** Of our own member. */
  readonly certificates?: Pick<EtcdCertificates, 'peerTls'> | undefined;
  /** The names of the running replicas. */
  readonly replicas: () => readonly string[];
  readonly leads: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}): Maintenance {
  const { etcd, own, leads, clock, random, logger } = options;
  let view: EtcdView = {
    error: 'not asked yet',
    answering: undefined,
    members: [],
    version: '',
    dbBytes: 0,
  };
  let stopped = false;
  let timer: Timer | undefined;
  let moving: Timer | undefined;
  // At a random time, so that the three members do not defragment at once. A member answers nobody
  // meanwhile.
  let defragmentAtMs = clock.monotonicMs() + defragmentEveryMs * (0.5 + random.next());

  let makeRoomAtMs = 0;

  const reached = (members: readonly EtcdMemberEntry[], deadline?: AbortSignal) =>
    reachableMembers(members, options.certificates?.peerTls, deadline);
  /** For how many polls in a row each member or endpoint has not answered. */
  let misses = new Map<string, number>();
  const countMisses = (silent: readonly string[]): readonly string[] => {
    misses = new Map(silent.map((name) => [name, (misses.get(name) ?? 0) + 1]));
    return [...misses].flatMap(([name, count]) => (count >= downAfterPolls ? name : [])).sort();
  };
  const countAnswering = async (members: readonly EtcdMemberEntry[]) => {
    if (!own || members.length === 0) return { answering: undefined };
    const deadline = AbortSignal.timeout(peerTimeoutMs);
    const answering = await reached(members, deadline);
    const silent = options
      .replicas()
      .filter((node) => !answering.some(({ name }) => name === node));
    const down = countMisses(silent);
    const hasTimedOut = deadline.aborted;
    return { answering: answering.length, hasTimedOut, silent: hasTimedOut ? down : silent, down };
  };

  const poll = async (): Promise<void> => {
    try {
      const [members, { version, dbBytes, usedBytes }, , isFull] = await Promise.all([
        etcd.members(),
        etcd.status(),
        // A member answers the other calls by itself; this one needs a quorum.
        etcd.get(ownPrefix),
        etcd.isFull(),
      ]);
      const before = namesOf(view.members);
      const reason = isFull ? quotaMessage : undefined;
      if (isFull && reason !== view.error) logger.error({ dbBytes }, quotaMessage);
      view = {
        ...view,
        error: reason,
        ...(await countAnswering(members)),
        members,
        version,
        dbBytes,
      };
      if (namesOf(members) !== before) {
        logger.info({ members, version }, `the members of etcd: ${namesOf(members)}`);
      }
      if (!own) view = { ...view, down: countMisses(await etcd.silentEndpoints(members.length)) };
      const factor = fragmentationFactor[leads() ? 'leader' : 'follower'];
      if (own && clock.monotonicMs() >= defragmentAtMs) {
        defragmentAtMs = clock.monotonicMs() + defragmentEveryMs;
        if (dbBytes > smallBytes && dbBytes > factor * usedBytes) await defragment(dbBytes);
      }
      if (own && isFull && clock.monotonicMs() >= makeRoomAtMs) {
        makeRoomAtMs = clock.monotonicMs() + makeRoomEveryMs;
        await defragment(dbBytes);
        await etcd.endFull();
      }
    } catch (error) {
      const reason = grpcReason(error);
      if (reason !== view.error)
        logger.warn({ trouble: reason }, `etcd does not answer: ${reason}`);
      view = { ...view, error: reason, ...(await countAnswering(view.members)) };
    }
    if (!stopped) timer = clock.after(pollIntervalMs, () => void poll());
  };

  /** The member that was to lead etcd last. */
  let triedId = '';
  /**
   * Moves etcd's lead away from the machine of our leader. If both were lost together, etcd would
   * first elect for a second before a replica could lead.
   */
  const moveLeaderAway = async (): Promise<void> => {
    try {
      const { memberId, leaderId } = leads() ? await etcd.status() : noMember;
      if (memberId !== '' && memberId === leaderId) {
        const others = (await reached(view.members)).filter(({ id }) => id !== memberId);
        // One that was away cannot lead before it has caught up.
        const other = others.find(({ id }) => id !== triedId) ?? others[0];
        if (other !== undefined) {
          triedId = other.id;
          await etcd.moveLeader(other.id);
          logger.info({ to: other.name }, `${other.name} leads the members of etcd now`);
        }
      }
    } catch (error) {
      logger.debug({ error: grpcReason(error) }, 'could not move the lead of etcd');
    }
    if (!stopped) moving = clock.after(leaderCheckMs, () => void moveLeaderAway());
  };

  const defragment = async (dbBytes: number): Promise<void> => {
    const sinceMs = clock.monotonicMs();
    await etcd.defragment();
    const tookMs = Math.round(clock.monotonicMs() - sinceMs);
    logger.info({ dbBytes, tookMs }, `etcd was defragmented in ${tookMs} ms`);
  };

  void poll().then(() => (own ? moveLeaderAway() : undefined));
  return {
    get view() {
      return view;
    },
    stop() {
      stopped = true;
      timer?.cancel();
      moving?.cancel();
    },
  };
}

/** Returns the names of the members. A member that has not started has none yet. */
function namesOf(members: readonly EtcdMemberEntry[]): string {
  return members
    .map(({ name }) => (name === '' ? '(not started)' : name))
    .sort()
    .join(', ');
}
