// Members with real certificates and ports, and without gossip. Nothing answers at the address that an edge announces.

import { Server } from '@grpc/grpc-js';
import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock as clock } from '../../support/clock.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import type { BlockingPool } from '../gossip/pool.ts';
import { writeTags } from '../directory/tags.ts';
import { ClosedPool } from '../trust/closed-pool.ts';
import { createPool } from '../trust/enrolment.ts';
import { createGate } from '../transport/gate.ts';
import { joinPool } from '../trust/join.ts';
import { LinkDialer } from './link-dialer.ts';
import { Links } from './links.ts';
import { RouteTable, type Neighbour } from './routes.ts';
import { Tunnels } from './tunnels.ts';

const patiently = { timeout: 50_000 };

async function start(
  site: string,
  options: { code?: string; isEdge?: boolean; mayRelay?: boolean } = {},
) {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-links-'));
  const place = { dataDir, site, node: site };
  if (options.code === undefined) createPool(place, { isClosed: true, neighbours: [] }, Date.now());
  else await joinPool(options.code, { ...place, isReplica: false }, Date.now());
  const closedPool = new ClosedPool(dataDir, clock);
  const tokens = { list: '', learn: () => undefined, onChange: () => () => undefined };
  const gate = createGate(closedPool, { clock, logger, greets: false, tokens });
  const servers = { direct: new Server(), tunnelled: new Server() };
  const host = '127.0.0.1';
  const port = await gate.listen(servers, { host, port: 0 });
  const router = createServer((socket) => socket.destroy()).listen(0, host);
  await once(router, 'listening');
  const rpcAddress = `${host}:${options.isEdge === true ? (router.address() as AddressInfo).port : port}`;
  const facts = { cluster: site, rpcPort: port, tls: true, clusterPort: 0, api: 1, registry: '' };
  const own = {
    name: site,
    address: host,
    port: 1,
    status: 'alive',
    tags: writeTags({ ...facts, rpcAddress, hasLinks: true }),
  };
  const gossip = {
    node: site,
    members: () => [own],
    onEvent: () => () => undefined,
    answer: () => undefined,
    query: async () => ({ acks: [], responses: [], asked: 1 }),
    join: async () => ({ joined: 0, failures: [] }),
    leave: async () => undefined,
    close: async () => undefined,
  } as unknown as BlockingPool;
  const settings = { mayRelay: options.mayRelay ?? true, through: [], onRoute: () => undefined };
  const links = new Links({
    closedPool,
    gossip,
    rpc: { host, port },
    ...settings,
    clock,
    random,
    logger,
  });
  closedPool.see([], { site, gossip: `${host}:1`, rpc: rpcAddress });
  links.pool.answer('who', ({ from }) => Buffer.from(`${site} answers ${from} in secret`));
  onTestFinished(async () => {
    await links.pool.close();
    gate.close();
    router.close();
    for (const server of Object.values(servers)) server.forceShutdown();
    closedPool.end();
    rmSync(dataDir, { recursive: true });
  });
  return {
    links,
    closedPool,
    invite: () => closedPool.inviter.invite([rpcAddress], 60_000).code,
    statusOf: (node: string) => links.pool.members().find(({ name }) => name === node)?.status,
    async ask(node: string) {
      const { responses } = await links.pool.query('who', Buffer.of(), {
        filterNodes: [node],
        timeoutMs: 50_000,
      });
      return responses.map(({ payload }) => Buffer.from(payload).toString());
    },
  };
}

async function startHubWithEdges(mayRelay = true) {
  const hub = await start('hub', { mayRelay });
  const north = await start('north', { code: hub.invite(), isEdge: true });
  const south = await start('south', { code: hub.invite(), isEdge: true });
  const hasRoutes = (): boolean =>
    [north, south].every(({ links }) => links.status().sites.size === (mayRelay ? 2 : 1)) &&
    north.closedPool.digest === hub.closedPool.digest;
  await expect.poll(hasRoutes, patiently).toBe(true);
  return { hub, north, south };
}

