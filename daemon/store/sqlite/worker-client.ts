// Sends requests from the main thread to the worker, one at a time.

import type { Worker } from 'node:worker_threads';
import { isErrorCode, SyncerError } from '../../../proto/errors.ts';
import { WorkerLauncher } from '../../support/worker-launcher.ts';
import type { Store } from '../ports.ts';
import type { Failure, Reply, Request, Rows, WorkerSettings } from './worker-protocol.ts';

interface Pending {
  readonly rows: unknown[];
  readonly resolve: (rows: readonly unknown[]) => void;
  readonly reject: (error: Error) => void;
}

/** The worker's file is beside this one, as TypeScript in the sources and as JavaScript in a build. */
const workerUrl = new URL(
  import.meta.url.endsWith('.ts') ? './worker.ts' : './sqlite-worker.js',
  import.meta.url,
);

export const storeWorker = new WorkerLauncher<WorkerSettings>(workerUrl, { name: 'store' });

const exitTimeoutMs = 2_000;

export class WorkerClient {
  readonly origin: Store['origin'];
  readonly #worker: Worker;
  readonly #pending: Pending[] = [];
  #dead: Error | undefined;

  private constructor(worker: Worker, origin: Store['origin']) {
    this.origin = origin;
    this.#worker = worker;
    worker.on('message', (reply: Reply) => this.#take(reply));
    worker.on('error', (error: Error) => this.#die(error));
    worker.on('exit', (code) => this.#die(new Error(`the store's worker ended (${code})`)));
    // The worker should keep the process alive only while we wait for an answer.
    worker.unref();
  }

  /** Starts the worker and opens the file. Rejects with `store.newer-version` or `store.unwritable`. */
  static async open(settings: WorkerSettings): Promise<WorkerClient> {
    const worker = storeWorker.start(settings);
    const first = await new Promise<Reply>((resolve, reject) => {
      worker.once('message', resolve);
      worker.once('error', reject);
      worker.once('exit', (code) => reject(new Error(`the store's worker ended (${code})`)));
    });
    if (first.type === 'opened') return new WorkerClient(worker, first.origin);
    await ended(worker);
    if (first.type === 'not-opened' && isErrorCode(first.failure.code)) {
      throw new SyncerError(first.failure.code, first.failure.parameters);
    }
    const reason = first.type === 'not-opened' ? first.failure.message : first.type;
    throw new SyncerError('store.unwritable', { file: settings.file, reason });
  }

  /** Whether the worker has ended. Then the store opens another one. */
  get isDead(): boolean {
    return this.#dead !== undefined;
  }

  /** Returns the rows that answer a request. Rejects if the disk refuses. */
  async request<R extends Request>(request: R): Promise<readonly Rows[R['type']][]> {
    const rows = await new Promise<readonly unknown[]>((resolve, reject) => {
      if (this.#dead !== undefined) {
        reject(this.#dead);
        return;
      }
      this.#pending.push({ rows: [], resolve, reject });
      this.#worker.ref();
      this.#worker.postMessage(request);
    });
    return rows as readonly Rows[R['type']][];
  }

  async close(): Promise<void> {
    if (this.#dead !== undefined) return;
    await this.request({ type: 'close' });
    await ended(this.#worker);
  }

  #take(reply: Reply): void {
    const pending = this.#pending[0];
    if (pending === undefined) return;
    if (reply.type === 'part') {
      for (const row of reply.rows) pending.rows.push(row);
      return;
    }
    this.#pending.shift();
    if (this.#pending.length === 0) this.#worker.unref();
    if (reply.type === 'failed') pending.reject(asError(reply.failure));
    else pending.resolve(pending.rows);
  }

  #die(error: Error): void {
    this.#dead ??= error;
    for (const pending of this.#pending.splice(0)) pending.reject(error);
  }
}

/** Waits for a worker that ends by itself. Terminating it while it releases SQLite's native objects might crash the process. */
async function ended(worker: Worker): Promise<void> {
  if (worker.threadId === -1) return;
  const fallback = setTimeout(() => void worker.terminate(), exitTimeoutMs);
  await new Promise((resolve) => {
    worker.once('exit', resolve);
  });
  clearTimeout(fallback);
}

function asError(failure: Failure): Error {
  return new Error(`${failure.message} (${failure.code})`);
}
