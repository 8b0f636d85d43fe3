// The calls that we make to a peer, or to a mirror in its place.

import { errorMessage } from '../../../proto/error-message.ts';
import type { Transport } from '../transport/transport.ts';
import type { Dialer } from './dialer.ts';
import type { ExportStreams } from './export-streams.ts';
import { subscribeFramed, subscribeProtocol } from './framed/subscribe.ts';
import type { StreamEnd } from './frames.ts';
import { carrierOf, HeartbeatPolicy } from './heartbeat-policy.ts';
import { openImport, type ImportStream } from './import-stream.ts';
import { isLargePool, type ReplicationLimits } from './limits.ts';
import { isReachable, push, subscribe } from './peer-client.ts';
import type { PeerClientOptions } from './peer-client.ts';

export interface ReplicationPeer {
  readonly cluster: string;
  /** `host:port` of its members' RPC, in the order in which they are tried. */
  readonly addresses: readonly string[];
  readonly tls: boolean;
  /** Identity of its registry according to the pool. Another one is refused. Empty if unknown. */
  readonly registry?: string;
  /** The names of its members that gossip lists as alive. Missing if it is in no pool. */
  readonly liveNodes?: readonly string[];
  /** Set for the leader of our own site, because followers only pull. */
  readonly push?: 'never';
}

export interface Peer {
  peer: ReplicationPeer;
  readonly stream: ImportStream;
  readonly puller: Dialer;
  readonly pusher: Dialer | undefined;
}

export interface PeerCallsOptions {
  /** Our own. */
  readonly cluster: string;
  readonly through: () => readonly string[];
  readonly peers: ReadonlyMap<string, Peer>;
  readonly exports: ExportStreams;
  readonly transport: Transport;
  readonly limits: ReplicationLimits;
  readonly streams: () => number;
  readonly mayExport: (() => boolean) | undefined;
}