it('connects two edges through a relay that sees only ciphertext', async () => {
  const { hub, north } = await startHubWithEdges();
  const receive = vi.spyOn(Tunnels.prototype, 'receive');
  onTestFinished(() => receive.mockRestore());
  await expect
    .poll(() => north.links.status().sites.get('south'), patiently)
    .toEqual({ dialsOut: true, relays: ['hub'] });
  expect([hub, north].map(({ links }) => links.status().dialsOut)).toEqual([false, true]);
  expect(await north.ask('south')).toEqual(['south answers north in secret']);
  const relayed = Buffer.concat(
    receive.mock.calls.flatMap(([frame]) => (frame.$case === 'data' ? frame.data : [])),
  );
  expect(relayed.length).toBeGreaterThan(0);
  expect(relayed.includes('in secret')).toBe(false);
});

it('takes no answer from a relay that ends the tunnel at itself', async () => {
  const { hub, north } = await startHubWithEdges();
  const { open } = Tunnels.prototype;
  const opening = vi.spyOn(Tunnels.prototype, 'open');
  onTestFinished(() => opening.mockRestore());
  expect(await north.ask('hub')).toHaveLength(1);
  const idOfHub = opening.mock.calls[0]![0].to;
  opening.mockImplementation(function (this: Tunnels, frame) {
    return open.call(this, { ...frame, to: idOfHub });
  });
  const answer = vi.fn(() => Buffer.from('forged'));
  hub.links.pool.answer('who', answer);
  expect(await north.ask('south')).toEqual([]);
  expect(answer).not.toHaveBeenCalled();
});

it('passes on no routes if the site refuses to relay', async () => {
  const { north } = await startHubWithEdges(false);
  expect(await north.ask('hub')).toHaveLength(1);
  expect([...north.links.status().sites.keys()]).toEqual(['hub']);
  expect(north.links.status().links).toMatchObject([{ site: 'hub', relays: false }]);
});

it('tells the other edges of an expulsion, and keeps the new key from the expelled one', async () => {
  const { hub, north, south } = await startHubWithEdges();
  const oldKeys = south.closedPool.keys;
  north.closedPool.expel('south', false);
  await expect.poll(() => hub.closedPool.keys, patiently).toEqual(north.closedPool.keys);
  await expect.poll(() => north.statusOf('south'), patiently).toBe('failed');
  await expect
    .poll(() => south.links.status().failures[0]?.reason, patiently)
    .toMatch(/^north has expelled this site/);
  expect(south.closedPool.keys).toEqual(oldKeys);
});

it('believes nothing that a relay has changed about a member', async () => {
  const { hub, north, south } = await startHubWithEdges();
  const { receive } = RouteTable.prototype;
  const forging = vi.spyOn(RouteTable.prototype, 'receive');
  onTestFinished(() => forging.mockRestore());
  forging.mockImplementation(function (this: RouteTable<Neighbour>, link, routes) {
    for (const { member } of routes.announced) if (this.self.site === 'north') member!.port = 2;
    receive.call(this, link, routes);
  });
  await south.links.pool.leave();
  await expect.poll(() => hub.statusOf('south'), patiently).toBe('left');
  await expect.poll(() => north.statusOf('south'), patiently).toBe('failed');
});

it('checks its links again only if its stored addresses have changed', async () => {
  const { links, closedPool } = await start('alone');
  const check = vi.spyOn(LinkDialer.prototype, 'check');
  onTestFinished(() => check.mockRestore());
  const checksOfRejoin = async (): Promise<number> => {
    check.mockClear();
    await links.rejoin();
    await new Promise(setImmediate);
    return check.mock.calls.length;
  };
  await expect.poll(checksOfRejoin, patiently).toBe(0);
  closedPool.reached({ site: 'unknown', gossip: '127.0.0.1:1', rpc: '127.0.0.1:2' });
  expect([await checksOfRejoin(), await checksOfRejoin()]).toEqual([1, 0]);
});

it('shows an edge that has left as left', async () => {
  const { north, south } = await startHubWithEdges();
  await south.links.pool.leave();
  await expect.poll(() => north.statusOf('south'), patiently).toBe('left');
});
