// Which way the streams between two sites take, and how that changes with the network and the settings.

import { cp } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { Peer } from '../../../proto/gen/syncer/control/v1/control.ts';
import {
  allConnected,
  createEdgeNetwork,
  expectCopiesKept,
  joinAll,
  printDuration,
  stateOf,
  watchLogs,
} from '../../network/edge-sites.ts';
import { changesCross, createMachine, limitMs, type Machine } from '../../network/machines.ts';
import { copiesIn } from '../../support/copies-in.ts';

/** A direct connection is only tried again now and then. */
const patiently = { timeout: 2 * limitMs, interval: 500 };

async function peerAt(machine: Machine, { cluster }: Machine): Promise<Peer | undefined> {
  return (await stateOf(machine)).peers?.peers.find((peer) => peer.cluster === cluster);
}

/** Waits until both sites say that they are connected through this relay, or directly. */
async function expectPath(one: Machine, other: Machine, relay: Machine | 'direct'): Promise<void> {
  const paths = async (): Promise<readonly string[]> =>
    (await Promise.all([peerAt(one, other), peerAt(other, one)])).map(
      (peer) => `${peer?.link} ${peer?.relay ?? 'direct'}`,
    );
  const expected = `connected ${relay === 'direct' ? relay : relay.cluster}`;
  await expect.poll(paths, patiently).toEqual([expected, expected]);
}

it('two reachable sites use a relay while a firewall separates them', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const [eastHost, westHost] = [internet.addHost(), internet.addHost()];
  const machines = await Promise.all([
    start('hub', internet.addHost()),
    start('east', eastHost),
    start('west', westHost),
  ]);
  const [hub, east, west] = machines;
  const open = internet.block(eastHost, westHost);
  await joinAll(hub, [east, west]);
  await printDuration('in sync after joining', () => changesCross(machines));
  await expectPath(east, west, hub);
  await expectPath(hub, east, 'direct');

  const problem = watchLogs(machines, /^snapshot of |^member failed/);
  open();
  await printDuration('direct again', () => expectPath(east, west, 'direct'));
  await changesCross(machines);
  internet.block(eastHost, westHost);
  await printDuration('in sync after the firewall has closed', () => changesCross(machines));
  await expectPath(east, west, hub);
  expect(problem()).toEqual([]);
  await expectCopiesKept(machines);
});

it('an edge becomes reachable, and moves behind NAT again', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const home = internet.addRouter();
  const host = home.addHost();
  const machines = await Promise.all([
    start('hub', internet.addHost()),
    start('office', internet.addHost()),
    start('laptop', host),
  ]);
  const [hub, office, laptop] = machines;
  const dialsOut = async (): Promise<boolean> => (await peerAt(hub, laptop))?.dialsOut === true;
  await joinAll(hub, [office, laptop]);
  await changesCross(machines);
  await expect.poll(dialsOut, patiently).toBe(true);
  const snapshots = watchLogs(machines, /^snapshot of /);

  internet.addHost(host);
  await printDuration('in sync at a public address', () => changesCross(machines));
  await expect.poll(dialsOut, patiently).toBe(false);
  await expectPath(office, laptop, 'direct');

  home.addHost(host);
  await printDuration('in sync behind NAT', () => changesCross(machines));
  await expect.poll(dialsOut, patiently).toBe(true);
  await allConnected(machines);
  await changesCross(machines);
  expect(snapshots()).toEqual([]);
  await expectCopiesKept(machines);
});

it('two sites of one company network stay direct, also without the founder', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const founderHost = internet.addHost();
  const [eastHost, westHost] = [internet.addHost(), internet.addHost()];
  for (const host of [eastHost, westHost]) internet.blockDialling(founderHost, host);
  const machines = await Promise.all([
    start('founder', founderHost),
    start('east', eastHost),
    start('west', westHost),
  ]);
  const [founder, east, west] = machines;
  await joinAll(founder, [east, west]);
  await changesCross(machines);
  await expectPath(east, west, 'direct');

  await founder.daemon.stop('SIGKILL');
  await printDuration('the founder is killed', () => changesCross([east, west], [founder]));
  await west.daemon.stop('SIGKILL');
  await west.start();
  await printDuration('west is back', () => changesCross([east, west], [founder]));
  await expectPath(east, west, 'direct');
  await expectCopiesKept(machines);
});

it('peers.through chooses the relay', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const pinned = { settings: { peers: { through: ['chosen'] } } };
  const machines = await Promise.all([
    start('founder', internet.addHost(), pinned),
    start('chosen', internet.addHost(), pinned),
    start('north', internet.addRouter().addHost(), pinned),
    start('south', internet.addRouter({ forwards: 'tcp' }).addHost(), pinned),
  ]);
  const [founder, chosen, north, south] = machines;
  await joinAll(founder, [chosen, north, south]);
  await changesCross(machines);
  await expectPath(north, south, chosen);

  await founder.daemon.stop('SIGKILL');
  await changesCross([chosen, north, south], [founder]);
  await expectCopiesKept(machines);
});

it('a site with peers.relay: false passes nothing on', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const machines = await Promise.all([
    start('founder', internet.addHost(), { settings: { peers: { relay: false } } }),
    start('willing', internet.addHost()),
    start('north', internet.addRouter().addHost()),
    start('south', internet.addRouter().addHost()),
  ]);
  const [founder, willing, north, south] = machines;
  await joinAll(founder, [north, south]);
  await changesCross([founder, north], [south]);
  await changesCross([founder, south], [north]);
  await wait(10_000);
  // Each edge has the three instances of the founder, and does not hide that it misses the other edge.
  expect(await Promise.all([north, south].map(({ url }) => copiesIn(url)))).toEqual([3, 3]);
  expect((await peerAt(north, south))?.link).toMatch(/^(connecting|silent)$/);

  await joinAll(founder, [willing]);
  await printDuration('in sync after a relay has joined', () => changesCross(machines));
  await expectPath(north, south, willing);
  await expectCopiesKept(machines);
});

it('a clone of an edge beside another registry does not take over the site', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const machines = await Promise.all([
    start('hub', internet.addHost()),
    start('north', internet.addRouter().addHost()),
    start('south', internet.addRouter().addHost()),
  ]);
  const [hub, north, south] = machines;
  await joinAll(hub, [north, south]);
  await changesCross(machines);

  // The same host name, private address and keys.
  const elsewhere = internet.addRouter().addHost();
  const clone = await createMachine(context, 'north', elsewhere, internet.ownAddress);
  await cp(north.home, clone.home, { recursive: true, filter: (file) => !file.endsWith('.sock') });
  await clone.start();
  // It first waits two minutes for the applications that its registry seems to have lost.
  const givesWay = /^two sites use the name .* this syncer exports nothing/;
  await printDuration('the clone gives way', () =>
    expect.poll(() => clone.logged(givesWay), patiently).toHaveLength(1),
  );
  await changesCross(machines);
  expect(north.logged(givesWay)).toEqual([]);

  await north.daemon.stop('SIGKILL');
  await wait(20_000);
  await north.start();
  await changesCross(machines);
  await expectCopiesKept(machines);
});
