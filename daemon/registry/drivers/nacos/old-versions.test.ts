import { describe, expect, it } from 'vitest';
import type { FakeClusterOptions } from './fake-cluster.fixture.ts';
import { copyOf, found, never, putAll, refOf, site } from './site.fixture.ts';

const withoutConsole: FakeClusterOptions['refuse'] = ({ path }) =>
  path.startsWith('/v1/console') ? 403 : undefined;
const copy = copyOf(1);

describe.for([
  ['1.4.8', { release: '1.4.8' }],
  ['1.x', { release: '1.4.8', refuse: withoutConsole }],
  ['2.0.3', { release: '2.0.3' }],
] as const)('Nacos %s', ([version, server]) => {
  it('renews, hides and removes a copy', async () => {
    const { driver, cluster, answering } = await site({ version: 2, ...server });
    await answering();
    expect(driver.facts().version).toBe(version);
    for (const status of ['DOWN', 'UP', 'DOWN'] as const) {
      await putAll(driver, [{ ...copy, status }]);
      expect(found(cluster)).toEqual([status === 'UP' ? 1 : 0]);
      expect(await driver.renew([refOf(copy)], never)).toMatchObject({ value: { missing: [] } });
    }
    expect(await driver.removeInstance(refOf(copy), 'sc', never)).toMatchObject({ ok: true });
    expect(
      cluster.calls.findLast(({ method }) => method === 'DELETE')?.form.get('clusterName'),
    ).toBe('hidden');
  });

  it('changes the type of a copy beside an application, and keeps the service', async () => {
    const { cluster, ...earlier } = await site({ version: 2, ...server });
    cluster.connect({ name: 'orders', ip: '10.0.0.9' });
    await earlier.answering();
    await putAll(earlier.driver, [copy]);
    await earlier.driver.stop();

    const { driver, reported } = await site(
      {},
      { copyType: 'persistent', addresses: cluster.urls },
    );
    await expect.poll(reported).toHaveLength(2);
    await driver.renew([refOf(copy)], never);
    const types = cluster.consumed(0, 'orders').map(({ metadata }) => metadata['sy-type']);
    expect(types).toEqual([undefined, 'persistent']);
    const requests = cluster.calls.map(({ method, path }) => `${method} ${path}`);
    expect(requests).toContain('DELETE /v1/ns/instance');
    expect(requests).not.toContain('DELETE /v1/ns/service');
  });
});

it.for([
  ['1.4.8', false],
  ['2.0.3', false],
  ['2.0.4', true],
  ['2.10.0', true],
] as const)(
  'warns at Nacos %s that copies keep persistent applications out: %s',
  async ([release, warns]) => {
    const { driver, answering } = await site({ version: 2, release }, { copyType: 'ephemeral' });
    await answering();
    await expect
      .poll(() => driver.facts().warnings)
      .toMatchObject(warns ? [{ key: 'reason.nacos-ephemeral-copies' }] : []);
  },
);
