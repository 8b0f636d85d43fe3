// The gRPC server on --rpc-addr. Peers pull our export, push theirs, and make lookups.

import { logVerbosity, Server, setLogVerbosity, status } from '@grpc/grpc-js';
import type { ServerCredentials, ServerDuplexStream, UntypedHandleCall } from '@grpc/grpc-js';
import type { handleUnaryCall, Metadata, ServerOptions } from '@grpc/grpc-js';
import type { Buffer } from 'node:buffer';
import { createServer } from 'node:net';
import { errorMessage } from '../../../proto/error-message.ts';
import type {
  GossipAddress,
  LookupRequest,
  LookupResponse,
  MoveFacts,
  MoveFactsRequest,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { listenOn } from '../../support/listen.ts';
import type { Gate } from '../transport/certificates.ts';
import type { ExporterFrame, ImporterFrame, StreamEnd } from './frames.ts';
import {
  decodeExporterFrame,
  decodeImporterFrame,
  encodeExporterFrame,
  encodeImporterFrame,
} from './frame-codec.ts';
import type { ExporterPort } from './exporter-session.ts';
import {
  channelOptions,
  pingOptions,
  rarePingOptions,
  replicationService,
} from './grpc-service.ts';
import type { ImporterPort } from './importer-session.ts';
import { maxConnections, type ReplicationLimits } from './limits.ts';
import { lookupPage } from './lookup.ts';
import type { LookupSource } from './lookup.ts';
import { serveCall } from './stream-binding.ts';
import type { OpenedSession } from './stream-binding.ts';

export interface ReplicationServerOptions {
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  readonly credentials: ServerCredentials;
  readonly gate?: Gate | undefined;
  readonly limits: ReplicationLimits;
  /** Asked for each new connection. */
  readonly isLargePool: () => boolean;
  readonly lookup: LookupSource;
  /** Returns the headers of the answer to a lookup (probe.ts). */
  readonly lookupHeaders?: () => Metadata;
  /** Answers a site that makes the report of a move. */
  readonly moveFacts?: ((request: MoveFactsRequest) => Promise<MoveFacts>) | undefined;
  /** Resolves once gossip has started. Missing if there is no gossip. */
  readonly gossipAddress?: Promise<GossipAddress> | undefined;
  /** Adds further services to the port. */
  readonly extend?: ((server: Server) => void) | undefined;
  /** Called when a peer requests our export. */
  onSubscribe(address: string, port: ExporterPort): OpenedSession<ImporterFrame> | StreamEnd;
  /** Called when a peer pushes its export. It has not announced itself yet. */
  onPush(address: string, port: ImporterPort): OpenedSession<ExporterFrame> | StreamEnd;
}

/**
 * Streams of one connection. A peer needs two. A higher value lets one peer use more of our memory.
 */
const streamsPerConnection = 16;

type Call = ServerDuplexStream<Buffer, Buffer>;

/** Resolves with the servers and their port. Rejects with the system's error. */
export async function startReplicationServer(options: ReplicationServerOptions): Promise<{
  readonly servers: readonly Server[];
  readonly port: number;
  /** Stops accepting connections. */
  readonly unlisten: () => void;
}> {
  const { limits, host, port, credentials } = options;
  // Otherwise gRPC would also write errors to standard error that it reports to us.
  setLogVerbosity(logVerbosity.NONE);
  const lookup: handleUnaryCall<LookupRequest, LookupResponse> = (call, callback) => {
    try {
      if (options.lookupHeaders !== undefined) call.sendMetadata(options.lookupHeaders());
      callback(null, lookupPage(options.lookup, call.request));
    } catch (error) {
      const details = errorMessage(error);
      callback({ code: status.INVALID_ARGUMENT, details });
    }
  };
  const getMoveFacts: handleUnaryCall<MoveFactsRequest, MoveFacts> = (call, callback) => {
    if (options.moveFacts === undefined) callback({ code: status.UNIMPLEMENTED });
    options.moveFacts?.(call.request).then(
      (facts) => callback(null, facts),
      (error: unknown) => callback({ code: status.UNAVAILABLE, details: errorMessage(error) }),
    );
  };
  const getGossipAddress: handleUnaryCall<unknown, GossipAddress> = (_call, callback) => {
    if (options.gossipAddress === undefined) callback({ code: status.UNIMPLEMENTED });
    else void options.gossipAddress.then((address) => callback(null, address));
  };
  const service = {
    subscribe: ((call: Call) =>
      serveCall(call, {
        open: (out) => options.onSubscribe(call.getPeer(), out),
        encode: encodeExporterFrame,
        decode: decodeImporterFrame,
      })) as UntypedHandleCall,
    push: ((call: Call) =>
      serveCall(call, {
        open: (out) => options.onPush(call.getPeer(), out),
        encode: encodeImporterFrame,
        decode: decodeExporterFrame,
      })) as UntypedHandleCall,
    lookup: lookup as UntypedHandleCall,
    getMoveFacts: getMoveFacts as UntypedHandleCall,
    getGossipAddress: getGossipAddress as UntypedHandleCall,
  };
  const serverWith = (pings: ServerOptions): Server => {
    const limit = { 'grpc.max_concurrent_streams': streamsPerConnection };
    const made = new Server({ ...channelOptions(limits), ...pings, ...limit });
    made.addService(replicationService, service);
    return made;
  };
  // gRPC sets the interval of pings for a whole server.
  const [direct, inLargePool] = [serverWith(pingOptions), serverWith(rarePingOptions)];
  options.extend?.(direct);
  options.extend?.(inLargePool);
  const { isLargePool } = options;
  if (options.gate !== undefined) {
    const tunnelled = serverWith({});
    const servers = {
      direct,
      tunnelled,
      inLargePool: { server: inLargePool, isInUse: isLargePool },
    };
    const taken = await options.gate.listen(servers, { host, port });
    return { servers: [direct, inLargePool, tunnelled], port: taken, unlisten: () => undefined };
  }
  const usual = direct.createConnectionInjector(credentials);
  const rare = inLargePool.createConnectionInjector(credentials);
  const places = new ConnectionLimiter(maxConnections);
  // We listen ourselves, because gRPC would accept any number of connections.
  const listener = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => socket.destroy());
    if (places.take(socket)) (isLargePool() ? rare : usual).injectConnection(socket);
  });
  const { port: bound } = await listenOn(listener, { host, port }, '--rpc-addr');
  return { servers: [direct, inLargePool], port: bound, unlisten: () => void listener.close() };
}
