// Calls while relays, gateways, ports and replicas fail.

import { expect, it } from 'vitest';
import { call, copyIn, openCall, patiently, untilCallable, untilCopy } from '../../calls/calls.ts';
import { gatewayPid, killWithGateway } from '../../calls/gateway-process.ts';
import { addReplicas, askJson, joinAll, printDuration, stateOf } from '../../network/edge-sites.ts';
import { changesCross, watchInstances, type Machine } from '../../network/machines.ts';
import { commandOn } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { serverProcess } from '../../support/server-process.ts';
import { closing } from '../move/resources.ts';
import { allowCalls, createSites } from './sites.ts';

it('two edges: an unwilling relay, killed gateways, a stop, a taken port, a new address and an expulsion', async (context) => {
  const { start, provide, hostOf } = createSites(context, 3);
  const machines = await Promise.all([
    start('hub', 'hub'),
    start('kiosk', 'edge'),
    start('lab', 'edge'),
  ]);
  const [hub, kiosk, lab] = machines;
  await provide(lab, 'orders');
  await joinAll(hub, [kiosk, lab]);
  await changesCross(machines);
  await allowCalls(kiosk, lab, ['orders']);
  const callable = () => untilCallable(kiosk.url, 'orders');

  await expect.poll(() => kiosk.ask('why orders'), patiently).toContain('peers.relayCalls');
  const copy = await untilCopy(kiosk.url, 'orders', 'DOWN');
  expect(await call(copy)).toBe('ended');
  expect(gatewayPid(hub.daemon)).toBeUndefined();
  await askJson(hub, 'config set peers.relayCalls=true');
  await hub.daemon.stop();
  await hub.start();
  await printDuration('the hub relays', callable);
  const missing = await watchInstances(machines);

  for (const machine of machines) {
    const open = openCall(copy);
    expect(await open.ask()).toBe('orders');
    process.kill(gatewayPid(machine.daemon)!, 'SIGKILL');
    await expect.poll(open.ask, patiently).toBe('ended');
    await printDuration(`the gateway of ${machine.name} is killed`, callable);
    expect(await callable()).toEqual(copy);
  }

  await lab.daemon.stop();
  await printDuration('lab has stopped', () => untilCopy(kiosk.url, 'orders', 'DOWN'));
  expect(await call(copy)).toBe('ended');
  await lab.start();
  expect(await callable()).toEqual(copy);

  await kiosk.daemon.stop();
  expect(await copyIn(kiosk.url, 'orders')).toEqual({ ...copy, status: 'DOWN' });
  expect(await missing()).toEqual([]);
  const other = `net.createServer((socket) => socket.on('error', () => {}).end('another program'))
    .listen(${copy.port}, () => console.log('READY'))`;
  await closing(serverProcess('another program', patiently.timeout)).start({
    command: commandOn(hostOf(kiosk), [process.execPath, '-e', other]),
  });
  await kiosk.start();
  const { port } = await callable();
  expect(port).not.toBe(copy.port);

  kiosk.changeAddress();
  const moved = { host: kiosk.address, port };
  await printDuration('kiosk has a new address', () =>
    expect.poll(() => copyIn(kiosk.url, 'orders'), patiently).toMatchObject(moved),
  );
  await callable();

  const open = openCall(moved);
  expect(await open.ask()).toBe('orders');
  await askJson(hub, 'expel kiosk --yes');
  await expect.poll(open.ask, patiently).toBe('ended');
  expect(await call(moved)).toBe('ended');
});

it('three replicas call an edge and are called by it, whichever leads', async (context) => {
  const { start, provide } = createSites(context, 4);
  const [hub, edge] = await Promise.all([start('hub', 'hub'), start('edge', 'edge')]);
  const others = await Promise.all(
    ['hub-2', 'hub-3'].map((name) => start(name, 'hub', { replicaOf: hub })),
  );
  const replicas = [hub, ...others] as const;
  await Promise.all([provide(edge, 'orders'), provide(hub, 'billing')]);
  await joinAll(hub, [edge]);
  await changesCross([hub, edge]);
  await allowCalls(hub, edge, ['orders']);
  const { port } = await untilCallable(hub.url, 'orders');
  await addReplicas(replicas);

  const withRole = (role: string, among: readonly Machine[] = replicas): Promise<Machine> =>
    poll(
      async () => {
        const states = await Promise.all(among.map(stateOf));
        return among.find((_, index) => states[index]?.identity?.role === role);
      },
      patiently.timeout,
      patiently.interval,
    );
  await allowCalls(edge, await withRole('follower'), ['billing']);
  const billing = await untilCallable(edge.url, 'billing');
  const allWork = async (running: readonly Machine[] = replicas): Promise<void> => {
    const { address: host } = await withRole('leader', running);
    await expect
      .poll(() => copyIn(hub.url, 'orders'), patiently)
      .toEqual({ host, port, status: 'UP' });
    for (const { name, address } of running)
      await expect
        .poll(() => call({ host: address, port }), { ...patiently, message: name })
        .toBe('orders');
    expect(await untilCallable(edge.url, 'billing')).toEqual(billing);
  };
  await printDuration('after the switch', allWork);
  // At the hub, each new leader replaces the copy with one that has its own address.
  const missing = await watchInstances([edge]);

  const lost = await withRole('leader');
  await killWithGateway(lost.daemon);
  await printDuration('the leader is lost', () => allWork(replicas.filter((one) => one !== lost)));
  await lost.start();
  await printDuration('it is back', allWork);

  const follower = await withRole('follower');
  for (const { address } of replicas.filter((one) => one !== follower))
    edge.ip(`route add blackhole ${address}/32`);
  await expect
    .poll(async () => (await stateOf(edge)).identity?.uplink?.address, patiently)
    .toContain(`${follower.address}:`);
  await printDuration('the edge only reaches a follower', allWork);

  const [incoming, outgoing] = [openCall(billing), openCall({ host: follower.address, port })];
  expect([await incoming.ask(), await outgoing.ask()]).toEqual(['billing', 'orders']);
  const leader = await withRole('leader');
  await askJson(leader, 'calls revoke edge --yes');
  await expect.poll(incoming.ask, patiently).toBe('ended');
  expect(await outgoing.ask()).toBe('orders');
  await askJson(leader, 'calls cancel edge --yes');
  await expect.poll(outgoing.ask, patiently).toBe('ended');
  expect(await missing()).toEqual([]);
});
