// Providers that say who they are, and consumers that find them in a lab registry.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { expect, onTestFinished } from 'vitest';
import type { Applications } from '../support/application.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { poll } from '../support/poll.ts';

export const patiently = { timeout: 90_000, interval: 200 };

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The server listens until the end of the test. */
export async function listen(server: Server, host = '127.0.0.1', port = 0): Promise<Address> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(port, host), 'listening');
  return { host, port: (server.address() as AddressInfo).port };
}

/** Answers whatever arrives with its name. */
export function namedServer(name: string): Server {
  return createServer((socket) => socket.on('data', () => socket.write(name)));
}

export async function register(
  applications: Applications,
  serviceName: string,
  { host, port }: Address,
): Promise<void> {
  const serviceId = await applications.service({ serviceName });
  await applications.instance(serviceId, { endpoints: [`rest://${host}:${port}`] });
}

/** Returns the only instance of a service in a registry. */
export async function copyIn(url: string, name: string): Promise<Address & { status: string }> {
  const { services, instances } = await readRegistry(url);
  const found = instances.filter((one) => services.get(one.serviceId)?.key.includes(`|${name}|`));
  expect(found, name).toHaveLength(1);
  const { endpoints, status } = found[0]!;
  const { hostname, port } = new URL(endpoints[0]!);
  return { host: hostname, port: Number(port), status };
}

export function untilCopy(url: string, name: string, status: 'UP' | 'DOWN'): Promise<Address> {
  const look = async (): Promise<Address> => {
    const { status: found, ...address } = await copyIn(url, name);
    expect(found, name).toBe(status);
    return address;
  };
  return poll(look, patiently.timeout, patiently.interval);
}

/** Opens a connection. `ask` returns the next answer, or `ended`, or `silent`. */
export function openCall({ host, port }: Address) {
  const socket = connect(port, host).on('error', () => undefined);
  const close = (): void => void socket.destroy();
  onTestFinished(close);
  let answer = (_: string): void => undefined;
  socket.on('data', (data) => answer(String(data)));
  socket.on('close', () => answer('ended'));
  socket.setTimeout(30_000).on('timeout', () => answer('silent'));
  const ask = (): Promise<string> =>
    new Promise((resolve) => {
      answer = resolve;
      if (socket.destroyed) resolve('ended');
      // An HTTP server would answer it, too.
      else socket.write('GET / HTTP/1.0\r\n\r\n');
    });
  return { ask, close };
}

export function call(address: Address): Promise<string> {
  const { ask, close } = openCall(address);
  return ask().finally(close);
}

/** Waits until the copy is in service and answers, and returns its address. No other service may answer meanwhile. */
export async function untilCallable(url: string, name: string): Promise<Address> {
  const look = async () => {
    const address = await untilCopy(url, name, 'UP');
    const answer = await call(address);
    expect(answer, `${name} at ${address.host}:${address.port}`).not.toMatch(/^(ended|silent)$/);
    return { address, answer };
  };
  const { address, answer } = await poll(look, patiently.timeout, patiently.interval);
  expect(answer).toBe(name);
  return address;
}
