// Combines the writes of many callers in few transactions. What is submitted while others are
// running is sent together, up to Consul's limits (consul.md, "Transactions"). Consul carries out a
// transaction completely or not at all. If it refuses some parts, their callers get the error, and
// the rest is sent again.

import type { Result, RegistryError } from '../../result.ts';
import type { ConsulApi } from './api.ts';
import type { OperationText } from './transaction-wire.ts';

/** Consul accepts 128 since 1.14, and 64 before. It names its limit when it refuses more. */
const mostOperations = 128;
/**
 * Copies in one transaction, if each needs one operation. The remaining operation is for the node.
 */
export const writesPerTransaction = mostOperations - 1;
/** Consul accepts 524,288 bytes, or the value of `txn_max_req_len`. */
const mostBytes = 524_288;
/** The share for the operations of callers. The rest is for brackets and for the node. */
const usedBytes = 0.95;
/**
 * Transactions to run at the same time, so that the next one arrives while Consul writes the first.
 */
const mostUnderWay = 2;

/** The result of one caller's operations. */
type Submitted =
  | { readonly done: true; readonly found: ReadonlyMap<string, number> }
  /** Refused. `what` is Consul's text. */
  | { readonly done: false; readonly what: string };

export interface Transactions {
  /** Carries out these operations together or not at all. Rejects only if `signal` is aborted. */
  submit(operations: readonly OperationText[], signal: AbortSignal): Promise<Result<Submitted>>;
  /** Sends any number of reads. Returns Consul's text for each refused one, by its position. */
  ask(
    operations: readonly OperationText[],
    signal: AbortSignal,
  ): Promise<Result<ReadonlyMap<number, string>>>;
  /** Aborts running transactions. */
  stop(): void;
}

interface Group {
  readonly operations: readonly OperationText[];
  readonly bytes: number;
  readonly signal: AbortSignal;
  readonly settle: (outcome: Result<Submitted>) => void;
}

/** Each transaction begins with the operation `first`, which writes the node. */
export function createTransactions(
  api: Pick<ConsulApi, 'transact'>,
  first: OperationText,
): Transactions {
  const stopping = new AbortController();
  const limits = { operations: mostOperations, bytes: mostBytes };
  let waiting: Group[] = [];
  let underWay = 0;
  let scheduled = false;

  const schedule = (): void => {
    if (scheduled || waiting.length === 0 || underWay >= mostUnderWay) return;
    scheduled = true;
    // Wait for the end of this turn, so that everything submitted in it is sent together.
    setImmediate(() => {
      scheduled = false;
      // The term of a write may have ended while it waited.
      waiting = waiting.filter(({ signal }) => !signal.aborted);
      while (waiting.length > 0 && underWay < mostUnderWay) {
        const batch = takeBatch();
        underWay += 1;
        void send(batch).finally(() => {
          underWay -= 1;
          schedule();
        });
      }
    });
  };

  const takeBatch = (): readonly Group[] => {
    let operations = 1;
    let bytes = 0;
    let count = 0;
    for (const group of waiting) {
      operations += group.operations.length;
      bytes += group.bytes;
      if (count > 0 && isTooMuch(operations, bytes)) break;
      count += 1;
    }
    return waiting.splice(0, count);
  };

  const isTooMuch = (operations: number, bytes: number): boolean =>
    operations > limits.operations || bytes > limits.bytes * usedBytes;

  const send = async (batch: readonly Group[]): Promise<void> => {
    const operations = [first, ...batch.flatMap((group) => group.operations)];
    const outcome = await api
      .transact(operations, stopping.signal)
      .catch((): Result<never> => ({ ok: false, error: stopped }));
    if (!outcome.ok) {
      lower(limits, outcome.error);
      const count = operations.length;
      const bytes = batch.reduce((sum, group) => sum + group.bytes, 0);
      // The batch was combined before the limit was known, so it is sent again in smaller ones.
      if (batch.length > 1 && isTooMuch(count, bytes)) {
        waiting = [...batch, ...waiting];
        return;
      }
      for (const group of batch) group.settle(outcome);
      return;
    }
    const result = outcome.value;
    if (result.done) {
      for (const group of batch) group.settle({ ok: true, value: result });
      return;
    }
    const refused: Group[] = [];
    const others: Group[] = [];
    let at = 1;
    for (const group of batch) {
      const what = group.operations.flatMap((_, index) => result.errors.get(at + index) ?? [])[0];
      at += group.operations.length;
      if (what === undefined) {
        others.push(group);
        continue;
      }
      refused.push(group);
      group.settle({ ok: true, value: { done: false, what } });
    }
    if (refused.length > 0) {
      waiting = [...others, ...waiting];
      return;
    }
    // Consul refused the transaction itself, or its first operation.
    const what = [...result.errors.values()][0] ?? 'refused without a word';
    for (const group of batch) group.settle({ ok: true, value: { done: false, what } });
  };

  return {
    submit(operations, signal) {
      return new Promise((resolve, reject) => {
        signal.throwIfAborted();
        const onAbort = (): void => reject(signal.reason as Error);
        signal.addEventListener('abort', onAbort, { once: true });
        waiting.push({
          operations,
          signal,
          bytes: operations.reduce((sum, text) => sum + Buffer.byteLength(text) + 1, 0),
          settle(outcome) {
            signal.removeEventListener('abort', onAbort);
            resolve(outcome);
          },
        });
        schedule();
      });
    },
    async ask(operations, signal) {
      const refused = new Map<number, string>();
      for (let at = 0; at < operations.length;) {
        const some = operations.slice(at, at + limits.operations);
        const answer = await api.transact(some, signal);
        if (!answer.ok) {
          lower(limits, answer.error);
          if (some.length > limits.operations) continue;
          return answer;
        }
        const errors = answer.value.done ? [] : answer.value.errors;
        for (const [index, what] of errors) refused.set(at + index, what);
        at += some.length;
      }
      return { ok: true, value: refused };
    },
    stop: () => stopping.abort(new Error('the driver stops')),
  };
}

/** Lowers the limits to those that a refusal names. */
function lower(limits: { operations: number; bytes: number }, trouble: RegistryError): void {
  if (trouble.kind !== 'refused' || trouble.status !== 413) return;
  const { message } = trouble;
  const operations = Number(/operations \(\d+ > (\d+)\)/.exec(message)?.[1] ?? Infinity);
  const bytes = Number(/max size: (\d+) bytes/.exec(message)?.[1] ?? Infinity);
  limits.operations = Math.max(1, Math.min(limits.operations, operations));
  limits.bytes = Math.min(limits.bytes, bytes);
}

const stopped: RegistryError = {
  kind: 'failed',
  failure: { code: 'unreachable', interrupts: false, sent: true, detail: 'the driver stops' },
};
