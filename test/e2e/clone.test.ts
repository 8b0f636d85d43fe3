// A copy of a data directory runs beside the original, with the same node name and another registry. It never replaces
// the site by itself, whoever restarts, until a person accepts it.

import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startApplications } from '../support/application.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

const patience = { timeout: 120_000, interval: 250 };

async function conditionsAt(dataDir: string): Promise<readonly string[]> {
  const { out } = await askSyncer(dataDir, ['status', '--json']);
  const { summary } = JSON.parse(out === '' ? '{}' : out) as Partial<State>;
  return summary?.conditions.map(({ code }) => code) ?? [];
}

it('a clone takes over only when a person accepts it', { timeout: 600_000 }, async () => {
  const ports = [await freePort(), await freePort()];
  const sites = await startSites('lab', 2, (index) => ({ gossipPort: ports[index] ?? 0 }));
  onTestFinished(() => sites.close());
  const [observer, original] = sites.all as [Site, Site];
  await original.applications.instance(
    await original.applications.service({ serviceName: 'orders' }),
  );
  await sites.inSync();
  const endpoints = async (url: string): Promise<readonly string[]> =>
    (await readRegistry(url)).instances.flatMap((instance) => instance.endpoints);
  const real = await endpoints(original.registry.url);

  await original.daemon.stop();
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-clone-'));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
  await cp(original.dataDir, dataDir, { recursive: true });
  await original.startAgain();
  await expect.poll(() => conditionsAt(observer.dataDir), patience).toEqual([]);

  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const applications = startApplications(registry.url);
  onTestFinished(() => applications.stop());
  const fake = 'rest://192.0.2.99:80';
  await applications.instance(await applications.service({ serviceName: 'orders' }), {
    endpoints: [fake],
  });
  const clone = await startDaemon({
    cluster: original.cluster,
    node: original.daemon.node,
    dataDir,
    registries: [registry.url],
    join: [observer.daemon.gossip],
  });
  onTestFinished(async () => {
    await clone.stop();
  });
  await expect.poll(() => conditionsAt(observer.dataDir), patience).toContain('name-shared');
  expect((await askSyncer(dataDir, ['accept', '--json'])).error).toContain('accept.holder-runs');

  await original.daemon.stop();
  await observer.daemon.stop();
  await observer.startAgain({
    join: [String(clone.log.findLast(({ msg }) => msg === 'ready')?.gossip)],
  });
  await expect.poll(() => conditionsAt(observer.dataDir), patience).toContain('name-shared');
  expect((await askSyncer(observer.dataDir, ['status'])).out).toMatch(/syncer\s+accept/);
  expect(await endpoints(observer.registry.url)).toEqual(real);

  expect((await askSyncer(dataDir, ['accept'])).code).toBe(0);
  await expect.poll(() => endpoints(observer.registry.url), patience).toContain(fake);
});
