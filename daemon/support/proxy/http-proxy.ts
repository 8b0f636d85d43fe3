// Asks an HTTP proxy for a TCP connection (CONNECT, RFC 9110 §9.3.6). No error contains the proxy's login.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import { ProxyError, type HttpProxy } from '../../../proto/proxy/url.ts';
import { readAddress } from '../address.ts';
import { trustSystemCas } from '../system-ca.ts';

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
