// Members with real certificates and ports, and without gossip. Nothing answers at the address that an edge announces.

import { Buffer } from 'node:buffer';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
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
import { LinkDialer } from './link-dialer.ts';
import { Links } from './links.ts';
import { RouteTable, type Neighbour } from './routes.ts';
import { Tunnels } from './tunnels.ts';

const patiently = { timeout: 50_000 };

async function start(
  site: string,
  options: { code?: string; isEdge?: boolean; mayRelay?: boolean; node?: string } = {},
) {
  const { node = site } = options;
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-links-'));
  const place = { dataDir, site, node: site };
  if (options.code === undefined) createPool(place, { isClosed: true, neighbours: [] }, Date.now());
  else await joinPool(options.code, { ...place, isReplica: false }, Date.now());
  const closedPool = new ClosedPool(dataDir, clock);
  const transport = transportOf(closedPool, { protocols: [linkProtocol, 'echo'] });
  transport.accept('echo', (socket, caller) => socket.end(`${site} greets ${caller.site}`));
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
  const { directory } = directoryWith({ site, node, closedPool, members: gossip.members });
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
    links,
    calls,
    directory,
    transport,
    closedPool,
    address: rpcAddress,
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

it('opens a stream to a site by its name on every path, and both ends know the other site', async () => {
  const { hub, north } = await startHubWithEdges();
  const west = await start('west', { code: hub.invite() });
  for (const [from, to] of [
    [west, 'hub'],
    [hub, 'north'],
    [north, 'south'],
  ] as const) {
    const greeting = async () => {
      const { socket, peer } = await from.transport.connect(to, 'echo', {
        signal: AbortSignal.timeout(50_000),
      });
      return [peer.site, await text(socket)];
    };
    await expect.poll(greeting, patiently).toEqual([to, `${to} greets ${from.directory.site}`]);
  }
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
  hub.calls.answer('who', answer);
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
  await expect.poll(() => south.closedPool.expulsion?.by, patiently).toBe('north');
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
  south.links.stop(true);
  await expect.poll(() => hub.statusOf('south'), patiently).toBe('left');
  await expect.poll(() => north.statusOf('south'), patiently).toBe('failed');
});

it('checks its links again only if its stored addresses have changed', async () => {
  const { links, directory } = await start('alone');
  const check = vi.spyOn(LinkDialer.prototype, 'check');
  onTestFinished(() => check.mockRestore());
  const checksOfRejoin = async (): Promise<number> => {
    check.mockClear();
    await links.rejoin();
    await new Promise(setImmediate);
    return check.mock.calls.length;
  };
  await expect.poll(checksOfRejoin, patiently).toBe(0);
  directory.reportReached({ site: 'unknown', gossip: '127.0.0.1:1', rpc: '127.0.0.1:2' });
  expect([await checksOfRejoin(), await checksOfRejoin()]).toEqual([1, 0]);
});

it('shows an edge that has left as left, with the absence that it has announced', async () => {
  const { north, south } = await startHubWithEdges();
  south.links.stop(true, 60_000);
  await expect.poll(() => north.statusOf('south'), patiently).toBe('left');
  expect(north.directory.sites().get('south')?.syncers[0]?.info.awayForMs).toBe(60_000);
});

it('links with a member at the address of its hub, although it has missed that admission and the end of the hub', async () => {
  const hub = await start('hub');
  const edge = await start('edge', { code: hub.invite(), isEdge: true });
  await expect.poll(() => edge.closedPool.dialsOut, patiently).toBe(true);
  hub.links.stop(true);
  const next = await start('next', { code: hub.invite() });
  await hub.stop();
  next.closedPool.expel('hub', false);
  expect(edge.closedPool.roster.has('next')).toBe(false);
  edge.closedPool.neighbours = [{ site: 'hub', gossip: '127.0.0.1:1', rpc: next.address }];
  await edge.links.rejoin();
  await expect.poll(() => edge.ask('next'), patiently).toHaveLength(1);
  await expect.poll(() => edge.closedPool.keys, patiently).toEqual(next.closedPool.keys);
});

it('proves its admission to a hub that has missed it, through two inviters', async () => {
  const hub = await start('hub');
  const second = await start('second', { code: hub.invite() });
  second.links.stop(true);
  const third = await start('third', { code: second.invite() });
  third.links.stop(true);
  expect(hub.closedPool.roster.has('third')).toBe(false);
  const edge = await start('edge', { code: third.invite(), isEdge: true });
  await expect.poll(() => edge.ask('hub'), patiently).toHaveLength(1);
});

it('lists an edge that runs under the name of another site’s syncer by its admission', async () => {
  const { hub } = await startHubWithEdges();
  await start('north-2', { code: hub.invite(), isEdge: true, node: 'north' });
  await expect.poll(() => hub.statusOf('north-2'), patiently).toBe('alive');
  expect(hub.directory.members().find(({ name }) => name === 'north')?.info?.cluster).toBe('north');
});