export function createPeerCalls(options: PeerCallsOptions) {
  const { cluster, through, peers, exports, transport, limits, streams, mayExport } = options;

  const call = <Result>(
    { cluster: site, tls }: ReplicationPeer,
    address: string,
    run: (client: PeerClientOptions) => Promise<Result>,
  ): Promise<Result> =>
    transport.channel({ site, address, tls }, (channel) => run({ ...channel, limits }));

  /** Pushing and mirrors only pay in place of a direct connection. */
  const isDirect = ({ cluster: site }: ReplicationPeer, address: string): boolean =>
    transport.paths.isDirect({ site, address });

  /** Follows a site through the mirrors, one after the other. Returns nothing if none of them passes it on. */
  const followThrough = async (
    { stream }: Peer,
    signal: AbortSignal,
  ): Promise<StreamEnd | undefined> => {
    const ends: StreamEnd[] = [];
    for (const name of through()) {
      const end = await peers
        .get(name)
        ?.stream.follow((port) =>
          openImport(stream, 'pull', name, port, { liveness: 'mirror', through: name }),
        );
      ends.push(end ?? { code: 'lost', reason: `'${name}' is not in the pool` });
      if (end?.code === 'left' || signal.aborted) break;
    }
    return ends.findLast(({ code }) => code !== 'unknown-cluster');
  };

  /** Returns the site of `through` that a peer is followed through first, if any. */
  const mirrorOf = (peer: ReplicationPeer): string | undefined => {
    const mirrors = through();
    return peer.cluster === cluster || mirrors.includes(peer.cluster) ? undefined : mirrors[0];
  };

  const pull = async (current: Peer, address: string, signal: AbortSignal): Promise<StreamEnd> => {
    const { stream, peer } = current;
    if (stream.isConnected) return { code: 'duplicate', reason: 'the export is pushed to us' };
    stream.wantedRegistry = peer.registry ?? '';
    // Where a tunnel is needed anyway, it costs less than a stream inside the mirror's, and hides the export from it.
    const isMirrored = mirrorOf(peer) !== undefined && isDirect(peer, address);
    const end = isMirrored ? await followThrough(current, signal) : undefined;
    if (end !== undefined) return end;
    try {
      const framed =
        limits.isAlwaysFramed || isLargePool(limits, streams())
          ? await pullFramed(current, address, signal)
          : undefined;
      signal.throwIfAborted();
      // gRPC serves small pools, and reports why a site refuses us.
      return (
        framed ??
        (await call(peer, address, (client) => pullOver(current, address, client, signal)))
      );
    } catch (error) {
      const none = { code: 'lost', reason: errorMessage(error) } as const;
      if (!signal.aborted) stream.failed(none);
      return none;
    }
  };

  const pullFramed = async (
    { stream, peer, puller }: Peer,
    address: string,
    signal: AbortSignal,
  ): Promise<StreamEnd | undefined> => {
    const { helloTimeoutMs: timeoutMs } = new HeartbeatPolicy('transport', limits, streams);
    const [to, protocol] = [{ site: peer.cluster, address }, subscribeProtocol];
    return transport.inTunnel(to, { protocol, timeoutMs }, async (socket, path) => {
      signal.throwIfAborted();
      const end = await subscribeFramed(socket, path, limits, (port) =>
        openImport(stream, 'pull', address, port, carrierOf(path.tunnel, 'framed')),
      );
      if (path.superseded?.aborted === true) puller.prefer(address);
      return end;
    });
  };

  const pullOver = async (
    current: Peer,
    address: string,
    client: PeerClientOptions,
    signal: AbortSignal,
  ): Promise<StreamEnd> => {
    const { stream, peer, puller } = current;
    const { superseded, tunnel } = client;
    signal.throwIfAborted();
    superseded?.throwIfAborted();
    const { bytesIn } = stream.figures;
    const end = await subscribe(client, (port) =>
      openImport(stream, 'pull', address, port, carrierOf(tunnel)),
    );
    const wasHeard = stream.figures.bytesIn > bytesIn;
    if (superseded?.aborted === true) puller.prefer(address);
    else if (
      tunnel === undefined &&
      (end.code === 'silent' || (end.code === 'lost' && !wasHeard))
    ) {
      transport.paths.directFailed({ site: peer.cluster, address });
    }
    return end;
  };

  const pushTo = async (
    peer: ReplicationPeer,
    address: string,
    signal: AbortSignal,
  ): Promise<StreamEnd> => {
    if (!isDirect(peer, address)) {
      return { code: 'duplicate', reason: 'the export can be pulled through a tunnel' };
    }
    if (exports.isImportedBy(peer.cluster)) {
      return { code: 'duplicate', reason: 'the export is pulled from us' };
    }
    // Asked last, because it reads all members.
    if (mayExport?.() === false) return { code: 'duplicate', reason: 'we export nothing' };
    return call(peer, address, (client) =>
      push(client, (port) =>
        exports.open('push', { address, identity: client.identity, signal }, port),
      ),
    );
  };

  /** Whether that stays so until a stream with the peer ends. Our import leaves its tunnel once a direct path works. */
  const needsNoPush = ({ peer, stream }: Peer): boolean =>
    exports.hasStreamTo(peer.cluster) ||
    (stream.isConnected &&
      stream.status.isTunnelled === true &&
      !peer.addresses.some((address) => isDirect(peer, address)));

  /**
   * Moves on to another replica of a site, if one can be reached. The present one may have lost touch with the others,
   * which still know what their site exports.
   */
  const changeReplica = async ({ peer, stream, puller }: Peer): Promise<void> => {
    const { addresses } = peer;
    const at = addresses.indexOf(stream.status.address);
    for (const address of [...addresses.slice(at + 1), ...addresses.slice(0, Math.max(0, at))]) {
      const answers = call(peer, address, isReachable);
      if (!(await answers.catch(() => false))) continue;
      puller.prefer(address);
      stream.leave(`it is unsure of its registry, and ${address} may not be`);
      return;
    }
  };

  /** Makes a call to one member of a peer after the other, until one answers. */
  const ask = async <Answer>(
    peer: ReplicationPeer,
    question: (client: PeerClientOptions) => Promise<Answer>,
  ): Promise<Answer> => {
    let failure: unknown;
    for (const address of peer.addresses) {
      try {
        return await call(peer, address, question);
      } catch (error) {
        failure = error;
      }
    }
    throw new Error(`no member of '${peer.cluster}' answered the look-up`, { cause: failure });
  };

  return { mirrorOf, pull, pushTo, needsNoPush, changeReplica, ask };
}
