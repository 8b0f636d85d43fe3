import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { patiently, start, startHubWithEdges } from '../../daemon/mesh/links/links.fixture.ts';
import { allowCalls, echoOf, endOf, gatewayOf } from './gateways.ts';

it('calls from hub to edge, from edge to hub, and between edges if the hub relays calls', async () => {
  const members = await startHubWithEdges();
  const [north, south] = [gatewayOf(members.north), gatewayOf(members.south)];
  const refused = await allowCalls(north, south);
  expect(north.pathTo('south')).toMatchObject({
    state: 'down',
    failure: { code: 'no-relay', site: 'hub' },
  });
  expect(await endOf(refused.call())).toBe('ECONNRESET');

  const hub = gatewayOf(members.hub, { mayRelay: true });
  const bytes = randomBytes(12 * 2 ** 20);
  for (const [from, to, relays] of [
    [hub, north, []],
    [south, hub, []],
    [north, south, ['hub']],
  ] as const) {
    const { call, destination } = await allowCalls(from, to);
    await expect.poll(() => from.try(destination), patiently).toEqual({ relays });
    expect((await buffer(call().end(bytes))).equals(bytes)).toBe(true);
  }
  await expect
    .poll(() => south.traffic.find(({ direction }) => direction === 'in'), patiently)
    .toMatchObject({ site: 'north', open: 0, results: { connected: 1 }, sentBytes: bytes.length });

  const { call, destination } = await allowCalls(north, south);
  await expect.poll(() => north.try(destination), patiently).toEqual({ relays: ['hub'] });
  const open = call();
  await echoOf(open);
  const ended = endOf(open);
  await hub.stop(false);
  expect(await ended).toBe('ECONNRESET');
  await expect.poll(() => north.pathTo('south').state, patiently).toBe('down');
});

it('passes on a half-close as an end, and a reset as a reset', async () => {
  const { hub, north } = await startHubWithEdges();
  const from = gatewayOf(hub);
  const { call, instance } = await allowCalls(from, gatewayOf(north));
  const both = async () => {
    const accepted = new Promise<Socket>((resolve) => (instance.handle = resolve));
    return [call(), await accepted] as const;
  };
  for (const order of [
    [0, 1],
    [1, 0],
  ] as const) {
    const ends = async () =>
      both().then((sockets) => [sockets[order[0]], sockets[order[1]]] as const);
    let [first, second] = await ends();
    first.end('question');
    expect(await endOf(second)).toBe('end');
    second.end('answer');
    expect(await text(first)).toBe('answer');

    for (let round = 0; round < 20; round++) {
      [first, second] = await ends();
      first.write('question');
      await once(second, 'data');
      second.write('half an ans');
      second.resetAndDestroy();
      // Node itself takes a reset that arrives together with data for an end. A write still tells them apart.
      const ended = await endOf(first);
      const written = await new Promise((resolve) => void first.write('', resolve));
      expect(ended === 'end' ? (written as NodeJS.ErrnoException | null)?.code : ended).toBe(
        'ECONNRESET',
      );
    }
  }

  instance.handle = (socket) => socket.pipe(socket);
  const lasting = call();
  await echoOf(lasting);
  for (let round = 0; round < 15; round++) {
    await Promise.all(
      Array.from({ length: 100 }, call).map((socket) =>
        echoOf(socket).then(() => socket.resetAndDestroy()),
      ),
    );
  }
  expect(await echoOf(lasting)).toBe('ping');
  await expect.poll(() => from.traffic[0]?.open, patiently).toBe(1);
});

it('dials only what is granted to that site now, and names each refusal', async () => {
  const { hub, north } = await startHubWithEdges();
  const [from, to] = [gatewayOf(north), gatewayOf(hub, { maxConnections: 2 })];
  const { call, grant, grants, ports, destination, server } = await allowCalls(from, to);
  const tried = () =>
    expect.poll(async () => (await from.try(destination)).failure?.code, patiently);
  const open = call();
  await echoOf(open);
  for (const [changed, code] of [
    [{ grants: [] }, 'not-allowed'],
    [{ policy: { serve: [] } }, 'not-listed'],
    [{ grants: [{ ...grant, sites: ['south'] }] }, 'not-allowed'],
    [
      { policy: { ...grants.policy, ownPorts: [{ from: grant.port, to: grant.port }] } },
      'forbidden',
    ],
    [{ grants: [{ ...grant, host: 'localhost' }], policy: { serve: [] } }, 'not-listed'],
  ] as const) {
    to.serve({ ...grants, ...changed });
    await tried().toBe(code);
    expect(await endOf(call())).toBe('ECONNRESET');
  }
  // No rule has changed, so it may finish.
  expect(await echoOf(open)).toBe('ping');

  to.serve({ ...grants, grants: [{ ...grant, host: 'localhost' }] });
  await tried().toBeUndefined();
  await from.listen({ ...ports, from: ['192.0.2.0/24'] });
  expect(await endOf(call())).toBe('ECONNRESET');
  await from.listen(ports);
  await echoOf(call());
  await tried().toBe('limit');

  to.serve({ ...grants, grants: [], rulesHash: 2 });
  expect(await endOf(open)).toBe('ECONNRESET');
  await from.listen({ ...ports, ports: [{ port: grant.port }, ...ports.ports] });
  expect(from.portState(grant.port)).toBe('taken');
  await from.listen(ports);
  server.close();
  to.serve(grants);
  await tried().toBe('refused');
});

