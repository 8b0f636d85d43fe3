// Tests what happens if other users do not let the syncer read their nodes.

import { beforeEach, describe, expect, it } from 'vitest';
import { FakeServer } from './fake-server.fixture.ts';
import { lostPermission, markLostSince } from './denied-paths.ts';
import {
  orderApi,
  plain,
  providers,
  restInstance,
  springInstance,
  syncerAt,
  url,
} from './site.fixture.ts';

let server: FakeServer;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  server = new FakeServer();
  syncer = syncerAt(server);
});

describe('a node of another user', () => {
  const ids = async (): Promise<readonly string[]> => {
    syncer.tree.markUnwatchedDirty();
    await syncer.reconcile();
    return syncer
      .instances()
      .map(({ instanceId }) => instanceId)
      .sort();
  };
  const other = springInstance.replaceAll('6a156682', 'other');

  it('is left out until it can be read, and the rest is read', async () => {
    server.put('/services/stock/6a156682', springInstance);
    server.put('/services/secret/other', other);
    server.put(`${providers}/${url(1)}`, '');
    for (const path of ['/', '/services/secret', `/dubbo/${orderApi}`]) server.denied.add(path);
    expect(await ids()).toEqual(['6a156682']);
    expect([...syncer.tree.denied.values()]).toEqual([false, false]);
    server.denied.clear();
    expect(await ids()).toHaveLength(3);
    expect(syncer.tree.denied.size).toBe(0);
  });

  it('stays as it was if it could be read before, until it has left', async () => {
    server.put('/services/stock/6a156682', springInstance);
    server.put('/services/stock/other', other);
    expect(await ids()).toEqual(['6a156682', 'other']);
    server.denied.add('/services/stock').add('/services/stock/other');
    server.connected();
    expect(await ids()).toEqual(['6a156682', 'other']);
    expect(syncer.tree.denied.get('/services/stock')).toBe(true);
    server.remove('/services/stock/other');
    expect(await ids()).toEqual(['6a156682']);
  });

  it('is waited for if an earlier run could read it', async () => {
    server.put('/services/stock/6a156682', springInstance);
    for (const path of ['/services/secret', `/dubbo/${orderApi}`]) {
      server.put(`${path}/other`, other);
      server.denied.add(path);
    }
    await syncer.reconcile();
    const errorAfter = (...exported: readonly string[]): string | undefined => {
      markLostSince(syncer.context, exported);
      return lostPermission(syncer.context)?.detail;
    };
    expect(errorAfter('stock/gone', 'stock/6a156682', 'secrets/1')).toBeUndefined();
    expect(errorAfter('secret::shop/1')).toContain('/services/secret:');
    syncer.tree.denied.set('/services/secret', false);
    expect(errorAfter(`${orderApi}-vip/10.0.0.5:1:dubbo:vip`)).toContain(`/dubbo/${orderApi}:`);
  });

  it('is not waited for if it is only beside the providers', async () => {
    const notes = `/dubbo/${orderApi}/notes`;
    server.put(notes, '');
    server.denied.add(notes);
    await syncer.reconcile();
    markLostSince(syncer.context, [`${orderApi}/gone`]);
    expect(lostPermission(syncer.context)).toBeUndefined();
  });

  it('is found by its name if that is enough, although a server does not report its changes', async () => {
    server.put(`${providers}/${url(1)}`, '');
    expect(await ids()).toHaveLength(1);
    const path = `${providers}/${url(2)}`;
    server.denied.add(path);
    server.put(path, '');
    expect(await ids()).toHaveLength(2);
    server.remove(path);
    expect(await ids()).toHaveLength(1);
  });

  it('is reported if there is nothing else', async () => {
    server.put('/services/stock/6a156682', springInstance);
    server.denied.add('/services');
    await expect(syncer.reconcile()).rejects.toThrow('no rights');
  });

  it('does not keep copies from other folders', async () => {
    for (const name of ['a', 'b']) {
      expect(await syncer.put({ ...plain, name }, restInstance)).toMatchObject({ ok: true });
      server.remove(`/services/${name}/syncer-copy-c1`);
    }
    server.denied.add('/services/a');
    await syncer.reconcile();
    expect(server.below('/services')).toEqual(['a', 'b', 'b/syncer-copy-c1']);
  });
});
