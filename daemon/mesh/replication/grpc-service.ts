// The gRPC service of replication. gRPC only transfers the bytes of frames, and our own codec
// decodes them. So invalid frames are reported and counted, and never applied in part.

import { Buffer } from 'node:buffer';
import { Metadata, status } from '@grpc/grpc-js';
import type { ServiceDefinition, StatusObject } from '@grpc/grpc-js';
import { ReplicationServiceService } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { clientOptions } from '../transport/grpc-client.ts';
import type { Channel } from '../transport/types.ts';
import type { StreamEnd } from './frames.ts';
import type { ReplicationLimits } from './limits.ts';

const asIs = (bytes: Buffer): Buffer => bytes;
const bytesOnly = {
  requestSerialize: asIs,
  requestDeserialize: asIs,
  responseSerialize: asIs,
  responseDeserialize: asIs,
} as const;

/** `ReplicationService` with frames as bytes. */
export const replicationService = {
  subscribe: { ...ReplicationServiceService.subscribe, ...bytesOnly },
  push: { ...ReplicationServiceService.push, ...bytesOnly },
  lookup: ReplicationServiceService.lookup,
  getConsumerNames: ReplicationServiceService.getConsumerNames,
  getMoveFacts: ReplicationServiceService.getMoveFacts,
  getGossipAddress: ReplicationServiceService.getGossipAddress,
} as const satisfies ServiceDefinition;

/** Returns the channel options of both sides. */
export function channelOptions(limits: ReplicationLimits): Record<string, number | string> {
  return {
    'grpc.max_receive_message_length': limits.messageBytes,
    'grpc.max_send_message_length': limits.messageBytes,
    // The default HTTP/2 window of 64 KB would stop the stream after every third frame.
    'grpc-node.flow_control_window': limits.windowBytes,
    ...clientOptions,
  };
}

/** Returns the error if the other end has proven to be of another site than the one that it names. */
export function refuseImpostor(
  { identity }: Pick<Channel, 'identity'>,
  claimed: string,
): StreamEnd | undefined {
  if (identity?.site === undefined || identity.site === claimed) return undefined;
  const reason = `the certificate is of '${identity.site}', and does not speak for '${claimed}'`;
  return { code: 'wrong-cluster', reason };
}

/** The trailer that transfers the code of a refusal. */
const endTrailer = 'syncer-end';

const statusOf: Readonly<Record<StreamEnd['code'], status>> = {
  goodbye: status.OK,
  left: status.OK,
  stopped: status.OK,
  lost: status.UNAVAILABLE,
  silent: status.DEADLINE_EXCEEDED,
  replaced: status.ABORTED,
  duplicate: status.ALREADY_EXISTS,
  version: status.FAILED_PRECONDITION,
  'wrong-cluster': status.FAILED_PRECONDITION,
  'unknown-cluster': status.PERMISSION_DENIED,
  protocol: status.INVALID_ARGUMENT,
  'bad-snapshot': status.DATA_LOSS,
  'record-too-large': status.RESOURCE_EXHAUSTED,
};

/** Returns the code of an end as a peer sends it. A later version may have more of them. */
export function endCode(code: unknown): StreamEnd['code'] | undefined {
  return typeof code === 'string' && code in statusOf ? (code as StreamEnd['code']) : undefined;
}

/** Returns whether the stream ended without an error, so that the call is closed normally. */
export function isClean(end: StreamEnd): boolean {
  return statusOf[end.code] === status.OK;
}

/** Returns the gRPC status that a server sends for an end. */
export function endStatus(end: StreamEnd): Pick<StatusObject, 'code' | 'details' | 'metadata'> {
  const metadata = new Metadata();
  metadata.set(endTrailer, end.code);
  return { code: statusOf[end.code], details: asciiOnly(end.reason), metadata };
}

/** Returns the end that a client derives from a gRPC status. */
export function statusEnd(error: Pick<StatusObject, 'code' | 'details' | 'metadata'>): StreamEnd {
  const code = endCode(error.metadata.get(endTrailer)[0]);
  if (code !== undefined) return { code, reason: error.details };
  if (error.code === status.UNIMPLEMENTED) {
    const reason = 'what answers there does not speak syncer.replication.v1';
    return { code: 'version', reason };
  }
  if (error.code === status.RESOURCE_EXHAUSTED) {
    return { code: 'protocol', reason: error.details };
  }
  const reason = error.details === '' ? `gRPC status ${error.code}` : grpcReason(error.details);
  const isOfTime = /certificate (has expired|is not yet valid)/.test(reason);
  return {
    code: 'lost',
    reason: isOfTime ? `${reason}; ${clockAdvice()}` : reason,
  };
}

/** Reads the system's clock, because TLS does. */
function clockAdvice(): string {
  return new Date().getUTCFullYear() < 2020
    ? 'set the clocks to the real date, as some keys are only valid from 2020'
    : 'compare the clocks of both sites';
}

/** Replaces other characters, because some clients do not undo gRPC's escaping. */
function asciiOnly(text: string): string {
  return text.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, 1_024);
}
