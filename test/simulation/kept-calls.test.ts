// Whatever keeps a copy that is called through the pool, and whatever happens to its provider: calls arrive, or it is not UP.

import { describe, expect, it } from 'vitest';
import { connect } from '../../daemon/mesh/replication/connect.fixture.ts';
import type { GrantTable } from '../../daemon/model/calls.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { Application } from './application.ts';
import { service } from './one-engine.ts';
import { Gateway, rulesWith } from './routed-world.ts';
import { startSite } from './two-sites.ts';

async function startWorld() {
  const clock = new VirtualClock();
  const gateway = new Gateway();
  let served: GrantTable | undefined;
  const lab = await startSite('lab', clock, {
    gateway: Object.assign(new Gateway(), { serve: (table: GrantTable) => void (served = table) }),
    rules: {
      ...defaultRules,
      export: [{ match: {}, action: 'include', calls: true }],
      serve: ['10.0.0.0/24:80'],
    },
  });
  const findAddress = async () => ({ host: '10.9.0.1', bind: '10.9.0.1' });
  const hub = await startSite('hub', clock, {
    gateway,
    rules: rulesWith(),
    limits: { ...defaultGuardLimits, count: 0 },
    callPorts: { range: { from: 21_000, to: 21_099 }, from: [], findAddress },
  });
  const wait = () => clock.advanceAsync(15_000);
  let streams = 0;
  const reconnect = async (): Promise<void> => {
    const stream = ++streams;
    connect(clock, lab.engine.exportSource, hub.engine.peer('lab'), {
      site: 'hub',
      isCut: () => stream !== streams,
    });
    hub.engine.peer('lab').setStreamState('connected', '');
    await wait();
  };
  const run = (instanceId: string, host: number, name = 'orders'): Application => {
    const endpoint = `rest://10.0.0.${host}:80`;
    const application = new Application({
      clock,
      registry: lab.registry,
      site: 0,
      service: { ...service, name },
      instanceId,
      endpoint,
    });
    application.start();
    return application;
  };
  run('neighbour', 9);
  await wait();
  const provider = run('first', 1);
  await reconnect();
  /** Returns the hosts that calls of the copies that are UP reach. */
  const reached = () =>
    [...hub.registry.services.values()]
      .filter((each) => each.service.name === 'orders')
      .flatMap(({ instances }) => [...instances.values()])
      .filter(({ instance }) => instance.status === 'UP')
      .map(({ instance }) => {
        const { target } = gateway.entry(Number(instance.endpoints[0]?.split(':')[2]))?.to ?? {};
        return served?.grants.find((grant) => grant.target === target)?.host.at(-1) ?? 'nothing';
      })
      .sort();
  expect(reached()).toEqual(['1', '9']);
  return { lab, hub, provider, run, wait, reconnect, reached };
}

type World = Awaited<ReturnType<typeof startWorld>>;

const pauseLab = ({ lab }: World) => lab.engine.pause(undefined, undefined, undefined, 'both');
async function restartWithoutProvider({ lab, provider, reconnect }: World): Promise<void> {
  await lab.crash(() => provider.stop());
  await reconnect();
}

describe.each<[string, (world: World) => unknown]>([
  ['a pause of the import', ({ hub }) => hub.engine.pause('lab')],
  ['a pause of the export', pauseLab],
  [
    'both pauses',
    (world) => {
      pauseLab(world);
      world.hub.engine.pause('lab');
    },
  ],
  ...(['lab', 'hub'] as const).map((site): [string, (world: World) => unknown] => [
    `a pause of the export over a restart of the ${site}`,
    async (world) => {
      pauseLab(world);
      await world[site].restart();
      await world.reconnect();
    },
  ]),
  ['the wait after a start', restartWithoutProvider],
  [
    'a held removal',
    async (world) => {
      await restartWithoutProvider(world);
      await Promise.all([world.lab.engine.stopWaiting(), world.wait()]);
      expect(world.hub.engine.held()).toHaveLength(1);
    },
  ],
])('a copy that is kept by %s', (_, keep) => {
  it.each<[string, (world: World) => unknown, string[]]>([
    ['leaves', () => undefined, []],
    ['returns', ({ run }) => run('first', 1), ['1']],
    ['returns with a new id', ({ run }) => run('second', 1), ['1']],
    ['returns at a new address', ({ run }) => run('first', 2), ['2']],
    ['is replaced at a new address', ({ run }) => run('second', 2), ['2']],
    ['leaves its address to another service', ({ run }) => run('second', 1, 'stock'), []],
    [
      'is DOWN',
      async ({ run, wait }) => {
        const again = run('first', 1);
        await wait();
        while (again.content.status !== 'DOWN') again.change();
      },
      [],
    ],
  ])('misleads no caller if its provider %s', async (event, happen, running) => {
    const world = await startWorld();
    await keep(world);
    world.provider.stop();
    await happen(world);
    await world.wait();
    const all = [...running, '9'];
    expect(event === 'returns' ? [all] : [all, ['9']]).toContainEqual([
      ...new Set(world.reached()),
    ]);

    for (const { engine } of [world.lab, world.hub]) engine.resume(undefined);
    await world.wait();
    expect([...new Set(world.reached())]).toEqual(all);
  });
});
