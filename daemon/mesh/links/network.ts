// The links of this member, the routes that they offer, and the tunnels along those routes. It knows no transport:
// handshake.ts attaches the connections.

import { Emitter } from '../../../proto/system/emitter.ts';
import type { Member, Open, Routes } from '../../../proto/gen/syncer/link/v1/link.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { readAddress } from '../../support/address.ts';
import { DnsWatch } from '../../support/dns-watch.ts';
import type { Logger } from '../../support/logger.ts';
import type { Content } from './frame-socket.ts';
import { edgeHeartbeatSeconds, heartbeatSeconds, maxRelays } from './limits.ts';
import { Link, type LinkState } from './link.ts';
import { RouteTable, type Neighbour, type Route, type RouteChange } from './routes.ts';
import { closeFrame, splice, Tunnels, TunnelStream, type Segment } from './tunnels.ts';

export interface LinkFacts {
  readonly id: string;
  readonly direction: 'out' | 'in';
  /** As of its Hello. */
  readonly peer: Member;
  /** What we have dialled, or where the connection came from. */
  readonly address: string;
  /** Of the other side's certificate. */
  readonly root: string;
  readonly proxy?: string | undefined;
}

/** A link with the member at its other end. */
export interface MemberLink extends Neighbour, Omit<LinkFacts, 'peer'> {
  readonly peer: Member;
  readonly link: Link;
  readonly tunnels: Tunnels;
  readonly since: Moment;
  /** Whether the other side has announced routes, which shows that it uses the link. */
  isInUse: boolean;
  isSpare: boolean;
  /** Whether the side that was dialled can dial the other one. */
  isReachable: boolean;
}

export type MemberRoute = Route<MemberLink>;

export interface NetworkOptions {
  readonly self: Member;
  /** The sites that we prefer as relays. */
  readonly pinned: () => readonly string[];
  /** Connects a tunnel that ends here with a service. Returns false if there is no such service. */
  serve(stream: TunnelStream, open: Open, from: MemberLink): boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Released versions close a tunnel with the same words. */
export const unknownService = 'does not know the service of the tunnel';

export class Network {
  readonly routes: RouteTable<MemberLink>;
  readonly #options: NetworkOptions;
  readonly #links = new Set<MemberLink>();
  readonly #routeChanges = new Emitter<[readonly RouteChange<MemberLink>[]]>();
  readonly #linkChanges = new Emitter<[MemberLink]>();
  readonly #messages = new Emitter<[MemberLink, Content]>();
  readonly onRoutes = this.#routeChanges.on;
  /** Called when a link has got or lost its connection, has come into use, or has closed. */
  readonly onLink = this.#linkChanges.on;
  /** Called with the frames that are about neither routes nor tunnels. */
  readonly onMessage = this.#messages.on;

