// Sends requests from one daemon to another, with grpc-js.

import {
  Client,
  type ChannelCredentials,
  type ChannelOptions,
  type ServiceError,
} from '@grpc/grpc-js';
import { SyncerError } from '../errors.ts';
import { callerMetadata } from './caller.ts';
import { defaultTimeoutMs, largestAnswerBytes, type Transport } from './transport.ts';
import { fromServiceError } from './error-transport.ts';

/** The arguments of a gRPC client. */
interface Endpoint {
  readonly target: string;
  readonly credentials: ChannelCredentials;
  readonly options?: ChannelOptions;
}

const asIs = (bytes: Buffer): Buffer => bytes;

/** Connects with the first request. `address` is for the texts of failures. */
export function grpcTransport(endpoint: Endpoint, address: string): Transport {
  const client = new Client(endpoint.target, endpoint.credentials, {
    ...endpoint.options,
    'grpc.max_receive_message_length': largestAnswerBytes,
    // The caller decides whether to wait for a daemon to come back.
    'grpc.enable_retries': 0,
  });
  return {
    address,
    close: () => client.close(),
    call: (path, request, caller, timeoutMs) =>
      new Promise((resolve, reject) => {
        const metadata = callerMetadata(caller);
        const options = { deadline: Date.now() + timeoutMs };
        client.makeUnaryRequest(path, asIs, asIs, request, metadata, options, (error, answer) => {
          if (error !== null) reject(fromServiceError(error, { address, timeoutMs }));
          else if (answer === undefined) reject(new SyncerError('internal.bug', { detail: path }));
          else resolve(answer);
        });
      }),
    async *stream(path, request, caller, signal) {
      const call = client.makeServerStreamRequest(
        path,
        asIs,
        asIs,
        request,
        callerMetadata(caller),
      );
      const onAbort = (): void => call.cancel();
      signal.addEventListener('abort', onAbort, { once: true });
      if (signal.aborted) call.cancel();
      try {
        for await (const message of call as AsyncIterable<Buffer>) yield message;
      } catch (error) {
        if (signal.aborted) return;
        throw fromServiceError(error as ServiceError, { address, timeoutMs: defaultTimeoutMs });
      } finally {
        signal.removeEventListener('abort', onAbort);
        call.cancel();
      }
    },
  };
}
