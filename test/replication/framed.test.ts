// Streams in tunnels, with real TLS. Those without gRPC must behave like those with it.

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Tunnels, TunnelStream, type TunnelFrame } from '../../daemon/mesh/links/tunnels.ts';
import { subscribeProtocol } from '../../daemon/mesh/replication/framed/subscribe.ts';
import { transportOf } from '../../daemon/mesh/trust/transport.fixture.ts';
import { closedPair } from './models/closed-pool.ts';
import { fill, isEqual, newState, startSite } from './models/site.ts';

const patiently = { timeout: 50_000 };
const address = 'edge:1';
const wanted = { protocol: subscribeProtocol, timeoutMs: patiently.timeout };

/** Starts the sites a and b. All tunnels of b lead to a, even those to the third member, c. */
async function start({ isLarge = true, isOffered = true, more = 0 } = {}) {
  const pools = closedPair(['c', ...Array.from({ length: more }, (_, at) => `d${at}`)]);
  const member = async (site: keyof typeof pools) => {
    const pool = pools[site];
    const transport = transportOf(pool, { protocols: isOffered ? [subscribeProtocol] : [] });
    const limits = isLarge ? { beatsPerSecond: 0.5 } : {};
    const started = await startSite(newState(site), { transport, limits, push: 'never' });
    onTestFinished(() => started.replication.stop(false));
    return { ...started, pool, transport };
  };
  const [a, b] = [await member('a'), await member('b')];
  const traffic = { bytes: 0 };
  const endOfLink = (isDialer: boolean): Tunnels =>
    new Tunnels({
      isDialer,
      send(frame, id) {
        if (frame.$case === 'data') traffic.bytes += frame.data.length;
        setImmediate(() => (isDialer ? far : near).receive(frame as TunnelFrame, id));
      },
      accept: (_open, segment) =>
        a.transport.acceptTunnel(new TunnelStream(segment), { address, relays: ['hub'] }),
    });
  const [near, far] = [endOfLink(true), endOfLink(false)];
  const open = () => new TunnelStream(near.open({ to: 'a', service: 'rpc', from: '', relays: [] }));
  // With the same address as the others, b tries no direct connection.
  b.transport.paths.updateSelf({ id: 'b', site: 'b', address, dialsOut: true });
  for (const site of ['a', 'c']) {
    const route = { id: site, relays: ['hub'], open };
    b.transport.paths.update({ id: site, site, address, dialsOut: true }, route);
  }
  return {
    a,
    b,
    traffic,
    follow: () => b.replication.connect({ cluster: 'a', addresses: [address], tls: true }),
    inSync: () =>
      expect
        .poll(() => isEqual(a.source, b.sink('a')) && b.sink('a').snapshotsEnded > 0, patiently)
        .toBe(true),
    accepts: (site: string) => b.transport.inTunnel({ site, address }, wanted, async () => true),
    cut(reason: string) {
      for (const end of [near, far]) end.close(reason);
    },
  };
}

describe.each([
  { name: 'a large pool', isLarge: true, isOffered: true, usesGrpc: false },
  { name: 'a small pool', isLarge: false, isOffered: true, usesGrpc: true },
  { name: 'an earlier version', isLarge: true, isOffered: false, usesGrpc: true },
])('with $name', ({ usesGrpc, ...options }) => {
  it('copies, resumes after a broken tunnel, and hears the goodbye', async () => {
    const { a, b, follow, inSync, cut } = await start(options);
    const [grpc, sink] = [vi.spyOn(b.transport, 'channel'), b.sink('a')];
    fill(a.source, 5_000);
    follow();
    await inSync();
    expect(a.replication.streams()).toMatchObject([
      { cluster: 'b', relay: 'hub', isTunnelled: true },
    ]);
    fill(a.source, 3, 'before');
    cut('the hub is gone');
    fill(a.source, 3, 'after');
    await inSync();
    expect(sink.links).toContainEqual({ state: 'connecting', reason: 'the hub is gone' });
    expect([sink.snapshotsBegun, sink.removed, sink.absent]).toEqual([1, [], []]);
    expect(grpc.mock.calls.length > 0).toBe(usesGrpc);
    await a.replication.stop(true, 60_000);
    await expect.poll(() => [sink.state, sink.awayForMs], patiently).toEqual(['left', 60_000]);
  });

  it('ends at both sites if the importer refuses the export', async () => {
    const { a, b } = await start(options);
    b.replication.connect({ cluster: 'a', addresses: [address], tls: true, registry: 'another' });
    await expect
      .poll(() => b.sink('a').links.at(-1)?.reason, patiently)
      .toMatch(/another registry/);
    b.replication.disconnect('a', false);
    const states = () => a.replication.streams().map(({ state }) => state);
    await expect.poll(states, patiently).not.toContain('connected');
  });
});

it('does not take one member for another', async () => {
  const { accepts } = await start();
  expect([await accepts('a'), await accepts('c')]).toEqual([true, undefined]);
});

it.each(['a', 'b'] as const)('has no stream once %s has expelled the other', async (site) => {
  const sites = await start();
  expect(await sites.accepts('a')).toBe(true);
  sites[site].pool.expel(site === 'a' ? 'b' : 'a', false);
  expect(await sites.accepts('a')).toBeUndefined();
});

it('opens no session for a site that was removed during the handshake', async () => {
  const { b, follow } = await start();
  const attempt = vi.spyOn(b.transport, 'inTunnel');
  follow();
  b.replication.disconnect('a', true);
  await expect(attempt.mock.results[0]?.value).rejects.toThrow('aborted');
  expect(b.sink('a').links.map(({ state }) => state)).toEqual(['connecting', 'left']);
});

it('has a handshake that does not grow with the pool', async () => {
  const [small, large] = [await start(), await start({ more: 20 })];
  for (const { accepts } of [small, large]) await accepts('a');
  expect(large.traffic.bytes - small.traffic.bytes).toBeLessThan(200);
});
