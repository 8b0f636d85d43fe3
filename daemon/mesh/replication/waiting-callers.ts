// What replication serves to a caller that an open pool has not admitted: no records, and the reason.

import { status, type handleUnaryCall, type ServerDuplexStream } from '@grpc/grpc-js';
import type { Buffer } from 'node:buffer';
import type {
  LookupRequest,
  LookupResponse,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { notAdmitted } from '../../model/not-admitted.ts';
import { decodeExporterFrame, decodeImporterFrame } from './frame-codec.ts';
import { endStatus } from './grpc-service.ts';
import { probedService } from './probe.ts';

type Call = ServerDuplexStream<Buffer, Buffer>;
type Lookup = handleUnaryCall<LookupRequest, LookupResponse>;

/** Longer names are cut, because anybody can send them. */
const maxNameLength = 100;

/** `lookup` answers the probes of `syncer doctor`. `onRefused` gets the site that a caller claims, and its address. */
export function waitingService(lookup: Lookup, onRefused: (site: string, peer: string) => void) {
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
