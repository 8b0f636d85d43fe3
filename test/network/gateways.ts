// Members of a closed pool with real links and gateway processes, and without engines.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.ts';
import { patiently, type start } from '../../daemon/mesh/links/links.fixture.ts';
import { callTarget, type GrantTable } from '../../daemon/model/calls.ts';
import { systemClock as clock } from '../../daemon/support/clock.ts';
import { silentLogger as logger } from '../../daemon/support/logger.ts';
import { GatewayClient, type ClientOptions } from '../../daemon/calls/gateway-client.ts';

const host = '127.0.0.1';

export function gatewayOf(
  { closedPool: pool, dataDir, transport, links }: Awaited<ReturnType<typeof start>>,
  options: Partial<ClientOptions> = {},
) {
  const handoverPath = join(dataDir, 'gateway.sock');
  const gateway = new GatewayClient({
    pool,
    handoverPath,
    maxConnections: 10_000,
    mayRelay: false,
    clock,
    logger,
    ...options,
  });
  gateway.attach({ transport, hops: links.hops });
  onTestFinished(() => gateway.stop(false));
  return Object.assign(gateway, { site: pool.site });
}

type Gateway = ReturnType<typeof gatewayOf>;

/** Starts an instance, and lets `from` call it at `to`. It echoes until a test replaces `handle`. */
export async function allowCalls(from: Gateway, to: Gateway) {
  const instance = { handle: (socket: Socket): unknown => socket.pipe(socket) };
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    instance.handle(socket.on('error', () => undefined)),
  );
  await once(server.listen({ host, port: 0, backlog: 4_096 }), 'listening');
  onTestFinished(() => void server.close());
  const grant = {
    target: callTarget('订单', '1', 0),
    sites: [from.site],
    host,
    port: (server.address() as AddressInfo).port,
    service: 'orders',
  };
  const grants: GrantTable = {
    grants: [grant],
    policy: { serve: [`${host}:${grant.port}`] },
    rulesHash: 1,
  };
  const destination = { site: to.site, target: grant.target };
  const port = await freePort();
  const ports = { hosts: [host], from: [], ports: [{ port, to: destination }], rulesHash: 1 };
  to.serve(grants);
  await from.listen(ports);
  await expect.poll(() => from.pathTo(to.site).state, patiently).not.toBe('unknown');
  const call = (): Socket =>
    connect({ host, port, allowHalfOpen: true }).on('error', () => undefined);
  return { instance, server, grant, grants, destination, port, ports, call };
}

export async function echoOf(socket: Socket): Promise<string> {
  socket.write('ping');
  return String((await once(socket, 'data'))[0]);
}

/** Resolves with `ECONNRESET`, or with `end`. */
export function endOf(socket: Socket): Promise<string | undefined> {
  return once(socket.resume(), 'end').then(
    () => 'end',
    (error: unknown) => (error as NodeJS.ErrnoException).code,
  );
}
