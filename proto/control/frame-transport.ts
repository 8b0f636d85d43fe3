// Deadlines, frames and errors of the transports that bring their own HTTP: to a local daemon, and to the page of a remote one.

import type { ServiceError } from '@grpc/grpc-js';
import { SyncerError } from '../errors.ts';
import type { Caller } from './caller.ts';
import { fromServiceError } from './error-transport.ts';
import { defaultTimeoutMs, type Transport } from './transport.ts';
import { messageFrame, readMessages } from './web-frames.ts';

/** Sends the body of a request, and returns that of the answer, in the format of gRPC-Web. Throws when `signal` aborts. */
export type Exchange = (
  path: string,
  body: Buffer,
  caller: Caller,
  signal: AbortSignal,
) => AsyncIterable<Uint8Array>;

interface Connection {
  /** Returns the error for a request that has no result from the daemon. */
  readonly whenBroken: (error: unknown) => SyncerError;
  readonly close: () => void;
}

export function transportOver(
  address: string,
  exchange: Exchange,
  { whenBroken, close }: Connection,
): Transport {
  function explained(error: unknown, timeoutMs: number): SyncerError {
    if (error instanceof SyncerError) return error;
    return error instanceof Error && 'metadata' in error
      ? fromServiceError(error as ServiceError, { address, timeoutMs })
      : whenBroken(error);
  }

  return {
    address,
    close,
    async call(path, request, caller, timeoutMs) {
      // Unlike `AbortSignal.timeout`, this leaves nothing behind for a program that asks all day.
      const timeout = new AbortController();
      const timer = setTimeout(() => timeout.abort(), timeoutMs);
      const body = exchange(path, messageFrame(request), caller, timeout.signal);
      try {
        const [answer] = await Array.fromAsync(readMessages(body));
        if (answer === undefined) throw new SyncerError('internal.bug', { detail: path });
        return answer;
      } catch (error) {
        if (!timeout.signal.aborted) throw explained(error, timeoutMs);
        throw new SyncerError('control.no-answer', { address, seconds: timeoutMs / 1_000 }, error);
      } finally {
        clearTimeout(timer);
      }
    },
    async *stream(path, request, caller, signal) {
      try {
        yield* readMessages(exchange(path, messageFrame(request), caller, signal));
      } catch (error) {
        if (!signal.aborted) throw explained(error, defaultTimeoutMs);
      }
    },
  };
}
