// Reads HTTP requests and writes answers in the format of a real server (servicecenter.md §2).

import type { IncomingMessage, ServerResponse } from 'node:http';
import { gzip } from 'node:zlib';
import { ApiError, invalid } from './errors.ts';

/** What a route handler returns. */
export type Reply =
  | {
      readonly kind: 'json';
      readonly value: unknown;
      readonly headers?: Readonly<Record<string, string>>;
      readonly status?: number;
    }
  | { readonly kind: 'empty' }
  | { readonly kind: 'not-modified'; readonly rev: string }
  | { readonly kind: 'text'; readonly status: number; readonly text: string };

export const empty: Reply = { kind: 'empty' };

/** Returns a JSON answer with status 200. */
export function json(value: unknown, headers?: Readonly<Record<string, string>>): Reply {
  return headers === undefined ? { kind: 'json', value } : { kind: 'json', value, headers };
}

/** Body size limit for routes without their own limit (§14). */
export const maxBodyBytes = 2 * 1024 * 1024;

/** Returns the request body. Rejects with 400001 if it is larger than `limit` bytes. */
export function readRequest(request: IncomingMessage, limit: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    let tooLarge = false;
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= limit) chunks.push(chunk);
      else tooLarge = true;
    });
    request.on('end', () => {
      if (tooLarge) reject(invalid('http: request body too large'));
      else resolve(Buffer.concat(chunks).toString('utf8'));
    });
    request.on('error', reject);
    request.on('close', () => {
      if (!request.complete) reject(new Error('the client closed the connection'));
    });
  });
}

export interface SendOptions {
  /** Sends half of the body and then drops the connection (an injected fault). */
  readonly cutInHalf: boolean;
  readonly serverName: string;
}

/** Smaller answers are not worth compressing. */
const minGzipBytes = 1_024;

/**
 * Sends an answer. Header names keep the case that a real server uses, because the official Java
 * client looks up some of them case-sensitively.
 */
export function send(
  request: IncomingMessage,
  response: ServerResponse,
  answer: Reply,
  options: SendOptions,
): void {
  const { status, headers, body } = render(answer);
  const withServer = { ...headers, Server: options.serverName };
  const accepts = request.headers['accept-encoding'] ?? '';
  if (body.length < minGzipBytes || !/\bgzip\b/.test(accepts)) {
    finish(response, status, withServer, Buffer.from(body), options.cutInHalf);
    return;
  }
  gzip(body, { level: 1 }, (_error, packed) => {
    const packedHeaders = { ...withServer, 'Content-Encoding': 'gzip' };
    finish(response, status, packedHeaders, packed, options.cutInHalf);
  });
}

function finish(
  response: ServerResponse,
  status: number,
  headers: Record<string, string>,
  body: Buffer,
  cutInHalf: boolean,
): void {
  if (response.destroyed) return;
  response.writeHead(status, { ...headers, 'Content-Length': String(body.length) });
  if (!cutInHalf) {
    response.end(body);
    return;
  }
  response.write(body.subarray(0, Math.floor(body.length / 2)), () => response.destroy());
}

function render(answer: Reply): { status: number; headers: Record<string, string>; body: string } {
  switch (answer.kind) {
    case 'json':
      return {
        status: answer.status ?? 200,
        headers: { 'Content-Type': 'application/json; charset=UTF-8', ...answer.headers },
        body: JSON.stringify(answer.value),
      };
    case 'empty':
      return { status: 200, headers: { 'Content-Type': 'text/plain; charset=UTF-8' }, body: '' };
    case 'not-modified':
      return { status: 304, headers: { 'X-Resource-Revision': answer.rev }, body: '' };
    case 'text':
      return {
        status: answer.status,
        headers: { 'Content-Type': 'text/plain; charset=utf-8' },
        body: answer.text,
      };
  }
}

/** Returns the answer for an `ApiError`. Rethrows any other error. */
export function replyOf(error: unknown): Reply {
  if (!(error instanceof ApiError)) throw error;
  return { kind: 'json', status: error.status, value: error.body };
}
