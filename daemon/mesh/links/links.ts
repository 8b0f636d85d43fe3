// Starts the links of a member of a closed pool, and connects them with gossip, trust and replication.

import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { BlockingPool, GossipPool } from '../gossip/pool.ts';
import { readTags, rpcAddressOf } from '../directory/tags.ts';
import type { Paths } from '../replication/paths.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import type { Neighbour } from '../trust/pool-file.ts';
import { DialBack } from './dial-back.ts';
import { followRoutes } from './follow-routes.ts';
import { GossipScope, seesOlderSyncer } from './gossip-scope.ts';
import { acceptLink, answersDirectly, dialLink, OlderVersionError } from './handshake.ts';
import type { Target } from './handshake.ts';
import { introduceRelays } from './introductions.ts';
import { LinkDialer } from './link-dialer.ts';
import { LinkedPool } from './linked-pool.ts';
import { signMember } from './member-record.ts';
import { Network, type MemberLink } from './network.ts';
import { shareStatements } from './statements.ts';
import { statusOf, type LinksStatus } from './status.ts';
import { spareLinkOf, targetsOf } from './targets.ts';
import { TunnelPaths } from '../transport/paths.ts';
import { TunnelServer } from '../transport/tunnel-server.ts';

export interface LinksOptions {
  readonly closedPool: ClosedPool;
  /** Started. */
  readonly gossip: BlockingPool;
  /** Where replication listens. */
  readonly rpc: { readonly host: string; readonly port: number };
  /** `peers.relay`. */
  readonly mayRelay: boolean;
  /** `peers.through`. */
  readonly through: readonly string[];
  /** Called when a site has got a route. */
  onRoute(site: string): void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The longest pause between attempts at a member: without any relay, with one, and with one while we dial out. */
const maxWaitMs = { alone: 3_000, linked: 30_000, edge: 600_000 } as const;
/** How often everything is checked without an event, in case a change had none. */
const recheckMs = 60_000;

export class Links {
  /** Leaving or closing it ends the links, too. */
  readonly pool: GossipPool;
  readonly paths: Paths;
  readonly #options: LinksOptions;
  readonly #network: Network;
  readonly #linked: LinkedPool;
  readonly #paths: TunnelPaths;
  readonly #dialer: LinkDialer;
  readonly #pinned: readonly string[];
  readonly #stopSharing: () => void;
  readonly #introduced: () => readonly Target[];
  readonly #stopFollowing: () => void;
  readonly #scope: GossipScope;
  /** When the last check ran, and with which stored addresses. */
  #checked: { readonly atMs: number; readonly neighbours: readonly Neighbour[] } | undefined;
  #needsProxy = false;
  #isScheduled = false;
  #isStopped = false;

