// Tests what happens if other users do not let the syncer read their nodes.

import { beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { createContents } from './content.ts';
import { Memory } from './fake-server.fixture.ts';
import { createRefusals } from './denied-paths.ts';
import {
  orderApi,
  plain,
  providers,
  restInstance,
  roots,
  springInstance,
  syncerAt,
  url,
} from './site.fixture.ts';

let memory: Memory;
let syncer: ReturnType<typeof syncerAt>;
beforeEach(() => {
  memory = new Memory();
  syncer = syncerAt(memory);
});

describe('a node of another user', () => {
  const ids = async (): Promise<readonly string[]> => {
    syncer.tree.lookAgain();
    await syncer.look();
    return syncer.view.snapshot.instances.map(({ instanceId }) => instanceId).sort();
  };
  const other = springInstance.replaceAll('6a156682', 'other');

  it('is left out until it can be read, and the rest is read', async () => {
    memory.put('/services/stock/6a156682', springInstance);
    memory.put('/services/secret/other', other);
    memory.put(`${providers}/${url(1)}`, '');
    for (const path of ['/', '/services/secret', `/dubbo/${orderApi}`]) memory.refused.add(path);
    expect(await ids()).toEqual(['6a156682']);
    expect([...syncer.tree.refused.values()]).toEqual([false, false]);
    memory.refused.clear();
    expect(await ids()).toHaveLength(3);
    expect(syncer.tree.refused.size).toBe(0);
  });

  it('stays as it was if it could be read before, until it has left', async () => {
    memory.put('/services/stock/6a156682', springInstance);
    memory.put('/services/stock/other', other);
    expect(await ids()).toEqual(['6a156682', 'other']);
    memory.refused.add('/services/stock').add('/services/stock/other');
    memory.connected();
    expect(await ids()).toEqual(['6a156682', 'other']);
    expect(syncer.tree.refused.get('/services/stock')).toBe(true);
    memory.remove('/services/stock/other');
    expect(await ids()).toEqual(['6a156682']);
  });

  it('is waited for if an earlier run could read it', async () => {
    memory.put('/services/stock/6a156682', springInstance);
    for (const path of ['/services/secret', `/dubbo/${orderApi}`]) {
      memory.put(`${path}/other`, other);
      memory.refused.add(path);
    }
    await syncer.look();
    const { wouldHold } = createContents(roots);
    const lackAfter = (...exported: readonly string[]): string | undefined => {
      const refusals = createRefusals({
        tree: syncer.tree,
        wouldHold,
        logger: silentLogger,
        rights: 'rights',
      });
      refusals.start(exported);
      return refusals.lackIn(syncer.view.snapshot)?.detail;
    };
    expect(lackAfter('stock/gone', 'stock/6a156682', 'secrets/1')).toBeUndefined();
    expect(lackAfter('secret::shop/1')).toContain('/services/secret:');
    syncer.tree.refused.set('/services/secret', false);
    expect(lackAfter(`${orderApi}-vip/10.0.0.5:1:dubbo:vip`)).toContain(`/dubbo/${orderApi}:`);
  });

  it('is found by its name if that is enough, although a server does not report its changes', async () => {
    memory.put(`${providers}/${url(1)}`, '');
    expect(await ids()).toHaveLength(1);
    const path = `${providers}/${url(2)}`;
    memory.refused.add(path);
    memory.put(path, '');
    expect(await ids()).toHaveLength(2);
    memory.remove(path);
    expect(await ids()).toHaveLength(1);
  });

  it('is reported if there is nothing else', async () => {
    memory.put('/services/stock/6a156682', springInstance);
    memory.refused.add('/services');
    await expect(syncer.look()).rejects.toThrow('no rights');
  });

  it('does not keep copies from other folders', async () => {
    for (const name of ['a', 'b']) {
      expect(await syncer.put({ ...plain, name }, restInstance)).toMatchObject({ ok: true });
      memory.remove(`/services/${name}/syncer-copy-c1`);
    }
    memory.refused.add('/services/a');
    await syncer.look();
    expect(memory.below('/services')).toEqual(['a', 'b', 'b/syncer-copy-c1']);
  });
});
