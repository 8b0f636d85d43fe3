// Asks an HTTP proxy for a TCP connection (CONNECT, RFC 9110 §9.3.6). No error contains the proxy's login.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { ProxyError, type HttpProxy } from '../../../proto/proxy/url.ts';
import { readAddress } from '../address.ts';
import { trustSystemCas } from '../system-ca.ts';

export type TlsOptions = Pick<
  ConnectionOptions,
  | 'ca'
  | 'cert'
  | 'key'
  | 'ciphers'
  | 'servername'
  | 'rejectUnauthorized'
  | 'allowPartialTrustChain'
  | 'checkServerIdentity'
>;

/** Connects to `host:port`. Rejects with a `ProxyError`. `signal` only ends the attempt. */
export async function connectThrough(
  proxy: HttpProxy,
  address: string,
  signal: AbortSignal,
  tls: TlsOptions = {},
): Promise<Socket> {
  const request = await sendConnect(proxy, address, signal, tls);
  return new Promise((resolve, reject) => {
    request.on('error', (error: NodeJS.ErrnoException) => {
      const reason = signal.aborted ? 'no answer' : error.message || error.code;
      const code = signal.aborted ? 'UND_ERR_CONNECT_TIMEOUT' : error.code;
      reject(new ProxyError('failed', `${proxy.name}: ${reason}`, { code }));
    });
    request.once('connect', (answer: IncomingMessage, socket: Socket, head: Buffer) => {
      const { statusCode = 0, headers } = answer;
      if (statusCode >= 200 && statusCode < 300) {
        if (head.length > 0) socket.unshift(head);
        resolve(socket.setNoDelay());
        return;
      }
      socket.destroy();
      reject(refusalOf(proxy, statusCode, headers));
    });
  });
}

export function loginHeader({ login }: HttpProxy): Readonly<Record<string, string>> {
  if (login === undefined) return {};
  return { 'proxy-authorization': `Basic ${Buffer.from(login).toString('base64')}` };
}

/** Returns the error for a proxy's own answer. */
export function refusalOf(
  { name, setting }: HttpProxy,
  status: number,
  headers: NodeJS.Dict<string | string[]>,
): ProxyError {
  const message = `HTTP ${status} from ${name}`;
  if (status !== 407)
    return new ProxyError(status === 403 ? 'forbidden' : 'failed', message, { status });
  const offered = schemesIn(String(headers['proxy-authenticate'] ?? ''));
  if (offered.length === 0 || offered.some((scheme) => /^basic$/i.test(scheme))) {
    const remedy = `set ${setting} to a URL with a login that the proxy accepts`;
    return new ProxyError('login', message, { status, remedy });
  }
  const schemes = offered.join(', ');
  // proto/text/stream-reason.ts translates these words.
  const reason = `its logins (${schemes}) are not supported; set ${setting} to a local proxy that logs in for you, such as Px`;
  return new ProxyError('scheme', `${name}: ${reason}`, { status });
}

export function withRemedy({ message, remedy }: ProxyError): Error {
  return new Error(remedy === undefined ? message : `${message} (${remedy})`);
}

/** Commas separate both the challenges and their parameters: `Digest realm="a, b", qop=auth, NTLM`. */
function schemesIn(challenges: string): readonly string[] {
  return challenges
    .replaceAll(/"(?:[^"\\]|\\.)*"/g, '')
    .split(',')
    .flatMap((part) => /^([\w-]+)(?:$| +[^ =])/.exec(part.trim())?.[1] ?? []);
}

async function sendConnect(
  proxy: HttpProxy,
  target: string,
  signal: AbortSignal,
  tls: TlsOptions,
): Promise<ClientRequest> {
  const { address, isTls } = proxy;
  // Loaded late, because most commands never need them.
  const { request } = await (isTls ? import('node:https') : import('node:http'));
  if (isTls) trustSystemCas();
  const { host, port } = readAddress(address);
  return request({
    ...tls,
    host,
    port,
    method: 'CONNECT',
    path: target,
    headers: {
      host: target,
      connection: 'keep-alive',
      ...loginHeader(proxy),
    },
    // Otherwise the proxy's certificate is checked against the `host` header.
    servername: isIP(host) === 0 ? host : '',
    agent: false,
    signal,
  }).end();
}
