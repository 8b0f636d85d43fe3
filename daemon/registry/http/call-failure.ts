// Why a call got no answer, from the errors of undici and of Node's sockets.

import { withoutOpenSslFrame } from '../../../proto/text/openssl-reason.ts';
import type { CallFailure } from '../result.ts';

export type { CallFailure };

const refused = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EHOSTDOWN',
  'ENETDOWN',
]);
const cut = new Set(['ECONNRESET', 'EPIPE', 'ECONNABORTED', 'UND_ERR_SOCKET', 'UND_ERR_CLOSED']);
const timedOut = new Set(['UND_ERR_HEADERS_TIMEOUT', 'UND_ERR_BODY_TIMEOUT', 'ETIMEDOUT']);

/** Returns the failure that an error of undici means. */
export function classifyError(error: unknown): CallFailure {
  const { code, message, name } = partsOf(error);
  const detail = withoutOpenSslFrame(message === '' ? code || name : message);
  if (code === 'UND_ERR_CONNECT_TIMEOUT') {
    return { code: 'unreachable', interrupts: true, sent: false, detail };
  }
  if (refused.has(code)) return { code: 'unreachable', interrupts: true, sent: false, detail };
  if (cut.has(code)) return { code: 'unreachable', interrupts: true, sent: true, detail };
  if (timedOut.has(code) || name === 'TimeoutError') {
    return { code: 'timeout', interrupts: false, sent: true, detail };
  }
  // A certificate that is invalid does not mean that the server went away.
  if (/^(ERR_TLS|ERR_SSL|EPROTO|CERT_|DEPTH_ZERO|SELF_SIGNED|UNABLE_TO)/.test(code)) {
    return { code: 'unreachable', interrupts: false, sent: false, detail: `TLS: ${detail}` };
  }
  return { code: 'bad-answer', interrupts: false, sent: true, detail };
}

/** Whether the other side cut a connection. Our own closing of an idle or aborted one does not count. */
export function isCut(error: unknown): boolean {
  return cut.has(partsOf(error).code);
}

function partsOf(error: unknown): { code: string; message: string; name: string } {
  if (!(error instanceof Error)) return { code: '', message: String(error), name: '' };
  // Several addresses of one host: the first error is used.
  if (error instanceof AggregateError && error.errors.length > 0) return partsOf(error.errors[0]);
  const { code, syscall } = error as { code?: unknown; syscall?: unknown };
  const { message, name } = error;
  // If a host has several addresses, Node gives up on each of them after a moment.
  if (code === 'ETIMEDOUT' && syscall === 'connect') {
    return { code: 'UND_ERR_CONNECT_TIMEOUT', message, name };
  }
  return { code: typeof code === 'string' ? code : '', message, name };
}
