// Tests where copies are written for consumers of Spring Cloud and java-chassis.

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeServer } from './fake-server.fixture.ts';
import {
  chassisInstance,
  dubboInstance,
  plain,
  restInstance,
  springInstance,
  syncerAt,
} from './site.fixture.ts';

let server: FakeServer;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  server = new FakeServer();
  syncer = syncerAt(server);
});

describe('an application that is called over HTTP', () => {
  it('is not written for consumers if Dubbo has registered it at another kind of registry', async () => {
    const properties = { ...restInstance.properties, 'dubbo.metadata.revision': '971d' };
    expect(await syncer.put(plain, { ...restInstance, properties })).toMatchObject({ ok: true });
    expect([...server.below('/services'), ...server.below('/servicecomb/registry')]).toEqual([]);
  });

  it('is copied in each layout that is used here, and in no other', async () => {
    server.put('/services/stock/6a156682', springInstance);
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    expect(server.below('/servicecomb/registry')).toEqual([]);
    expect(JSON.parse(server.text('/services/stock/syncer-copy-c1'))).toMatchObject({
      address: '10.9.0.1',
      port: 8443,
      sslPort: 8443,
      payload: { metadata: { zone: 'z2', instance_status: 'OUT_OF_SERVICE' } },
    });
    const instances = syncer.instances();
    expect(instances.filter(({ instanceId }) => instanceId !== 'c1')).toMatchObject([
      { instanceId: '6a156682', endpoints: ['rest://10.0.0.6:8080'], properties: { zone: 'z1' } },
    ]);
  });

  it('is cached as another syncer reads it', async () => {
    await syncer.put(plain, restInstance);
    const reader = syncerAt(server);
    await reader.tree.refresh();
    const contentOf = ({ index }: typeof syncer) =>
      new Map([...index.copies(), ...index.projections()].map(({ path, value }) => [path, value]));
    expect(contentOf(syncer).size).toBe(3);
    expect(contentOf(syncer)).toEqual(contentOf(reader));
  });

  it('is checked during an import only if somebody else changes something', async () => {
    await syncer.put(plain, restInstance);
    await syncer.reconcile();
    await syncer.put({ ...plain, name: 'second' }, restInstance);
    expect(syncer.reconciler.isNeeded(false)).toBe(true);
    expect(syncer.reconciler.isNeeded(true)).toBe(false);
    server.remove('/services/stock/syncer-copy-c1');
    await syncer.tree.refresh();
    expect(syncer.reconciler.isNeeded(true)).toBe(true);
    await syncer.reconcile();
    expect(server.below('/services/stock')).toEqual(['syncer-copy-c1']);
  });

  it('gets its content back if somebody edits it, and is not written again otherwise', async () => {
    const path = '/services/stock/syncer-copy-c1';
    await syncer.put(plain, restInstance);
    const written = server.text(path);
    const write = vi.spyOn(syncer.context.store, 'write');
    await syncer.reconcile();
    expect(write).not.toHaveBeenCalled();
    server.put(path, written.replace('10.9.0.1', '10.9.0.2'));
    await syncer.reconcile();
    expect(server.text(path)).toBe(written);
    expect(write).toHaveBeenCalledExactlyOnceWith([expect.objectContaining({ kind: 'set', path })]);
  });

  it('stays when the last application of its service leaves', async () => {
    server.put('/services/stock/6a156682', springInstance);
    expect(await syncer.put({ ...plain, version: '0.0.1' }, restInstance)).toMatchObject({
      ok: true,
    });
    await syncer.reconcile();
    expect(server.below('/services/stock')).toEqual(['6a156682', 'syncer-copy-c1']);
    server.remove('/services/stock/6a156682');
    await syncer.reconcile();
    expect(server.below('/services/stock')).toEqual(['syncer-copy-c1']);
    expect(syncer.services()).toMatchObject([{ serviceId: 'stock' }]);
    expect(syncer.instances()).toMatchObject([{ instanceId: 'c1' }]);
  });

  it('is deleted after a grace period if somebody has deleted its service', async () => {
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    const records = () => server.below('/servicecenter-syncer/copies/stock%3A1.0.0');
    server.remove('/servicecenter-syncer/services/stock%3A1.0.0');
    await syncer.reconcile();
    expect(syncer.instances()).toEqual([]);
    expect(records()).toEqual(['c1']);
    await syncer.clock.advanceAsync(60_000);
    await syncer.reconcile();
    expect(records()).toEqual([]);
  });

  it('is called where its own consumers call it if it has a port for TLS, too', async () => {
    server.put('/services/stock/1', springInstance.replace('"sslPort":null', '"sslPort":8443'));
    await syncer.reconcile();
    expect(syncer.instances()).toMatchObject([
      { endpoints: ['rest://10.0.0.6:8443?sslEnabled=true'] },
    ]);
  });

  it('has a version that java-chassis can compare', async () => {
    expect(await syncer.put({ ...plain, version: '1.4.40123' }, restInstance)).toMatchObject({
      ok: true,
    });
    const path = '/servicecomb/registry/production/default/stock/syncer-copy-c1';
    expect(JSON.parse(server.text(path))).toMatchObject({ payload: { version: '1.4.32767.7356' } });
  });

  it('is beside an application of its kind without a port', async () => {
    server.put('/services/stock/1', springInstance.replace('"port":8080', '"port":null'));
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    expect(server.below('/services/stock')).toEqual(['1', 'syncer-copy-c1']);
  });

  it('leaves a folder that Dubbo uses, and returns later', async () => {
    syncer = syncerAt(server, ['spring-cloud']);
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    server.put('/services/stock/10.0.0.5:1', dubboInstance(1));
    await syncer.reconcile();
    expect(server.below('/services/stock')).toEqual(['10.0.0.5:1']);
    expect(await syncer.put(plain, { ...restInstance, hostName: 'x' })).toMatchObject({
      failure: { code: 'conflict' },
    });
    server.remove('/services/stock/10.0.0.5:1');
    await syncer.reconcile();
    expect(server.below('/services/stock')).toEqual(['syncer-copy-c1']);
  });

  it('is written with large contracts as soon as an application here can read them', async () => {
    server.put('/services/stock/6a156682', springInstance);
    for (const name of ['a', 'b', 'c']) {
      const schemas = [{ id: 'api', summary: '', text: name.repeat(400_000) }];
      expect(await syncer.put({ ...plain, name, schemas }, restInstance)).toMatchObject({
        ok: true,
      });
    }
    expect(server.below('/servicecomb/registry')).toEqual([]);
    server.put('/servicecomb/registry/production/default/d/1', chassisInstance);
    await syncer.reconcile();
    expect(server.below('/servicecomb/registry/production/default')).toEqual(
      ['a', 'b', 'c'].flatMap((name) => [name, `${name}/syncer-copy-c1`]).concat('d', 'd/1'),
    );
  });

  it('is found by consumers with a prefix, unless this would hide an application from others', async () => {
    const name = 'prod/stock';
    expect(await syncer.put({ ...plain, name }, restInstance)).toMatchObject({ ok: true });
    expect(server.below('/services')).toEqual(['prod', name, `${name}/syncer-copy-c1`]);
    expect(server.below('/servicecomb/registry')).toEqual([]);
    // Consumers of `prod` could not read a folder between its instances.
    server.put('/services/prod/6a156682', springInstance.replaceAll('"stock"', '"prod"'));
    await syncer.reconcile();
    server.sweep();
    expect(server.below('/services')).toEqual(['prod', 'prod/6a156682']);
    expect(await syncer.put({ ...plain, name: 'prod/orders' }, restInstance)).toMatchObject({
      failure: { code: 'conflict' },
    });
  });

  it('is written again if somebody removes it, and a full quota is does not disturb reads', async () => {
    expect(await syncer.put(plain, restInstance)).toMatchObject({ ok: true });
    const all = server.paths;
    server.remove('/services/stock/syncer-copy-c1');
    server.isFull = true;
    await syncer.reconcile();
    expect(server.paths).not.toEqual(all);
    server.isFull = false;
    server.put('/services/other', '');
    await syncer.reconcile();
    server.remove('/services/other');
    await syncer.reconcile();
    expect(server.paths).toEqual(all);
    expect(server.below('/servicecomb/registry/production/default/stock')).toEqual([
      'syncer-copy-c1',
    ]);
  });
});
