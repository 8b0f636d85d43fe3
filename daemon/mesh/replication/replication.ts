// Replication between clusters. Connects the server, the dialers and the edges.

import type { ChannelCredentials, Server } from '@grpc/grpc-js';
import { Emitter } from '../../../proto/emitter.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import type { GossipAddress } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { ExportSource, ImportSink } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { readAddress } from '../../support/address.ts';
import { plainCertificates, watchCertificates } from './certificates.ts';
import type { CertificateFacts, Certificates, TlsFiles } from './certificates.ts';
import { Dialer } from './dialer.ts';
import { ExportEdges } from './export-edges.ts';
import type { ExporterFrame, StreamEnd } from './frames.ts';
import { ImportEdge } from './import-edge.ts';
import type { ImporterPort } from './importer-session.ts';
import { defaultLimits, relayedLimits } from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import type { LinkStatus } from './link-status.ts';
import type { LookupAnswer, LookupQuery, LookupSource } from './lookup.ts';
import { detourOf, directPaths, type Detour, type Path, type Paths } from './paths.ts';
import { isReachable, lookupRecords, push, subscribe } from './peer-client.ts';
import type { PeerClientOptions } from './peer-client.ts';
import { probeHeaders } from './probe.ts';
import { PushAcceptor } from './push-acceptor.ts';
import { limitedEnd, Relay } from './relay.ts';
import type { Followed } from './relay.ts';
import { startReplicationServer } from './server.ts';
import type { OpenedSession } from './stream-binding.ts';
import type { VersionRange } from './versions.ts';

export interface ReplicationPeer {
  readonly cluster: string;
  /** `host:port` of its members' RPC, in the order in which they are tried. */
  readonly addresses: readonly string[];
  readonly tls: boolean;
  /** Identity of its registry according to the pool. Another one is refused. Empty if unknown. */
  readonly registry?: string;
  /** Set for the leader of our own cluster, because followers only pull. */
  readonly push?: 'never';
}

export interface ReplicationOptions {
  readonly cluster: string;
  readonly node: string;
  /** Identity of the registry that our cluster serves. Empty if not given. */
  readonly registry?: string;
  /** The kind of that registry, which peers display. Empty if not given. */
  readonly registryKind?: string;
  readonly source: ExportSource;
  /** False while another syncer may own our cluster name. Default: true. */
  readonly mayExport?: () => boolean;
  /** Returns the sink for a peer. Called once per new peer. */
  sinkFor(cluster: string): ImportSink;
  /** Returns the export of a peer as we pass it on. Missing if other sites cannot be followed through us. */
  readonly relayed?: ((cluster: string) => ExportSource | undefined) | undefined;
  /** Clusters through which all others are followed. They follow all themselves, so nothing goes in a circle. */
  readonly through?: readonly string[];
  readonly lookup: LookupSource;
  /** Reported to syncers that join through our RPC port. */
  readonly gossipAddress?: Promise<GossipAddress>;
  readonly listen: { readonly host: string; readonly port: number };
  /**
   * The files for TLS. Without them, nothing is encrypted. They are watched, and may be replaced.
   */
  readonly tls?: TlsFiles | undefined;
  /** The certificates of a closed pool, used instead of `tls`. */
  readonly certificates?: Certificates | undefined;
  /**
   * Whether we open Push streams. `auto`: only to a peer that we can reach, but that has not connected to us within
   * `pushAfterMs`, because it probably cannot.
   */
  readonly push?: 'auto' | 'always' | 'never';
  readonly pushAfterMs?: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits?: Partial<ReplicationLimits>;
  readonly versions?: VersionRange;
}

