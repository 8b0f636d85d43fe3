// Sends requests to a daemon with gRPC: over its socket on this machine, or from one replica to another.

import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import { SyncerError } from '../errors.ts';
import { grpcTarget, type ControlAddress } from './address.ts';
import { callerMetadata } from './caller.ts';
import { defaultTimeoutMs, type Transport } from './transport.ts';
import { fromServiceError } from './error-transport.ts';
import { operatorEndpoint, type Endpoint } from './operator-access.ts';
import { probeControl } from './probe.ts';

/** 10,000 rows with long endpoints. */
const largestAnswerBytes = 64 * 1024 * 1024;

const asIs = (bytes: Buffer): Buffer => bytes;

/** Rejects with `control.not-running` or `control.refused`. */
export async function socketTransport(target: ControlAddress): Promise<Transport> {
  return grpcTransport(await probeEndpoint(target), target.path);
}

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

/** Probes first, because the system's own error is clearer than that of a failed HTTP/2 session. */
async function probeEndpoint(address: ControlAddress): Promise<Endpoint> {
  const forOperators = address.operators && (await operatorEndpoint(address.operators));
  if (forOperators !== undefined) return forOperators;
  const { outcome, path } = await probeControl(address);
  if (outcome === 'denied') throw new SyncerError('control.refused', { address: path });
  if (outcome === 'absent') throw new SyncerError('control.not-running', { address: path });
  return { target: grpcTarget(path), credentials: credentials.createInsecure() };
}
