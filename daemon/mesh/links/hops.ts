// Finds the ways to a site for traffic that needs TCP connections of its own, because it would hold up a link.

import type { Open } from '../../../proto/gen/syncer/link/v1/link.ts';
import { readTags } from '../directory/tags.ts';
import type { Paths } from '../transport/paths.ts';
import { handshakeTimeoutMs } from '../transport/tls-client.ts';
import type { Hop } from '../transport/types.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { isGenuineMember } from './member-record.ts';
import { unknownService, type MemberLink, type MemberRoute, type Network } from './network.ts';
import { asAnnounced, asTunnelRoute, awaitFailure } from './tunnel-services.ts';
import type { TunnelStream } from './tunnels.ts';

export class Hops {
  /** Called when a member asks us to dial it, with our own id. Without it, such requests are refused. */
  dial: ((hop: Hop, self: string) => void) | undefined;
  readonly #network: Network;
  readonly #pool: ClosedPool;
  readonly #paths: Paths;

  constructor(network: Network, pool: ClosedPool, paths: Paths) {
    this.#network = network;
    this.#pool = pool;
    this.#paths = paths;
  }

  /** Returns the ways to the syncers of a site, the best first, and then the one to the next relay. */
  to(site: string): readonly Hop[] {
    const routes = this.#routesTo(site)
      .filter(({ member }) => isGenuineMember(member, this.#pool.roster))
      .sort((one, other) => one.relays.length - other.relays.length);
    const direct = routes.flatMap((route) => this.#direct(route));
    const [shortest] = routes;
    return shortest?.relays[0] === undefined ? direct : [...direct, besideLink(shortest.link)];
  }

  /** Returns a text that changes with the routes to a site. */
  versionOf(site: string): string {
    return this.#routesTo(site)
      .map((route) => asTunnelRoute(this.#network, route).id)
      .join(' ');
  }

  /** Called when `versionOf` may have changed. */
  onChange(listener: () => void): void {
    this.#network.onRoutes(listener);
    this.#network.onLink(listener);
  }

  /** Returns false if the member refuses, and rejects if it cannot be asked. */
  async askToDial(member: string): Promise<boolean> {
    const route = this.#network.routes.best.get(member);
    if (route === undefined) throw new Error('the link has ended');
    const failure = await awaitFailure(this.#network.openTunnel(route, 'dial'), handshakeTimeoutMs);
    if (failure?.endsWith(unknownService) === false) throw new Error(failure);
    return failure === undefined;
  }

  /** The other end of `askToDial`. */
  serve(stream: TunnelStream, { from, relays }: Open, link: MemberLink): boolean {
    if (this.dial === undefined) return false;
    // Nobody has signed `from`, so it only chooses among the addresses that members have announced.
    const route = [...this.#network.routes.best.values()].find(
      ({ member }) =>
        member.rpc === from && !member.dialsOut && isGenuineMember(member, this.#pool.roster),
    );
    const hop =
      relays.length === 0 && link.direction === 'out'
        ? besideLink(link)
        : route && this.#atAddress(route);
    if (hop !== undefined) this.dial(hop, this.#network.self.id);
    stream.end().resume();
    return true;
  }

  #routesTo(site: string): readonly MemberRoute[] {
    return [...this.#network.routes.best.values()].filter(
      ({ member, link }) =>
        member.site === site &&
        link.isOpen &&
        !member.hasLeft &&
        readTags(member)?.claim !== 'duplicate',
    );
  }

  #direct(route: MemberRoute): readonly Hop[] {
    const { member, link, relays } = route;
    if (relays.length === 0) return [besideLink(link)];
    const mayAnswer = !member.dialsOut || this.#paths.isDirect(asAnnounced(member));
    return [
      ...(mayAnswer ? [this.#atAddress(route)] : []),
      ...(this.#network.self.dialsOut ? [] : [{ site: member.site, member: member.id }]),
    ];
  }

  #atAddress({ member, link }: MemberRoute): Hop {
    return {
      site: member.site,
      member: member.id,
      address: member.rpc,
      preferProxy: link.proxy !== undefined,
    };
  }
}

/** The side that has dialled a link can dial the same address again. */
function besideLink({ peer, direction, address, proxy }: MemberLink): Hop {
  const hop = { site: peer.site, member: peer.id };
  return direction === 'in' ? hop : { ...hop, address, preferProxy: proxy !== undefined };
}
