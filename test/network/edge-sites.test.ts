// A hub and two edges with the same private address, neither of which can be dialled. test/interop/edge has the slow cases.

import { setTimeout as wait } from 'node:timers/promises';
import { expect, it } from 'vitest';
import type { ClusterAnswer, WhyAnswer } from '../../proto/gen/syncer/control/v1/control.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { allConnected, askJson, createEdgeNetwork, joinAll, stateOf } from './edge-sites.ts';
import { changesCross, limitMs, type Machine } from './machines.ts';

const patiently = { timeout: limitMs, interval: 250 };
/** Longer than gossip needs to declare a member failed that it cannot reach. */
const failureDetectionMs = 10_000;

async function holds({ url }: Machine, service: string): Promise<boolean> {
  const { services } = await readRegistry(url);
  return [...services.values()].some(({ key }) => key.includes(`|${service}|`));
}

async function sitesThatOffer(machine: Machine, service: string): Promise<readonly string[]> {
  const { answers } = await askJson<{ answers: ClusterAnswer[] }>(machine, `query ${service}`);
  return answers.map(({ cluster }) => cluster);
}

it('two edges behind NAT take part fully through a hub', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const forSouth = { match: { service: 'for-south' }, action: 'include', to: ['south'] };
  const machines = await Promise.all([
    start('hub', internet.addHost()),
    start('north', internet.addRouter().addHost(), { settings: { rules: { export: [forSouth] } } }),
    start('south', internet.addRouter({ forwards: 'tcp' }).addHost()),
  ]);
  const [hub, north, south] = machines;
  await joinAll(hub, [north, south]);
  const failuresAreDue = wait(failureDetectionMs);
  await changesCross(machines);
  await allConnected(machines);

  await north.register('for-south');
  await expect.poll(() => holds(south, 'for-south'), patiently).toBe(true);
  // The hub gets changes in order, so it would have the first service before the second.
  await north.register('for-all');
  await expect.poll(() => holds(hub, 'for-all'), patiently).toBe(true);
  expect(await holds(hub, 'for-south')).toBe(false);

  expect(await sitesThatOffer(south, 'for-south')).toEqual(['north']);
  expect(await sitesThatOffer(north, 'of-south')).toEqual(['south']);
  expect(await sitesThatOffer(hub, 'for-south')).toEqual([]);
  const why = await askJson<WhyAnswer>(south, 'why for-south');
  expect(why.sites).toContainEqual({
    cluster: 'north',
    route: 'dials out, through hub',
    text: 'offers 1 instance, 1 UP',
  });

  await failuresAreDue;
  expect(machines.flatMap((machine) => machine.logged(/^member failed/))).toEqual([]);

  await askJson(hub, 'expel south --yes');
  await expect
    .poll(async () => (await stateOf(north)).pool?.expelled, patiently)
    .toEqual(['south']);
  await expect.poll(async () => (await stateOf(south)).pool?.expelledBy, patiently).toBe('hub');
});
