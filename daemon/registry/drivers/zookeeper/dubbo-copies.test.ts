// Tests how Dubbo's providers are read, and where their copies are written.

import { beforeEach, describe, expect, it } from 'vitest';
import type { Instance, Service } from '../../../model/service.ts';
import { fenced } from '../../background-writes.fixture.ts';
import { readConsumers } from './consumers.ts';
import { FakeServer } from './fake-server.fixture.ts';
import {
  dubboInstance,
  never,
  orderApi,
  plain,
  providers,
  restInstance,
  syncerAt,
  url,
} from './site.fixture.ts';

let server: FakeServer;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  server = new FakeServer();
  syncer = syncerAt(server);
});

/** Returns a provider of another ZooKeeper, as other registries know it. */
async function foreignProvider(
  path = `${providers}/${url(20_880)}`,
): Promise<{ service: Service; instance: Instance }> {
  const elsewhere = new FakeServer();
  elsewhere.put(path, '');
  const there = syncerAt(elsewhere);
  await there.reconcile();
  const [service] = there.services();
  const [instance] = there.instances();
  return { service: service!, instance: instance! };
}

describe('a Dubbo provider', () => {
  it('becomes a service with the parameters of its URL, and has the same URL at another ZooKeeper', async () => {
    const { service, instance } = await foreignProvider();
    expect(service).toMatchObject({ app: 'shop-orders', name: orderApi, version: '1.0.0' });
    expect(instance).toMatchObject({
      endpoints: ['dubbo://10.0.0.5:20880'],
      properties: { application: 'shop-orders', serialization: 'hessian2', version: '1.0.0' },
    });
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    const [name = '', ...others] = server.below(providers);
    expect(others).toEqual([]);
    expect(decodeURIComponent(name)).toBe(
      `dubbo://10.0.0.5:20880/${orderApi}?application=shop-orders&interface=${orderApi}&release=3.3.6` +
        '&serialization=hessian2&side=provider&sourceClusterId=syncer&syncer-copy=c1&syncer-origin-cluster=b' +
        '&timestamp=1797610771002&version=1.0.0',
    );
    // No other reader of `/services` could read it.
    expect(server.below('/services')).toEqual([]);
  });

  it.each(['2001:db8::5', '[2001:db8::5]'])('can have the address %s', async (host) => {
    const name = decodeURIComponent(url(1)).replace('10.0.0.5', host);
    server.put(`${providers}/${encodeURIComponent(name)}`, '');
    await syncer.reconcile();
    const [instance] = syncer.instances();
    expect(instance?.endpoints).toEqual(['dubbo://[2001:db8::5]:1']);
  });

  it('can have an interface that is inside a class', async () => {
    const name = 'com.example.shop.Greeter$Api';
    const folder = `/dubbo/${encodeURIComponent(name)}/providers`;
    const inside = url(20_880).replaceAll(orderApi, encodeURIComponent(name));
    const { service, instance } = await foreignProvider(`${folder}/${inside}`);
    expect(service.name).toBe(name);
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(server.below(folder)).toHaveLength(1);
  });

  it.each([orderApi, 'com.example.shop.Greeter$Api'])(
    'of %s has consumers, even if its service comes from a Nacos, without properties',
    async (name) => {
      const folder = `/dubbo/${encodeURIComponent(name)}`;
      const provider = url(20_880).replaceAll(orderApi, encodeURIComponent(name));
      const { service, instance } = await foreignProvider(`${folder}/providers/${provider}`);
      await syncer.put({ ...service, properties: {} }, instance);
      for (const query of ['application=cart&version=1.0.0', 'application=old&version=0.9.0']) {
        const consumer = encodeURIComponent(`consumer://10.0.0.9/${name}?${query}`);
        server.put(`${folder}/consumers/${consumer}`, '');
      }
      await syncer.reconcile();
      const [copied] = syncer.services();
      expect(await readConsumers(syncer.context, copied!, never)).toEqual([{ name: 'cart' }]);
    },
  );

  it('shows a later run that the ZooKeeper has kept its data', async () => {
    server.put(`${providers}/${url(1)}`, '');
    server.put(`${providers}/${url(2)}`, '');
    const run = async (witnesses?: readonly string[]) => {
      const next = syncerAt(server);
      const reports: { kept: boolean | undefined; markers: unknown }[] = [];
      next.start(
        {
          changed: ({ kept }) => reports.push({ kept, markers: next.witnesses?.() }),
          condition: () => undefined,
        },
        witnesses && { known: 2, witnesses },
      );
      await next.clock.advanceAsync(500);
      await next.stop();
      return { first: reports[0], markers: next.witnesses?.() ?? [] };
    };
    const { first, markers } = await run();
    expect(first).toMatchObject({ markers: undefined });
    expect(markers.map((marker) => /^\d+ /.test(marker))).toEqual([true, true]);
    expect(await run(markers)).toMatchObject({ first: { kept: true }, markers });
    server.remove(`${providers}/${url(2)}`);
    server.put(`${providers}/${url(2)}`, '');
    expect((await run(markers)).markers).not.toContain(markers[0]);
  });

  it('is one service for each group and version, as at a Nacos', async () => {
    for (const more of ['&group=member', '&group=vip', '&version=2.0-beta', '']) {
      server.put(`${providers}/${url(1, more)}`, '');
    }
    await syncer.reconcile();
    const names = syncer
      .services()
      .map(({ name, properties }) => [
        name.slice(orderApi.length),
        properties['dubbo-service']?.slice(orderApi.length),
      ]);
    expect(names.sort()).toEqual([
      ['', ':1.0.0:'],
      ['-2.0-beta', ':2.0-beta:'],
      ['-member', ':1.0.0:member'],
      ['-vip', ':1.0.0:vip'],
    ]);
  });

  it('is only adapted to the applications here by the leader', async () => {
    const { service, instance } = await foreignProvider();
    const { term } = fenced(syncer.background);
    await syncer.put(service, instance);
    const [name = ''] = server.below(providers);
    server.remove(`${providers}/${name}`);
    term.leads = false;
    await syncer.reconcile();
    expect(server.below(providers)).toEqual([]);
    term.leads = true;
    await syncer.reconcile();
    expect(server.below(providers)).toEqual([name]);
  });

  it('is copied at application level only while all natives of its interface are there', async () => {
    const { service, instance } = await foreignProvider();
    const copies = (): readonly string[] =>
      server.below('/services/shop-orders').filter((name) => name.startsWith('syncer-'));
    server.put(`${providers}/${url(1)}`, '');
    server.put('/services/shop-orders/10.0.0.5:1', dubboInstance(1));
    server.put(`/dubbo/mapping/${orderApi}`, 'other-app,shop-orders');
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(copies()).toEqual(['syncer-copy-c1']);
    const copy = JSON.parse(server.text('/services/shop-orders/syncer-copy-c1')) as {
      payload: { metadata: Record<string, string> };
    };
    const revision = copy.payload.metadata['dubbo.metadata.revision'] ?? '';
    expect(JSON.parse(server.text(`/dubbo/metadata/shop-orders/${revision}`))).toMatchObject({
      app: 'shop-orders',
      revision,
      services: {
        [`${orderApi}:1.0.0:dubbo`]: { name: orderApi, path: orderApi, protocol: 'dubbo' },
      },
    });

    // This provider uses 2.7. Consumers of Dubbo 3 would call only the copy.
    server.put(`${providers}/${url(2)}`, '');
    await syncer.reconcile();
    expect(copies()).toEqual([]);
    expect(server.below('/dubbo/metadata/shop-orders')).toEqual([]);
    expect(server.below(providers)).toHaveLength(3);
    server.remove(`${providers}/${url(2)}`);
    await syncer.reconcile();
    expect(copies()).toEqual(['syncer-copy-c1']);

    const ref = { ...service, serviceId: service.serviceId, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    await syncer.reconcile();
    expect([...copies(), ...server.below('/dubbo/metadata/shop-orders')]).toEqual([]);
    expect(server.below(providers)).toEqual([url(1)]);
  });

  it('is removed although it was written before its start time, by the clock of its site', async () => {
    const { service, instance } = await foreignProvider();
    syncer.wall.ms = 1_797_610_770_000;
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(decodeURIComponent(server.below(providers)[0] ?? '')).not.toContain('timestamp');
    syncer.wall.ms += 5_000;
    const ref = { ...service, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    expect(server.below(providers)).toEqual([]);
  });

  it('leaves its folder behind, because consumers here would not notice a new one', async () => {
    const { service, instance } = await foreignProvider();
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    for (const { serviceId } of [service, { serviceId: 'stock:1.0.0' }]) {
      const ref = { domain: 'default', project: 'default', serviceId, instanceId: 'c1' };
      expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    }
    server.sweep();
    expect(server.paths).toContain(providers);
    expect(server.paths).not.toContain('/services');
  });

  it('leaves a folder behind that an earlier version created, and replaces no other', async () => {
    const { service, instance } = await foreignProvider();
    const folders = ['/dubbo', `/dubbo/${orderApi}`, providers];
    await server.write(
      ...folders.map((path) => {
        return { kind: 'create', path, data: Buffer.alloc(0), mode: 'container' } as const;
      }),
    );
    const others = '/dubbo/com.example.Other/providers';
    server.put(others, '');
    const before = await server.exists(others);
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    const ref = { ...service, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    await syncer.reconcile();
    server.sweep();
    expect(server.paths).toContain(providers);
    expect(await server.exists(others)).toEqual(before);
  });
});
