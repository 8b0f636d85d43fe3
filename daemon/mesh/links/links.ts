// Starts the links of a member of a closed pool, and reports what they find to the directory and the transport.

import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { stalledAt } from '../../support/dial.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { Directory } from '../directory/directory.ts';
import { announcesWorkstation, readTags, rpcAddressOf, withAbsence } from '../directory/tags.ts';
import type { Clone, RoutingStatus } from '../directory/types.ts';
import type { BlockingPool, GossipPool, PingResult } from '../gossip/pool.ts';
import { withHandshakeTimeout } from '../transport/tls-client.ts';
import { NotAMemberError, type Transport } from '../transport/transport.ts';
import type { Endpoint } from '../transport/types.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { exchangeProofs } from '../trust/exchange.ts';
import type { Neighbour } from '../trust/pool-file.ts';
import { findClones } from './clones.ts';
import { DialBack } from './dial-back.ts';
import { followRoutes } from './follow-routes.ts';
import { GossipScope, seesOlderSyncer } from './gossip-scope.ts';
import { acceptLink, linkProtocol, OlderVersionError, openLink } from './handshake.ts';
import { Hops } from './hops.ts';
import { introduceRelays } from './introductions.ts';
import { LinkDialer } from './link-dialer.ts';
import { signMember } from './member-record.ts';
import { Network, type MemberRoute } from './network.ts';
import { shareStatements } from './statements.ts';
import { buildRoutingStatus } from './status.ts';
import { chooseTargets, findSpareLink, isWorthLinking } from './targets.ts';
import { answersPing, asAnnounced, asTunnelRoute, serveTunnel } from './tunnel-services.ts';

export interface LinksOptions {
  readonly closedPool: ClosedPool;
  /** Started. */
  readonly gossip: BlockingPool;
  readonly directory: Directory;
  readonly transport: Transport;
  /** `peers.relay`. */
  readonly mayRelay: boolean;
  /** The only sites to use as relays, if any. */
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
const pingTimeoutMs = 5_000;

export class Links {
  readonly hops: Hops;
  readonly #options: LinksOptions;
  readonly #network: Network;
  readonly #dialer: LinkDialer;
  readonly #stopSharing: () => void;
  readonly #introduced: () => readonly Endpoint[];
  readonly #stopFollowing: () => void;
  readonly #scope: GossipScope;
  /** When the last check ran, and with which stored addresses. */
  #checked: { readonly atMs: number; readonly neighbours: readonly Neighbour[] } | undefined;
  #clones: readonly Clone[] = [];
  #isFindingClones = false;
  #needsProxy = false;
  #isScheduled = false;
  #isStopped = false;

  constructor(options: LinksOptions) {
    const { closedPool, gossip, transport, clock, random, logger } = options;
    this.#options = options;
    const id = randomBytes(9).toString('base64url');
    const network = (this.#network = new Network({
      self: signMember(
        this.#describe(Member.create({ id, dialsOut: closedPool.dialsOut })),
        closedPool,
      ),
      pinned: () => this.#pinned,
      serve: (stream, open, from) =>
        open.service === 'dial'
          ? this.hops.serve(stream, open, from)
          : serveTunnel(transport, stream, open),
      clock,
      logger,
    }));
    this.hops = new Hops(network, closedPool, transport.paths);
    this.#scope = new GossipScope({ closedPool, gossip, network });
    // Two sites that only their relay cannot dial must find each other without it.
    transport.paths.onDirect(({ id }) => {
      const member = network.routes.best.get(id)?.member;
      if (member?.dialsOut === true) this.#remember(member, member.rpc);
    });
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
    const dialBack = new DialBack({
      network,
      answers: transport.answersDirectly,
      isAlive,
      clock,
      random,
    });
    this.#introduced = introduceRelays(network, () => this.#schedule());
    this.#stopSharing = shareStatements(network, closedPool);
    transport.accept(linkProtocol, (socket, caller) => {
      if (this.#isStopped) socket.destroy();
      acceptLink(network, socket, caller, (member) => dialBack.guess(member)).catch(
        (error: unknown) => logger.debug({ error: errorMessage(error) }, 'no link was made'),
      );
    });
    this.#stopFollowing = followRoutes(network, closedPool, {
      member: (member, route) => this.#reportMember(member, route),
      address: (member, route) =>
        transport.paths.update(asAnnounced(member), route && asTunnelRoute(network, route)),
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
    this.#report();
    this.#schedule();
  }

