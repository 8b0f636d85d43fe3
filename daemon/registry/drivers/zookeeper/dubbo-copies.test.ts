// Tests how Dubbo's providers are read, and where their copies are written.

import { beforeEach, describe, expect, it } from 'vitest';
import type { Instance, Service } from '../../../model/service.ts';
import { fenced } from '../../writer/background-writes.fixture.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import { Memory } from './fake-server.fixture.ts';
import { createRegistrations } from './creation-ids.ts';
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

let memory: Memory;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  memory = new Memory();
  syncer = syncerAt(memory);
});

/** Returns a provider of another ZooKeeper, as other registries know it. */
async function foreignProvider(
  path = `${providers}/${url(20_880)}`,
): Promise<{ service: Service; instance: Instance }> {
  const elsewhere = new Memory();
  elsewhere.put(path, '');
  const there = syncerAt(elsewhere);
  await there.look();
  const [service] = there.view.snapshot.services;
  const [instance] = there.view.snapshot.instances;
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
    const [name = '', ...others] = memory.below(providers);
    expect(others).toEqual([]);
    expect(decodeURIComponent(name)).toBe(
      `dubbo://10.0.0.5:20880/${orderApi}?application=shop-orders&interface=${orderApi}&release=3.3.6` +
        '&serialization=hessian2&side=provider&sourceClusterId=syncer&syncer-copy=c1&syncer-origin-cluster=b' +
        '&timestamp=1797610771002&version=1.0.0',
    );
    // No other reader of `/services` could read it.
    expect(memory.below('/services')).toEqual([]);
  });

  it.each(['2001:db8::5', '[2001:db8::5]'])('can have the address %s', async (host) => {
    const name = decodeURIComponent(url(1)).replace('10.0.0.5', host);
    memory.put(`${providers}/${encodeURIComponent(name)}`, '');
    await syncer.look();
    const [instance] = syncer.view.snapshot.instances;
    expect(instance?.endpoints).toEqual(['dubbo://[2001:db8::5]:1']);
  });

  it('can have an interface that is inside a class', async () => {
    const name = 'com.example.shop.Greeter$Api';
    const folder = `/dubbo/${encodeURIComponent(name)}/providers`;
    const inside = url(20_880).replaceAll(orderApi, encodeURIComponent(name));
    const { service, instance } = await foreignProvider(`${folder}/${inside}`);
    expect(service.name).toBe(name);
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(memory.below(folder)).toHaveLength(1);
  });

  it('shows a later run that the ZooKeeper has kept its data', async () => {
    memory.put(`${providers}/${url(1)}`, '');
    memory.put(`${providers}/${url(2)}`, '');
    const witnessesAfter = async (...known: readonly string[]): Promise<readonly string[]> => {
      const { view, look } = syncerAt(memory);
      await look();
      const { instances, registered } = view.snapshot;
      const registrations = createRegistrations(view, memory, () =>
        instances.map((each) => `${registered?.(each) ?? ''} ${instanceKey(each)}`),
      );
      registrations.start(known);
      await registrations.compare();
      if (known.length === 0) {
        expect(registrations.witnesses()).toBeUndefined();
        await registrations.readSome();
      }
      return registrations.witnesses() ?? [];
    };
    const witnesses = await witnessesAfter();
    expect(witnesses.every((witness) => /^\d+ /.test(witness))).toBe(true);
    expect(await witnessesAfter(...witnesses)).toEqual(witnesses);
    memory.remove(`${providers}/${url(1)}`);
    memory.put(`${providers}/${url(1)}`, '');
    expect(await witnessesAfter(...witnesses)).not.toContain(witnesses[0]);
  });

  it('is one service for each group and version, as at a Nacos', async () => {
    for (const more of ['&group=member', '&group=vip', '&version=2.0-beta', '']) {
      memory.put(`${providers}/${url(1, more)}`, '');
    }
    await syncer.look();
    const names = syncer.view.snapshot.services.map(({ name, properties }) => [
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
    const [name = ''] = memory.below(providers);
    memory.remove(`${providers}/${name}`);
    term.leads = false;
    await syncer.look();
    expect(memory.below(providers)).toEqual([]);
    term.leads = true;
    await syncer.look();
    expect(memory.below(providers)).toEqual([name]);
  });

  it('is copied at application level only while all natives of its interface are there', async () => {
    const { service, instance } = await foreignProvider();
    const copies = (): readonly string[] =>
      memory.below('/services/shop-orders').filter((name) => name.startsWith('syncer-'));
    memory.put(`${providers}/${url(1)}`, '');
    memory.put('/services/shop-orders/10.0.0.5:1', dubboInstance(1));
    memory.put(`/dubbo/mapping/${orderApi}`, 'other-app,shop-orders');
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(copies()).toEqual(['syncer-copy-c1']);
    const copy = JSON.parse(memory.text('/services/shop-orders/syncer-copy-c1')) as {
      payload: { metadata: Record<string, string> };
    };
    const revision = copy.payload.metadata['dubbo.metadata.revision'] ?? '';
    expect(JSON.parse(memory.text(`/dubbo/metadata/shop-orders/${revision}`))).toMatchObject({
      app: 'shop-orders',
      revision,
      services: {
        [`${orderApi}:1.0.0:dubbo`]: { name: orderApi, path: orderApi, protocol: 'dubbo' },
      },
    });

    // This provider uses 2.7. Consumers of Dubbo 3 would call only the copy.
    memory.put(`${providers}/${url(2)}`, '');
    await syncer.look();
    expect(copies()).toEqual([]);
    expect(memory.below('/dubbo/metadata/shop-orders')).toEqual([]);
    expect(memory.below(providers)).toHaveLength(3);
    memory.remove(`${providers}/${url(2)}`);
    await syncer.look();
    expect(copies()).toEqual(['syncer-copy-c1']);

    const ref = { ...service, serviceId: service.serviceId, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    await syncer.look();
    expect([...copies(), ...memory.below('/dubbo/metadata/shop-orders')]).toEqual([]);
    expect(memory.below(providers)).toEqual([url(1)]);
  });

  it('is removed although it was written before its start time, by the clock of its site', async () => {
    const { service, instance } = await foreignProvider();
    syncer.wall.ms = 1_797_610_770_000;
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(decodeURIComponent(memory.below(providers)[0] ?? '')).not.toContain('timestamp');
    syncer.wall.ms += 5_000;
    const ref = { ...service, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    expect(memory.below(providers)).toEqual([]);
  });

  it('leaves its folder behind, because consumers here would not notice a new one', async () => {
    const { service, instance } = await foreignProvider();
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    for (const { serviceId } of [service, { serviceId: 'stock:1.0.0' }]) {
      const ref = { domain: 'default', project: 'default', serviceId, instanceId: 'c1' };
      expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    }
    memory.sweep();
    expect(memory.paths).toContain(providers);
    expect(memory.paths).not.toContain('/services');
  });

  it('leaves a folder behind that an earlier version created, and replaces no other', async () => {
    const { service, instance } = await foreignProvider();
    const folders = ['/dubbo', `/dubbo/${orderApi}`, providers];
    await memory.write(
      ...folders.map((path) => {
        return { kind: 'create', path, data: Buffer.alloc(0), mode: 'container' } as const;
      }),
    );
    const others = '/dubbo/com.example.Other/providers';
    memory.put(others, '');
    const before = await memory.exists(others);
    expect(await syncer.put(service, instance)).toMatchObject({ ok: true });
    const ref = { ...service, instanceId: 'c1' };
    expect(await syncer.removeInstance(ref, 'b', never)).toMatchObject({ ok: true });
    await syncer.look();
    memory.sweep();
    expect(memory.paths).toContain(providers);
    expect(await memory.exists(others)).toEqual(before);
  });
});
