// Members with real certificates and ports, and without gossip. Nothing answers at the address that an edge announces.

import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { systemClock as clock } from '../../support/clock.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import { directoryWith } from '../directory/directory.fixture.ts';
import type { BlockingPool } from '../gossip/pool.ts';
import { writeTags } from '../directory/tags.ts';
import { createMemberCalls } from '../member-calls.ts';
import { ClosedPool } from '../trust/closed-pool.ts';
import { createPool } from '../trust/enrolment.ts';
import { joinPool } from '../trust/join.ts';
import { transportOf } from '../trust/transport.fixture.ts';
import { linkProtocol } from './handshake.ts';
import { Links } from './links.ts';

export const patiently = { timeout: 50_000 };

export async function start(
  site: string,
  options: {
    code?: string;
    isEdge?: boolean;
    mayRelay?: boolean;
    node?: string;
    cloneOf?: string;
  } = {},
) {
  const { node = site } = options;
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-links-'));
  const place = { dataDir, site, node: site };
  if (options.cloneOf !== undefined) cpSync(options.cloneOf, dataDir, { recursive: true });
  else if (options.code === undefined)
    createPool(place, { isClosed: true, neighbours: [] }, Date.now());
  else await joinPool(options.code, { ...place, isReplica: false }, Date.now());
  const closedPool = new ClosedPool(dataDir, clock);
  const transport = transportOf(closedPool, { protocols: [linkProtocol] });
  const host = '127.0.0.1';
  const port = await transport.listen({ host, port: 0 });
  const router = createServer((socket) => socket.destroy()).listen(0, host);
  await once(router, 'listening');
  const rpcAddress = `${host}:${options.isEdge === true ? (router.address() as AddressInfo).port : port}`;
  const facts = { cluster: site, rpcPort: port, tls: true, clusterPort: 0, api: 1, registry: '' };
  const own = {
    name: node,
    address: host,
    port: 1,
    status: 'alive',
    tags: writeTags({ ...facts, rpcAddress, hasLinks: true }),
  };
  const gossip = {
    node,
    members: () => [own],
    onEvent: () => () => undefined,
    answer: () => undefined,
    query: async () => ({ acks: [], responses: [], asked: 1 }),
    join: async () => ({ joined: 0, failures: [] }),
  } as unknown as BlockingPool;
  const settings = { mayRelay: options.mayRelay ?? true, through: [], onRoute: () => undefined };
  const { directory } = directoryWith({ site, node, closedPool, members: () => gossip.members() });
  const links = new Links({
    closedPool,
    gossip,
    directory,
    transport,
    ...settings,
    clock,
    random,
    logger,
  });
  closedPool.locate({ site, gossip: `${host}:1`, rpc: rpcAddress });
  const calls = createMemberCalls({ gossip, directory, transport, closedPool, links });
  calls.answer('who', ({ from }) => Buffer.from(`${site} answers ${from} in secret`));
  onTestFinished(async () => {
    links.stop(false);
    await transport.close();
    router.close();
    closedPool.end();
    rmSync(dataDir, { recursive: true });
  });
  return {
    dataDir,
    links,
    calls,
    directory,
    transport,
    closedPool,
    address: rpcAddress,
    /** Where it listens, behind the router if it is an edge. */
    localAddress: `${host}:${port}`,
    stop: () => {
      links.stop(false);
      return transport.close();
    },
    invite: () => closedPool.inviter.invite([rpcAddress], 60_000).code,
    statusOf: (node: string) => directory.members().find(({ name }) => name === node)?.status,
    async ask(node: string) {
      const { responses } = await calls.query('who', Buffer.of(), {
        filterNodes: [node],
        timeoutMs: 50_000,
      });
      return responses.map(({ payload }) => Buffer.from(payload).toString());
    },
  };
}

export async function startHubWithEdges(mayRelay = true) {
  const hub = await start('hub', { mayRelay });
  const north = await start('north', { code: hub.invite(), isEdge: true });
  const south = await start('south', { code: hub.invite(), isEdge: true });
  const hasRoutes = (): boolean =>
    [north, south].every(({ links }) => links.status().sites.size === (mayRelay ? 2 : 1)) &&
    north.closedPool.digest === hub.closedPool.digest;
  await expect.poll(hasRoutes, patiently).toBe(true);
  return { hub, north, south };
}