export interface Replication {
  /** Listens. Rejects if the address is in use. */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  /** Starts pulling from a peer, or changes its addresses. */
  connect(peer: ReplicationPeer): void;
  /** Ends replication with a peer. `left` means that it has announced leaving. */
  disconnect(cluster: string, left: boolean): void;
  /** From now on, connections take these paths instead of always being direct. */
  usePaths(paths: Paths): void;
  /** Skips the back-off of a peer that is not connected, because there is a new path to it. */
  hurry(cluster: string): void;
  links(): readonly LinkStatus[];
  /** Our certificate. `undefined` without TLS. */
  certificate(): CertificateFacts | undefined;
  /** Returns the credentials for a syncer. Its cluster may not be known yet. */
  readonly credentials: (host: string, tls: boolean, cluster?: string) => ChannelCredentials;
  /** Returns up to `limit` records of a peer's export. Rejects if no address answers. */
  lookup(
    cluster: string,
    query: LookupQuery,
    limit: number,
    timeoutMs: number,
  ): Promise<LookupAnswer>;
  /** Calls `listener` when a link's state changes. Returns a function that stops this. */
  onChange(listener: () => void): () => void;
  /**
   * Says goodbye to all peers and closes. `leaving` means that the cluster leaves the pool, for `awayForMs` if that
   * is known.
   */
  stop(leaving: boolean, awayForMs?: number): Promise<void>;
}

interface Peer {
  peer: ReplicationPeer;
  readonly edge: ImportEdge;
  readonly puller: Dialer;
  readonly pusher: Dialer | undefined;
}

/** How many streams the server may have open, including those without a Hello. */
const openStreams = 512;
const tooMany = `${openStreams} syncers follow this one, which is the most: use relays (peers.through)`;
const defaultPushAfterMs = 10_000;
/** How long a stop waits for the goodbyes to be sent. */
const goodbyeMs = 300;

