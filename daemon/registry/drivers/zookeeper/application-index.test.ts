// Tests what the driver says about consumers, in each layout and at both levels of Dubbo.

import { describe, expect, it, onTestFinished } from 'vitest';
import type { Reason } from '../../../model/reason.ts';
import type { Instance, Service } from '../../../model/service.ts';
import type { Roots } from './content.ts';
import { lostPermission, markLostSince } from './denied-paths.ts';
import { FakeServer } from './fake-server.fixture.ts';
import { zookeeperSettings } from './options.ts';
import type { LayoutName } from './projection.ts';
import {
  dubboInstance,
  orderApi,
  plain,
  providers,
  restInstance,
  springInstance,
  syncerAt,
  url,
} from './site.fixture.ts';

const dubboService: Service = { ...plain, name: orderApi };
const provider: Instance = {
  ...restInstance,
  status: 'UP',
  endpoints: ['dubbo://10.9.0.1:20880'],
  properties: { side: 'provider', interface: orderApi, version: '1.0.0' },
};

async function siteWith(
  nodes: Readonly<Record<string, string>>,
  layouts: readonly LayoutName[] = [],
  roots: Partial<Roots> = {},
  denied: readonly string[] = [],
) {
  const server = new FakeServer();
  for (const path of denied) server.denied.add(path);
  for (const [path, data] of Object.entries(nodes)) server.put(path, data);
  const syncer = syncerAt(server, layouts, roots);
  const changed: string[] = [];
  syncer.start({
    changed: () => undefined,
    condition: () => undefined,
    consumerViewChanged: ({ name }) => changed.push(name),
  });
  onTestFinished(() => syncer.stop());
  const settle = () => syncer.clock.advanceAsync(3_000);
  await settle();
  const view = (copy = provider, service = dubboService) => syncer.consumerView?.(copy, service);
  const defects = (copy?: Instance, service?: Service) =>
    (view(copy, service)?.defects ?? []).map(({ effect, reason }) => `${effect} ${textOf(reason)}`);
  return { server, syncer, changed, settle, view, defects };
}

const textOf = ({ key, arguments: values }: Reason): string =>
  `${key.replace('reason.', '')} ${JSON.stringify(values)}`;
const atBothLevels = (root: string, applications: string) => ({
  [`${root}/${orderApi}/providers/${url(1, '&service-name-mapping=true')}`]: '',
  [`${applications}/shop-orders/10.0.0.5:1`]: dubboInstance(1),
  [`${root}/mapping/${orderApi}`]: 'shop-orders',
});

describe('a registry group of Dubbo', () => {
  it.each([
    ['/prod', { dubbo: '/prod' }],
    ['/prod', { dubbo: '/prod', services: '/prod' }],
    ['/dubbo', {}],
  ])('has copies at both levels in %s with the roots %j', async (root, roots) => {
    const { server, syncer, defects } = await siteWith(atBothLevels(root, root), [], roots);
    expect(await syncer.put(dubboService, provider)).toMatchObject({ ok: true });
    expect(server.below(`${root}/shop-orders`)).toEqual(['10.0.0.5:1', 'syncer-copy-c1']);
    expect(server.below(`${root}/metadata/shop-orders`)).toHaveLength(1);
    expect(defects()).toEqual([]);
    expect(syncer.blindSpots?.().unexported).toEqual([]);
  });

  it('can share its folder with Spring Cloud, except for the names that Dubbo uses', async () => {
    const registry = { addresses: ['http://zk:2181'], cluster: 'north', pollMinMs: 100 };
    const { roots } = zookeeperSettings({ ...registry, dubboRoot: '/prod', servicesRoot: '/prod' });
    expect(() =>
      zookeeperSettings({ ...registry, dubboRoot: '/prod', servicesRoot: '/prod/a' }),
    ).toThrow('lies in');
    const { syncer, defects } = await siteWith(
      { '/prod/stock/6a156682': springInstance },
      [],
      roots,
    );
    expect(syncer.services()).toMatchObject([{ name: 'stock' }]);
    expect(defects(restInstance, { ...plain, name: 'mapping' })).toEqual([
      expect.stringMatching(/^unusable view-zookeeper-folder .*\/prod\/mapping/),
    ]);
  });

  it('is named if the syncer reads another folder, until applications use that one', async () => {
    const { server, syncer, settle, defects } = await siteWith({
      [`/prod/${orderApi}/configurators`]: '',
      '/brokers/topics/a.b/partitions': '',
    });
    expect(syncer.facts().warnings?.map(textOf)).toEqual([
      expect.stringMatching(/^dubbo-other-group .*"\/prod"/),
    ]);
    expect(defects()).toEqual([expect.stringMatching(/^unusable view-dubbo-group/)]);
    server.put(`${providers}/${url(1)}`, '');
    await settle();
    expect([...(syncer.facts().warnings ?? []), ...defects()]).toEqual([]);
  });

  const ofOthers = { [`/test/${orderApi}/configurators`]: '', '/services': '' };
  it.each([
    ['consumers of dubbo-go use the root', []],
    ['the root may be used', ['/dubbo']],
    ['an interface may be used', [`/dubbo/${orderApi}`]],
  ])('is not named if %s', async (_what, denied) => {
    const nodes = { ...ofOthers, [`/dubbo/${orderApi}/consumers/go`]: '' };
    const { syncer, defects } = await siteWith(nodes, [], {}, denied);
    expect([...(syncer.facts().warnings ?? []), ...defects()]).toEqual([]);
  });

  it('is not named at a site without copies for Dubbo', async () => {
    const { syncer } = await siteWith(ofOthers, ['spring-cloud']);
    expect(syncer.facts().warnings).toEqual([]);
  });

  it('does not have the applications without a group', async () => {
    const nodes = { '/services/shop-orders/10.0.0.5:1': dubboInstance(1) };
    const { syncer } = await siteWith(nodes, [], { dubbo: '/prod' });
    expect(syncer.blindSpots?.().unexported).toEqual([]);
  });
});

