// A site on a laptop: its address and its host name change, and it sleeps.

import { describe, it, type TestContext } from 'vitest';
import {
  changesCross,
  createMachines,
  eventually,
  invite,
  limitMs,
  watchInstances,
  type Machine,
} from './machines.ts';

const anyAddress = ['--bind-addr', '0.0.0.0:30190'];
const pools = ['open', 'closed'] as const;

/** The laptop is the first site, so it has no join address to fall back on. */
async function startPool(context: TestContext, pool: (typeof pools)[number]) {
  const machines = await createMachines(context, 'laptop', 'server');
  const [laptop, server] = machines;
  if (pool === 'open') {
    await laptop.start(anyAddress);
    await server.start(['--join-addr', `${laptop.address}:30190`]);
  } else {
    await Promise.all([laptop.start(), server.start()]);
    await invite(laptop, server);
  }
  await changesCross(machines);
  return machines;
}

async function allAreAlive({ expect }: TestContext, machines: readonly Machine[]): Promise<void> {
  const expected = machines.map(({ cluster, address }) => `${cluster} ${address}:30190 alive`);
  await eventually(machines, async () => {
    for (const machine of machines) expect(await machine.members()).toEqual(expected);
  });
}

type Pair = readonly [laptop: Machine, server: Machine];

async function changesItsAddress(context: TestContext, machines: Pair): Promise<void> {
  const { expect } = context;
  const [laptop, server] = machines;
  for (let round = 0; round < 2; round += 1) {
    laptop.changeAddress();
    await allAreAlive(context, machines);
    await changesCross(machines);
    expect(server.logged(/^member moved/).at(-1)).toBe(`member moved to ${laptop.address}: laptop`);
  }
  expect(await laptop.ask('doctor advertise-address')).toContain(`${laptop.address}:30190`);
  // Longer than a member needs to be declared dead.
  await laptop.clock.pass(10_000);
  expect(machines.flatMap((one) => one.logged(/^member (failed|left)|are named/))).toEqual([]);
}

async function sleepsAndWakesElsewhere(context: TestContext, machines: Pair): Promise<void> {
  const { expect } = context;
  const [laptop, server] = machines;
  laptop.daemon.signal('SIGSTOP');
  laptop.changeAddress();
  await eventually(machines, () => expect(server.logged(/^member failed/)).toHaveLength(1));
  // After 30 s, memberlist sends nothing more to a dead member.
  await laptop.clock.pass(32_000);
  laptop.daemon.signal('SIGCONT');
  await allAreAlive(context, machines);
  await changesCross(machines);
  expect(server.logged(/^member (failed|left)|are named/)).toEqual(['member failed: laptop']);
}

/** It keeps its data directory, its pool and its name. */
async function getsAnotherHostName(context: TestContext, machines: Pair): Promise<void> {
  const [laptop] = machines;
  await laptop.daemon.stop();
  laptop.changeAddress();
  await laptop.start([], 'dhcp-17.example');
  context.expect(await laptop.dataDirs()).toEqual(['laptop']);
  await changesCross(machines);
  await allAreAlive(context, machines);
}

/** Each knows only one address of the other, which is now its own. */
async function swapAddresses(context: TestContext, machines: Pair, pool: (typeof pools)[number]) {
  const [laptop, server] = machines;
  const joinFlags = ['--join-addr', `${laptop.address}:30190`];
  const swap = (): void => {
    const { address } = laptop;
    laptop.changeAddress(server.address);
    server.changeAddress(address);
  };
  // Until the addresses are stored.
  await laptop.clock.pass(3_000);
  for (const { daemon } of machines) await daemon.stop('SIGKILL');
  swap();
  await server.start(pool === 'open' ? joinFlags : []);
  await laptop.start(pool === 'open' ? anyAddress : []);
  await allAreAlive(context, machines);
  await changesCross(machines);
  swap();
  await allAreAlive(context, machines);
  await changesCross(machines);
}

describe('a laptop', () => {
  it.for(pools)(
    'changes its address without failing, sleeps, and loses nothing, in a pool that is %s',
    { timeout: 600_000 },
    async (pool, context) => {
      const machines = await startPool(context, pool);
      const missing = await watchInstances(machines);
      await changesItsAddress(context, machines);
      await sleepsAndWakesElsewhere(context, machines);
      if (pool === 'closed') await getsAnotherHostName(context, machines);
      context.expect(await missing()).toEqual([]);
    },
  );

  it.for(pools)(
    'swaps addresses with the server, in a power cut and while they run, in a pool that is %s',
    async (pool, context) => {
      const machines = await startPool(context, pool);
      const missing = await watchInstances(machines);
      await swapAddresses(context, machines, pool);
      context.expect(await missing()).toEqual([]);
    },
  );

  it('finds a site again that joined just before it stopped and moved', async (context) => {
    const machines = await createMachines(context, 'laptop', 'server');
    const [laptop, server] = machines;
    await Promise.all([laptop.start(), server.start()]);
    await invite(laptop, server);
    await context.expect
      .poll(() => laptop.logged(/^member joined/), { timeout: limitMs })
      .not.toEqual([]);
    await laptop.daemon.stop();
    laptop.changeAddress();
    await laptop.start();
    await allAreAlive(context, machines);
  });

  it.for(['--bind-addr', '--advertise-addr'])(
    'says when the address in %s is gone',
    async (flag, context) => {
      const { expect } = context;
      const [laptop] = await createMachines(context, 'laptop');
      const pinned = laptop.address;
      await laptop.start([flag, `${pinned}:30190`]);
      expect(await laptop.ask('doctor advertise-address')).toMatch(/^✓/);
      laptop.changeAddress();
      expect(await laptop.ask('doctor advertise-address')).toMatch(
        /is not an address of the syncer’s machine|the syncer’s machine does not have that address/,
      );
      await eventually([laptop], () =>
        expect(laptop.logged(/no longer has/)).toEqual([
          expect.stringContaining(`${pinned}: correct ${flag}`),
        ]),
      );
    },
  );
});
