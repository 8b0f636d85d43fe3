// Chooses between a direct connection and a tunnel for each member, and goes back to the direct one when it works again.

import type { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { readAddress } from '../../support/address.ts';
import { backoff } from '../../support/backoff.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import { isInOwnSubnet } from '../../support/host-addresses.ts';
import { forwardLocally } from './local-forward.ts';
import type { Random } from '../../support/random.ts';
import type { Path, Paths } from '../replication/paths.ts';
import type { Target } from '../links/handshake.ts';
import type { MemberRoute, Network } from '../links/network.ts';

export interface TunnelPathsOptions {
  readonly network: Network;
  answers(target: Target, signal: AbortSignal): Promise<boolean>;
  readonly tunnelOf: Paths['tunnelOf'];
  /** Called when a member that was reached through a tunnel has answered directly. */
  onDirect(member: Member): void;
  readonly clock: Clock;
  readonly random: Random;
}

/** A direct connection that has become possible is used this late. */
const retryMs = 15_000;
/** The same for a member that dials out. Its relay notices sooner if it can be dialled. */
const edgeRetryMs = 600_000;
/** How long a tunnel stays after its use, for a goodbye that is still on its way. */
const lingerMs = 2_000;

/** What is known of one member, by its site and RPC address. */
interface Destination extends Target {
  /** As it was last announced. Missing if it never was, like an older version. */
  member?: Member;
  route?: MemberRoute | undefined;
  /** What the last direct attempt has shown. It is forgotten when the member or we have moved. */
  direct?: 'works' | 'fails' | undefined;
  /** Whether a direct attempt has ever worked. */
  wasReached?: boolean;
  /** The paths in use, with the route of each tunnel. */
  readonly users: Map<AbortController, MemberRoute | undefined>;
  probing?: AbortController | undefined;
}

export class TunnelPaths implements Paths {
  readonly tunnelOf: Paths['tunnelOf'];
  readonly #options: TunnelPathsOptions;
  readonly #destinations = new Map<string, Destination>();

  constructor(options: TunnelPathsOptions) {
    this.#options = options;
    this.tunnelOf = options.tunnelOf;
  }

  async use<Result>(
    site: string,
    address: string,
    run: (path: Path) => Promise<Result>,
  ): Promise<Result> {
    const { network, clock } = this.#options;
    const destination = this.#find(site, address);
    const route = this.#routeOfTunnel(destination);
    const obstacle = route === undefined ? this.#obstacle(destination) : undefined;
    if (obstacle !== undefined) throw new Error(obstacle);
    const user = new AbortController();
    destination.users.set(user, route);
    this.#probeIfTunnelled(destination);
    let close = (): void => undefined;
    try {
      if (route === undefined) return await run({ address, superseded: user.signal });
      const stream = network.openTunnel(route, 'rpc');
      close = () => void stream.destroy();
      const local = await forwardLocally(stream);
      close = () => local.close();
      return await run({
        address: local.address,
        tunnel: { address, relays: route.relays.map((relay) => relay.site) },
        superseded: user.signal,
        failure: () => stream.failure,
      });
    } finally {
      if (route !== undefined) clock.after(lingerMs, close);
      destination.users.delete(user);
      this.#probeIfTunnelled(destination);
    }
  }

  isDirect(site: string, address: string): boolean {
    const destination = this.#find(site, address);
    return (this.#routeOfTunnel(destination) ?? this.#obstacle(destination)) === undefined;
  }

  directFailed(site: string, address: string): void {
    this.#find(site, address).direct = 'fails';
  }

  /** Takes the route to a member, or its loss. */
  update(member: Member, route: MemberRoute | undefined): void {
    const destination = this.#find(member.site, member.rpc);
    const before = destination.member;
    const isSame = before?.id === member.id && before.dialsOut === member.dialsOut;
    // Without a route, the direct attempts go on and show again whether they fail.
    if (!isSame || destination.route === undefined) this.#forget(destination);
    destination.member = member;
    destination.route = route;
    this.#reconsider(destination);
  }

  /** A version without links has answered, so whatever was announced of that address is outdated. */
  foundOlder({ site, address }: Target): void {
    delete this.#find(site, address).member;
  }

  /** Chooses all paths again, because this member has begun or ceased to dial out. */
  moved(): void {
    for (const destination of this.#destinations.values()) {
      this.#forget(destination);
      this.#reconsider(destination);
    }
  }

  #find(site: string, address: string): Destination {
    const key = `${site} ${address}`;
    const destination = this.#destinations.get(key) ?? { site, address, users: new Map() };
    this.#destinations.set(key, destination);
    return destination;
  }

  #forget(destination: Destination): void {
    destination.direct = undefined;
    destination.probing?.abort();
    destination.probing = undefined;
  }

  /** Returns nothing if no tunnel is needed, or none is possible. */
  #routeOfTunnel({ site, route, direct }: Destination): MemberRoute | undefined {
    const { self } = this.#options.network;
    if (route === undefined || site === self.site || direct === 'works') return undefined;
    return direct === 'fails' || self.dialsOut || route.member.dialsOut ? route : undefined;
  }

  /** Returns why a direct attempt at a member without a route is pointless, if it is. */
  #obstacle({ site, member, wasReached }: Destination): string | undefined {
    const { self } = this.#options.network;
    if (member === undefined || site === self.site || wasReached === true) return undefined;
    if (member.dialsOut) return `'${site}' dials out, and no relay of ours hears it`;
    // Also without any link: a direct stream would win against the next link, and be ended by it a moment later.
    return self.dialsOut ? `no relay of ours hears '${site}'` : undefined;
  }

  #reconsider(destination: Destination): void {
    const best = this.#routeOfTunnel(destination);
    for (const [user, used] of destination.users) {
      if (best !== undefined && !isSameWay(best, used)) user.abort('another route is better');
      // A tunnel without a route breaks by itself, and says why.
      else if (best === undefined && used !== undefined && destination.route !== undefined) {
        user.abort('a direct connection is possible');
      }
    }
    this.#probeIfTunnelled(destination);
  }

  #probeIfTunnelled(destination: Destination): void {
    const isTunnelled = [...destination.users.values()].some((route) => route !== undefined);
    if (!isTunnelled) {
      destination.probing?.abort();
      destination.probing = undefined;
    } else if (destination.probing === undefined && this.#mayProbe(destination)) {
      destination.probing = new AbortController();
      // It only rejects when it is aborted.
      this.#probe(destination, destination.probing.signal).catch(() => undefined);
    }
  }

  /**
   * A member that dials out keeps its traffic on its one link, unless the other one is in its own network. That may also
   * be another subnet, which their relay cannot reach either: one attempt shows it.
   */
  #mayProbe({ address, member, direct, wasReached }: Destination): boolean {
    const { self } = this.#options.network;
    if (address === self.rpc) return false;
    if (!self.dialsOut || wasReached === true || isInOwnSubnet(readAddress(address).host))
      return true;
    return member?.dialsOut === true && direct === undefined;
  }

  async #probe(destination: Destination, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.#options;
    const maxMs = destination.member?.dialsOut === true ? edgeRetryMs : retryMs;
    const pauses = backoff({ initialMs: 2_000, maxMs, factor: 3 }, random);
    while (!(await this.#options.answers(destination, signal))) {
      signal.throwIfAborted();
      destination.direct = 'fails';
      if (!this.#mayProbe(destination)) return;
      await sleep(clock, pauses.nextMs(), signal);
    }
    signal.throwIfAborted();
    destination.direct = 'works';
    destination.wasReached = true;
    if (destination.member !== undefined) this.#options.onDirect(destination.member);
    this.#reconsider(destination);
  }
}

function isSameWay(one: MemberRoute, other: MemberRoute | undefined): boolean {
  const idsOf = ({ member, relays }: MemberRoute): string =>
    [member, ...relays].map(({ id }) => id).join();
  return one.link === other?.link && idsOf(one) === idsOf(other);
}
