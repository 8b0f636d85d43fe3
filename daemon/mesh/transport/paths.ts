// Chooses between a direct connection and a tunnel for each member, and goes back to the direct one when it works again.

import type { Duplex } from 'node:stream';
import { Emitter } from '../../../proto/system/emitter.ts';
import { readAddress } from '../../support/address.ts';
import { backoff } from '../../support/backoff.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import { DnsWatch } from '../../support/dns-watch.ts';
import { isInOwnSubnet } from '../../support/host-addresses.ts';
import { forwardLocally } from './local-forward.ts';
import type { Random } from '../../support/random.ts';
import type { Endpoint, Path, TunnelRoute } from './types.ts';

export interface PathsOptions {
  answers(endpoint: Endpoint, signal: AbortSignal): Promise<boolean>;
  readonly clock: Clock;
  readonly random: Random;
}

/** One run of a syncer, as it has announced itself on the links. */
export interface Announced extends Endpoint {
  readonly id: string;
  readonly dialsOut: boolean;
}

/** A direct connection that has become possible is used this late. */
const retryMs = 15_000;
/** The same for a member that dials out. Its relay notices sooner if it can be dialled. */
const edgeRetryMs = 600_000;
/** How long a tunnel stays after its use, for a goodbye that is still on its way. */
const lingerMs = 2_000;

/** What is known of one member, by its site and RPC address. */
interface Destination extends Endpoint {
  /** As it was last announced. Missing if it never was. */
  member?: Announced;
  route?: TunnelRoute | undefined;
  /** What the last direct attempt has shown. It is forgotten when the member or we have moved. */
  direct?: 'works' | 'fails' | undefined;
  /** Whether a direct attempt has ever worked. */
  wasReached?: boolean;
  /** The paths in use, with the route of each tunnel. */
  readonly users: Map<AbortController, TunnelRoute | undefined>;
  probing?: AbortController | undefined;
}

export class Paths {
  readonly #options: PathsOptions;
  readonly #destinations = new Map<string, Destination>();
  readonly #directAnswers = new Emitter<[Announced]>();
  /** Called when a member that was reached through a tunnel has answered directly. */
  readonly onDirect = this.#directAnswers.on;
  #self: Omit<Announced, 'id'> = { site: '', address: '', dialsOut: false };

  constructor(options: PathsOptions) {
    this.#options = options;
  }

  /** Calls `run` with the best path to a syncer. Rejects at once if there is none. */
  use<Result>(endpoint: Endpoint, run: (path: Path) => Promise<Result>): Promise<Result> {
    return this.useStream(endpoint, async (path, stream) => {
      if (stream === undefined) return run(path);
      const local = await forwardLocally(stream);
      try {
        return await run({ ...path, address: local.address });
      } finally {
        this.#options.clock.after(lingerMs, () => local.close());
      }
    });
  }

  /** Like `use`, but a tunnel is given as a stream, and has no local address. */
  async useStream<Result>(
    endpoint: Endpoint,
    run: (path: Path, stream?: Duplex) => Promise<Result>,
  ): Promise<Result> {
    const { clock } = this.#options;
    const { address } = endpoint;
    const destination = this.#find(endpoint);
    const route = this.#routeOfTunnel(destination);
    const obstacle = route === undefined ? this.#obstacle(destination) : undefined;
    if (obstacle !== undefined) throw new Error(obstacle);
    const user = new AbortController();
    destination.users.set(user, route);
    this.#probeIfTunnelled(destination);
    const watch =
      route === undefined
        ? new DnsWatch(readAddress(address).host, (detail) => user.abort(detail), clock)
        : undefined;
    let close = (): void => undefined;
    try {
      if (route === undefined) return await run({ address, superseded: user.signal });
      const stream = route.open();
      close = () => void stream.destroy();
      const tunnel = { address, relays: route.relays };
      const path = { address, tunnel, superseded: user.signal, failure: () => stream.failure };
      return await run(path, stream);
    } finally {
      watch?.stop();
      if (route !== undefined) clock.after(lingerMs, close);
      destination.users.delete(user);
      this.#probeIfTunnelled(destination);
    }
  }

  /** Whether `use` would dial the syncer directly. */
  isDirect(endpoint: Endpoint): boolean {
    const destination = this.#find(endpoint);
    return (this.#routeOfTunnel(destination) ?? this.#obstacle(destination)) === undefined;
  }

  /** Reports that a direct connection does not work, so that a tunnel is used until one does. */
  directFailed(endpoint: Endpoint): void {
    this.#find(endpoint).direct = 'fails';
  }

  /** Takes the route to a member, or its loss. */
  update(member: Announced, route: TunnelRoute | undefined): void {
    const destination = this.#find(member);
    const before = destination.member;
    const isSame = before?.id === member.id && before.dialsOut === member.dialsOut;
    // Without a route, the direct attempts go on and show again whether they fail.
    if (!isSame || destination.route === undefined) this.#forget(destination);
    destination.member = member;
    destination.route = route;
    this.#reconsider(destination);
  }

  /** A version without links has answered, so whatever was announced of that address is outdated. */
  foundOlder(endpoint: Endpoint): void {
    delete this.#find(endpoint).member;
  }

  /** Takes what this member announces. If it has begun or ceased to dial out, all paths are chosen again. */
  updateSelf(self: Announced): void {
    const hasSwitched = self.dialsOut !== this.#self.dialsOut;
    this.#self = self;
    if (!hasSwitched) return;
    for (const destination of this.#destinations.values()) {
      this.#forget(destination);
      this.#reconsider(destination);
    }
  }

  #find({ site, address }: Endpoint): Destination {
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
  #routeOfTunnel({ site, member, route, direct }: Destination): TunnelRoute | undefined {
    const self = this.#self;
    if (route === undefined || site === self.site || direct === 'works') return undefined;
    return direct === 'fails' || self.dialsOut || member?.dialsOut === true ? route : undefined;
  }

  /** Returns why a direct attempt at a member without a route is pointless, if it is. */
  #obstacle({ site, member, wasReached }: Destination): string | undefined {
    const self = this.#self;
    if (member === undefined || site === self.site || wasReached === true) return undefined;
    if (member.dialsOut) return `'${site}' dials out, and no relay of ours hears it`;
    // Also without any link: a direct stream would win against the next link, and be ended by it a moment later.
    return self.dialsOut ? `no relay of ours hears '${site}'` : undefined;
  }

  /** People read these reasons if the new path stays silent. */
  #reconsider(destination: Destination): void {
    const best = this.#routeOfTunnel(destination);
    for (const [user, used] of destination.users) {
      if (best !== undefined && best.id !== used?.id)
        user.abort('the switch to another route is not complete');
      // A tunnel without a route breaks by itself, and says why.
      else if (best === undefined && used !== undefined && destination.route !== undefined) {
        user.abort('the switch to a direct connection is not complete');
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
    const self = this.#self;
    if (address === self.address) return false;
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
    if (destination.member !== undefined) this.#directAnswers.emit(destination.member);
    this.#reconsider(destination);
  }
}
