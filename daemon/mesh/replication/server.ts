// The gRPC service of replication. Peers pull our export, push theirs, and make lookups.

import { status } from '@grpc/grpc-js';
import type { ServerDuplexStream, UntypedHandleCall } from '@grpc/grpc-js';
import type { handleUnaryCall, Metadata, ServerOptions } from '@grpc/grpc-js';
import type { Buffer } from 'node:buffer';
import { errorMessage } from '../../../proto/error-message.ts';
import type {
  ConsumerNames,
  ConsumerNamesRequest,
  GossipAddress,
  LookupRequest,
  LookupResponse,
  MoveFacts,
  MoveFactsRequest,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { notAdmitted } from '../../model/not-admitted.ts';
import type { Transport } from '../transport/transport.ts';
import type { Caller } from '../transport/types.ts';
import { serveFramed, subscribeProtocol } from './framed/subscribe.ts';
import type { ExporterFrame, ImporterFrame, StreamEnd } from './frames.ts';
import {
  decodeExporterFrame,
  decodeImporterFrame,
  encodeExporterFrame,
  encodeImporterFrame,
} from './frame-codec.ts';
import type { ExporterPort } from './exporter-session.ts';
import { channelOptions, endStatus, refuseImpostor, replicationService } from './grpc-service.ts';
import type { ImporterPort } from './importer-session.ts';
import type { ReplicationLimits } from './limits.ts';
import { lookupPage } from './lookup.ts';
import type { LookupSource } from './lookup.ts';
import { probedService } from './probe.ts';
import { serveCall } from './stream-binding.ts';
import type { OpenedSession } from './stream-binding.ts';

export interface ReplicationServerOptions {
  readonly limits: ReplicationLimits;
  readonly lookup: LookupSource;
  readonly isPausedFor?: (site: string | undefined) => boolean;
  /** Returns the headers of the answer to a lookup (probe.ts). */
  readonly lookupHeaders?: () => Metadata;
  /** Answers a site that makes the report of a move. `caller` is its proven name, in a closed pool. */
  readonly moveFacts?:
    | ((request: MoveFactsRequest, caller: string | undefined) => Promise<MoveFacts>)
    | undefined;
  readonly consumerNames?: ((request: ConsumerNamesRequest) => ConsumerNames) | undefined;
  /** Resolves once gossip has started. Missing if there is no gossip. */
  readonly gossipAddress?: Promise<GossipAddress> | undefined;
  /** Called when a peer requests our export. */
  onSubscribe(caller: Caller, port: ExporterPort): OpenedSession<ImporterFrame> | StreamEnd;
  /** Called when a peer pushes its export. It has not announced itself yet. */
  onPush(caller: Caller, port: ImporterPort): OpenedSession<ExporterFrame> | StreamEnd;
}

type Call = ServerDuplexStream<Buffer, Buffer>;
type Lookup = handleUnaryCall<LookupRequest, LookupResponse>;

/** A peer needs two. A higher value lets one peer use more of our memory. */
const streamsPerConnection = 16;

export function serverOptions(limits: ReplicationLimits): ServerOptions {
  return { ...channelOptions(limits), 'grpc.max_concurrent_streams': streamsPerConnection };
}

export function serveReplication(transport: Transport, options: ReplicationServerOptions): void {
  const provenSite = (call: { getPeer(): string }): string | undefined =>
    transport.callerAt(call.getPeer()).identity?.site;
  const lookup: Lookup = (call, callback) => {
    const isProbe = call.request.service === probedService;
    if (!isProbe && options.isPausedFor?.(provenSite(call) ?? call.request.site) === true) {
      callback({ code: status.PERMISSION_DENIED, details: 'the export to this site is paused' });
      return;
    }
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
    const { request } = call;
    const caller = provenSite(call);
    options.moveFacts?.({ ...request, site: caller ?? request.site }, caller).then(
      (facts) => callback(null, facts),
      (error: unknown) => callback({ code: status.UNAVAILABLE, details: errorMessage(error) }),
    );
  };
  const getConsumerNames: handleUnaryCall<ConsumerNamesRequest, ConsumerNames> = (
    call,
    callback,
  ) => {
    const refusal = refuseImpostor(transport.callerAt(call.getPeer()), call.request.site);
    if (options.consumerNames === undefined) callback({ code: status.UNIMPLEMENTED });
    else if (refusal !== undefined) callback({ code: status.PERMISSION_DENIED });
    else callback(null, options.consumerNames(call.request));
  };
  const getGossipAddress: handleUnaryCall<unknown, GossipAddress> = (_call, callback) => {
    if (options.gossipAddress === undefined) callback({ code: status.UNIMPLEMENTED });
    else void options.gossipAddress.then((address) => callback(null, address));
  };
  const service = {
    subscribe: ((call: Call) =>
      serveCall(call, {
        open: (out) => options.onSubscribe(transport.callerAt(call.getPeer()), out),
        encode: encodeExporterFrame,
        decode: decodeImporterFrame,
      })) as UntypedHandleCall,
    push: ((call: Call) =>
      serveCall(call, {
        open: (out) => options.onPush(transport.callerAt(call.getPeer()), out),
        encode: encodeImporterFrame,
        decode: decodeExporterFrame,
      })) as UntypedHandleCall,
    lookup: lookup as UntypedHandleCall,
    getConsumerNames: getConsumerNames as UntypedHandleCall,
    getMoveFacts: getMoveFacts as UntypedHandleCall,
    getGossipAddress: getGossipAddress as UntypedHandleCall,
  };
  const forWaiting = { ...waitingService(lookup, transport.refused), getGossipAddress };
  transport.serve({
    members: (server) => server.addService(replicationService, service),
    waiting: (server) => server.addService(replicationService, forWaiting),
  });
  transport.acceptMembers(subscribeProtocol, (socket, caller) =>
    serveFramed(socket, options.limits, (out) => options.onSubscribe(caller, out)),
  );
}

/** Longer names are cut, because anybody can send them. */
const maxNameLength = 100;

/**
 * Serves a caller that an open pool has not admitted: no records, but the reason, and the probes of `syncer doctor`.
 * `onRefused` gets the site that it claims, and its address.
 */
function waitingService(lookup: Lookup, onRefused: (site: string, peer: string) => void) {
  const refuse =
    (decode: typeof decodeImporterFrame | typeof decodeExporterFrame) => (call: Call) =>
      call.once('data', (bytes: Buffer) => {
        try {
          const frame = decode(bytes);
          if (frame.type === 'hello')
            onRefused(frame.cluster.slice(0, maxNameLength), call.getPeer());
        } catch {
          // What is no syncer needs no decision.
        }
        call.emit('error', endStatus({ code: 'unknown-cluster', reason: notAdmitted }));
      });
  const probeOnly: Lookup = (call, callback) => {
    if (call.request.service === probedService) lookup(call, callback);
    else callback({ code: status.PERMISSION_DENIED, details: notAdmitted });
  };
  return {
    subscribe: refuse(decodeImporterFrame),
    push: refuse(decodeExporterFrame),
    lookup: probeOnly,
  };
}