it('refuses callers while the instance does, and lets a call of a deregistered one finish', async () => {
  const { hub, north } = await startHubWithEdges();
  const [from, to] = [gatewayOf(north), gatewayOf(hub)];
  const { call, grant, grants, port, ports, destination, server } = await allowCalls(from, to);
  const { host } = grant;
  expect([await from.probe({ host, port }), await from.probe({ host, port: grant.port })]).toEqual([
    'own',
    'open',
  ]);
  server.close();
  expect([await endOf(call()), await endOf(call())]).toEqual(['ECONNRESET', 'ECONNREFUSED']);
  expect(from.portState(port)).toBe('open');
  server.listen(grant.port, host);
  await expect.poll(() => from.probe({ host, port }), patiently).toBe('own');

  const open = call();
  await echoOf(open);
  for (const rulesHash of [1, 2]) {
    to.serve({ ...grants, grants: [], callers: [['订单', grant.sites]], rulesHash });
    await from.listen({ ...ports, ports: [{ port, formerSite: to.site }], rulesHash });
  }
  await expect
    .poll(async () => (await from.try(destination)).failure?.code, patiently)
    .toBe('not-allowed');
  expect(await echoOf(open)).toBe('ping');
  to.serve({ ...grants, grants: [], callers: [['订单', []]], rulesHash: 3 });
  expect(await endOf(open)).toBe('ECONNRESET');
});

it('has no path to a gateway until it knows its grants, and keeps it while the copies are replaced', async () => {
  const { hub, north } = await startHubWithEdges();
  const [from, to] = [gatewayOf(north), gatewayOf(hub, { mayRelay: true })];
  const serve = vi.spyOn(to, 'serve').mockReturnValueOnce();
  const { grants, ports, port } = await allowCalls(from, to);
  expect(from.pathTo(to.site).state).toBe('down');
  serve.mockRestore();
  to.serve(grants);
  await expect.poll(() => from.pathTo(to.site).state, patiently).toBe('up');
  await from.listen({ ...ports, ports: [{ port }] });
  await from.listen(ports);
  expect(from.pathTo(to.site).state).toBe('up');
});

it('keeps open calls and ports for the next daemon, where an expulsion still ends them', async () => {
  const { hub, north } = await startHubWithEdges();
  let [from, to] = [gatewayOf(north), gatewayOf(hub)];
  const { call, grants, ports, port, destination } = await allowCalls(from, to);
  const before = call();
  await echoOf(before);

  await to.stop(true);
  await expect
    .poll(async () => (await from.try(destination)).failure?.code, patiently)
    .toBe('no-gateway');
  await from.stop(true);
  [from, to] = [gatewayOf(north), gatewayOf(hub)];
  to.serve(grants);
  await from.listen(ports);
  expect(from.portState(port)).toBe('open');
  const after = call();
  expect([await echoOf(before), await echoOf(after)]).toEqual(['ping', 'ping']);
  await expect.poll(() => to.traffic[0]?.open, patiently).toBe(2);

  hub.closedPool.expel('north', false);
  expect(await Promise.all([before, after].map(endOf))).toEqual(['ECONNRESET', 'ECONNRESET']);
  expect((await from.try(destination)).failure?.code).toBe('no-route');
});

it('runs no process for empty tables', async () => {
  const hub = await start('hub');
  const gateway = gatewayOf(hub);
  gateway.serve({ grants: [], policy: { serve: [] } });
  await gateway.listen({ hosts: [], from: [], ports: [] });
  expect(existsSync(join(hub.dataDir, 'gateway.sock'))).toBe(false);
});

it('reports its own limit in a trial, and failed ports without an address', async () => {
  const { hub, north } = await startHubWithEdges();
  const from = gatewayOf(north, { maxConnections: 1 });
  const { call, ports, destination } = await allowCalls(from, gatewayOf(hub));
  await echoOf(call());
  await expect
    .poll(() => from.try(destination), patiently)
    .toMatchObject({ failure: { code: 'limit', site: 'north' } });
  await from.listen({ ...ports, hosts: [] });
  expect(ports.ports.map(({ port }) => from.portState(port))).toEqual(['failed']);
});
