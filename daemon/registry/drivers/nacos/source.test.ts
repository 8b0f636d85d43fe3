// Tests what the source asks a registry that pushes, with the real informer on the virtual clock.

import { expect, it, onTestFinished } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { Informer } from '../../informer/informer.ts';
import { ToolFilter } from '../../informer/tool-filter.ts';
import { badAnswer } from '../../result.ts';
import type { Listing } from './entries.ts';
import { nacosSettings } from './options.ts';
import type { PushEvents } from './push/subscriptions.ts';
import { idsWith } from './service-id.ts';
import { copyOf, orders } from './site.fixture.ts';
import { NacosSource, type SourceOptions } from './source.ts';
import type { NacosInstance } from './wire.ts';

const location = { project: 'default', group: 'DEFAULT_GROUP', name: 'orders' };
const application = (ip: string, name = location.name): NacosInstance => ({
  ...location,
  name,
  ip,
  port: 80,
  cluster: 'DEFAULT',
  weight: 1,
  healthy: true,
  enabled: true,
  ephemeral: true,
  metadata: {},
  intervalMs: 5_000,
  leaseMs: 30_000,
});

async function setUp() {
  const clock = new VirtualClock();
  const server = { instances: [application('10.0.0.1')], countMs: 0, canCount: true };
  const requests: string[] = [];
  const answer = <T>(request: string, value: T) => {
    requests.push(request);
    return Promise.resolve({ ok: true, value } as const);
  };
  const api: SourceOptions['api'] = {
    state: () => Promise.resolve({ version: '3.1.0', isClustered: false }),
    read: () => Promise.reject(new Error('not offered')),
    members: () => answer('members', []),
    all: () => answer('all', [...server.instances]),
    services(locations) {
      const names = locations.map(({ name }) => name);
      const value = server.instances.filter(({ name }) => names.includes(name));
      return answer(names.join(' '), value);
    },
    async counts() {
      const value = [...Map.groupBy(server.instances, ({ name }) => name)].map(([name, all]) => ({
        location: { ...location, name },
        text: String(all.length),
      }));
      await sleep(clock, server.countMs);
      return server.canCount ? { ok: true, value } : { ok: false, error: badAnswer('no counts') };
    },
  };
  const settings = nacosSettings({ addresses: ['http://127.0.0.1:8848'] });
  let push!: PushEvents;
  const informer = new Informer<Listing>(
    { clock, random: seededRandom(1), logger: silentLogger, pollMinMs: 100, ownersWaitMs: 1_000 },
    (context) =>
      new NacosSource({
        api,
        ids: idsWith('DEFAULT_GROUP'),
        settings,
        clock,
        informer: context,
        address: () => settings.addresses[0]!,
        tools: new ToolFilter({}),
        onFreed: () => undefined,
        observations: { listed: () => undefined, afterRead: () => undefined },
        uncopied: {
          listed: () => undefined,
          of: () => undefined,
          readNext: () => Promise.resolve(),
        },
        history: { isRemoved: () => false },
        lists: { listed: () => undefined },
        withdrawInterruptions: () => undefined,
        warnings: () => [],
        onStray: () => Promise.resolve(true),
        subscribe(events) {
          push = events;
          const idle = () => undefined;
          return {
            covers: true,
            excess: 0,
            followFailover: () => undefined,
            state: '',
            start: idle,
            want: idle,
            stop: async () => idle(),
          };
        },
      }),
  );
  const reported: string[] = [];
  informer.start({
    changed: ({ instances }) => reported.push(...instances.map(({ instanceId }) => instanceId)),
    condition: () => undefined,
  });
  onTestFinished(() => informer.stop());
  await clock.advanceAsync(1_100);
  requests.length = 0;
  return { clock, server, requests, reported, push, informer };
}

it.each(['pushed', 'only counted'])(
  'reads a change that is %s within a second, although the last answer was slow',
  async (how) => {
    const { clock, server, requests, reported, push } = await setUp();
    server.countMs = 2_900;
    await clock.advanceAsync(500);
    server.countMs = 0;
    await clock.advanceAsync(2_850);
    if (how === 'pushed') {
      server.instances = [application('10.0.0.2')];
      push.changed(location);
    } else server.instances.push(application('10.0.0.2'));
    await clock.advanceAsync(1_000);
    expect(reported).toContain('10.0.0.2:80');
    expect(requests).not.toContain('all');
  },
);

it('only counts while nothing changes, and reads everything every 30 s', async () => {
  const { clock, requests } = await setUp();
  await clock.advanceAsync(61_000);
  expect(requests).toEqual(['all', 'all']);
});

it('reads a service that an import fills within three seconds, and those of applications at once', async () => {
  const { clock, server, requests, push, informer } = await setUp();
  for (let id = 0; id < 2_100; id += 1) {
    informer.context.wrote({ ...orders, name: 'stock' }, { ...copyOf(id), serviceId: 'stock' });
    if (id % 300 < 299) continue;
    server.instances.push(application(`10.0.1.${server.instances.length}`, 'stock'));
    push.changed({ ...location, name: 'stock' });
    push.changed(location);
    await clock.advanceAsync(450);
  }
  expect(requests.slice(0, 7)).toEqual([...Array<string>(6).fill('orders'), 'stock orders']);
});

it('reads everything instead of many changed services', async () => {
  const { clock, server, requests, reported } = await setUp();
  for (let id = 0; id < 40; id += 1) server.instances.push(application('10.0.1.1', `new-${id}`));
  await clock.advanceAsync(1_000);
  expect(requests).toEqual(['all']);
  expect(reported).toHaveLength(41);
});

it('reads only the changed services if they are a small part of all', async () => {
  const { clock, server, requests, reported } = await setUp();
  for (let id = 0; id < 200; id += 1) server.instances.push(application('10.0.1.1', `old-${id}`));
  await clock.advanceAsync(1_000);
  requests.length = 0;
  const names = Array.from({ length: 40 }, (_none, id) => `new-${id}`);
  server.instances.push(...names.map((name) => application('10.0.1.1', name)));
  await clock.advanceAsync(1_000);
  expect(requests).toEqual([names.join(' ')]);
  expect(reported).toHaveLength(241);
});

it('finds changes by reading everything if the server cannot count', async () => {
  const { clock, server, reported } = await setUp();
  server.canCount = false;
  server.instances.push(application('10.0.0.2'));
  await clock.advanceAsync(1_000);
  expect(reported).toContain('10.0.0.2:80');
});
