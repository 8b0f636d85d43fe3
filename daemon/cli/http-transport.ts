// Requests over the page of a daemon elsewhere, with a token.

import { errorMessage } from '../../proto/error-message.ts';
import type { Caller } from '../../proto/control/caller.ts';
import { defaultTimeoutMs, type Transport } from '../../proto/control/transport.ts';
import { fromServiceError } from '../../proto/control/error-transport.ts';
import { messageFrame, readMessages, webContentType } from '../../proto/control/web-frames.ts';
import { isErrorCode, SyncerError, wrongArgument } from '../../proto/errors.ts';
import type { RemoteFailure } from '../../proto/ipc/verbs.ts';
import { trustSystemCas } from '../support/system-ca.ts';

/** 10,000 rows with long endpoints. */
const largestAnswerBytes = 64 * 1024 * 1024;

/** `page`: its address as people type it. */
export function httpTransport(page: string): Transport {
  if (!URL.canParse(page) || !/^https?:/.test(page)) {
    throw wrongArgument('--url', page, 'https://host:30180/');
  }
  if (page.startsWith('https:')) trustSystemCas();
  const base = page.replace(/\/*(?:[?#].*)?$/, '');

  async function* ask(
    path: string,
    request: Buffer,
    caller: Caller,
    signal: AbortSignal,
    timeoutMs: number,
  ): AsyncIterable<Buffer> {
    const token = 'token' in caller ? caller.token : '';
    try {
      const answer = await fetch(base + path, {
        method: 'POST',
        headers: { 'content-type': webContentType, authorization: `Bearer ${token}` },
        body: new Uint8Array(messageFrame(request)),
        signal,
      });
      if (answer.headers.get('content-type') !== webContentType || answer.body === null) {
        throw await readRefusal(answer, base);
      }
      yield* readMessages(answer.body, largestAnswerBytes);
    } catch (error) {
      if (error instanceof SyncerError) throw error;
      if (error instanceof Error && 'metadata' in error) {
        throw fromServiceError(error as Parameters<typeof fromServiceError>[0], {
          address: base,
          timeoutMs,
        });
      }
      const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
      const reason = errorMessage(cause);
      throw new SyncerError('control.page-away', { address: base, reason }, error);
    }
  }

  return {
    address: base,
    close: () => undefined,
    async call(path, request, caller, timeoutMs) {
      const timeout = AbortSignal.timeout(timeoutMs);
      try {
        for await (const answer of ask(path, request, caller, timeout, timeoutMs)) return answer;
      } catch (error) {
        if (!timeout.aborted) throw error;
        const parameters = { address: base, seconds: timeoutMs / 1_000 };
        throw new SyncerError('control.no-answer', parameters, error);
      }
      throw new SyncerError('internal.bug', { detail: path });
    },
    async *stream(path, request, caller, signal) {
      try {
        yield* ask(path, request, caller, signal, defaultTimeoutMs);
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    },
  };
}

/**
 * Returns the error of a refusal. If something other than the page answered, only the HTTP status is
 * known.
 */
async function readRefusal(answer: Response, address: string): Promise<SyncerError> {
  const message = (await answer.json().catch(() => ({}))) as Partial<RemoteFailure>;
  if (message.code !== undefined && isErrorCode(message.code)) {
    return new SyncerError(message.code, message.parameters ?? {});
  }
  const reason = `HTTP ${answer.status}`;
  return new SyncerError('control.page-away', { address, reason });
}
