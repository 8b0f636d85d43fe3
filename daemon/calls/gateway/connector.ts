// Makes the connections between gateways, hop by hop: directly, dialled by the other side, or through relays.

import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Setup, type Request } from '../../../proto/gen/syncer/calls/v1/calls.ts';
import { maxRelays } from '../../mesh/links/limits.ts';
import { readBytes } from '../../mesh/transport/read-bytes.ts';
import { withHandshakeTimeout } from '../../mesh/transport/tls-client.ts';
import type { Hop } from '../../mesh/transport/types.ts';
import type { CallFailure } from '../../model/calls.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { dial } from '../../support/dial.ts';
import { race } from '../../support/proxy/race.ts';
import type { DaemonQueries, GatewaySettings } from './api.ts';
import { CallError, failureOf, readFailureCode } from './call-error.ts';
import { MemberTls, type Secured } from './member-tls.ts';
import { relay } from './splice.ts';
import type { Traffic } from './traffic.ts';

/** How long a way is tried alone. Enough for the four round trips of a direct one at 300 ms. */
const headStartMs = 1_500;
/** Beyond this many connections, the host with the most of them loses one. */
const maxIncoming = 1_024;
/** A load balancer may give the connection to a replica that has not asked for it. */
const maxDials = 8;

export interface ConnectorOptions {
  readonly site: string;
  readonly daemon: DaemonQueries;
  readonly traffic: Traffic;
  canServe(): boolean;
  /** Takes a connection over which a site wants to call. */
  serve(caller: Secured): void;
}

export interface Connection {
  readonly socket: TLSSocket;
  /** The nearest first. */
  readonly relays: readonly string[];
}

export class Connector {
  readonly #options: ConnectorOptions;
  readonly #tls: MemberTls;
  readonly #incoming = new ConnectionLimiter(maxIncoming);
  /** The members that we have asked to dial. */
  readonly #expected = new Set<Hop & { resolve(socket: TLSSocket): void }>();
  readonly #relayed = new Set<Secured>();
  #mayRelay = false;

  constructor(options: ConnectorOptions) {
    this.#options = options;
    this.#tls = new MemberTls(options.daemon);
  }

