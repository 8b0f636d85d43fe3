// Sends one request and buffers the response. undici's `request` returns a stream, which costs as much processor time as
// the rest of a small call, and an import makes tens of thousands of calls.

import type { IncomingHttpHeaders } from 'node:http';
import { promisify } from 'node:util';
import { gunzip, gunzipSync } from 'node:zlib';
import { errors, type Dispatcher } from 'undici';
import { redact } from '../../../proto/text/redact.ts';
import { systemClock, type Clock } from '../../support/clock.ts';
import { onAbort } from '../../support/abort.ts';
import { credentialsOf } from './credentials.ts';

const unzip = promisify(gunzip);
/** Largest answer that is read: 150,000 instances with metadata are some 250 MB as JSON. */
export const maxAnswerBytes = 512 * 1024 * 1024;
const maxErrorBytes = 1024 * 1024;
/** A packed answer of this size takes a few milliseconds to unpack, so it needs no thread pool. */
const smallPackedBytes = 128 * 1024;
/** Each chunk from the thread pool wakes two threads, which takes long on a busy machine. The default is 16 KB. */
const chunkSize = 2 * 1024 * 1024;

export interface ExchangeRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** With query, already escaped. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer | undefined;
}

export interface ExchangeAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * Sends `request` and returns the answer. Rejects with a `TimeoutError` if it is incomplete after `timeoutMs`, with the
 * reason of `signal` if that is aborted, or with undici's error. `silence` is aborted if the host is silent
 * (failover.ts). If nothing was sent by then, the error is that of a failed connection.
 */
export function exchange(
  dispatcher: Pick<Dispatcher, 'dispatch'>,
  request: ExchangeRequest,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  silence?: AbortSignal,
  clock: Clock = systemClock,
): Promise<ExchangeAnswer> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    let controller: Dispatcher.DispatchController | undefined;
    let abortReason: Error | undefined;
    let status = 0;
    let answered: IncomingHttpHeaders = {};
    const parts: Buffer[] = [];
    const release = (): void => {
      timer.cancel();
      releaseSignal();
      releaseSilence();
    };
    /** Also works while the request waits for a connection. */
    const abort = (reason: Error): void => {
      abortReason = reason;
      release();
      reject(reason);
      controller?.abort(reason);
    };
    const onSilence = (): void => {
      const reason = silence?.reason as Error;
      abort(controller === undefined ? new errors.ConnectTimeoutError(reason.message) : reason);
    };
    const timer = clock.after(timeoutMs, () =>
      abort(new DOMException(`no answer within ${timeoutMs} ms`, 'TimeoutError')),
    );
    const releaseSignal = onAbort(signal, () => abort(signal?.reason as Error));
    const releaseSilence = onAbort(silence, onSilence);
    // A login may have taken long. Nobody waits for this request any more, so it must not be carried out.
    if (silence?.aborted === true) onSilence();
    const { method, path, headers, body = null } = request;
    dispatcher.dispatch(
      // The timer above covers the whole exchange.
      { method, path, headers, body, headersTimeout: 0, bodyTimeout: 0 },
      {
        onRequestStart(begun) {
          controller = begun;
          if (abortReason !== undefined) begun.abort(abortReason);
        },
        onResponseStart(_controller, statusCode, responseHeaders) {
          status = statusCode;
          answered = responseHeaders;
        },
        onResponseData(_controller, part) {
          parts.push(part);
        },
        onResponseEnd() {
          release();
          const [first] = parts;
          const isOne = parts.length === 1 && first !== undefined;
          const answer = { status, headers: answered, body: isOne ? first : Buffer.concat(parts) };
          resolve(status < 400 ? answer : withoutCredentials(answer, request));
        },
        onResponseError(_controller, error) {
          release();
          reject(error);
        },
      },
    );
  });
}

/** An error page may repeat the request. Its text goes into the status, the log, and to other sites. */
function withoutCredentials(answer: ExchangeAnswer, request: ExchangeRequest): ExchangeAnswer {
  const secrets = credentialsOf(request);
  if (secrets.length === 0) return answer;
  const { 'content-encoding': encoding, ...headers } = answer.headers;
  try {
    const { body } = answer;
    const plain = encoding === 'gzip' ? gunzipSync(body, { maxOutputLength: maxErrorBytes }) : body;
    return { ...answer, headers, body: Buffer.from(redact(plain.toString(), secrets)) };
  } catch {
    // The status is all that can be read.
    return { ...answer, headers, body: Buffer.alloc(0) };
  }
}

/** Returns the body as a string, decompressed if necessary. */
export async function readBodyText({ headers, body }: ExchangeAnswer): Promise<string> {
  if (headers['content-encoding'] !== 'gzip') return body.toString();
  const limit = { maxOutputLength: maxAnswerBytes };
  const isSmall = body.length <= smallPackedBytes;
  return (
    isSmall ? gunzipSync(body, limit) : await unzip(body, { ...limit, chunkSize })
  ).toString();
}
