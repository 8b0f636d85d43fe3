// Asks an HTTP proxy for a TCP connection (CONNECT, RFC 9110 §9.3.6). No error contains the proxy's login.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { redacted } from '../../../proto/redact.ts';
import { readAddress } from '../address.ts';
import { trustSystemCas } from '../system-ca.ts';

export interface HttpProxy {
  /** `host:port`. */
  readonly address: string;
  /** How a message calls it. */
  readonly name: string;
  readonly isTls: boolean;
  /** `user:password`. */
  readonly login: string | undefined;
}

/** `invalid`: its URL. `login`: HTTP 407. `forbidden`: HTTP 403. `failed`: anything else. */
export type ProxyProblem = 'invalid' | 'login' | 'forbidden' | 'failed';

export class ProxyError extends Error {
  readonly problem: ProxyProblem;

  constructor(problem: ProxyProblem, message: string) {
    super(message);
    this.problem = problem;
  }
}

/** Reads the URL of a proxy. Throws a `ProxyError`. */
export function readProxy(text: string, source: 'HTTPS_PROXY' | 'system'): HttpProxy {
  const url = URL.parse(text);
  const isTls = url?.protocol === 'https:';
  // After an unescaped `/`, `?` or `#` in the password, the login would be taken for the host.
  const isMisread = url === null || `${url.pathname}${url.search}${url.hash}`.includes('@');
  if (isMisread || (!isTls && url.protocol !== 'http:')) {
    const shown = text.replace(/^(\w+:\/\/)?.*@/s, `$1${redacted}@`);
    const setting = source === 'system' ? "the system's proxy" : source;
    throw new ProxyError('invalid', `${setting} is not the URL of an HTTP proxy: ${shown}`);
  }
  const address = `${url.hostname}:${url.port || (isTls ? '443' : '80')}`;
  return {
    address,
    name: `${source === 'system' ? "the system's" : 'the'} proxy ${address}`,
    isTls,
    login: url.username === '' ? undefined : unescape(`${url.username}:${url.password}`),
  };
}

/** Connects to `host:port`. Rejects with a `ProxyError`. `signal` only ends the attempt. */
export async function connectThrough(
  proxy: HttpProxy,
  address: string,
  signal: AbortSignal,
): Promise<Socket> {
  const request = await sendConnect(proxy, address, signal);
  return new Promise((resolve, reject) => {
    request.on('error', (error: NodeJS.ErrnoException) => {
      const reason = signal.aborted ? 'no answer' : error.message || error.code;
      reject(new ProxyError('failed', `${proxy.name}: ${reason}`));
    });
    request.once('connect', ({ statusCode = 0 }: IncomingMessage, socket: Socket, head: Buffer) => {
      if (statusCode >= 200 && statusCode < 300) {
        if (head.length > 0) socket.unshift(head);
        resolve(socket.setNoDelay());
        return;
      }
      socket.destroy();
      const problem = statusCode === 407 ? 'login' : statusCode === 403 ? 'forbidden' : 'failed';
      reject(new ProxyError(problem, `HTTP ${statusCode} from ${proxy.name}`));
    });
  });
}

async function sendConnect(
  { address, isTls, login }: HttpProxy,
  target: string,
  signal: AbortSignal,
): Promise<ClientRequest> {
  // Loaded late, because most commands never need them.
  const { request } = await (isTls ? import('node:https') : import('node:http'));
  if (isTls) trustSystemCas();
  const { host, port } = readAddress(address);
  const basic = Buffer.from(login ?? '').toString('base64');
  return request({
    host,
    port,
    method: 'CONNECT',
    path: target,
    headers: {
      host: target,
      connection: 'keep-alive',
      ...(login === undefined ? {} : { 'proxy-authorization': `Basic ${basic}` }),
    },
    // Otherwise the proxy's certificate is checked against the `host` header.
    servername: isIP(host) === 0 ? host : '',
    agent: false,
    signal,
  }).end();
}
