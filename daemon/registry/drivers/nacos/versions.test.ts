// What differs between the releases of Nacos 3.

import { expect, it } from 'vitest';
import { copyOf, found, never, putAll, refOf, site } from './site.fixture.ts';

it.each([
  ['naming', 1],
  ['naming and config', 1],
  ['config', 0],
  ['', 0],
])('a server whose unready modules are "%s" makes %d bad servers', async (unready, bad) => {
  const { cluster, driver, answering } = await site({ servers: 2, unready });
  await answering();
  const servers = await driver.builtIn!.checkServers!();
  const first = { address: expect.stringContaining(cluster.urls[0]!) as unknown, kind: 'errors' };
  expect(servers).toMatchObject([first].slice(0, bad));
});

it.each([
  ['3.2.0', 2],
  ['3.2.1', 2],
  ['3.2.2', 1],
])('a cluster of %s gets each write %d times', async (release, times) => {
  const { cluster, driver, answering } = await site({ servers: 2, version: 3.2, release });
  await answering();
  await expect.poll(() => driver.facts().version).toBe(release);
  const copies = [1, 2, 3, 4].map((id) => copyOf(id));
  await putAll(driver, copies);
  expect(found(cluster)).toEqual([4, 4]);
  const removals = () => cluster.calls.filter(({ method }) => method === 'DELETE');
  await expect
    .poll(() => driver.removeInstance(refOf(copies[0]!), 'sc', never))
    .toMatchObject({ ok: true });
  expect(found(cluster)).toEqual([3, 3]);
  expect(removals()).toHaveLength(times);
});

it.each([
  ['3.0.0', true],
  ['3.0.1', true],
  ['3.0.2', false],
  ['3.0.10', false],
])('a refusal by %s asks for an administrator: %s', async (release, asks) => {
  const { conditions } = await site({
    release,
    refuse: ({ path }) => (path.startsWith('/v3/admin/ns') ? 403 : undefined),
  });
  await expect.poll(() => conditions.at(-1)).toMatchObject({ reason: 'refused-rights' });
  expect(JSON.stringify(conditions.at(-1)).includes('only for administrators')).toBe(asks);
});
