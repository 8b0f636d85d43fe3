import { Buffer } from 'node:buffer';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LinkDialer } from './link-dialer.ts';
import { patiently, start, startHubWithEdges } from './links.fixture.ts';
import { RouteTable, type Neighbour } from './routes.ts';
import { Tunnels } from './tunnels.ts';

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

it.each([
  ['the other daemon of its move', ['north'], true],
  ['another site', [], false],
])('judges whether an edge dials out when %s has dialled it', async (_, predecessors, dialsOut) => {
  const { north, south } = await startHubWithEdges(false);
  for (const { directory } of [north, south]) directory.successors.report('south', predecessors);
  await expect.poll(() => south.closedPool.roster.has('north'), patiently).toBe(true);
  south.directory.reportReached({ site: 'north', gossip: '127.0.0.1:1', rpc: north.localAddress });
  await south.links.rejoin();
  await expect.poll(() => north.links.status().links, patiently).toHaveLength(2);
  expect(north.links.status().dialsOut).toBe(dialsOut);
  expect(await south.ask('north')).toEqual(['north answers south in secret']);
});

it('closes a spare link only when its request has been answered', async () => {
  const hub = await start('hub');
  const lab = await start('lab', { code: hub.invite() });
  const { promise: isDone, resolve: finish } = Promise.withResolvers<undefined>();
  const answer = vi.fn(() => isDone.then(() => Buffer.from('done')));
  lab.calls.answer('who', answer);
  // As after a restart of lab, the workstation reaches it before the hub offers a route.
  const { receive } = RouteTable.prototype;
  const late: (() => void)[] = [];
  const receiving = vi.spyOn(RouteTable.prototype, 'receive');
  onTestFinished(() => receiving.mockRestore());
  receiving.mockImplementation(function (this: RouteTable<Neighbour>, link, routes) {
    const announced = routes.announced.filter(({ member }) => member?.site === link.peer.site);
    if (this.self.site === 'ops') late.push(() => receive.call(this, link, routes));
    receive.call(this, link, this.self.site === 'ops' ? { ...routes, announced } : routes);
  });
  const ops = await start('ops', { code: hub.invite(), isEdge: true });
  const linksOfOps = () => ops.links.rejoin().then(() => ops.links.status().links);
  await expect.poll(linksOfOps, patiently).toHaveLength(1);
  ops.directory.reportReached({ site: 'lab', gossip: '127.0.0.1:1', rpc: lab.address });
  await expect.poll(linksOfOps, patiently).toHaveLength(2);
  const asked = ops.ask('lab');
  await expect.poll(() => answer.mock.calls, patiently).toHaveLength(1);

  receiving.mockRestore();
  for (const deliver of late) deliver();
  const relays = () => ops.links.rejoin().then(() => ops.links.status().sites.get('lab')?.relays);
  await expect.poll(relays, patiently).toEqual(['hub']);
  finish(undefined);
  expect(await asked).toEqual(['done']);
  await expect.poll(linksOfOps, patiently).toHaveLength(1);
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

it('tells every member of a clone behind NAT, for as long as both machines run', async () => {
  const { hub, north, south } = await startHubWithEdges();
  const clone = await start('north', { cloneOf: north.dataDir, isEdge: true });
  const clonesAt = ({ links, directory }: typeof hub) =>
    expect.poll(() => links.rejoin().then(() => directory.routes().clones), patiently);
  const addresses = [north.address, clone.address].sort();
  for (const one of [hub, north, south, clone])
    await clonesAt(one).toEqual([{ site: 'north', addresses }]);
  await clone.stop();
  await clonesAt(hub).toBeUndefined();
});
