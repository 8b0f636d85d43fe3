// Turns the members of the pool into the sites to replicate with: joins, and tells replication where to connect.

import { Emitter } from '../../../proto/system/emitter.ts';
import type { Directory } from '../directory/directory.ts';
import type { MemberEvent } from '../directory/members.ts';
import {
  announcesWorkstation,
  withAbsence,
  writeTags,
  type SyncerTags,
} from '../directory/tags.ts';
import type { GossipPool, PoolEvent, PoolProblem } from '../gossip/pool.ts';
import { hasDrifted, hashesIn } from '../../model/registry-sample.ts';
import { Moment, every, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import type { Random } from '../../support/random.ts';
import type { Claim } from './claim.ts';
import { createJoinLoop, type JoinState } from './join-loop.ts';
import type { KeyProofs } from './key-proofs.ts';
import { viewPool } from './peers.ts';
import type { IdentityConflict, PeerSite, PoolView, SharedRegistry } from './peers.ts';
import { RegistryComparer } from './registry-comparer.ts';
import type { AskGossipAddress } from './rpc-join.ts';

/** The part of replication that membership controls. */
interface PeerConnector {
  connect(peer: {
    readonly cluster: string;
    readonly addresses: readonly string[];
    readonly tls: boolean;
    readonly registry: string;
    readonly liveNodes: readonly string[];
  }): void;
  /** `left` is true if the site has announced its departure. */
  disconnect(site: string, left: boolean, awayForMs?: number): void;
  streams(): readonly { readonly cluster: string; readonly state: string }[];
}

export interface MembershipOptions {
  readonly directory: Directory;
  readonly gossip: Pick<GossipPool, 'join' | 'setTags' | 'onEvent'>;
  readonly ping: GossipPool['ping'];
  /** What we publish about ourselves in the pool. */
  readonly own: SyncerTags;
  /** A sample of what our registry holds. Empty while unknown. */
  readonly registrySample: () => string;
  /** The mark of our rules. */
  readonly rules?: { mark(): string; onChange(listener: () => void): () => void } | undefined;
  readonly claim: Pick<Claim, 'tag' | 'start' | 'stop'>;
  readonly keyProofs: Pick<KeyProofs, 'hasKey' | 'unproven' | 'onChange' | 'stop'>;
  readonly joinAddresses: readonly string[];
  readonly otherAddresses?: () => readonly string[];
  readonly askGossipAddress: AskGossipAddress;
  readonly connector: PeerConnector;
  /** Gets all sites of Go syncers after every change. */
  readonly followGoSites: (sites: readonly PeerSite[]) => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface RecentProblem extends PoolProblem {
  readonly lastMs: number;
}

export interface Membership {
  readonly view: PoolView;
  readonly join: JoinState;
  /** Problems of the last minutes, one per code and source, the newest last. */
  problems(): readonly RecentProblem[];
  start(): void;
  stop(): void;
  /** Tells gossip for how long this site will be away, because the news that it has left may overtake its goodbye. */
  announceAbsence(forMs: number): Promise<void>;
  /** Tells the pool whether our version is on trial. */
  announceTrial(isOnTrial: boolean): void;
  onChange(listener: () => void): () => void;
}

/** How long a problem is shown after it was last seen. */
const problemShownMs = 300_000;
/** Problems remembered at a time. More are a flood, which the pool's figures count. */
const maxProblems = 256;

/** A running site whose machine is replaced counts as away for this long, so that no absence policy applies meanwhile. */
const successorMs = 120_000;

/** How often a sample of our registry is taken. A higher value delays the warning about two sites with one name. */
const sampleIntervalMs = 5_000;

/** Returns the membership of one started pool. */
export function createMembership(options: MembershipOptions): Membership {
  const { directory, gossip, ping, own, claim, keyProofs, connector, clock, logger } = options;
  const { node, members: listMembers, onEvent } = directory;
  const pins = new Map<string, string>();
  const changes = new Emitter();
  /** The sites that replication connects to, with the names of their syncers. */
  const connected = new Map<string, readonly string[]>();
  /** Those of `connected` that had a running syncer at the last refresh. */
  const live = new Set<string>();
  const problems = boundedMap<string, PoolProblem & { readonly last: Moment }>(maxProblems);
  const named = new Set<string>();
  const comparer = new RegistryComparer(clock);
  const self = { cluster: own.cluster, registry: own.registry, node };
  /** Our published sample. */
  let holds = '';
  let isOnTrial = false;
  let published = JSON.stringify(writeTags(own));
  /** The address of each member at the last refresh. */
  let lastAddresses = new Map<string, string>();
  let hasUnproven = false;
  let sampleTimer: Timer | undefined;
  let view: PoolView = { peers: [], conflicts: [], replicas: [] };
  let stops: readonly (() => void)[] = [];

  const changed = changes.emit;
  const join: GossipPool['join'] = (addresses) => gossip.join(addresses);
  const joinLoop = createJoinLoop({ node, members: listMembers, join }, options.joinAddresses, {
    ...options,
    changed,
  });

  /** Gossip may take a busy or firewalled syncer for failed, while its stream works. */
  const hasStream = (site: string): boolean =>
    connector.streams().some(({ cluster, state }) => cluster === site && state === 'connected');

  const refresh = (): void => {
    const members = listMembers();
    lastAddresses = new Map(members.map(({ name, address }) => [name, address]));
    comparer.see(members);
    const unproven = keyProofs.unproven(members);
    hasUnproven = unproven.length > 0;
    // A member is neither used nor reported while its key is being checked.
    const misnamed = unproven.filter((one) => keyProofs.hasKey(one) === false);
    const judged = members.filter((one) => !unproven.includes(one) || misnamed.includes(one));
    view = viewPool(
      judged.filter((one) => !announcesWorkstation(one)),
      self,
      pins,
      comparer,
      misnamed,
    );
    const present = new Set<string>();
    const siteOf = new Map(members.map((member) => [member.name, member.info?.cluster]));
    const sites = new Set(siteOf.values());
    for (const { cluster, addresses, tls, registry, presence, replicates } of view.peers) {
      if (!replicates || presence === 'left' || !directory.admits(cluster)) continue;
      present.add(cluster);
      const syncers = members.filter(({ name }) => siteOf.get(name) === cluster);
      connected.set(
        cluster,
        syncers.map(({ name }) => name),
      );
      const liveNodes = syncers.filter(({ status }) => status === 'alive').map(({ name }) => name);
      if (presence === 'live') live.add(cluster);
      else live.delete(cluster);
      connector.connect({ cluster, addresses, tls, registry, liveNodes });
    }
    for (const [site, syncers] of connected) {
      if (present.has(site)) continue;
      const isReplaced =
        directory.admits(site) && syncers.every((name) => directory.isDismissed(site, name));
      if (isReplaced && (live.delete(site) || hasStream(site))) {
        connected.delete(site);
        connector.disconnect(site, true, successorMs);
        continue;
      }
      const isRenamed = !sites.has(site) && syncers.some((name) => siteOf.has(name));
      // An expelled site is treated as if it had left: nobody waits for it.
      const isGone = isRenamed || !directory.admits(site);
      // Gossip forgets a member that it has not heard for a day. If only gossip is blocked, its stream still works,
      // and if the site was away, it may come back to its address.
      if (!sites.has(site) && !isGone) continue;
      connected.delete(site);
      const left = view.peers.some((peer) => peer.cluster === site && peer.presence === 'left');
      const [last] = members
        .filter(({ info }) => info?.cluster === site)
        .sort((a, b) => b.sinceMs - a.sinceMs);
      connector.disconnect(site, left || isGone, left ? last?.info?.awayForMs : undefined);
    }
    options.followGoSites(view.peers.filter(({ replicates }) => !replicates));
    for (const conflict of view.conflicts) nameConflict(conflict);
    for (const shared of view.sharedRegistries ?? []) logSharedRegistry(shared);
    changed();
  };

  const nameConflict = (conflict: IdentityConflict): void => {
    const key = `${conflict.cluster} ${conflict.refusedMembers.join(' ')}`;
    if (named.has(key)) return;
    named.add(key);
    logger.error(
      { ...conflict },
      `two sites use the name '${conflict.cluster}': ${conflict.refusedMembers.join(', ')} ` +
        `is refused; give each site its own --cluster-name, or see “syncer status”`,
    );
  };

  const logSharedRegistry = ({ cluster, beside, members }: SharedRegistry): void => {
    const key = `${beside} ${cluster} ${members.join(' ')}`;
    if (named.has(key)) return;
    named.add(key);
    logger.error(
      { cluster, beside, members },
      `${members.join(', ')} of '${cluster}' uses the same registry as '${beside}'; ` +
        `stop one of the two, or make them replicas of one cluster`,
    );
  };

  const currentTags = () =>
    writeTags({
      ...own,
      claim: claim.tag,
      isOnTrial,
      ...(holds === '' ? {} : { holds }),
      ...(options.rules && { rules: options.rules.mark() }),
    });

  /** Publishes our tags if they have changed. A failure is tried again with the next call. */
  const publish = (): void => {
    // A clone recognises itself by our sample, so the first sample does not wait for `sample`.
    if (hashesIn(holds).length === 0) holds = options.registrySample();
    const tags = currentTags();
    if (JSON.stringify(tags) === published) return;
    published = JSON.stringify(tags);
    gossip.setTags(tags).catch((error: unknown) => {
      published = '';
      logger.debug({ error: String(error) }, 'the tags could not be renewed');
    });
  };

  /** Publishes the sample of our registry, and compares again once the others' samples have settled. */
  const sample = (): void => {
    const now = options.registrySample();
    // While our registry is unknown, an outdated sample would look like that of another registry.
    if (hasDrifted(holds, now)) holds = now;
    publish();
    if (comparer.isDue || hasUnproven) refresh();
  };

  const takeMember = (event: MemberEvent): void => {
    if (event.type === 'name-conflict') return;
    const { name: member, address, status } = event.member;
    const from = lastAddresses.get(member) ?? address;
    if (event.type !== 'member-updated') {
      logger.info({ member, address, status }, `${event.type.replace('-', ' ')}: ${member}`);
    } else if (from === address) logger.debug({ member }, `member updated: ${member}`);
    else logger.info({ member, address, from }, `member moved to ${address}: ${member}`);
    refresh();
  };

  const takeProblem = (event: PoolEvent): void => {
    if (event.type === 'problem') remember(event.problem);
    if (event.type === 'evicted') {
      remember({ code: 'name-conflict', source: node, detail: event.detail, count: 1 });
    }
  };

  const remember = (problem: PoolProblem): void => {
    const key = `${problem.code} ${problem.source}`;
    const count = problem.count + (problems.get(key)?.count ?? 0);
    problems.set(key, { ...problem, count, last: new Moment(clock) });
    logger.warn({ ...problem }, `gossip: ${problem.detail}`);
    changed();
  };

  return {
    get view() {
      return view;
    },
    get join() {
      return joinLoop.state;
    },
    problems() {
      return [...problems.values()]
        .reverse()
        .filter(({ last }) => last.agoMs <= problemShownMs)
        .map(({ last, ...problem }) => ({ ...problem, lastMs: last.dateMs }));
    },
    start() {
      stops = [
        onEvent(takeMember),
        directory.onAdmissions(refresh),
        keyProofs.onChange(refresh),
        gossip.onEvent(takeProblem),
        ...(options.rules ? [options.rules.onChange(publish)] : []),
      ];
      refresh();
      joinLoop.start();
      sampleTimer = every(clock, sampleIntervalMs, sample);
      sample();
      claim.start({ node, members: listMembers, onEvent, ping }, publish);
    },
    stop() {
      for (const stop of stops) stop();
      joinLoop.stop();
      claim.stop();
      keyProofs.stop();
      sampleTimer?.cancel();
    },
    announceAbsence: (forMs) =>
      gossip.setTags(withAbsence(currentTags(), forMs)).catch((error: unknown) => {
        logger.debug({ error: String(error) }, 'the absence could not be gossiped');
      }),
    announceTrial(now) {
      isOnTrial = now;
      publish();
    },
    onChange: changes.on,
  };
}
