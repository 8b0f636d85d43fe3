// An HTTP proxy for tests, and names that only that proxy can reach.

import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { onTestFinished, vi } from 'vitest';
import { readAddress } from '../address.ts';

export interface TestProxy {
  readonly address: string;
  /** The target and the login of each request. */
  readonly requests: readonly { readonly target: string; readonly login: string }[];
  /** What it answers. With 0, it stays silent. */
  status: number;
  /** Its `Proxy-Authenticate` headers. */
  challenges: readonly string[];
  /** How many clients are connected. */
  readonly open: () => number;
}

/** Starts a proxy for one test. It connects to the requested port of 127.0.0.1, whatever the host. */
export async function startProxy(tls?: ServerOptions): Promise<TestProxy> {
  const server = tls === undefined ? createServer() : createTlsServer(tls);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const sockets = new Set<Socket>();
  const requests: { target: string; login: string }[] = [];
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const proxy: TestProxy = {
    address,
    requests,
    status: 200,
    challenges: [],
    open: () => sockets.size,
  };
  server.on('connect', ({ url = '', headers }: IncomingMessage, socket: Socket) => {
    const basic = headers['proxy-authorization']?.replace('Basic ', '') ?? '';
    requests.push({ target: url, login: Buffer.from(basic, 'base64').toString() });
    sockets.add(socket.on('error', () => undefined).on('close', () => sockets.delete(socket)));
    if (proxy.status !== 200) {
      const offers = proxy.challenges.map((one) => `Proxy-Authenticate: ${one}\r\n`).join('');
      if (proxy.status !== 0) socket.write(`HTTP/1.1 ${proxy.status} -\r\n${offers}\r\n`);
      socket.on('end', () => socket.end()).resume();
      return;
    }
    const inner = connect(Number(readAddress(url).port), '127.0.0.1', () => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      socket.pipe(inner).pipe(socket);
    });
    inner.on('error', () => socket.end('HTTP/1.1 503 -\r\n\r\n'));
    socket.on('close', () => inner.destroy());
  });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return proxy;
}

/** Sets the proxy variables for one test, whatever the developer's shell has. */
export function useProxyVariables(proxy: string, exceptions = ''): void {
  vi.stubEnv('https_proxy', '').stubEnv('HTTPS_PROXY', proxy);
  vi.stubEnv('http_proxy', '').stubEnv('HTTP_PROXY', '');
  vi.stubEnv('no_proxy', '').stubEnv('NO_PROXY', exceptions);
  onTestFinished(() => void vi.unstubAllEnvs());
}

/** For one test, `near.test` is 127.0.0.1, `silent.test` never gets an answer, and other names are unknown. */
export function useTestNames(): void {
  const lookup = (host: string, { all }: dns.LookupOptions, done: (...all: unknown[]) => void) => {
    if (host === 'silent.test') return;
    const address = '127.0.0.1';
    if (host !== 'near.test' && host !== address)
      setImmediate(done, new Error(`getaddrinfo ENOTFOUND ${host}`));
    else setImmediate(done, null, all === true ? [{ address, family: 4 }] : address, 4);
  };
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(lookup as typeof dns.lookup);
  onTestFinished(() => spy.mockRestore());
}
