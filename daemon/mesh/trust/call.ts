// Calls the pool service of another syncer.

import { Client, type ChannelCredentials, type ServiceError } from '@grpc/grpc-js';
import {
  PoolServiceService,
  type DismissRequest,
  type DismissResponse,
  type HandOverRequest,
  type HandOverResponse,
  type JoinRequest,
  type JoinResponse,
  type Knowledge,
  type PreviewRequest,
  type PreviewResponse,
  type Readiness,
  type ReadinessRequest,
  type SiteTokens,
} from '../../../proto/gen/syncer/pool/v1/pool.ts';

interface Methods {
  readonly join: readonly [JoinRequest, JoinResponse];
  readonly preview: readonly [PreviewRequest, PreviewResponse];
  readonly exchange: readonly [Knowledge, Knowledge];
  readonly shareTokens: readonly [SiteTokens, SiteTokens];
  readonly reportReadiness: readonly [ReadinessRequest, Readiness];
  readonly handOver: readonly [HandOverRequest, HandOverResponse];
  readonly dismiss: readonly [DismissRequest, DismissResponse];
}

/** Enough for all statements of a pool with hundreds of sites. */
const maxMessageBytes = 16 * 1024 * 1024;

/** Asks; rejects with the `ServiceError`. */
export async function callPool<Name extends keyof Methods>(
  name: Name,
  request: Methods[Name][0],
  to: {
    readonly address: string;
    readonly credentials: ChannelCredentials;
    readonly timeoutMs: number;
  },
): Promise<Methods[Name][1]> {
  const client = new Client(to.address, to.credentials, {
    'grpc.max_receive_message_length': maxMessageBytes,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_retries': 0,
    'grpc.service_config_disable_resolution': 1,
    'grpc.ssl_target_name_override': 'syncer',
  });
  const { path, requestSerialize, responseDeserialize } = PoolServiceService[name];
  try {
    return await new Promise((resolve, reject) => {
      client.makeUnaryRequest(
        path,
        requestSerialize as (value: Methods[Name][0]) => Buffer,
        responseDeserialize as (bytes: Buffer) => Methods[Name][1],
        request,
        { deadline: Date.now() + to.timeoutMs },
        (error: ServiceError | null, answer?: Methods[Name][1]) => {
          if (error !== null) reject(error);
          else if (answer === undefined) reject(new Error('a question without an answer'));
          else resolve(answer);
        },
      );
    });
  } finally {
    client.close();
  }
}
