// Combines the writes of many callers in few transactions. What is submitted while others are
// running is sent together, up to Consul's limits (consul.md, "Transactions"). Consul applies a
// transaction completely or not at all. If it rejects some parts, their callers get the error, and
// the rest is sent again.

import { onAbort } from '../../../support/abort.ts';
import type { Result, RegistryError } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import type { EncodedOperation } from './transaction-wire.ts';

/** Consul accepts 128 since 1.14, and 64 before. It names its limit when it rejects more. */
const maxOperations = 128;
/**
 * Copies in one transaction, if each needs one operation. The remaining operation is for the node.
 */
export const writesPerTransaction = maxOperations - 1;
/** Consul accepts 524,288 bytes, or the value of `txn_max_req_len`. */
const maxBytes = 524_288;
/** The share for the operations of callers. The rest is for brackets and for the node. */
const usedBytes = 0.95;
/**
 * Transactions to run at the same time, so that the next one arrives while Consul writes the first.
 */
const maxInFlight = 2;
/** A transaction of this many copies takes longer than a poll. */
const largeBatch = 16;

/** The result of one caller's operations. */
type Submitted =
  | { readonly done: true }
  /** Rejected, with Consul's message. */
  | { readonly done: false; readonly message: string };

export interface Transactions {
  /** Whether a large transaction is in flight, whose answer will probably name its index. */
  readonly awaitsIndex: boolean;
  /** Applies these operations together or not at all. Rejects only if `signal` is aborted. */
  submit(operations: readonly EncodedOperation[], signal: AbortSignal): Promise<Result<Submitted>>;
  /** Sends any number of reads. Returns Consul's message for each rejected one, by its position. */
  read(
    operations: readonly EncodedOperation[],
    signal: AbortSignal,
  ): Promise<Result<ReadonlyMap<number, string>>>;
  /** Aborts running transactions. */
  stop(): void;
}

interface Submission {
  readonly operations: readonly EncodedOperation[];
  readonly bytes: number;
  readonly signal: AbortSignal;
  readonly settle: (sent: Result<Submitted>) => void;
}

/** Each transaction begins with the operation `first`, which writes the node. `wrote` gets its index. */
export function createTransactions(
  api: Pick<ConsulApi, 'transact'>,
  first: EncodedOperation,
  wrote?: (index: number) => void,
): Transactions {
  const stopping = new AbortController();
  const limits = { operations: maxOperations, bytes: maxBytes };
  let waiting: Submission[] = [];
  const inFlight = new Set<readonly Submission[]>();
  let scheduled = false;
  /** Whether the last answer named its index. Those to removals and rejections do not. */
  let hadIndex = true;

  const schedule = (): void => {
    if (scheduled || waiting.length === 0 || inFlight.size >= maxInFlight) return;
    scheduled = true;
    // Wait for the end of this turn, so that everything submitted in it is sent together.
    setImmediate(() => {
      scheduled = false;
      // The term of a write may have ended while it waited.
      waiting = waiting.filter(({ signal }) => !signal.aborted);
      while (waiting.length > 0 && inFlight.size < maxInFlight) {
        const batch = takeBatch();
        inFlight.add(batch);
        void send(batch).finally(() => {
          inFlight.delete(batch);
          schedule();
        });
      }
    });
  };

  const takeBatch = (): readonly Submission[] => {
    let operations = 1;
    let bytes = 0;
    let count = 0;
    for (const submission of waiting) {
      operations += submission.operations.length;
      bytes += submission.bytes;
      if (count > 0 && exceedsLimits(operations, bytes)) break;
      count += 1;
    }
    return waiting.splice(0, count);
  };

  const exceedsLimits = (operations: number, bytes: number): boolean =>
    operations > limits.operations || bytes > limits.bytes * usedBytes;

  const send = async (batch: readonly Submission[]): Promise<void> => {
    const operations = [first, ...batch.flatMap((submission) => submission.operations)];
    const sent = await api
      .transact(operations, stopping.signal)
      .catch((): Result<never> => ({ ok: false, error: stopped }));
    hadIndex = sent.ok && sent.value.done && (sent.value.index ?? 0) > 0;
    if (!sent.ok) {
      lowerLimits(limits, sent.error);
      const count = operations.length;
      const bytes = batch.reduce((sum, submission) => sum + submission.bytes, 0);
      // The batch was combined before the limit was known, so it is sent again in smaller ones.
      if (batch.length > 1 && exceedsLimits(count, bytes)) {
        waiting = [...batch, ...waiting];
        return;
      }
      for (const submission of batch) submission.settle(sent);
      return;
    }
    const result = sent.value;
    if (result.done) {
      wrote?.(result.index ?? 0);
      for (const submission of batch) submission.settle({ ok: true, value: result });
      return;
    }
    const rejected: Submission[] = [];
    const others: Submission[] = [];
    let at = 1;
    for (const submission of batch) {
      const message = submission.operations.flatMap(
        (_, index) => result.errors.get(at + index) ?? [],
      )[0];
      at += submission.operations.length;
      if (message === undefined) {
        others.push(submission);
        continue;
      }
      rejected.push(submission);
      submission.settle({ ok: true, value: { done: false, message } });
    }
    if (rejected.length > 0) {
      waiting = [...others, ...waiting];
      return;
    }
    // Consul rejected the transaction itself, or its first operation.
    const message = [...result.errors.values()][0] ?? 'refused without a word';
    for (const submission of batch)
      submission.settle({ ok: true, value: { done: false, message } });
  };

  return {
    get awaitsIndex() {
      return hadIndex && [...inFlight].some(({ length }) => length >= largeBatch);
    },

    submit(operations, signal) {
      return new Promise((resolve, reject) => {
        signal.throwIfAborted();
        const release = onAbort(signal, () => reject(signal.reason as Error));
        waiting.push({
          operations,
          signal,
          bytes: operations.reduce((sum, text) => sum + Buffer.byteLength(text) + 1, 0),
          settle(sent) {
            release();
            resolve(sent);
          },
        });
        schedule();
      });
    },
    async read(operations, signal) {
      const rejected = new Map<number, string>();
      for (let at = 0; at < operations.length;) {
        const some = operations.slice(at, at + limits.operations);
        const answer = await api.transact(some, signal);
        if (!answer.ok) {
          lowerLimits(limits, answer.error);
          if (some.length > limits.operations) continue;
          return answer;
        }
        const errors = answer.value.done ? [] : answer.value.errors;
        for (const [index, message] of errors) rejected.set(at + index, message);
        at += some.length;
      }
      return { ok: true, value: rejected };
    },
    stop: () => stopping.abort(new Error('the driver stops')),
  };
}

/** Lowers the limits to those that a rejection names. */
function lowerLimits(limits: { operations: number; bytes: number }, error: RegistryError): void {
  if (error.kind !== 'refused' || error.status !== 413) return;
  const { message } = error;
  const operations = Number(/operations \(\d+ > (\d+)\)/.exec(message)?.[1] ?? Infinity);
  const bytes = Number(/max size: (\d+) bytes/.exec(message)?.[1] ?? Infinity);
  limits.operations = Math.max(1, Math.min(limits.operations, operations));
  limits.bytes = Math.min(limits.bytes, bytes);
}

const stopped: RegistryError = {
  kind: 'failed',
  failure: { code: 'unreachable', interrupts: false, sent: true, detail: 'the driver stops' },
};
