// Sends answers with the common security headers, and turns errors into answers.

import type { ServerResponse } from 'node:http';
import { asSyncerError, errorTable, type GrpcStatusName } from '../../../proto/errors.ts';
import { remoteFailure } from '../../../proto/ipc/failure.ts';

/** Blocks content from other sites, inline scripts and styles, and frames. */
const contentPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

const commonHeaders = {
  'content-security-policy': contentPolicy,
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'permissions-policy': 'camera=(), geolocation=(), microphone=()',
} as const;

const httpStatus: Readonly<Record<GrpcStatusName, number>> = {
  CANCELLED: 499,
  INVALID_ARGUMENT: 400,
  DEADLINE_EXCEEDED: 504,
  NOT_FOUND: 404,
  ALREADY_EXISTS: 409,
  PERMISSION_DENIED: 403,
  RESOURCE_EXHAUSTED: 429,
  FAILED_PRECONDITION: 409,
  ABORTED: 409,
  UNIMPLEMENTED: 501,
  INTERNAL: 500,
  UNAVAILABLE: 503,
  UNAUTHENTICATED: 401,
};

/** Sends a complete answer. `cache-control` is `no-store` by default. */
export function send(
  response: ServerResponse,
  status: number,
  headers: Readonly<Record<string, string>>,
  body: string | Buffer,
): void {
  begin(response, status, { ...headers, 'content-length': String(Buffer.byteLength(body)) });
  response.end(body);
}

/** Sends the status and headers. The caller then writes the body. */
export function begin(
  response: ServerResponse,
  status: number,
  headers: Readonly<Record<string, string>>,
): void {
  response.writeHead(status, { ...commonHeaders, 'cache-control': 'no-store', ...headers });
}

export function sendJson(response: ServerResponse, status: number, value: unknown): void {
  send(response, status, { 'content-type': 'application/json' }, JSON.stringify(value));
}

/** Sends an error to the page, as a `RemoteFailure`. */
export function sendFailure(response: ServerResponse, thrown: unknown): void {
  sendJson(response, statusOf(thrown), remoteFailure(thrown));
}

/** Returns the HTTP status for an error. */
export function statusOf(thrown: unknown): number {
  const { code } = asSyncerError(thrown);
  return code === 'request.too-large' ? 413 : httpStatus[errorTable[code].grpc];
}
