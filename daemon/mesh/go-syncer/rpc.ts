// The gRPC service `proto.Sync`, as a client and as a server. gRPC only transfers bytes.

import { Client, status, type ChannelCredentials, type ServiceError } from '@grpc/grpc-js';
import type { handleUnaryCall, Server } from '@grpc/grpc-js';
import { errorMessage } from '../../../proto/error-message.ts';
import { plainAddress } from '../../support/address.ts';
import { channelOptions } from '../replication/grpc-service.ts';
import { defaultLimits } from '../replication/limits.ts';

const pullPath = '/proto.Sync/Pull';
/** Only version 2.0 has this call. It changes nothing. */
const declarePath = '/proto.Sync/DeclareDataLength';
/** The tag of the field `addr`, which only version 2.0 sends. */
const addressTag = 0x22;

const callTimeoutMs = 20_000;

const asIs = (bytes: Buffer): Buffer => bytes;

export interface Caller {
  readonly host: string;
  readonly userAgent: string;
  readonly isVersion2: boolean;
}

/** The bytes of `SyncData`, or why there are none. */
export type Reply = Buffer | { readonly code: status; readonly details: string };

export function servePull(server: Server, reply: (caller: Caller) => Promise<Reply>): void {
  const pull: handleUnaryCall<Buffer, Buffer> = (call, callback) => {
    reply({
      host: plainAddress(call.getPeer().replace(/:\d+$/, '')),
      userAgent: String(call.metadata.get('user-agent')[0] ?? ''),
      isVersion2: call.request[0] === addressTag,
    }).then(
      (answer) => (Buffer.isBuffer(answer) ? callback(null, answer) : callback(answer)),
      (error: unknown) => callback({ code: status.INTERNAL, details: errorMessage(error) }),
    );
  };
  server.register(pullPath, pull, asIs, asIs, 'unary');
}

/** The calls to one Go syncer. They reject with the error of gRPC. */
export interface GoClient {
  pull(): Promise<Buffer>;
  isVersion2(): Promise<boolean>;
}

export function goClient(
  address: string,
  credentials: ChannelCredentials,
  timeoutMs = callTimeoutMs,
): GoClient {
  const call = async (path: string): Promise<Buffer> => {
    const client = new Client(address, credentials, channelOptions(defaultLimits));
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise<Buffer>((resolve, reject) => {
      client.makeUnaryRequest(path, asIs, asIs, Buffer.alloc(0), options, (error, answer) =>
        answer === undefined ? reject(error ?? new Error('no answer')) : resolve(answer),
      );
    }).finally(() => client.close());
  };
  return {
    pull: () => call(pullPath),
    isVersion2: () =>
      call(declarePath).then(
        () => true,
        (error: unknown) => {
          if ((error as ServiceError).code !== status.UNIMPLEMENTED) throw error;
          return false;
        },
      ),
  };
}
