// Requests over the page of a daemon elsewhere, with a token.

import type { IncomingMessage } from 'node:http';
import { errorMessage } from '../../proto/error-message.ts';
import { transportOver, type Exchange } from '../../proto/control/frame-transport.ts';
import type { Transport } from '../../proto/control/transport.ts';
import { webContentType } from '../../proto/control/web-frames.ts';
import { isErrorCode, SyncerError, wrongArgument } from '../../proto/errors.ts';
import type { RemoteFailure } from '../../proto/ipc/verbs.ts';

/** As many as `fetch` follows. */
const maxRedirects = 20;

/** `page`: its address as people type it. */
export function httpTransport(page: string): Transport {
  if (!URL.canParse(page) || !/^https?:/.test(page)) {
    throw wrongArgument('--url', page, 'https://host:30180/');
  }
  const address = page.replace(/\/*(?:[?#].*)?$/, '');

  const exchange: Exchange = async function* (path, body, caller, signal) {
    const token = 'token' in caller ? caller.token : '';
    const answer = await post(new URL(address + path), body, token, signal);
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
 * Follows the redirects that keep the method. The others ask for a GET, which no daemon answers. The token never goes to
 * another origin.
 */
async function post(
  url: URL,
  body: Buffer,
  token: string | undefined,
  signal: AbortSignal,
  redirectsLeft = maxRedirects,
): Promise<IncomingMessage> {
  const isTls = url.protocol === 'https:';
  if (isTls) (await import('../support/system-ca.ts')).trustSystemCas();
  // Not `fetch`, whose first use takes longer than all the rest of a command.
  const { request } = process.getBuiltinModule(
    isTls ? 'node:https' : 'node:http',
  ) as typeof import('node:http');
  const headers = {
    'content-type': webContentType,
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
  };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { method: 'POST', headers, signal }, resolve).on('error', reject).end(body);
  });
  const { location } = answer.headers;
  const isRedirect = answer.statusCode === 307 || answer.statusCode === 308;
  if (!isRedirect || location === undefined || redirectsLeft === 0) return answer;
  answer.destroy();
  const next = new URL(location, url);
  const isSameOrigin = next.origin === url.origin;
  return post(next, body, isSameOrigin ? token : undefined, signal, redirectsLeft - 1);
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
