// Calls the pool service of another syncer.

import {
  Client,
  Metadata,
  status,
  type ChannelCredentials,
  type ServiceError,
} from '@grpc/grpc-js';
import { errorMessage } from '../../../proto/error-message.ts';
import {
  PoolServiceService,
  type DescribeRequest,
  type DescribeResponse,
  type DismissRequest,
  type DismissResponse,
  type HandOverRequest,
  type HandOverResponse,
  type JoinRequest,
  type JoinResponse,
  type Knowledge as PoolState,
  type PreviewRequest,
  type PreviewResponse,
  type QueryReplicaRequest,
  type QueryRequest,
  type QueryResponse,
  type Readiness,
  type ReadinessRequest,
  type SiteTokens,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { isLoopback, readAddress } from '../../support/address.ts';
import { dial } from '../../support/dial.ts';
import { clientOptions } from '../transport/grpc-client.ts';
import { forwardLocally, type LocalForward } from '../transport/local-forward.ts';

interface Methods {
  readonly join: readonly [JoinRequest, JoinResponse];
  readonly preview: readonly [PreviewRequest, PreviewResponse];
  readonly describe: readonly [DescribeRequest, DescribeResponse];
  readonly exchange: readonly [PoolState, PoolState];
  readonly query: readonly [QueryRequest, QueryResponse];
  readonly queryReplica: readonly [QueryReplicaRequest, QueryResponse];
  readonly shareTokens: readonly [SiteTokens, SiteTokens];
  readonly reportReadiness: readonly [ReadinessRequest, Readiness];
  readonly handOver: readonly [HandOverRequest, HandOverResponse];
  readonly dismiss: readonly [DismissRequest, DismissResponse];
}

/** Enough for all statements of a pool with hundreds of sites. */
const maxMessageBytes = 16 * 1024 * 1024;

interface Callee {
  readonly address: string;
  readonly credentials: ChannelCredentials;
  readonly timeoutMs: number;
  /** It was last reached through a proxy. */
  readonly preferProxy?: boolean;
}

/** Asks; rejects with the `ServiceError`. */
export async function callPool<Name extends keyof Methods>(
  name: Name,
  request: Methods[Name][0],
  to: Callee,
): Promise<Methods[Name][1]> {
  const deadline = Date.now() + to.timeoutMs;
  const forward = isLoopback(readAddress(to.address).host) ? undefined : await dialForGrpc(to);
  const client = new Client(forward?.address ?? to.address, to.credentials, {
    'grpc.max_receive_message_length': maxMessageBytes,
    ...clientOptions,
  });
  const { path, requestSerialize, responseDeserialize } = PoolServiceService[name];
  try {
    return await new Promise((resolve, reject) => {
      client.makeUnaryRequest(
        path,
        requestSerialize as (value: Methods[Name][0]) => Buffer,
        responseDeserialize as (bytes: Buffer) => Methods[Name][1],
        request,
        { deadline },
        (error: ServiceError | null, answer?: Methods[Name][1]) => {
          if (error !== null) reject(error);
          else if (answer === undefined) reject(new Error('a question without an answer'));
          else resolve(answer);
        },
      );
    });
  } finally {
    client.close();
    forward?.close();
  }
}

/** gRPC itself would use a proxy even where a direct connection works, and leave silent attempts open. Rejects like a call. */
async function dialForGrpc(to: Callee): Promise<LocalForward> {
  const signal = AbortSignal.timeout(to.timeoutMs);
  try {
    const { socket } = await dial(to.address, { ...to, signal });
    return await forwardLocally(socket);
  } catch (error) {
    const details = errorMessage(error);
    const code = signal.aborted ? status.DEADLINE_EXCEEDED : status.UNAVAILABLE;
    const outcome = { code, details, metadata: new Metadata() };
    throw Object.assign(new Error(details, { cause: error }), outcome);
  }
}