  constructor(options: LinksOptions) {
    const { closedPool, gossip, through, clock, random, logger } = options;
    this.#options = options;
    this.#pinned = through.includes(closedPool.site) ? [] : through;
    const server = new TunnelServer(options.rpc);
    const id = randomBytes(9).toString('base64url');
    const network = (this.#network = new Network({
      self: signMember(
        this.#describe(Member.create({ id, dialsOut: closedPool.dialsOut })),
        closedPool,
      ),
      pinned: this.#pinned,
      serve: (stream, open) => server.serve(stream, open),
      clock,
      logger,
    }));
    this.#scope = new GossipScope({ closedPool, gossip, network });
    const answers = (target: Target, signal: AbortSignal): Promise<boolean> =>
      answersDirectly(closedPool, target, signal);
    this.paths = this.#paths = new TunnelPaths({
      network,
      answers,
      tunnelOf: server.tunnelOf,
      // Two sites that only their relay cannot dial must find each other without it.
      onDirect: (member) => {
        if (member.dialsOut) this.#remember(member, member.rpc);
      },
      clock,
      random,
    });
    const stop = (hasLeft: boolean): void => this.#stop(hasLeft);
    this.pool = this.#linked = new LinkedPool({ ...options, network, paths: this.paths, stop });
    this.#dialer = new LinkDialer({
      targets: () => this.#targets(),
      connect: (target, signal) => this.#connect(target, signal),
      maxWaitMs: () => this.#maxWaitMs(),
      onFailure: (failure, isRepeated) => {
        logger[isRepeated ? 'debug' : 'info'](failure, `no link with ${failure.site}`);
        this.#schedule();
      },
      clock,
      random,
    });
    const isAlive = (node: string): boolean =>
      gossip.members().some(({ name, status }) => name === node && status === 'alive');
    const dialBack = new DialBack({ network, answers, isAlive, clock, random });
    this.#introduced = introduceRelays(network, () => this.#schedule());
    this.#stopSharing = shareStatements(network, closedPool);
    closedPool.linkService = {
      accept: (socket, caller) => {
        if (this.#isStopped) socket.destroy();
        acceptLink(network, socket, caller, (member) => dialBack.guess(member)).catch(
          (error: unknown) => logger.debug({ error: errorMessage(error) }, 'no link was made'),
        );
      },
      isTunnel: (caller) => server.tunnelOf(caller) !== undefined,
      seesOlder: () => network.self.seesOlder,
      answer: (query) => this.#linked.answerQuery(query),
    };
    this.#stopFollowing = followRoutes(network, closedPool, {
      member: (member, route) => this.#linked.update(member, route),
      address: (member, route) => this.#paths.update(member, route),
      found: (site) => options.onRoute(site),
    });
    network.onRoutes(() => this.#schedule());
    network.onMessage((from, content) => {
      if (content.$case !== 'reachable') return;
      from.isReachable = content.reachable;
      this.#schedule();
    });
    network.onLink(() => {
      // At once, because the routes that follow the Hello must not be dialled directly.
      this.#judge();
      this.#schedule();
    });
    gossip.onEvent((event) => {
      if ('member' in event) this.#schedule();
    });
    closedPool.onChange(() => this.#schedule());
    this.#schedule();
  }

  status(): LinksStatus {
    return statusOf(this.#network, this.#dialer.failures);
  }

  /** Whether our last attempt at a link with this member has failed. It may have expelled or forgotten us. */
  hasFailed(site: string, address: string): boolean {
    return this.#dialer.failures.some((one) => one.site === site && one.address === address);
  }

  /** Joins gossip if this member should be in it and is not. To be called every few seconds. */
  async rejoin(): Promise<void> {
    if (this.#isCheckDue()) this.#schedule();
    await this.#scope.join();
  }

  /** No event tells of new stored addresses, or of a second route that makes a link unnecessary. */
  #isCheckDue(): boolean {
    const { closedPool, clock } = this.#options;
    return (
      this.#checked?.neighbours !== closedPool.neighbours ||
      spareLinkOf(this.#network) !== undefined ||
      clock.monotonicMs() - this.#checked.atMs >= recheckMs
    );
  }

  /** Many changes of one turn are handled together. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      if (this.#isStopped) return;
      const { closedPool, clock } = this.#options;
      this.#checked = { atMs: clock.monotonicMs(), neighbours: closedPool.neighbours };
      this.#judge();
      spareLinkOf(this.#network)?.link.close('it is no longer needed');
      this.#dialer.check();
      if (this.#dialer.hasTriedAll) this.#decide();
      this.#scope.blockOthers();
    });
  }

  /** Finds out whether we dial out, and announces what has changed about us. */
  #judge(): void {
    const { closedPool, logger } = this.#options;
    const { self, links, routes } = this.#network;
    if (this.#isStopped) return;
    const foreign = links.filter(({ peer }) => peer.site !== self.site);
    const isReachable = foreign.some((link) => link.direction === 'in' || link.isReachable);
    const dialsOut = foreign.length === 0 ? self.dialsOut : !isReachable;
    const described = this.#describe({ ...self, dialsOut });
    if (!isDeepStrictEqual(described, self)) routes.self = signMember(described, closedPool);
    if (dialsOut !== self.dialsOut) {
      const text = dialsOut
        ? `other sites cannot connect to ${described.rpc}: this syncer dials out`
        : 'other sites can connect to this syncer again';
      logger.info({ dialsOut }, text);
      closedPool.dialsOut = dialsOut;
      this.#paths.moved();
      this.#linked.report(self.node);
      this.#schedule();
      void this.#scope.join();
    }
    if (foreign.length > 0) this.#decide();
  }

  /** Gossip is joined once a member has said that it can dial us, or none can be asked. */
  #decide(): void {
    if (this.#scope.isDecided || this.#isStopped) return;
    this.#scope.isDecided = true;
    this.#schedule();
    void this.#scope.join();
  }

  #describe(self: Member): Member {
    const { closedPool, gossip, mayRelay } = this.#options;
    const own = gossip.members().find(({ name }) => name === gossip.node);
    const tags = own && readTags(own);
    if (own === undefined || tags === undefined) return self;
    return {
      ...self,
      site: closedPool.site,
      node: own.name,
      host: own.address,
      port: own.port,
      tags: own.tags,
      rpc: rpcAddressOf(own, tags),
      relays: mayRelay && !self.dialsOut,
      seesOlder: seesOlderSyncer(gossip),
    };
  }

  #targets(): ReturnType<typeof targetsOf> {
    const { roster, neighbours, expulsion } = this.#options.closedPool;
    if (!roster.isClosed || expulsion !== undefined) return [];
    const alive = this.#linked.members().flatMap((member) => {
      const tags = readTags(member);
      if (member.status !== 'alive' || tags?.hasLinks !== true || tags.dialsOut === true) return [];
      return { site: tags.cluster, address: rpcAddressOf(member, tags) };
    });
    return targetsOf(this.#network, {
      sites: roster.siteNames,
      pinned: this.#pinned,
      stored: neighbours.map(({ site, rpc: address }) => ({ site, address })),
      alive: [...alive, ...this.#introduced()],
    });
  }

  async #connect(target: Target, signal: AbortSignal): Promise<void> {
    const { closedPool } = this.#options;
    const network = this.#network;
    const preferProxy = this.#needsProxy;
    let link: MemberLink;
    try {
      link = await dialLink(network, closedPool, target, { signal, preferProxy });
    } catch (error) {
      if (error instanceof OlderVersionError) {
        this.#scope.older.add(target.address);
        this.#paths.foundOlder(target);
        this.#decide();
      }
      throw error;
    }
    if (this.#scope.older.delete(target.address)) this.#schedule();
    this.#needsProxy = link.proxy !== undefined;
    if (target.address !== link.peer.rpc) this.#remember(link.peer, target.address);
  }

  /** Stores an address that has worked, and that would otherwise be forgotten. */
  #remember({ site, host, port }: Member, rpc: string): void {
    this.#options.closedPool.reached({ site, gossip: hostPort(host, port), rpc });
  }

  #maxWaitMs(): number {
    const { self, links } = this.#network;
    if (!links.some(({ peer, isOpen }) => isOpen && peer.relays)) return maxWaitMs.alone;
    return self.dialsOut ? maxWaitMs.edge : maxWaitMs.linked;
  }

  #stop(hasLeft: boolean): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#dialer.stop();
    this.#stopSharing();
    this.#stopFollowing();
    const { routes } = this.#network;
    routes.self = signMember({ ...routes.self, hasLeft }, this.#options.closedPool);
    this.#network.close('the syncer stops');
  }
}
