// The other tests in this folder prove nothing unless their network is as bad as it claims.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { expect, it, type TestContext } from 'vitest';
import { createEdgeNetwork } from '../../network/edge-sites.ts';
import type { Host } from '../../support/netns.ts';

/** Answers each message on port 7, TCP and UDP, with the address that it came from. */
async function startEcho({ onTestFinished }: TestContext, host: Host): Promise<void> {
  const script = `
    const udp = dgram.createSocket('udp4', (_, from) => udp.send(from.address, from.port, from.address)).bind(7);
    net.createServer((tcp) => tcp.on('data', () => tcp.write(tcp.remoteAddress)).on('error', () => {}))
      .listen(7, '0.0.0.0', () => console.log('ready'));`;
  const [file = '', ...args] = host.wrap([process.execPath, '-e', script]);
  const echo = spawn(file, args);
  onTestFinished(() => void echo.kill());
  await once(echo.stdout, 'data');
}

async function evaluate(host: Host, script: string): Promise<string> {
  const [file = '', ...args] = host.wrap([process.execPath, '-e', script]);
  return (await promisify(execFile)(file, args)).stdout.trim();
}

/** Returns the answer to a message that is sent after `idleMs` on a new connection, or nothing. */
const askTcp = (from: Host, to: Host, idleMs = 0): Promise<string> =>
  evaluate(
    from,
    `const tcp = net.connect(7, '${to.address}', () => setTimeout(() => tcp.write('?'), ${idleMs}));
    tcp.on('data', (data) => process.exit(console.log(String(data))));
    setTimeout(process.exit, ${idleMs + 3_000});`,
  );

/** Sends 200 datagrams, and returns the round trip of each answer. */
async function roundTrips(from: Host, to: Host): Promise<number[]> {
  const script = `
    const times = [], start = performance.now();
    const udp = dgram.createSocket('udp4', () => times.push(performance.now() - start));
    for (let count = 0; count < 200; count += 1) setTimeout(() => udp.send('?', 7, '${to.address}'), count * 3);
    setTimeout(() => process.exit(console.log(JSON.stringify(times))), 3000);`;
  return JSON.parse(await evaluate(from, script)) as number[];
}

it('routers masquerade, filter, forget and change their address', async (context) => {
  const { internet } = createEdgeNetwork(context);
  const hub = internet.addHost();
  const router = internet.addRouter({ forwards: 'tcp', forgetsAfterSeconds: 2 });
  const closed = internet.addRouter({ forwards: 'nothing' });
  const [edge, locked] = [router.addHost(), closed.addHost()];
  await Promise.all([startEcho(context, hub), startEcho(context, edge)]);
  expect(locked.address).toBe(edge.address);
  expect(await askTcp(edge, hub)).toBe(router.address);
  expect(router.trafficBytes()).toBeGreaterThan(0);
  expect(
    await Promise.all([
      roundTrips(edge, hub),
      askTcp(locked, hub),
      askTcp(hub, edge),
      askTcp(hub, router),
      askTcp(edge, hub, 3_000),
    ]),
  ).toEqual([[], '', '', '', '']);

  const before = router.address;
  router.changeAddress();
  expect(router.address).not.toBe(before);
  expect(await askTcp(edge, hub)).toBe(router.address);
  router.forwardPort(7, edge, 7);
  expect(await askTcp(hub, router)).toBe(router.privateAddress);

  for (const cut of [() => internet.disconnect(router), () => internet.block(hub, router)]) {
    const end = cut();
    expect(await askTcp(edge, hub)).toBe('');
    end();
  }
  const moved = internet.addHost(edge);
  expect(await askTcp(hub, moved)).toBe(hub.address);
});

it('a bad line delays and drops packets', async (context) => {
  const { internet } = createEdgeNetwork(context);
  const [hub, router] = [internet.addHost(), internet.addRouter()];
  await startEcho(context, hub);
  await internet.degrade(router, { roundTripMs: 300, lossPercent: 20 });
  const times = await roundTrips(router.addHost(), hub);
  expect(Math.min(...times)).toBeGreaterThanOrEqual(295);
  // 128 are expected, with a standard deviation of 7.
  expect(times.length).toBeGreaterThan(80);
  expect(times.length).toBeLessThan(175);
});