describe("Dubbo's rules that the syncer may not read", () => {
  const folders = [
    `/dubbo/${orderApi}/configurators`,
    `/dubbo/${orderApi}/routers`,
    '/dubbo/config',
  ];
  const nodes = Object.fromEntries(
    [`${providers}/${url(1)}`, ...folders].map((path) => [path, '']),
  );

  it.each(['from the start', 'later'])('only lead to a warning if denied %s', async (when) => {
    const { server, syncer, settle } = await siteWith(
      nodes,
      [],
      {},
      when === 'later' ? [] : folders,
    );
    for (const path of folders) server.denied.add(path);
    server.connected();
    await settle();
    expect(syncer.facts().warnings?.map(textOf)).toEqual([
      expect.stringMatching(/^dubbo-rules-denied .*"number":3.*OrderApi\/routers/),
    ]);
    expect(syncer.facts().findings).toMatchObject({ 'not-readable': '0' });
    expect(syncer.instances()).toMatchObject([{ status: 'UP' }]);
    expect(await syncer.put(dubboService, provider)).toMatchObject({ ok: true });
    // A provider that left while the syncer was stopped cannot be in one of them.
    markLostSince(syncer.context, [`${orderApi}/gone`]);
    expect(lostPermission(syncer.context)).toBeUndefined();
  });

  it('apply without a warning if their names can be read', async () => {
    const text = `override://10.0.0.5:1/${orderApi}?disabled=true&version=1.0.0`;
    const rule = `/dubbo/${orderApi}/configurators/${encodeURIComponent(text)}`;
    const { syncer } = await siteWith({ ...nodes, [rule]: '' }, [], {}, [rule]);
    expect(syncer.instances()).toMatchObject([{ status: 'OUTOFSERVICE' }]);
    expect(syncer.facts().warnings).toEqual([]);
  });
});

describe('a copy of a Dubbo provider', () => {
  it('is unusable while consumers prefer an application level that it cannot join', async () => {
    const { server, syncer, changed, settle, view, defects } = await siteWith(
      atBothLevels('/dubbo', '/services'),
    );
    await syncer.put(dubboService, provider);
    expect(view()).toEqual({
      name: `${orderApi}:1.0.0`,
      target: { host: '10.9.0.1', port: 20_880, protocol: 'dubbo' },
    });
    // A provider of another version is no reason.
    server.put(`${providers}/${url(3, '&version=2.0.0')}`, '');
    await settle();
    expect([...changed, ...defects()]).toEqual([]);
    server.put(`${providers}/${url(2, '&application=old')}`, '');
    await settle();
    expect(changed).toEqual([orderApi]);
    expect(defects()).toEqual([
      expect.stringMatching(/^unusable view-dubbo-level .*shop-orders.*old/),
    ]);
  });

  it('is reported as changed if an answer was given during a change that is undone', async () => {
    const { server, syncer, changed, settle, defects } = await siteWith(
      atBothLevels('/dubbo', '/services'),
    );
    await syncer.put(dubboService, provider);
    expect(defects()).toEqual([]);
    const starting = `${providers}/${url(2)}`;
    server.put(starting, '');
    await syncer.tree.refresh();
    expect(defects()).toHaveLength(1);
    server.remove(starting);
    await settle();
    expect(changed).toEqual([orderApi]);
  });

  it('is unusable if the application level is in an unknown folder', async () => {
    const { defects } = await siteWith(atBothLevels('/dubbo', '/apps'));
    expect(defects()).toEqual([expect.stringMatching(/^unusable view-dubbo-level-folder/)]);
  });

  it('is unusable if a rule here disables it', async () => {
    const rule = encodeURIComponent(
      `override://10.9.0.1:20880/${orderApi}?disabled=true&version=1.0.0`,
    );
    const { defects } = await siteWith({ [`/dubbo/${orderApi}/configurators/${rule}`]: '' });
    expect(defects()).toEqual([expect.stringMatching(/^unusable view-dubbo-disabled/)]);
  });

  it('names the parameters that a URL cannot hold', async () => {
    const { defects } = await siteWith({});
    const properties = { ...provider.properties, token: 'a&b' };
    expect(defects({ ...provider, properties })).toEqual([
      expect.stringMatching(/^changed view-dubbo-url .*token/),
    ]);
  });
});

