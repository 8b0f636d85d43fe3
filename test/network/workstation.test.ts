// A member without a registry: it reaches every site, and no site counts or misses it.

import { expect, it } from 'vitest';
import {
  allConnected,
  askJson,
  createEdgeNetwork,
  expectCopiesKept,
  joinAll,
  stateOf,
} from './edge-sites.ts';
import {
  changesCross,
  createMachines,
  eventually,
  invite,
  limitMs,
  type Machine,
} from './machines.ts';

const patiently = { timeout: limitMs, interval: 250 };
const withoutRegistry = ['--registry-kind', 'none'];

async function expectUncounted(site: Machine, name: string): Promise<void> {
  const { pool, peers, links, summary } = await stateOf(site);
  const word = new RegExp(`\\b${name}\\b`);
  expect(pool?.workstations?.names).toEqual([name]);
  expect(
    JSON.stringify([pool?.sites, peers?.peers.map(({ cluster }) => cluster), links, summary]),
  ).not.toMatch(word);
  for (const command of ['sites', 'diff', 'doctor peers', 'query orders', 'why orders']) {
    expect(await site.ask(`${command} --json`), command).not.toMatch(word);
  }
}

it('a workstation behind NAT reaches an edge, and is missed by nobody', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const [hub, edge, ops] = await Promise.all([
    start('hub', internet.addHost()),
    start('edge', internet.addRouter().addHost()),
    start('ops', internet.addRouter().addHost(), { settings: { registry: { kind: 'none' } } }),
  ]);
  await joinAll(hub, [ops]);
  await expectUncounted(hub, 'ops');

  await ops.daemon.stop('SIGKILL');
  await hub.daemon.stop('SIGKILL');
  await ops.start();
  await expect
    .poll(() => ops.ask('status --check'), patiently)
    .toContain('no connection to the pool');
  await ops.daemon.stop('SIGKILL');
  await hub.start();
  await joinAll(hub, [edge]);
  await allConnected([hub, edge]);
  for (const site of [hub, edge]) await expectUncounted(site, 'ops');

  await ops.start();
  await expect
    .poll(() => ops.ask('status --check'), patiently)
    .toContain('connected to 2 of 2 sites');
  expect(await askJson(ops, 'query of-edge')).toMatchObject({
    asked: 2,
    answers: [{ cluster: 'edge' }],
    silent: [],
  });
  expect(await ops.ask('doctor peers relays registry --json')).not.toMatch(/"(warn|fail)"/);
  expect(await ops.ask('why of-edge')).toContain('ops is a workstation');
  expect((await stateOf(ops)).links?.links).toEqual([]);

  await askJson(edge, 'managers allow ops --role viewer --yes');
  await expect.poll(() => ops.ask('sites'), patiently).toContain('edge is in sync');
  await ops.daemon.stop();
  await edge.daemon.stop('SIGKILL');
  await ops.start();
  expect(await ops.ask('sites')).toContain('Unknown; was in sync');
});

it('a site that becomes a workstation keeps its copies elsewhere, and can become a site again', async (context) => {
  const machines = await createMachines(context, 'hub', 'lab');
  const [hub, lab] = machines;
  await Promise.all([hub.start(), lab.start(withoutRegistry)]);
  await invite(lab, hub);
  await expectUncounted(hub, 'lab');
  const restartLab = async (flags: readonly string[]): Promise<void> => {
    await lab.daemon.stop('SIGKILL');
    await lab.start(flags);
  };
  const becomeWorkstation = async (): Promise<void> => {
    await restartLab(withoutRegistry);
    await eventually(machines, async () =>
      expect(await hub.ask('status')).toContain('lab is a workstation now'),
    );
  };
  await restartLab([]);
  await changesCross(machines);

  await becomeWorkstation();
  expect(await stateOf(hub)).toMatchObject({
    summary: { overall: 'degraded' },
    peers: { peers: [{ cluster: 'lab', copies: 2 }] },
  });
  await restartLab([]);
  await changesCross(machines);
  await expectCopiesKept(machines);

  await becomeWorkstation();
  await askJson(hub, 'retire lab --yes');
  await eventually(machines, () => expectUncounted(hub, 'lab'));
});
