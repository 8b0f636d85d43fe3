// A service with nothing up is reported at its own site and where it was imported, unless a decision explains it.

import { expect, it } from 'vitest';
import { withLostServices } from '../../daemon/model/outage.ts';
import { foundHere } from '../../daemon/model/service-presence.ts';
import { setUp } from './one-engine.ts';
import { namesAt, startPool, startSite } from './two-sites.ts';

it('remembers what a lost service had, without the instances that were replaced or left long ago', async () => {
  const { home, other, orders, run, after } = await startPool();
  const [early, second] = [run('orders'), run('orders', '2.0.0')];
  await after(10);
  early.stop();
  await after(400);
  orders.stop();
  await after(10);
  const replacement = run('orders');
  await after(10);
  second.stop();
  replacement.stop();
  await after(45);
  const addresses = ['rest://10.0.0.4:80', 'rest://10.0.0.5:80'];
  for (const { engine } of [home, other]) {
    expect(engine.outages()).toMatchObject([
      { formerHomes: [{ site: 'home', instances: 2, addresses }] },
    ]);
  }
});

it('reports a lost service at both sites, over a restart, until it returns', async () => {
  const { home, other, orders, run, after } = await startPool();
  orders.stop();
  expect(await after(45)).toEqual(['orders', 'orders']);
  const outages = other.engine.outages()!;
  expect(outages).toMatchObject([{ instances: 0, site: 'home' }]);
  for (const services of [other.engine.presence().services, []]) {
    const presence = withLostServices({ ...other.engine.presence(), services }, outages);
    const rows = presence.services.filter(({ key }) => key.name === 'orders');
    expect(rows.map(({ origins }) => foundHere(origins, presence).health)).toEqual(['down']);
  }
  await home.restart();
  await other.restart();
  expect(await after(45)).toEqual(['orders', 'orders']);
  expect(other.engine.outages()).toEqual(outages);
  const open = () =>
    other.engine.incidents.filter(({ kind, toMs }) => kind === 'down' && toMs === undefined);
  expect(open()).toMatchObject([{ service: 'orders', times: 1 }]);
  run('orders');
  expect([await after(10), open()]).toEqual([['', ''], []]);
});

it('reports a service that ended while its syncer was stopped', async () => {
  const { home, orders, after } = await startPool();
  await home.restart(() => orders.stop());
  expect(await after(240)).toEqual(['orders', 'orders']);
});

it('says nothing of a restart with a gap and a new version', async () => {
  const { orders, run, after } = await startPool();
  orders.stop();
  expect(await after(20)).toEqual(['', '']);
  run('orders', '2.0.0');
  expect(await after(45)).toEqual(['', '']);
});

it('keeps a dismissal over a restart, until the service has been up again', async () => {
  const { home, orders, after } = await startPool();
  orders.stop();
  await after(45);
  expect(() => home.engine.dismissServices(['orders', 'stock'])).toThrow(/stock/);
  expect(home.engine.dismissServices(['orders'])).toEqual(['shop/orders']);
  await home.restart();
  expect(await after(80)).toEqual(['', 'orders']);
  const entries = await home.coordinator.store.audit.read({ action: 'dismissed', limit: 9 });
  expect(entries).toMatchObject([{ service: 'orders' }]);
  orders.start();
  await after(10);
  orders.stop();
  expect(await after(45)).toEqual(['orders', 'orders']);
});

it('passes an outage and its dismissal to a replica that never saw the service', async () => {
  const { clock, home, orders, after } = await startPool();
  const replica = await startSite('home', clock);
  home.coordinator.localOverrides!.onWrite(replica.coordinator.localOverrides!.adopt);
  orders.stop();
  await after(80);
  expect(replica.engine.outages()).toEqual([{ ...home.engine.outages()![0], isForgotten: true }]);
  replica.coordinator.localOverrides!.onWrite(home.coordinator.localOverrides!.adopt);
  replica.engine.dismissServices(undefined);
  expect(await after(45)).toEqual(['', 'orders']);
});

type Pool = Awaited<ReturnType<typeof startPool>>;
const rule = { name: 'rule', match: { service: 'orders' }, action: 'exclude' } as const;

it.each<[string, (pool: Pool) => unknown]>([
  ['an export rule', ({ home }) => home.setRules({ export: [rule] })],
  [
    'a rule for other sites',
    ({ home }) => home.setRules({ export: [{ ...rule, action: 'include', to: ['third'] }] }),
  ],
  ['an import rule', ({ other }) => other.setRules({ import: [rule] })],
  ['a withdrawal', ({ other }) => other.engine.close(undefined)],
  [
    'the silence of its site',
    ({ other, link }) => {
      other.setRules({ absence: { kind: 'grace', seconds: 10 } });
      link.cut = true;
    },
  ],
])('says nothing if copies go because of %s', async (_, act) => {
  const pool = await startPool();
  act(pool);
  expect(await pool.after(150)).toEqual(['', '']);
  expect(pool.other.engine.status().foreignInstances).toBeLessThan(2);
});

it.each([
  { deregistered: true, withheld: 5, reported: 'orders' },
  { deregistered: undefined, withheld: 0, reported: 'orders' },
  { deregistered: undefined, withheld: 5, reported: '' },
])(
  'judges a service that its origin removes as a whole: %o',
  async ({ deregistered, withheld, reported }) => {
    const { clock, start, snapshot } = setUp();
    const engine = await start();
    snapshot(engine, 1);
    await clock.advanceAsync(3_000);
    const removal = { proof: 'tombstone', deregistered, originTimeMs: 1 } as const;
    engine.peer('b').remove(
      [
        { ...removal, kind: 'instance', key: 'i/s/instance-0', revision: 101 },
        { ...removal, kind: 'service', key: 's/s', revision: 102 },
      ],
      clock.nowMs(),
    );
    engine.peer('b').heartbeat({
      position: { epoch: 'e', revision: 102 },
      health: { state: 'healthy', reason: '', withheld },
      clockOffsetMs: 0,
      roundTripMs: 1,
      provenEqual: true,
      receivedAtMs: clock.nowMs(),
    });
    await clock.advanceAsync(45_000);
    expect([engine.status().foreignInstances, namesAt(engine)]).toEqual([0, reported]);
  },
);

it('gives a new outage its incident behind many old ones, and forgets them after a week', async () => {
  const { other, orders, run, after } = await startPool();
  // With these, the end of the jobs is no mass loss.
  for (let each = 0; each < 30; each += 1) run('stock');
  const jobs = Array.from({ length: 25 }, (_, number) => run(`job-${number}`));
  await after(10);
  for (const job of jobs) await after(2).then(() => job.stop());
  await after(120);
  await other.restart(() => void (other.machine.offsetMs = 6 * 86_400_000));
  await after(10);
  orders.stop();
  await after(60);
  expect(other.engine.outages()).toHaveLength(26);
  expect(other.engine.incidents[0]).toMatchObject({ kind: 'down', service: 'orders' });
  await other.restart(() => void (other.machine.offsetMs = 7 * 86_400_000));
  await after(60);
  expect(namesAt(other.engine)).toBe('orders');
});
