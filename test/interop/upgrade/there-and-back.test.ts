// Upgrades a running site from the last release, which takes over again with the same data, as after a failed trial.
// Consumers always find every provider, and the settings and decisions of people stay.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../../e2e/sites.ts';
import { monitorSites } from '../../support/checker/monitor.ts';
import { readRegistry, type RegistryContent } from '../../support/checker/read-registry.ts';
import { poll } from '../../support/poll.ts';
import { releasedMissing, releasedProgram } from '../../support/released-program.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

/** Reads all instances, with their addresses as ids: consumers do not care if the id of a copy changes. */
async function addresses(url: string): Promise<Pick<RegistryContent, 'instances'>> {
  const { instances } = await readRegistry(url, { instancesAlone: true });
  return { instances: instances.map((one) => ({ ...one, instanceId: one.endpoints.join() })) };
}

it('a site is upgraded, goes back to the last release, and is upgraded again', async ({ skip }) => {
  const missing = releasedMissing();
  if (missing !== undefined) skip(missing);
  const released = releasedProgram();
  const sites = await startSites('lab', 2, () => ({ program: released }));
  onTestFinished(() => sites.close());
  const [here, there] = sites.all as [Site, Site];
  const add = async (name: string): Promise<void> => {
    for (const { cluster, applications } of sites.all) {
      const service = await applications.service({ serviceName: `${name}-${cluster}` });
      for (let port = 8080; port < 8085; port += 1) {
        await applications.instance(service, { endpoints: [`rest://10.1.2.3:${port}`] });
      }
    }
    await sites.inSync(60_000);
  };
  await add('before');
  const config = join(here.dataDir, 'settings.yaml');
  await writeFile(config, 'guard:\n  count: 21\n');
  const flags = ['--config', config];

  /** Switches to a program, which must keep a setting and a pause from the previous one. Then ends the pause. */
  const become = async (program: string): Promise<void> => {
    expect((await runSyncer(here.dataDir, ['pause', there.cluster])).error).toBe('');
    expect(await here.daemon.stop()).toBe(0);
    await here.startAgain({ program, flags });
    const { out } = await runSyncer(here.dataDir, ['config', 'show', '--json', ...flags]);
    const { entries } = JSON.parse(out) as { entries: { key: string; value: unknown }[] };
    expect(entries.find(({ key }) => key === 'guard.count')?.value).toBe(21);
    await poll(async () => {
      const status = await runSyncer(here.dataDir, ['status', '--json']);
      const { peers } = JSON.parse(status.out) as {
        peers: { peers: { cluster: string; paused: boolean }[] };
      };
      return peers.peers.find(({ cluster, paused }) => cluster === there.cluster && paused);
    }, 30_000);
    expect((await runSyncer(here.dataDir, ['resume', there.cluster])).error).toBe('');
  };

  const consumers = monitorSites(
    sites.all.map(({ cluster, registry }) => ({ cluster, url: registry.url, read: addresses })),
  );
  for (const { cluster, registry } of sites.all) {
    const { instances } = await addresses(registry.url);
    consumers.expect(
      cluster,
      instances.map(({ serviceId, instanceId }) => `${serviceId}/${instanceId}`),
    );
  }
  await become(syncerProgram);
  await add('upgraded');
  await become(released);
  await add('back');
  await become(syncerProgram);
  await add('again');
  // The other site is upgraded later, as in practice.
  expect(await there.daemon.stop()).toBe(0);
  await there.startAgain({ program: syncerProgram });
  await add('both');
  expect(await consumers.stop()).toEqual([]);
});
