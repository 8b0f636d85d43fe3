// Opens connections to other sites and accepts theirs, on one port: directly, through a proxy or in a tunnel.

import type { ChannelCredentials } from '@grpc/grpc-js';
import { createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { readAddress } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { dial, pickAddress, stalledAt, type DialOptions } from '../../support/dial.ts';
import { listenOn } from '../../support/listen.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { plainCertificates, poolCertificates, watchCertificates } from './certificates.ts';
import type { Certificates, TlsFiles } from './certificates.ts';
import { Gate, remoteAddressOf, type GateOptions } from './gate.ts';
import { GrpcServers, type ServerTuning, type Services } from './grpc-servers.ts';
import { MemberContext } from './member-context.ts';
import { AcceptedStreams, openMemberStream } from './member-streams.ts';
import { Paths } from './paths.ts';
import { answersDirectly, secure, withHandshakeTimeout } from './tls-client.ts';
import { TunnelServer } from './tunnel-server.ts';
import type {
  Caller,
  Channel,
  Downloads,
  Endpoint,
  HandOff,
  HostCheck,
  Identity,
  Path,
  Trust,
  Tunnel,
} from './types.ts';

export interface TransportOptions {
  /** Only in a closed pool. */
  readonly closed?: Pick<GateOptions, 'trust' | 'protocols'> | undefined;
  /** In any other pool. Without them, nothing is encrypted. */
  readonly tls?: TlsFiles | undefined;
  /** Without it, every address is admitted. */
  readonly hosts?: HostCheck | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Who has answered is no member, as far as this syncer knows. */
export class NotAMemberError extends Error {
  override readonly name = 'NotAMemberError';
}

export interface Connection {
  /** Its `alpnProtocol` is another one if the other end does not know the protocol. */
  readonly socket: TLSSocket;
  readonly peer: { readonly site: string; readonly root: string };
  /** `host:port` of the HTTP proxy, if one is used. */
  readonly proxy: string | undefined;
}

/** It also gets callers that are no members, so that it can tell them why they are refused. */
type Handler = (socket: TLSSocket, caller: Identity) => void;

/** Beyond this many connections, the host with the most of them loses one. */
const maxConnections = 1_024;

export class Transport {
  /** The links report their routes to it. Without any, every path is direct. */
  readonly paths: Paths;
  readonly #options: TransportOptions;
  readonly #certificates: Certificates;
  readonly #servers: GrpcServers;
  // We listen ourselves, because gRPC would accept any number of connections.
  readonly #listener = createServer({ noDelay: true });
  /** By protocol. The port opens before all handlers are known. */
  readonly #handlers: ReadonlyMap<unknown, PromiseWithResolvers<Handler>>;
  readonly #memberContext = new MemberContext();
  readonly #accepted = new AcceptedStreams();
  #gate: Gate | undefined;
  #tunnels: TunnelServer | undefined;

  /** Throws `CertificateError` if the files of `tls` are unusable. */
  constructor(options: TransportOptions) {
    const { closed, tls, clock, random, logger } = options;
    this.#options = options;
    if (closed !== undefined) this.#certificates = poolCertificates(closed.trust);
    else this.#certificates = tls ? watchCertificates(tls, clock, logger) : plainCertificates();
    this.#servers = new GrpcServers(this.#certificates.server);
    this.#handlers = new Map(
      closed?.protocols.map((name) => [name, Promise.withResolvers<Handler>()]),
    );
    this.paths = new Paths({ answers: this.answersDirectly, clock, random });
  }

  /** Returns the port. Rejects with `listen.…`. */
  async listen(
    at: { readonly host: string; readonly port: number },
    tuning: ServerTuning = {},
  ): Promise<number> {
    const { closed, clock, logger } = this.#options;
    const plain = (socket: Socket): void => {
      const caller = this.callerAt(remoteAddressOf(socket));
      const isProven = caller.identity !== undefined || caller.tunnel !== undefined;
      this.#servers.serve(socket, isProven || this.#admits(socket) ? caller : 'waiting', tuning);
    };
    const secured = (socket: TLSSocket, identity: Identity): void => {
      const handler = this.#handlers.get(socket.alpnProtocol);
      if (handler === undefined) plain(socket);
      else void handler.promise.then((handle) => handle(socket, identity));
    };
    const { port } = await listenOn(this.#listener, at, '--rpc-addr');
    const gate = (this.#gate =
      closed && new Gate({ ...closed, clock, logger }, { plain, secured }));
    const limiter = new ConnectionLimiter(maxConnections);
    this.#listener.on('connection', (socket) => {
      socket.on('error', () => socket.destroy());
      if (!limiter.take(socket)) return;
      if (gate === undefined) plain(socket);
      else gate.admit(socket);
    });
    this.#tunnels = new TunnelServer({ host: at.host, port });
    return port;
  }

  /** Closes the connection once the verdict changes, because it has chosen the server. */
  #admits(socket: Socket): boolean {
    const { hosts } = this.#options;
    if (hosts === undefined) return true;
    const host = socket.remoteAddress ?? '';
    const isAdmitted = hosts.admits(host);
    const stopListening = hosts.onChange(() => {
      if (hosts.admits(host) !== isAdmitted) socket.destroy();
    });
    socket.once('close', stopListening);
    return isAdmitted;
  }

  /** Notes the site that a caller of a `waiting` service claims, given its `getPeer()`. */
  readonly refused = (site: string, peer: string): void =>
    this.#options.hosts?.refused(site, peer.replace(/:\d+$/, ''));

  /** Opens a stream with mutual TLS to whichever member of the closed pool answers at an address. */
  async connectAt(address: string, protocol: string, options: DialOptions): Promise<Connection> {
    const { socket: plain, proxy } = await dial(address, options);
    const tls = this.trust.uncheckedTls();
    const socket = await secure(plain, tls, protocol, options.signal).catch((error: unknown) => {
      throw options.signal.aborted ? new Error(stalledAt(address), { cause: error }) : error;
    });
    const { site, root } = this.trust.identify(socket);
    if (site !== undefined) return { socket, peer: { site, root }, proxy };
    socket.destroySoon();
    throw new NotAMemberError('what answers there has no valid certificate of this pool');
  }

  /** Lets another process take the connections of a protocol, before TLS. `undefined` ends that. */
  handOff(handOff: HandOff | undefined): void {
    if (this.#gate !== undefined) this.#gate.handOff = handOff;
  }

  serveDownloads(downloads: Downloads): void {
    if (this.#gate !== undefined) this.#gate.downloads = downloads;
  }

  /** Takes the streams of one of the offered protocols, on whichever path they come. */
  accept(protocol: string, handler: Handler): void {
    const slot = this.#handlers.get(protocol);
    if (slot === undefined) throw new Error(`the port does not offer '${protocol}'`);
    slot.resolve(handler);
  }

  /**
   * Runs a protocol with mutual TLS in a tunnel to one syncer of a site. Returns nothing if the best path is no tunnel, or
   * if that syncer does not accept it. Rejects without a path, and without an answer in time.
   */
  async inTunnel<Result>(
    to: Endpoint,
    { protocol, timeoutMs }: { readonly protocol: string; readonly timeoutMs: number },
    run: (socket: TLSSocket, path: Path) => Promise<Result>,
  ): Promise<Result | undefined> {
    const [trust, { site }] = [this.#options.closed?.trust, to];
    if (trust?.isClosed() !== true) return undefined;
    return this.paths.useStream(to, async (path, stream) => {
      if (stream === undefined) return undefined;
      const secureContext = this.#memberContext.including(site, trust);
      const signal = withHandshakeTimeout(path.superseded, timeoutMs);
      const wanted = { site, protocol, secureContext, trust };
      const socket = await openMemberStream(stream, wanted, signal);
      path.superseded?.throwIfAborted();
      return socket && run(socket, path);
    });
  }

  /** Answers `inTunnel` of members, if the port offers the protocol. */
  acceptMembers(protocol: string, handler: (socket: TLSSocket, caller: Caller) => void): void {
    this.#handlers.get(protocol)?.resolve((socket, identity) => {
      if (!this.#accepted.take(socket, identity)) return;
      handler(socket, { ...this.callerAt(remoteAddressOf(socket)), identity });
    });
  }

  /** Runs gRPC calls to one syncer of a site, on the best path. `tls` is what that site announces. Rejects at once without a path. */
  channel<Result>(
    to: Endpoint & { readonly tls: boolean },
    run: (channel: Channel) => Promise<Result>,
  ): Promise<Result> {
    const { site, address, tls } = to;
    return this.paths.use(to, async (path) => {
      const picked = await pickAddress(path.address);
      // Gossip has told the address, and anybody can forge that.
      const hosts = path.tunnel === undefined ? this.#options.hosts : undefined;
      const target = (await hosts?.admittedAddress(picked, site)) ?? picked;
      path.superseded?.throwIfAborted();
      const credentials = this.credentials(readAddress(address).host, tls, site);
      const identity = this.#options.closed?.trust.isClosed() === true ? { site } : undefined;
      return run({ ...path, target, credentials, identity });
    });
  }

  /** `accept` for gRPC. */
  serve(services: Services): void {
    this.#servers.add(services);
  }

  /** Returns who has made a gRPC call, given its `getPeer()`. */
  callerAt(address: string): Caller {
    const identity = this.#gate?.identityOf(address);
    return { address, identity, tunnel: this.#tunnels?.tunnelOf(address) };
  }

  /** Takes a tunnel that ends here. It is checked like any other connection. */
  acceptTunnel(stream: Duplex, tunnel: Tunnel): void {
    this.#tunnels?.serve(stream, tunnel);
  }

  /** Returns the credentials for a direct gRPC call to a syncer, whose site may not be known yet. */
  readonly credentials = (host: string, tls: boolean, site?: string): ChannelCredentials =>
    this.#certificates.client(tls, host, site);

  /** Whether a member of the closed pool answers without a proxy or a tunnel. Never rejects. */
  readonly answersDirectly = ({ site, address }: Endpoint, signal: AbortSignal): Promise<boolean> =>
    answersDirectly(address, this.trust.tls(site), signal);

  /** Frees the port at once, and gives open calls a moment to end. */
  async close(): Promise<void> {
    this.#listener.close();
    await this.#servers.drain();
    this.#certificates.close();
    this.#gate?.close();
    await Promise.all([this.#servers.shutDown(), this.#accepted.shutDown()]);
  }

  get trust(): Trust {
    if (this.#options.closed === undefined) throw new Error('this needs a closed pool');
    return this.#options.closed.trust;
  }
}
