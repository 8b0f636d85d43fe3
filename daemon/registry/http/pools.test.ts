import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { exchange } from './exchange.ts';
import { createHttpPools } from './pools.ts';

/** Returns pools with three connections, of which the server has closed the two for reads after `ageMs`. */
async function withOneLeft(ageMs = 10_000) {
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  onTestFinished(() => now.mockRestore());
  const advance = (ms: number): void => void now.mockReturnValue(performance.now() + ms);
  const sockets = new Map<Socket, string | undefined>();
  const server = createServer(({ socket, url }, response) => {
    sockets.set(socket, url);
    if (url === '/last') response.setHeader('connection', 'close');
    setTimeout(() => response.end(), 50);
  }).listen(0, '127.0.0.1');
  server.keepAliveTimeout = 60_000;
  await once(server, 'listening');
  const cuts: string[] = [];
  const pools = createHttpPools<'read' | 'write'>({
    connections: { read: 2, write: 1 },
    connectTimeoutMs: 10_000,
    tls: undefined,
    cut: (_origin, detail) => cuts.push(detail),
  });
  onTestFinished(async () => {
    await pools.close();
    server.close().closeAllConnections();
  });
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (use: 'read' | 'write', path = `/${use}`) => {
    const request = { method: 'GET', path, headers: {}, body: undefined } as const;
    return exchange(pools.to(origin, use), request, 10_000, undefined);
  };
  const connected = (): number =>
    pools.to(origin, 'read').stats.connected + pools.to(origin, 'write').stats.connected;
  const close = (path: string): void => {
    for (const [socket, url] of sockets) if (url === path) socket.end();
  };
  await Promise.all([call('read'), call('read'), call('write')]);
  expect(connected()).toBe(3);
  advance(ageMs);
  close('/read');
  await expect.poll(connected).toBe(1);
  return { cuts, call, close, advance, writes: pools.to(origin, 'write') };
}

it('reports a cut only if no connection is left, because load balancers close idle ones', async () => {
  const { cuts, close } = await withOneLeft();
  expect(cuts).toEqual([]);
  close('/write');
  await expect.poll(() => cuts).toHaveLength(1);
});

it('reports a cut if the connection that is left is so new that it may lead to a restarted server', async () => {
  const { cuts } = await withOneLeft(0);
  await expect.poll(() => cuts).not.toEqual([]);
});

it.each([
  ['a cut if the last connection ends in good order at the same time', 0, 1],
  ['no cut if the last connection ends in good order much later', 60_000, 0],
])('reports %s', async (_name, afterMs, count) => {
  const { cuts, call, advance, writes } = await withOneLeft();
  advance(afterMs);
  await Promise.all([once(writes, 'disconnect'), call('write', '/last')]);
  expect(cuts).toHaveLength(count);
});