describe('a provider of Dubbo', () => {
  it('is named by interface and application while it is only at application level', async () => {
    const { server, syncer, settle } = await siteWith({
      '/services/shop-orders/10.0.0.5:1': dubboInstance(1),
      [`/dubbo/mapping/${orderApi}`]: 'stopped,shop-orders',
      '/dubbo/mapping/com.example.Gone': 'stopped',
    });
    const unexported = () =>
      syncer.blindSpots?.().unexported?.map(({ name, reason }) => `${name} ${textOf(reason)}`);
    expect(unexported()).toEqual([
      expect.stringMatching(/OrderApi unexported-application-level .*"shop-orders"/),
    ]);
    server.put(`${providers}/${url(1)}`, '');
    await settle();
    expect(unexported()).toEqual([]);
  });

  it.each([[[]], [['/dubbo']], [[providers]]])(
    'without a mapping is named by application, unless one of %j is denied',
    async (denied) => {
      const nodes = { '/services/shop-orders/10.0.0.5:1': dubboInstance(1), [providers]: '' };
      const { syncer } = await siteWith(nodes, [], {}, denied);
      const names = syncer.blindSpots?.().unexported?.map(({ name }) => name);
      expect(names).toEqual(denied.length === 0 ? ['shop-orders'] : []);
    },
  );

  it('has the version and group of <dubbo:provider>', async () => {
    const name = url(1, '&default.group=vip').replace('%26version', '%26default.version');
    const { syncer } = await siteWith({ [`${providers}/${name}`]: '' });
    expect(syncer.services()).toMatchObject([
      {
        name: `${orderApi}-vip`,
        version: '1.0.0',
        properties: { 'dubbo-service': `${orderApi}:1.0.0:vip` },
      },
    ]);
    expect(syncer.instances()).toMatchObject([{ properties: { version: '1.0.0', group: 'vip' } }]);
  });
});

describe('a copy for HTTP', () => {
  const inShop = { ...plain, app: 'shop' };
  it.each([
    ['spring-cloud', 'stock'],
    ['java-chassis', 'shop:stock'],
  ] as const)('is asked for by %s as %s', async (layout, name) => {
    const { view } = await siteWith({}, [layout]);
    expect(view(restInstance, inShop)).toEqual({
      name,
      target: { host: '10.9.0.1', port: 8_443, protocol: 'https' },
    });
  });

  it('names contracts that are too long, but only where java-chassis reads them', async () => {
    const withBytes = (bytes: number): Service => ({
      ...plain,
      schemas: [{ id: 'api', summary: '', text: 'x'.repeat(bytes) }],
    });
    const [fitting, tooLong] = [withBytes(512 * 1_024), withBytes(512 * 1_024 + 1)];
    const { defects } = await siteWith({}, ['java-chassis']);
    expect(defects(restInstance, fitting)).toEqual([]);
    expect(defects(restInstance, tooLong)).toEqual([
      expect.stringMatching(/^changed view-chassis-contracts/),
    ]);
    for (const nodes of [{}, { '/services/stock/6a156682': springInstance }]) {
      expect((await siteWith(nodes)).defects(restInstance, tooLong)).toEqual([]);
    }
  });

  it('is unusable without a layout, and in the folder of a Dubbo application', async () => {
    const forDubbo = await siteWith({}, ['dubbo']);
    expect(forDubbo.defects(restInstance, plain)).toEqual([
      expect.stringMatching(/^unusable view-zookeeper-layout/),
    ]);
    const taken = await siteWith({ '/services/stock/10.0.0.5:1': dubboInstance(1) });
    expect(taken.defects(restInstance, plain)).toEqual([
      expect.stringMatching(/^unusable view-zookeeper-folder/),
    ]);
  });
});
