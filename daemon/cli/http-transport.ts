// Requests over the page of a daemon elsewhere, with a token.

import type { IncomingMessage } from 'node:http';
import { errorMessage } from '../../proto/error-message.ts';
import { transportOver, type Exchange } from '../../proto/control/frame-transport.ts';
import type { Transport } from '../../proto/control/transport.ts';
import { webContentType } from '../../proto/control/web-frames.ts';
import { isErrorCode, SyncerError, wrongArgument } from '../../proto/errors.ts';
import type { RemoteFailure } from '../../proto/ipc/verbs.ts';

/** `page`: its address as people type it. */
export async function httpTransport(page: string): Promise<Transport> {
  if (!URL.canParse(page) || !/^https?:/.test(page)) {
    throw wrongArgument('--url', page, 'https://host:30180/');
  }
  const isTls = page.startsWith('https:');
  if (isTls) (await import('../support/system-ca.ts')).trustSystemCas();
  // Not `fetch`, whose first use takes longer than all the rest of a command.
  const { request } = process.getBuiltinModule(
    isTls ? 'node:https' : 'node:http',
  ) as typeof import('node:http');
  const address = page.replace(/\/*(?:[?#].*)?$/, '');

  const exchange: Exchange = async function* (path, body, caller, signal) {
    const token = 'token' in caller ? caller.token : '';
    const headers = { 'content-type': webContentType, authorization: `Bearer ${token}` };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request(address + path, { method: 'POST', headers, signal }, resolve)
        .on('error', reject)
        .end(body);
    });
    if (answer.headers['content-type'] !== webContentType) throw await readRefusal(answer, address);
    yield* answer;
  };

  return transportOver(address, exchange, {
    whenBroken: (error) =>
      new SyncerError('control.page-away', { address, reason: errorMessage(error) }, error),
    close: () => undefined,
  });
}

/**
 * Returns the error of a refusal. If something other than the page answered, only the HTTP status is
 * known.
 */
async function readRefusal(answer: IncomingMessage, address: string): Promise<SyncerError> {
  const { json } = await import('node:stream/consumers');
  const message = (await json(answer).catch(() => ({}))) as Partial<RemoteFailure>;
  if (message.code !== undefined && isErrorCode(message.code)) {
    return new SyncerError(message.code, message.parameters ?? {});
  }
  const reason = `HTTP ${answer.statusCode}`;
  return new SyncerError('control.page-away', { address, reason });
}
