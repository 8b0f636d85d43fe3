// Tests what the driver makes of addresses, logins and namespaces.

import { describe, expect, it } from 'vitest';
import { copyOf, found, never, putAll, refOf, site } from './site.fixture.ts';

describe('the configuration of a Nacos', () => {
  it('reports an address where no Nacos answers', async () => {
    const { conditions } = await site({ contextPath: '/elsewhere' });
    await expect
      .poll(() => conditions.at(-1))
      .toMatchObject({ detail: expect.stringContaining('no Nacos answers here') as unknown });
  });

  it('reports a missing login', async () => {
    const { conditions } = await site({ refuse: () => 403 });
    await expect
      .poll(() => conditions.at(-1))
      .toMatchObject({
        reason: 'refused-rights',
        detail: expect.stringContaining('give registry.credentials.account') as unknown,
      });
  });

  it('reports an instance without weight as out of service', async () => {
    const { cluster, reported } = await site({});
    cluster.connect({ name: 'orders', ip: '10.0.0.1', weight: 0 });
    await expect.poll(reported).toMatchObject([{ status: 'OUTOFSERVICE' }]);
  });

  it.each(['', '/nacos'])(
    'finds the context path %j if the configured address has none',
    async (path) => {
      const { cluster, driver, answering, reported } = await site({ contextPath: path });
      cluster.connect({ name: 'orders', ip: '10.0.0.1' });
      await answering();
      expect(reported()).toHaveLength(1);
      await putAll(driver, [copyOf(2)]);
      expect(found(cluster)).toEqual([2]);
    },
  );

  it.each([
    ['dev', "'dev' is the name of a namespace; give its id, which is '4f2e'"],
    ['typo', "no namespace has the id 'typo', and nothing is registered there; there are 4f2e"],
  ])(
    'reports the invalid namespace id %s, and names the valid ones',
    async (namespace, message) => {
      const { conditions, changes } = await site(
        { namespaces: { public: '', dev: '4f2e' } },
        { namespace },
      );
      await expect
        .poll(() => conditions.at(-1))
        .toMatchObject({ state: 'unknown', detail: expect.stringContaining(message) as unknown });
      expect(changes).toEqual([]);
    },
  );

  it('accepts a namespace that was never created once applications have used it', async () => {
    const { cluster, answering, removed } = await site(
      { namespaces: { public: '' } },
      { namespace: 'wild' },
    );
    const leave = cluster.connect({ name: 'orders', ip: '10.0.0.1', namespace: 'wild' });
    await answering();
    leave();
    await expect.poll(removed).toHaveLength(1);
  });

  it('requires only the permission to read and write one namespace', async () => {
    const { cluster, driver, answering } = await site(
      {
        namespaces: { dev: 'dev' },
        refuse: ({ path, form }) =>
          /\/ns\/(service\/list|instance)/.test(path) && form.get('namespaceId') === 'dev'
            ? undefined
            : 403,
      },
      { namespace: 'dev' },
    );
    await answering();
    await putAll(driver, [copyOf(1)]);
    expect(await driver.renew([refOf(copyOf(1))], never)).toMatchObject({ value: { missing: [] } });
    expect(found(cluster)).toEqual([1]);
  });
});