  status(): RoutingStatus {
    const status = buildRoutingStatus(this.#network, this.#dialer.failures);
    return this.#clones.length === 0 ? status : { ...status, clones: this.#clones };
  }

  /** Joins gossip if this member should be in it and is not. To be called every few seconds. */
  async rejoin(): Promise<void> {
    if (this.#isCheckDue()) this.#schedule();
    void this.#findClones();
    await this.#scope.join();
  }

  /** Pings a member through a tunnel. Returns `undefined` if gossip can reach it. */
  ping(
    ...[node, address, timeoutMs]: Parameters<GossipPool['ping']>
  ): Promise<PingResult> | undefined {
    const { self, routes } = this.#network;
    const isAsked = (member: Member): boolean =>
      member.node === node && member.host === address.host && member.port === address.port;
    const route = [...routes.best.values()].find(({ member }) => isAsked(member));
    // Gossip would find this member itself, where a clone behind another router has our name and address.
    if (!isAsked(self) && !this.#isApart(route)) return undefined;
    const answers = route ? answersPing(this.#network, route, timeoutMs) : Promise.resolve(false);
    return answers.then((tcp) => ({ udp: false, tcp }));
  }

  stop(hasLeft: boolean, awayForMs?: number): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#dialer.stop();
    this.#stopSharing();
    this.#stopFollowing();
    const { routes } = this.#network;
    const tags = withAbsence(routes.self.tags, awayForMs);
    routes.self = signMember({ ...routes.self, tags, hasLeft }, this.#options.closedPool);
    this.#network.close('the syncer stops');
  }

  #report(): void {
    this.#options.transport.paths.updateSelf(asAnnounced(this.#network.self));
    this.#options.directory.reportLinks(this.status());
  }

  async #findClones(): Promise<void> {
    if (this.#isFindingClones) return;
    const { closedPool, logger } = this.#options;
    this.#isFindingClones = true;
    const clones = await findClones(this.#network, closedPool.roster);
    this.#isFindingClones = false;
    if (isDeepStrictEqual(clones, this.#clones)) return;
    this.#clones = clones;
    for (const one of clones)
      logger.warn({ ...one }, `several machines run with the key of ${one.site}`);
    this.#schedule();
  }

  #reportMember(member: Member, route: MemberRoute | undefined): void {
    const { directory } = this.#options;
    if (member.node !== directory.node) directory.reportMember(member, route !== undefined);
    else if (route !== undefined && this.#isApart(route)) {
      // Unless it answers, it is this syncer before a crash. Gossip finds the others of its name that can be dialled.
      void answersPing(this.#network, route, pingTimeoutMs).then((answers) => {
        if (answers) directory.reportNameConflict(member);
      });
    }
  }

  #isApart(route: MemberRoute | undefined): boolean {
    return route !== undefined && (route.member.dialsOut || this.#network.self.dialsOut);
  }

  /** No event tells of new stored addresses, or of a second route that makes a link unnecessary. */
  #isCheckDue(): boolean {
    const { closedPool, clock } = this.#options;
    return (
      this.#checked?.neighbours !== closedPool.neighbours ||
      findSpareLink(this.#network) !== undefined ||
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
      this.#network.shed(findSpareLink(this.#network));
      this.#dialer.check();
      if (this.#dialer.hasTriedAll) this.#decide();
      this.#scope.blockOthers();
      this.#report();
    });
  }

  /** Finds out whether we dial out, and announces what has changed about us. */
  #judge(): void {
    const { closedPool, logger } = this.#options;
    const { self, links, routes } = this.#network;
    if (this.#isStopped) return;
    const foreign = links.filter(({ peer }) => peer.site !== self.site && !this.#movesWith(peer));
    // A laptop in the network of an edge can dial it, although no site can.
    const ofSites = foreign.filter(({ peer }) => !announcesWorkstation(peer));
    const isReachable = (ofSites.length > 0 ? ofSites : foreign).some(
      (link) => link.direction === 'in' || link.isReachable,
    );
    // The successor of an edge is in the same network, which it cannot find out while its hub is away.
    const isBesideEdge = links.some(({ peer }) => peer.dialsOut && this.#movesWith(peer));
    const dialsOut = foreign.length === 0 ? self.dialsOut || isBesideEdge : !isReachable;
    const described = this.#describe({ ...self, dialsOut });
    if (!isDeepStrictEqual(described, self)) routes.self = signMember(described, closedPool);
    if (dialsOut !== self.dialsOut) {
      const text = dialsOut
        ? `other sites cannot connect to ${described.rpc}: this syncer dials out`
        : 'other sites can connect to this syncer again';
      logger.info({ dialsOut }, text);
      closedPool.dialsOut = dialsOut;
      this.#report();
      this.#schedule();
      void this.#scope.join();
    }
    if (foreign.length > 0) this.#decide();
  }

  /** The two daemons of a move are two sites on one machine, so their link says nothing about the network. */
  #movesWith({ site, host }: Member): boolean {
    const { successors } = this.#options.directory;
    const { self } = this.#network;
    const follows = (later: string, former: string): boolean =>
      successors.predecessorsOf(later).includes(former);
    return host === self.host && (follows(site, self.site) || follows(self.site, site));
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

  #targets(): ReturnType<typeof chooseTargets> {
    const { roster, neighbours, expulsion } = this.#options.closedPool;
    if (!roster.isClosed || expulsion !== undefined) return [];
    const alive = this.#options.directory
      .syncers()
      .filter(
        ({ status, info }) =>
          status === 'alive' && info.hasLinks === true && info.dialsOut !== true,
      )
      .map((syncer) => ({ site: syncer.info.cluster, address: rpcAddressOf(syncer, syncer.info) }));
    const { siteNames, workstations } = roster;
    return chooseTargets(this.#network, {
      // Workstations relay nothing, so they are dialled last.
      sites: [...siteNames.filter((site) => !workstations.includes(site)), ...workstations],
      pinned: this.#pinned,
      stored: neighbours.map(({ site, rpc: address }) => ({ site, address })),
      alive: [...alive, ...this.#introduced()],
    });
  }

  get #pinned(): readonly string[] {
    const { through, directory, closedPool } = this.#options;
    const sites = through.flatMap((site) => directory.successors.withSuccessors(site));
    return sites.includes(closedPool.site) ? [] : sites;
  }

  /** Any member may answer, because a site that is moved or set up anew hands its address on. */
  async #connect(target: Endpoint, stop: AbortSignal): Promise<void> {
    const { closedPool, transport } = this.#options;
    const { address } = target;
    const signal = withHandshakeTimeout(stop);
    const connection = await transport
      .connectAt(address, linkProtocol, { signal, preferProxy: this.#needsProxy })
      .catch(async (error: unknown) => {
        if (error instanceof NotAMemberError) await exchangeProofs(closedPool, address, []);
        throw error;
      });
    const { site } = connection.peer;
    if (site !== target.site && !isWorthLinking(this.#network, this.#pinned, site)) {
      connection.socket.destroy();
      throw new Error(`cluster '${site}' answered instead of '${target.site}'`);
    }
    const link = await openLink(this.#network, address, connection, signal).catch(
      async (error: unknown) => {
        if (error instanceof OlderVersionError) {
          this.#scope.older.add(address);
          transport.paths.foundOlder(target);
          this.#decide();
        } else if (signal.aborted) {
          throw new Error(stalledAt(address), { cause: error });
        } else {
          await exchangeProofs(closedPool, address, closedPool.roster.rootsOf(site));
        }
        throw error;
      },
    );
    if (this.#scope.older.delete(address)) this.#schedule();
    this.#needsProxy = link.proxy !== undefined;
    if (address !== link.peer.rpc) this.#remember(link.peer, address);
  }

  /** Stores an address that has worked, and that would otherwise be forgotten. */
  #remember({ site, host, port }: Member, rpc: string): void {
    this.#options.directory.reportReached({ site, gossip: hostPort(host, port), rpc });
  }

  #maxWaitMs(): number {
    const { self, links } = this.#network;
    if (!links.some(({ peer, isOpen }) => isOpen && peer.relays)) return maxWaitMs.alone;
    return self.dialsOut ? maxWaitMs.edge : maxWaitMs.linked;
  }
}
