// Sites at compatibility level 0.1.0, which neither relay nor use relays.

import { expect, it, type TestContext } from 'vitest';
import { askJson, createEdgeNetwork, joinAll, stateOf } from '../../network/edge-sites.ts';
import { changesCross, limitMs, type Machine } from '../../network/machines.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';

const former = { settings: { compatibility: '0.1.0' } };
const patiently = { timeout: limitMs, interval: 500 };

async function sitesAt({ url }: Machine): Promise<readonly string[]> {
  const { services } = await readRegistry(url);
  return [...services.values()].flatMap(({ key }) => /\|of-(\w+)\|/.exec(key)?.[1] ?? []).sort();
}

/** A hub, and two partners with a firewall between them. Only `name` has these options. */
async function partners(context: TestContext, name: string, options: { settings: object }) {
  const { internet, start } = createEdgeNetwork(context);
  const hosts = { hub: internet.addHost(), east: internet.addHost(), west: internet.addHost() };
  internet.block(hosts.east, hosts.west);
  const site = (one: keyof typeof hosts) => start(one, hosts[one], one === name ? options : {});
  const [hub, east, west] = await Promise.all([site('hub'), site('east'), site('west')]);
  await joinAll(hub, [east, west]);
  return { hub, east, west };
}

it.for(['hub', 'east'])(
  'two partners stay apart if only %s has the level',
  async (name, context) => {
    const { hub, east, west } = await partners(context, name, former);
    await expect.poll(() => sitesAt(hub), patiently).toEqual(['east', 'hub', 'west']);
    // This warning comes long after a relay would have connected them.
    const unheardAt = async (machine: Machine) =>
      (await stateOf(machine)).summary?.conditions.flatMap(({ code, subject }) =>
        /^peer-(unheard|silent)$/.test(code) ? subject : [],
      );
    await expect.poll(() => unheardAt(east), patiently).toEqual(['west']);
    await expect.poll(() => unheardAt(west), patiently).toEqual(['east']);
    expect(await sitesAt(east)).toEqual(['east', 'hub']);
    expect(await sitesAt(west)).toEqual(['hub', 'west']);
  },
);

it('peers.relay turns relays on at that level', async (context) => {
  const settings = { ...former.settings, peers: { relay: true } };
  await changesCross(Object.values(await partners(context, 'hub', { settings })));
});

it.for(['0.1.0', '0.2.0'])(
  'a site at %s behind NAT joins a hub with the level',
  async (compatibility, context) => {
    const { internet, start } = createEdgeNetwork(context);
    const [hub, edge] = await Promise.all([
      start('hub', internet.addHost(), former),
      start('edge', internet.addRouter().addHost(), { settings: { compatibility } }),
    ]);
    await joinAll(hub, [edge]);
    await changesCross([hub, edge]);
    await askJson(hub, 'expel edge');
    await expect.poll(async () => (await stateOf(edge)).pool?.expelledBy, patiently).toBe('hub');
  },
);
