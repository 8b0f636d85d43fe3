import { expect, it, onTestFinished } from 'vitest';
import { uncopiedKey } from '../../../model/stamp.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { encodeInstance } from './codec.ts';
import { identityFor } from './service-id.ts';
import { copyOf, never, orders, site } from './site.fixture.ts';
import { application, timedCluster } from './timed-cluster.fixture.ts';
import { UncopiedSettings } from './uncopied-settings.ts';
import { decodeSettings, locationKey } from './wire.ts';

it('names the threshold and the selector of a service at its applications only', async () => {
  const { callsIn, changes, driver, serviceSettings, write } = timedCluster(1);
  onTestFinished(() => driver.stop());
  serviceSettings.set('orders', { protectThreshold: 0.5, selector: { type: 'label' } });
  serviceSettings.set('billing', { metadata: { owner: 'shop' } });
  for (const name of serviceSettings.keys()) {
    const instance = application(name, '10.1.0.1');
    write(instance, instance);
  }
  await callsIn(4_000);
  await callsIn(3_000, () => driver.putInstance(orders, copyOf(1), never));
  const named = changes
    .flatMap(({ instances }) => instances)
    .map((each) => [`${each.serviceId}/${each.instanceId}`, each.properties[uncopiedKey]]);
  expect(Object.fromEntries(named)).toStrictEqual({
    'orders/10.1.0.1:80': 'protectThreshold,selector',
    'orders/copy-1': undefined,
    'billing/10.1.0.1:80': undefined,
  });
});

it('reads two services a second, each again after five minutes, and none with only copies', async () => {
  const clock = new VirtualClock();
  const asked: string[] = [];
  let protectThreshold = 0.5;
  const settings = new UncopiedSettings(({ name }) => {
    asked.push(`${name} ${clock.monotonicMs() - startMs}`);
    return Promise.resolve({ ok: true, value: decodeSettings({ protectThreshold }) });
  }, clock);
  const startMs = clock.monotonicMs();
  const poll = async (forMs: number): Promise<void> => {
    for (let ms = 0; ms < forMs; ms += 100) {
      await settings.readNext();
      clock.advance(100);
    }
  };
  const [a, b] = [application('a', '10.1.0.1'), application('b', '10.1.0.2')];
  const copy = encodeInstance(copyOf(1), identityFor(orders, ['default']), undefined);
  for (const each of [copy, a, b]) settings.listed(locationKey(each), [each]);
  await poll(1_000);
  expect(settings.of(locationKey(a))).toEqual({ [uncopiedKey]: 'protectThreshold' });

  protectThreshold = 0;
  settings.listed(locationKey(b), []);
  await poll(310_000);
  expect(asked).toEqual(['a 0', 'b 500', 'a 300000']);
  expect(settings.of(locationKey(a))).toEqual({});
});

it('stays at a server that fails to tell the settings', async () => {
  const { cluster, conditions, driver, reported } = await site({
    servers: 2,
    refuse: ({ path }) => (path === '/v3/admin/ns/service' ? 503 : undefined),
  });
  const asked = () => cluster.calls.filter(({ path }) => path === '/v3/admin/ns/service');
  cluster.connect({ name: 'orders', ip: '10.1.0.1' });
  await expect.poll(asked).not.toEqual([]);
  cluster.connect({ name: 'billing', ip: '10.1.0.2' });
  await expect.poll(reported).toHaveLength(2);
  expect(asked()).toHaveLength(1);
  expect(conditions.at(-1)).toEqual({ state: 'answering' });
  expect(driver.facts()).toMatchObject({ badServers: [] });
});
