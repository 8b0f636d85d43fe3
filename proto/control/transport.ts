// A way to send requests to the control API: the socket of a local daemon, the page of a remote one, or a manager.

import type { Caller } from './caller.ts';

/** How long a daemon may take for one answer. */
export const defaultTimeoutMs = 10_000;

/** 10,000 rows with long endpoints. */
export const largestAnswerBytes = 64 * 1024 * 1024;

/** A managed site. */
export interface Target {
  readonly site: string;
  /** One of its syncers. By default the leader, or any other that runs. */
  readonly node?: string | undefined;
}

export interface Transport {
  /** Of the daemon, for the texts of failures. */
  readonly address: string;
  /** One answer, in `timeoutMs`. Rejects with `SyncerError`. */
  call(path: string, request: Buffer, caller: Caller, timeoutMs: number): Promise<Buffer>;
  /** Answers until they end or `signal` aborts. Throws `SyncerError`. */
  stream(path: string, request: Buffer, caller: Caller, signal: AbortSignal): AsyncIterable<Buffer>;
  close(): void;
}
