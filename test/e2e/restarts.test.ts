// Instances that deregister are gone everywhere a moment later, however many they are, and even if
// a syncer was away meanwhile. Nobody has to be asked, and no dead address remains.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { poll } from '../support/poll.ts';
import { startSites, type Sites } from './sites.ts';

/** Far less than the lease of 120 s, which a syncer in doubt would wait. `npm run bench -- storm` measures the time. */
const soonMs = 30_000;

let all: Awaited<ReturnType<typeof twoSites>>;
beforeAll(async () => {
  all = await twoSites(3);
}, 120_000);
afterAll(() => all.sites.close());

it('during a restart loop, and when most deregister at once', async () => {
  const { sites, register, leave } = all;
  for (let round = 0; round < 4; round += 1) {
    await leave(3);
    await register(3);
    await sites.clock.pass(700);
  }
  await sites.inSync(soonMs);
  await register(9);
  await sites.inSync(soonMs);
  await leave(11);
  await sites.inSync(soonMs);
  expect(doubtsOf(sites)).toEqual([]);
});

it('while either the syncer of the origin or the one with the copies was away', async () => {
  const { sites, register, leave } = all;
  await register(9);
  await sites.inSync();
  // Every five seconds it records how to recognise the registry. On a busy machine, one record may be late.
  await sites.clock.pass(11_000);
  for (const away of sites.all) {
    await away.daemon.stop();
    await leave(4);
    await away.startAgain();
    // The first site has no join address. The other one calls it back, the later the longer it was away.
    const joined = poll(
      () => away.daemon.log.find(({ msg }) => msg.startsWith('member joined')),
      60_000,
    );
    await sites.clock.fastForward(joined, 30_000);
    await sites.inSync(soonMs);
  }
  expect(doubtsOf(sites)).toEqual([]);
}, 300_000);

/** Starts two sites in sync, the first one with `count` instances. */
async function twoSites(count: number) {
  const sites = await startSites('lab', 2, undefined, 'fast');
  const { applications } = sites.all[0]!;
  const service = await applications.service({ serviceName: 'orders' });
  let address = 0;
  const register = async (more: number): Promise<void> => {
    for (let made = 0; made < more; made += 1) {
      address += 1;
      await applications.instance(service, { endpoints: [`rest://10.3.0.${address}:8080`] });
    }
  };
  const leave = async (some: number): Promise<void> => {
    for (const id of applications.ids().slice(0, some)) {
      const [serviceId = '', instanceId = ''] = id.split('/');
      await applications.remove(serviceId, instanceId);
    }
  };
  await register(count);
  await sites.inSync();
  return { sites, register, leave };
}

function doubtsOf({ all }: Sites): readonly object[] {
  return all.flatMap(({ daemon }) =>
    daemon.log.filter(({ condition }) => condition === 'suspicious-loss'),
  );
}