/** Creates replication without starting it. Throws `CertificateError` if the files of `tls` are unusable. */
export function createReplication(options: ReplicationOptions): Replication {
  const { cluster, node, registry = '', registryKind = '', source, clock, logger } = options;
  const limits: ReplicationLimits = { ...defaultLimits, ...options.limits };
  const certificates =
    options.certificates ??
    (options.tls === undefined
      ? plainCertificates()
      : watchCertificates(options.tls, clock, logger));
  /** Returns the error if a caller may not represent the cluster that it names. */
  const impostor = (address: string, claimed: string): StreamEnd | undefined => {
    const speaker = certificates.gate?.siteOf(address);
    if (speaker === undefined || speaker === claimed) return undefined;
    const reason = `the certificate is of '${speaker}', and does not speak for '${claimed}'`;
    return { code: 'wrong-cluster', reason };
  };
  const changes = new Emitter();
  const onChange = changes.emit;
  const versions = options.versions === undefined ? {} : { versions: options.versions };
  const streams = (): number => Math.max(peers.size, exports.openStreams);
  const common = { node, registry, registryKind, clock, limits, streams, onChange, ...versions };
  const { relayed, mayExport, through = [] } = options;
  const relay = relayed && new Relay({ ...common, followed: (name) => followed(name) });
  const hurry = (name: string): void => {
    const known = peers.get(name);
    if (known?.edge.isConnected === false) known.puller.hurry();
  };
  const exports = new ExportEdges({
    ...common,
    source,
    mayExport,
    impostor,
    relay,
    onImporter: hurry,
  });
  const peers = new Map<string, Peer>();
  let paths = directPaths;
  let servers: readonly Server[] = [];
  let unlisten = (): void => undefined;

  const clientOptions = (peer: ReplicationPeer, address: string): PeerClientOptions => ({
    address,
    credentials: certificates.client(peer.tls, readAddress(address).host, peer.cluster),
    limits,
  });

  const openPushed = (
    announced: string,
    address: string,
    port: ImporterPort,
  ): OpenedSession<ExporterFrame> | StreamEnd => {
    const refusal = impostor(address, announced);
    if (refusal !== undefined) return refusal;
    const edge = peers.get(announced)?.edge;
    if (edge === undefined) {
      const reason = `'${announced}' is no cluster of this pool`;
      return { code: 'unknown-cluster', reason };
    }
    return openImport(edge, 'push', address, port);
  };

  /** Returns the export of a site as we pass it on, or why we do not. */
  const followed = (name: string): Followed | StreamEnd => {
    const [known, source] = [peers.get(name), relayed?.(name)];
    if (known === undefined || source === undefined || !known.edge.isConnected) {
      return { code: 'lost', reason: `'${cluster}' does not hear '${name}'` };
    }
    if (source.health.limited === true) return limitedEnd(name);
    const { edge, peer } = known;
    const { registryKind } = edge.status;
    return { source, registry: peer.registry ?? '', registryKind, origin: edge.figures };
  };

  /** Follows a site through the relays, one after the other. Returns nothing if none of them passes it on. */
  const followThrough = async (
    { edge }: Peer,
    signal: AbortSignal,
  ): Promise<StreamEnd | undefined> => {
    const ends: StreamEnd[] = [];
    for (const name of through) {
      const detour = { limits: relayedLimits(limits), relay: name, isTunnelled: false };
      const end = await peers
        .get(name)
        ?.edge.follow((port) => openImport(edge, 'pull', name, port, detour));
      ends.push(end ?? { code: 'lost', reason: `'${name}' is not in the pool` });
      if (end?.code === 'left' || signal.aborted) break;
    }
    return ends.findLast(({ code }) => code !== 'unknown-cluster');
  };

  const isDirect = (peer: ReplicationPeer): boolean =>
    peer.cluster === cluster || through.includes(peer.cluster);

  const pull = async (current: Peer, address: string, signal: AbortSignal): Promise<StreamEnd> => {
    const { edge, peer } = current;
    if (edge.isConnected) return { code: 'duplicate', reason: 'the export is pushed to us' };
    edge.wantedRegistry = peer.registry ?? '';
    // Where a tunnel is needed anyway, it costs less than a stream inside the relay's, and hides the export from the relay.
    const isMirrored = !isDirect(peer) && paths.isDirect(peer.cluster, address);
    const end = isMirrored ? await followThrough(current, signal) : undefined;
    if (end !== undefined) return end;
    try {
      return await paths.use(peer.cluster, address, (path) => pullOver(current, address, path));
    } catch (error) {
      const none = { code: 'lost', reason: errorMessage(error) } as const;
      edge.failed(none);
      return none;
    }
  };

  const pullOver = async (current: Peer, address: string, path: Path): Promise<StreamEnd> => {
    const { edge, peer, puller } = current;
    const { superseded, tunnel } = path;
    superseded?.throwIfAborted();
    const { bytesIn } = edge.figures;
    const end = await subscribe({ ...clientOptions(peer, path.address), path }, (port) =>
      openImport(edge, 'pull', address, port, detourOf(tunnel, limits)),
    );
    const wasHeard = edge.figures.bytesIn > bytesIn;
    if (superseded?.aborted === true) puller.prefer(address);
    else if (
      tunnel === undefined &&
      (end.code === 'silent' || (end.code === 'lost' && !wasHeard))
    ) {
      paths.directFailed(peer.cluster, address);
    }
    return end;
  };

  const bring = async (peer: ReplicationPeer, address: string): Promise<StreamEnd> => {
    if (mayExport?.() === false) return { code: 'duplicate', reason: 'we export nothing' };
    if (!paths.isDirect(peer.cluster, address)) {
      return { code: 'duplicate', reason: 'the export can be pulled through a tunnel' };
    }
    if (exports.isImportedBy(peer.cluster)) {
      return { code: 'duplicate', reason: 'the export is pulled from us' };
    }
    return paths.use(peer.cluster, address, (path) =>
      push({ ...clientOptions(peer, address), path }, (port) =>
        exports.open('push', address, port),
      ),
    );
  };

  /**
   * Moves on to another replica of a site, if one can be reached. The present one may have lost touch with the others,
   * which still know what their site exports.
   */
  const changeReplica = async ({ peer, edge, puller }: Peer): Promise<void> => {
    const { addresses } = peer;
    const at = addresses.indexOf(edge.status.address);
    for (const address of [...addresses.slice(at + 1), ...addresses.slice(0, Math.max(0, at))]) {
      const answers = paths.use(peer.cluster, address, (path) =>
        isReachable(clientOptions(peer, path.address)),
      );
      if (!(await answers.catch(() => false))) continue;
      puller.prefer(address);
      edge.leave(`it is unsure of its registry, and ${address} may not be`);
      return;
    }
  };

  const add = (peer: ReplicationPeer): void => {
    const log = logger.child({ peer: peer.cluster });
    const sink = options.sinkFor(peer.cluster);
    const edge = new ImportEdge({
      ...common,
      cluster,
      sink,
      logger,
      relay: isDirect(peer) ? undefined : through[0],
      onUnsure: () => void changeReplica(added),
      onEnded: (end) => relay?.lost(peer.cluster, end),
      followers: () => relay?.followersOf(peer.cluster) ?? [],
    });
    const dial = { addresses: peer.addresses, clock, random: options.random };
    const mode = peer.push ?? options.push ?? 'auto';
    const puller = new Dialer({
      ...dial,
      logger: log.child({ stream: 'pull' }),
      attempt: (address, signal) => pull(added, address, signal),
    });
    const pusher =
      mode === 'never'
        ? undefined
        : new Dialer({
            ...dial,
            logger: log.child({ stream: 'push' }),
            attempt: (address) => bring(added.peer, address),
          });
    const added: Peer = { peer, edge, puller, pusher };
    peers.set(peer.cluster, added);
    puller.start();
    if (mode === 'always') pusher?.start();
    else if (pusher !== undefined) {
      clock.after(options.pushAfterMs ?? defaultPushAfterMs, () => pusher.start());
    }
  };

  const remove = (current: Peer): void => {
    current.puller.stop();
    current.pusher?.stop();
  };

  return {
    async start() {
      const started = await startReplicationServer({
        ...options.listen,
        credentials: certificates.server,
        gate: certificates.gate,
        limits,
        lookup: options.lookup,
        lookupHeaders: () => probeHeaders(cluster, clock.nowMs()),
        gossipAddress: options.gossipAddress,
        onSubscribe: (address, port) =>
          exports.openStreams < openStreams
            ? exports.open('pull', address, port, paths.tunnelOf(address))
            : { code: 'duplicate', reason: tooMany },
        onPush: (address, port) => {
          const session = new PushAcceptor({
            clock,
            limits,
            port,
            open: (announced, out) => openPushed(announced, address, out),
          });
          return {
            session,
            get figures() {
              return session.figures;
            },
          };
        },
      });
      servers = started.servers;
      unlisten = started.unlisten;
      return { host: options.listen.host, port: started.port };
    },

    connect(peer) {
      const known = peers.get(peer.cluster);
      if (known === undefined) {
        add(peer);
        return;
      }
      known.peer = peer;
      known.puller.update(peer.addresses);
      known.pusher?.update(peer.addresses);
    },

    disconnect(name, left) {
      const known = peers.get(name);
      if (known === undefined) return;
      peers.delete(name);
      remove(known);
      const reason = left ? 'the cluster has left the pool' : 'no longer replicated with';
      known.edge.close(left, reason);
      exports.forget(name);
    },

    usePaths: (given) => void (paths = given),

    hurry,

    links: () => [...[...peers.values()].map(({ edge }) => edge.status), ...exports.statuses],

    certificate: () => certificates.facts,

    credentials: (host, tls, name) => certificates.client(tls, host, name),

    async lookup(name, query, limit, timeoutMs) {
      const known = peers.get(name);
      if (known === undefined) throw new Error(`'${name}' is no cluster of this pool`);
      let failure: unknown;
      for (const address of known.peer.addresses) {
        try {
          return await paths.use(name, address, (path) =>
            lookupRecords(clientOptions(known.peer, path.address), query, limit, timeoutMs),
          );
        } catch (error) {
          failure = error;
        }
      }
      throw new Error(`no member of '${name}' answered the look-up`, { cause: failure });
    },

    onChange: changes.on,

    async stop(leaving, awayForMs) {
      for (const known of peers.values()) {
        remove(known);
        known.edge.stop('this syncer stops');
      }
      const reason = leaving ? 'the cluster leaves the pool' : 'this syncer restarts';
      exports.stop(leaving, reason, leaving ? awayForMs : undefined);
      unlisten();
      await Promise.all(servers.map(shutDown));
      certificates.close();
    },
  };
}

function shutDown(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      server.forceShutdown();
      resolve();
    }, goodbyeMs);
    server.tryShutdown(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

/** Opens a session for the import of a peer. */
function openImport(
  edge: ImportEdge,
  via: 'pull' | 'push',
  address: string,
  port: ImporterPort,
  detour?: Detour,
): OpenedSession<ExporterFrame> | StreamEnd {
  const session = edge.open(via, address, port, detour);
  return 'code' in session ? session : { session, figures: edge.figures };
}