  constructor(options: NetworkOptions) {
    this.#options = options;
    const { self, pinned } = options;
    this.routes = new RouteTable(self, { pinned, onChange: this.#routeChanges.emit });
  }

  get self(): Member {
    return this.routes.self;
  }

  /** The oldest first. */
  get links(): readonly MemberLink[] {
    return [...this.#links];
  }

  /** Returns a new link, to which the caller attaches a connection. */
  add(facts: LinkFacts, isReachable: boolean): MemberLink {
    const { clock } = this.#options;
    const link = new Link({
      id: facts.id,
      clock,
      heartbeatSeconds: () => (this.self.dialsOut ? edgeHeartbeatSeconds : heartbeatSeconds),
      onFrame: (content, tunnel) => this.#receive(added, content, tunnel),
      onState: (state, reason) => {
        if (state === 'closed') watch?.stop();
        this.#changed(added, state, reason);
      },
    });
    const watch: DnsWatch | undefined =
      facts.direction === 'out'
        ? new DnsWatch(readAddress(facts.address).host, (detail) => link.reconnect(detail), clock)
        : undefined;
    const added: MemberLink = {
      ...facts,
      link,
      tunnels: new Tunnels({
        isDialer: facts.direction === 'out',
        send: (content, tunnel) => link.send(content, tunnel),
        accept: (open, segment) => this.#accept(added, open, segment),
      }),
      since: new Moment(clock),
      isInUse: false,
      isSpare: false,
      isReachable,
      get isOpen() {
        return link.state === 'open';
      },
      announce: (routes) => link.send({ $case: 'routes', routes }),
    };
    this.#links.add(added);
    this.routes.add(added);
    return added;
  }

  openTunnel({ member, link }: MemberRoute, service: 'rpc' | 'ping' | 'dial'): TunnelStream {
    const open = { to: member.id, service, from: this.self.rpc, relays: [] };
    return new TunnelStream(link.tunnels.open(open));
  }

  /** Moves the routes away from `spare`, and closes it once our requests and calls on it have ended. To be repeated until then. */
  shed(spare: MemberLink | undefined): void {
    for (const link of this.#links) {
      if (link.isSpare === (link === spare)) continue;
      link.isSpare = link === spare;
      this.routes.reconsider(link);
    }
    if (spare?.isOpen === true && spare.tunnels.hasOwn) return;
    spare?.link.close('it is no longer needed');
  }

  close(reason: string): void {
    for (const { link } of this.links) link.close(reason);
  }

  #receive(from: MemberLink, content: Content, tunnel: number): void {
    switch (content.$case) {
      case 'routes':
        this.#receiveRoutes(from, content.routes);
        break;
      case 'open':
      case 'data':
      case 'credit':
      case 'close':
        from.tunnels.receive(content, tunnel);
        break;
      default:
        this.#messages.emit(from, content);
    }
  }

  #receiveRoutes(from: MemberLink, routes: Routes): void {
    this.routes.receive(from, routes);
    if (from.isInUse) return;
    from.isInUse = true;
    const { peer, direction, address, proxy } = from;
    const about = { peer: peer.site, node: peer.node, direction, address, proxy };
    this.#options.logger.info(about, `link with ${peer.site}: connected`);
    for (const old of this.links) {
      if (old === from) continue;
      if (isReplacedBy(old, from)) old.link.close('a newer link has replaced it');
      // The machine was restarted without closing its connection, or this is a clone. Only then is the link resumed.
      else if (old.peer.node === peer.node && old.peer.id !== peer.id) old.link.interrupt();
    }
    this.#linkChanges.emit(from);
  }

  #accept(from: MemberLink, open: Open, segment: Segment): void {
    const { self } = this;
    const refuse = (reason: string): void => segment.send(closeFrame(`'${self.site}' ${reason}`));
    const route = this.routes.best.get(open.to);
    if (open.to === self.id) {
      const isServed = this.#options.serve(new TunnelStream(segment), open, from);
      if (!isServed) refuse(unknownService);
    } else if (!self.relays) {
      refuse('does not relay');
    } else if (route === undefined || route.link === from || open.relays.length >= maxRelays) {
      refuse('has no route to that site');
    } else {
      splice(segment, route.link.tunnels.open({ ...open, relays: [self.site, ...open.relays] }));
    }
  }

  #changed(changed: MemberLink, state: LinkState, reason: string): void {
    const { peer, direction, isInUse } = changed;
    const about = { peer: peer.site, node: peer.node, direction, reason };
    // A link that is resumed in time has disturbed nothing.
    const level = state === 'closed' && isInUse ? 'info' : 'debug';
    this.#options.logger[level](about, `link with ${peer.site}: ${state}`);
    if (state === 'closed') {
      this.#links.delete(changed);
      this.routes.remove(changed);
      changed.tunnels.close(
        `the link between '${this.self.site}' and '${peer.site}' has ended: ${reason}`,
      );
    } else {
      this.routes.reconsider(changed);
    }
    this.#linkChanges.emit(changed);
  }
}

/** Whether nobody will resume a link any more, because its member has dialled anew or was restarted. */
function isReplacedBy(old: MemberLink, now: MemberLink): boolean {
  if (old.direction === now.direction && old.peer.id === now.peer.id) return true;
  return !old.isOpen && old.peer.node === now.peer.node;
}
