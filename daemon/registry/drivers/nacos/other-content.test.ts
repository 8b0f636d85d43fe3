import { expect, it } from 'vitest';
import { never, site } from './site.fixture.ts';

it.for([2, 3] as const)(
  'names used namespaces, and what the account may not list, at %d.x',
  async (version) => {
    const { driver, cluster } = await site({
      version,
      namespaces: { Production: 'prod' },
      refuse: ({ path }) => (/\/cs\/|\/client\/list/.test(path) ? 403 : undefined),
    });
    cluster.connect({ name: 'orders', ip: '10.0.0.1' });
    cluster.connect({ name: 'orders', ip: '10.0.0.2', namespace: 'prod' });
    expect(await driver.builtIn!.otherContent(never)).toEqual([
      { kind: 'unreadable', name: 'namespaces' },
      { kind: 'instances', name: 'prod' },
      { kind: 'unreadable', name: 'prod:config' },
      { kind: 'unreadable', name: 'public:config' },
    ]);
    cluster.stop(0);
    await expect(driver.builtIn!.otherContent(never)).rejects.toThrow('list services');
  },
);
