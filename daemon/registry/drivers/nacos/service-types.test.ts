import { describe, expect, it } from 'vitest';
import { copyOf, found, never, putAll, refOf, site } from './site.fixture.ts';

const typePath = '/v2/ns/service';

describe('a Nacos 2.x, whose lists do not say what is persistent', () => {
  const copy = copyOf(1);

  it('keeps a persistent copy of an earlier run without a heartbeat, and removes it', async () => {
    const options = { copyType: 'persistent' };
    const { cluster, ...earlier } = await site({ version: 2, persistent: ['orders'] }, options);
    await earlier.answering();
    await putAll(earlier.driver, [copy]);
    await earlier.driver.stop();

    const { driver, reported } = await site({}, { ...options, addresses: cluster.urls });
    await expect.poll(reported).toHaveLength(1);
    expect(await driver.renew([refOf(copy)], never)).toEqual({ ok: true, value: { missing: [] } });
    expect(driver.facts().warnings).toEqual([]);
    expect(await driver.removeInstance(refOf(copy), 'sc', never)).toMatchObject({ ok: true });
    expect(found(cluster)).toEqual([0]);
  });

  it('removes a copy whose type another replica has changed unseen', async () => {
    const { cluster, ...leader } = await site({ version: 2 });
    await leader.answering();
    await putAll(leader.driver, [copy]);
    const { driver, reported } = await site({}, { addresses: cluster.urls });
    await expect.poll(reported).toHaveLength(1);
    cluster.options = { version: 2, persistent: ['orders'] };
    expect(await driver.removeInstance(refOf(copy), 'sc', never)).toMatchObject({ ok: true });
    expect(found(cluster)).toEqual([0]);
  });

  it.for([undefined, 403])(
    'is read with one question per service (refusal: %s)',
    async (status) => {
      const { cluster, reported } = await site({
        version: 2,
        refuse: ({ path }) => (path === typePath ? status : undefined),
      });
      for (const count of [1, 2]) {
        cluster.connect({ name: 'orders', ip: `10.0.0.${count}` });
        await expect.poll(reported).toHaveLength(count);
      }
      expect(cluster.calls.filter(({ path }) => path === typePath)).toHaveLength(1);
    },
  );
});
