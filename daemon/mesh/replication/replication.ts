// Replication between sites. Connects the server, the dialers and the streams.

import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../../proto/system/emitter.ts';
import type {
  ConsumerNames,
  ConsumerNamesRequest,
  GossipAddress,
  MoveFacts,
  MoveFactsRequest,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { ExportSource, ImportSink } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { Transport } from '../transport/transport.ts';
import type { Caller } from '../transport/types.ts';
import { Dialer } from './dialer.ts';
import { ExportStreams } from './export-streams.ts';
import type { ExporterFrame, PredecessorDirectory, StreamEnd } from './frames.ts';
import { refuseImpostor, replicationService } from './grpc-service.ts';
import { HeartbeatPolicy } from './heartbeat-policy.ts';
import { ImportStream, openImport } from './import-stream.ts';
import type { ImporterPort } from './importer-session.ts';
import { defaultLimits, isLargePool } from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import { serveReplication, serverOptions } from './server.ts';
import type { StreamStatus } from './stream-status.ts';
import type { LookupAnswer, LookupQuery, LookupSource } from './lookup.ts';
import { createPeerCalls, type Peer, type ReplicationPeer } from './peer-calls.ts';
import { probeHeaders } from './probe.ts';
import { askOnce, lookupRecords, type PeerClientOptions } from './peer-client.ts';
import { PushAcceptor } from './push-acceptor.ts';
import { limitedEnd, Mirror } from './mirror.ts';
import type { Followed } from './mirror.ts';
import type { OpenedSession } from './stream-binding.ts';
import type { VersionRange } from './versions.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';

export interface ReplicationOptions {
  readonly cluster: string;
  readonly node: string;
  /** Identity of the registry that our site serves. Empty if not given. */
  readonly registry?: string;
  /** The kind of that registry, which peers display. Empty if not given. With `none`, no stream is opened or accepted. */
  readonly registryKind?: string;
  readonly source: ExportSource;
  /** False while another syncer may own our site name. Default: true. */
  readonly mayExport?: () => boolean;
  /**
   * False while another replica may write. Then we ask for no quiet streams: if one stalled unnoticed and we took over, we
   * would remove the newest copies as absent. Default: true.
   */
  readonly leads?: () => boolean;
  /** Returns the sink for a peer. Called once per new peer. */
  sinkFor(site: string): ImportSink;
  /** Returns the export of a peer as we pass it on. Missing if other sites cannot be followed through us. */
  readonly mirrored?: ((site: string) => ExportSource | undefined) | undefined;
  /** Sites through which all others are followed. They follow all themselves, so nothing goes in a circle. */
  readonly through?: () => readonly string[];
  readonly lookup: LookupSource;
  readonly moveFacts?: (
    request: MoveFactsRequest,
    caller: string | undefined,
  ) => Promise<MoveFacts>;
  readonly consumerNames?: (request: ConsumerNamesRequest) => ConsumerNames;
  /** Reported to syncers that join through our RPC port. */
  readonly gossipAddress?: Promise<GossipAddress>;
  /** It listens from `start` until `stop`. */
  readonly transport: Transport;
  readonly listen: { readonly host: string; readonly port: number };
  /** Called when the import from a site has changed; without a status when it has ended for good. */
  onImport?(site: string, status: StreamStatus | undefined): void;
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
  readonly successors?: PredecessorDirectory | undefined;
  /** Streams with such a site carry no records. They stay open, because a silent site would lose its copies. */
  readonly isTooOld?: ((site: string) => boolean) | undefined;
}

export interface Replication {
  /** Listens. Rejects if the address is in use. */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  /** Starts pulling from a peer, or changes its addresses. */
  connect(peer: ReplicationPeer): void;
  /** Ends replication with a peer. `left` means that it has announced leaving. */
  disconnect(site: string, left: boolean, awayForMs?: number): void;
  /** Skips the back-off of a peer that is not connected, because there is a new path to it. */
  retryNow(site: string): void;
  /** Notes that the health of the export or a report of a sink may have changed. Quiet streams then pass that on. */
  readonly review: () => void;
  streams(): readonly StreamStatus[];
  /** Returns up to `limit` records of a peer's export. Rejects if no address answers. */
  lookup(site: string, query: LookupQuery, limit: number, timeoutMs: number): Promise<LookupAnswer>;
  /** Returns a peer's part of the report of a move. Rejects like `lookup`. */
  moveFacts(site: string, request: MoveFactsRequest, timeoutMs: number): Promise<MoveFacts>;
  /** Returns the names that consumers at a peer ask for. Rejects like `lookup`. */
  consumerNames(
    site: string,
    request: ConsumerNamesRequest,
    timeoutMs: number,
  ): Promise<ConsumerNames>;
  /** Calls `listener` when a stream's state changes. Returns a function that stops this. */
  onChange(listener: () => void): () => void;
  /**
   * Says goodbye to all peers and closes. `leaving` means that the site leaves the pool, for `awayForMs` if that
   * is known.
   */
  stop(leaving: boolean, awayForMs?: number): Promise<void>;
}

/** How many streams the server may have open, including those without a Hello. */
const openStreams = 512;
const tooMany = `${openStreams} syncers follow this one, which is the most: use relays (peers.through)`;
const defaultPushAfterMs = 10_000;

/** Creates replication without starting it. */
export function createReplication(options: ReplicationOptions): Replication {
  const { cluster, node, registry = '', registryKind = '', source, clock, logger } = options;
  const limits: ReplicationLimits = { ...defaultLimits, ...options.limits };
  const isWorkstation = registryKind === noRegistry;
  const changes = new Emitter();
  const onChange = changes.emit;
  const versions = options.versions === undefined ? {} : { versions: options.versions };
  const streams = (): number => Math.max(peers.size, exports.openStreams);
  const { transport, mirrored, mayExport, successors, through = () => [] } = options;
  const own = { node, registry, registryKind, successors, isTooOld: options.isTooOld };
  const common = { ...own, clock, limits, streams, onChange, ...versions };
  const mirror = mirrored && new Mirror({ ...common, followed: (name) => followed(name) });
  const retryNow = (name: string): void => {
    const known = peers.get(name);
    if (known?.stream.isConnected === false) known.puller.retryNow();
  };
  const exports = new ExportStreams({
    ...common,
    source,
    mayExport,
    mirror,
    onImporter: retryNow,
    onEnded: (name) => peers.get(name)?.pusher?.resume(),
  });
  const peers = new Map<string, Peer>();
  const calls = createPeerCalls({
    cluster,
    through,
    peers,
    exports,
    transport,
    limits,
    streams,
    mayExport,
  });

  const usual = new HeartbeatPolicy('heartbeats', limits, streams);
  let reviewTimer: Timer | undefined;
  const review = (): void => {
    reviewTimer ??= clock.after(usual.heartbeatMs, () => {
      reviewTimer = undefined;
      exports.review();
      for (const { stream } of peers.values()) stream.review();
    });
  };

  const openPushed = (
    announced: string,
    caller: Caller,
    port: ImporterPort,
  ): OpenedSession<ExporterFrame> | StreamEnd => {
    const refusal = refuseImpostor(caller, announced);
    if (refusal !== undefined) return refusal;
    const stream = peers.get(announced)?.stream;
    if (stream === undefined) {
      const reason = `'${announced}' is no cluster of this pool`;
      return { code: 'unknown-cluster', reason };
    }
    return openImport(stream, 'push', caller.address, port);
  };

  /** Returns the export of a site as we pass it on, or why we do not. */
  const followed = (name: string): Followed | StreamEnd => {
    const [known, source] = [peers.get(name), mirrored?.(name)];
    if (known === undefined || source === undefined || !known.stream.isConnected) {
      return { code: 'lost', reason: `'${cluster}' does not hear '${name}'` };
    }
    if (source.health.limited === true) return limitedEnd(name);
    const { stream, peer } = known;
    const { registryKind } = stream.status;
    return { source, registry: peer.registry ?? '', registryKind, origin: stream.figures };
  };

  const add = (peer: ReplicationPeer): void => {
    const log = logger.child({ peer: peer.cluster });
    const sink = options.sinkFor(peer.cluster);
    const stream: ImportStream = new ImportStream({
      ...common,
      cluster,
      sink,
      logger,
      mirror: calls.mirrorOf(peer),
      onChange: () => {
        options.onImport?.(peer.cluster, stream.status);
        onChange();
      },
      onUnsure: () => void calls.changeReplica(added),
      // The sites behind a mirror rely on its heartbeats for all others.
      isWatched: (name) =>
        mirror === undefined &&
        options.leads?.() !== false &&
        added.peer.liveNodes?.includes(name) === true,
      onEnded: (end) => {
        mirror?.lost(peer.cluster, end);
        puller.resume();
        pusher?.resume();
      },
      followers: () =>
        peer.cluster === cluster ? exports.readers : (mirror?.followersOf(peer.cluster) ?? []),
    });
    const dial = { addresses: peer.addresses, clock, random: options.random };
    const mode = peer.push ?? options.push ?? 'auto';
    const puller = new Dialer({
      ...dial,
      logger: log.child({ stream: 'pull' }),
      attempt: (address, signal) => calls.pull(added, address, signal),
      isRedundant: () => stream.isConnected,
    });
    const pusher =
      mode === 'never'
        ? undefined
        : new Dialer({
            ...dial,
            logger: log.child({ stream: 'push' }),
            attempt: (address, signal) => calls.pushTo(added.peer, address, signal),
            isRedundant: () => calls.needsNoPush(added),
          });
    const added: Peer = { peer, stream, puller, pusher };
    peers.set(peer.cluster, added);
    options.onImport?.(peer.cluster, stream.status);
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

  const ask = async <Answer>(
    name: string,
    call: (client: PeerClientOptions) => Promise<Answer>,
  ) => {
    const known = peers.get(name);
    if (known === undefined) throw new Error(`'${name}' is no cluster of this pool`);
    return calls.ask(known.peer, call);
  };

  return {
    async start() {
      serveReplication(transport, {
        limits,
        lookup: options.lookup,
        isPausedFor: (site) => options.source.isPausedFor?.(site) === true,
        moveFacts: options.moveFacts,
        consumerNames: options.consumerNames,
        lookupHeaders: () => probeHeaders(cluster, clock.nowMs()),
        gossipAddress: options.gossipAddress,
        onSubscribe: (caller, port) => {
          if (isWorkstation)
            return {
              code: 'wrong-cluster',
              reason: `'${cluster}' is a workstation and exports nothing`,
            };
          return exports.openStreams < openStreams
            ? exports.open('pull', caller, port)
            : { code: 'duplicate', reason: tooMany };
        },
        onPush: (caller, port) => {
          const session = new PushAcceptor({
            clock,
            limits,
            port,
            open: (announced, out) => openPushed(announced, caller, out),
          });
          return {
            session,
            get figures() {
              return session.figures;
            },
          };
        },
      });
      const port = await transport.listen(options.listen, {
        options: serverOptions(limits),
        isLargePool: () => isLargePool(limits, streams()),
      });
      return { host: options.listen.host, port };
    },

    connect(peer) {
      if (isWorkstation) return;
      const known = peers.get(peer.cluster);
      if (known === undefined) {
        add(peer);
        return;
      }
      const hasOtherNodes = !isDeepStrictEqual(known.peer.liveNodes, peer.liveNodes);
      known.peer = peer;
      if (hasOtherNodes) known.stream.review();
      known.puller.update(peer.addresses);
      known.pusher?.update(peer.addresses);
    },

    disconnect(name, left, awayForMs) {
      const known = peers.get(name);
      if (known === undefined) return;
      peers.delete(name);
      remove(known);
      const reason = left ? 'the cluster has left the pool' : 'no longer replicated with';
      known.stream.close(left, reason, awayForMs);
      options.onImport?.(name, undefined);
      exports.forget(name);
    },

    retryNow,

    review,

    streams: () => [...[...peers.values()].map(({ stream }) => stream.status), ...exports.statuses],

    lookup: (name, query, limit, timeoutMs) =>
      ask(name, (client) => lookupRecords(client, { ...query, site: cluster }, limit, timeoutMs)),
    moveFacts: (name, request, timeoutMs) =>
      ask(name, (client) => askOnce(client, replicationService.getMoveFacts, request, timeoutMs)),
    consumerNames: (name, request, timeoutMs) =>
      ask(name, (client) =>
        askOnce(client, replicationService.getConsumerNames, request, timeoutMs),
      ),

    onChange: changes.on,

    async stop(leaving, awayForMs) {
      reviewTimer?.cancel();
      for (const known of peers.values()) {
        remove(known);
        known.stream.stop('this syncer stops');
      }
      const reason = leaving ? 'the cluster leaves the pool' : 'this syncer restarts';
      exports.stop(leaving, reason, leaving ? awayForMs : undefined);
      await transport.close();
    },
  };
}