  configure({ roots, mayRelay }: NonNullable<GatewaySettings['pool']>): void {
    this.#tls.keepOnly(roots);
    this.#mayRelay = mayRelay;
    for (const { socket, site } of this.#relayed) if (!this.#relaysFor(site)) socket.destroy();
  }

  /** Returns a connection with TLS from here to a gateway of the site. */
  async connect(site: string): Promise<Connection> {
    const signal = withHandshakeTimeout();
    const { socket, relays } = await this.#reach({ site, relays: 0 }, signal);
    return {
      socket: relays.length === 0 ? socket : await this.#tls.asClient(socket, site, signal),
      relays: [...new Set(relays)].filter((name) => name !== this.#options.site),
    };
  }

  /** Takes a connection that has come to the RPC port. */
  async accept(plain: Socket): Promise<void> {
    if (this.#incoming.take(plain)) await this.#answer(await this.#tls.asServer(plain));
  }

  /** Dials a member that has asked for it, and then answers as if it had dialled. */
  async dial(hop: Hop, self: string): Promise<void> {
    const signal = withHandshakeTimeout();
    for (let count = 0; count < maxDials; count++) {
      const socket = await this.#open(hop, signal);
      await send(socket, { $case: 'askedMember', askedMember: self });
      if (await this.#answer({ socket, site: hop.site })) return;
    }
  }

  async #reach(request: Request, signal: AbortSignal): Promise<Connection> {
    const hops = await this.#options.daemon.hopsTo(request.site);
    const attempts = hops.map((hop) => (stop: AbortSignal) => this.#request(hop, request, stop));
    return race(attempts, { signal, headStartMs, discard: ({ socket }) => socket.destroy() });
  }

  async #request(hop: Hop, request: Request, signal: AbortSignal): Promise<Connection> {
    const isLast = hop.site === request.site;
    const socket = await this.#open(hop, signal).catch((error: unknown) => {
      const { code, detail } = failureOf(error, hop.site);
      throw new CallError(code === 'no-gateway' && !isLast ? 'no-relay' : code, hop.site, detail);
    });
    await send(socket, { $case: 'request', request });
    const answer = await receive(socket, signal);
    if (answer?.$case === 'accepted') {
      return {
        socket,
        relays: isLast ? [] : [hop.site, ...answer.accepted.relays.slice(0, maxRelays)],
      };
    }
    socket.destroy();
    if (answer?.$case !== 'failure') throw new CallError('no-route', request.site, 'no answer');
    const { code, site, detail } = answer.failure;
    throw new CallError(readFailureCode(code), site, detail);
  }

  async #open(hop: Hop, signal: AbortSignal): Promise<TLSSocket> {
    signal.throwIfAborted();
    if (hop.address !== undefined) {
      const { socket } = await dial(hop.address, { ...hop, signal });
      return this.#tls.asClient(socket, hop.site, signal);
    }
    const { promise, resolve, reject } = Promise.withResolvers<TLSSocket>();
    const expected = { ...hop, resolve };
    this.#expected.add(expected);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    this.#options.daemon.askToDial(hop.member).then((isAccepted) => {
      if (!isAccepted) reject(new CallError('no-gateway', hop.site));
    }, reject);
    return promise.finally(() => this.#expected.delete(expected));
  }

  /** Returns false if the connection was of no use to either side. */
  async #answer(from: Secured): Promise<boolean> {
    const first = await receive(from.socket, withHandshakeTimeout());
    if (first?.$case === 'request') {
      await (first.request.site === this.#options.site
        ? this.#serve(from, first.request)
        : this.#relay(from, first.request));
      return true;
    }
    const member = first?.$case === 'askedMember' ? first.askedMember : undefined;
    const expected = [...this.#expected].find(
      (one) => one.site === from.site && one.member === member,
    );
    if (expected === undefined) from.socket.destroy();
    else expected.resolve(from.socket);
    return expected !== undefined && this.#expected.delete(expected);
  }

  async #serve(from: Secured, { site, relays }: Request): Promise<void> {
    // The caller then tries another replica, or takes its copies out of service.
    if (!this.#options.canServe())
      return refuse(from.socket, { code: 'no-gateway', site, detail: '' });
    await send(from.socket, { $case: 'accepted', accepted: { relays: [] } });
    this.#options.serve(relays === 0 ? from : await this.#tls.asServer(from.socket));
  }

  async #relay(from: Secured, { site, relays }: Request): Promise<void> {
    const counter = this.#options.traffic.of(from.site, 'relayed');
    const startMs = performance.now();
    try {
      if (!this.#relaysFor(from.site)) throw new CallError('no-relay', this.#options.site);
      if (relays >= maxRelays) throw new Error(`the route has more than ${maxRelays} relays`);
      const onward = await this.#reach({ site, relays: relays + 1 }, withHandshakeTimeout());
      await send(from.socket, { $case: 'accepted', accepted: { relays: [...onward.relays] } });
      counter.record('connected', startMs);
      this.#relayed.add(from);
      await relay(from.socket, onward.socket, counter);
      this.#relayed.delete(from);
    } catch (error) {
      const failure = failureOf(error, site);
      counter.record(failure.code, startMs);
      await refuse(from.socket, failure);
    }
  }

  /** An edge has its link with one replica, which has to connect the others with it. */
  #relaysFor(site: string): boolean {
    return this.#mayRelay || site === this.#options.site;
  }
}

/** Resolves when another protocol may take over the socket. A failure shows at the next read. */
function send(socket: TLSSocket, content: Setup['content']): Promise<unknown> {
  const body = Setup.encode({ content }).finish();
  const length = Buffer.of(body.length >> 8, body.length);
  return new Promise((resolve) => void socket.write(Buffer.concat([length, body]), resolve));
}

async function refuse(socket: TLSSocket, failure: CallFailure): Promise<void> {
  await send(socket, { $case: 'failure', failure });
  socket.destroySoon();
}

/** Returns `undefined` if no message comes. */
async function receive(socket: TLSSocket, signal: AbortSignal): Promise<Setup['content']> {
  try {
    const length = (await readBytes(socket, 2, signal)).readUInt16BE();
    return Setup.decode(await readBytes(socket, length, signal)).content;
  } catch {
    return undefined;
  }
}
