// Combines the writes that callers submit at the same time in few `multi` calls. Nothing waits for a call to fill.

import { ZooKeeperError, type Write } from './client/protocol.ts';

/**
 * Limits of one call. A server closes the connection of a client that sends more than `jute.maxbuffer`, which is 1 MB
 * unless it was lowered.
 */
const perCall = { writes: 128, bytes: 96 * 1_024 };
/** A copy is usually a record and one projection. */
export const copiesPerCall = perCall.writes / 2;

type Send = (writes: readonly Write[]) => Promise<void>;

interface Submission {
  readonly writes: readonly Write[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/** Returns a `send` that combines calls. Each caller gets the result that its writes would have had alone. */
export function combineCalls(send: Send): Send {
  const waiting: Submission[] = [];

  const commit = async (batch: readonly Submission[]): Promise<void> => {
    try {
      await send(batch.flatMap(({ writes }) => writes));
      for (const { resolve } of batch) resolve();
    } catch (error) {
      // One rejected write fails the whole call. Without an answer, it may have been applied, and is not repeated.
      const isRepeated = batch.length > 1 && error instanceof ZooKeeperError;
      for (const submission of batch) {
        if (isRepeated) void commit([submission]);
        else submission.reject(error);
      }
    }
  };
  const flush = (): void => {
    for (const batch of splitIntoCalls(waiting.splice(0), ({ writes }) => writes))
      void commit(batch);
  };

  return (writes) =>
    new Promise((resolve, reject) => {
      // This runs after all pending promises, and before any timer or message that could end the leader's term.
      if (waiting.push({ writes, resolve, reject }) === 1) process.nextTick(flush);
    });
}

/** Splits the items into calls that a server accepts. The writes of one item stay together. */
export function* splitIntoCalls<T>(
  items: readonly T[],
  writesOf: (item: T) => readonly Write[],
): Generator<readonly T[]> {
  let call: T[] = [];
  let [count, bytes] = [0, 0];
  for (const item of items) {
    const writes = writesOf(item);
    const size = writes.reduce((sum, write) => sum + bytesOf(write), 0);
    const fits = count + writes.length <= perCall.writes && bytes + size <= perCall.bytes;
    if (call.length > 0 && !fits) {
      yield call;
      [call, count, bytes] = [[], 0, 0];
    }
    call.push(item);
    count += writes.length;
    bytes += size;
  }
  if (call.length > 0) yield call;
}

function bytesOf(write: Write): number {
  return Buffer.byteLength(write.path) + ('data' in write ? write.data.length : 0);
}
