// A syncer with little memory, and a site that is too large for it.

import { expect, it, onTestFinished } from 'vitest';
import { startGeneratedPeer } from '../bench/generated-peer.ts';
import { startApplications } from '../support/application.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

/** Starts a syncer beside a lab that has `services` services with 120 instances each. */
async function startSite(services: number, options: Omit<DaemonOptions, 'registries'>) {
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const applications = startApplications(registry.url, 600_000);
  onTestFinished(() => applications.stop());
  const healthCheck = { mode: 'push', interval: 300, times: 3 };
  for (let count = 0; count < services; count++) {
    const id = await applications.service({ serviceName: `service-${count}` });
    await Promise.all(
      Array.from({ length: 120 }, () => applications.instance(id, { healthCheck })),
    );
  }
  const daemon = await startDaemon({ ...options, registries: [registry.url] });
  onTestFinished(async () => {
    await daemon.stop();
  });
  return daemon;
}

const said = async ({ dataDir }: TestDaemon, ...words: string[]): Promise<string> =>
  (await askSyncer(dataDir, words)).out.replaceAll(/\s+/g, ' ');

it('a syncer refuses a site that it has no memory for, both say so, and it follows the others', async () => {
  const large = await startSite(100, { cluster: 'large' });
  await using small = await startGeneratedPeer({
    cluster: 'small',
    services: 1,
    instancesPerService: 3,
  });
  const daemon = await startSite(0, {
    cluster: 'beijing',
    join: [large.gossip, small.gossip],
    env: { NODE_OPTIONS: '--max-old-space-size=64' },
  });

  const patience = { timeout: 120_000, interval: 500 };
  await expect
    .poll(() => said(daemon, 'status'), patience)
    .toMatch(/large has 12,100 services and instances, but this syncer has memory for only 6,98\d/);
  await expect
    .poll(
      async () => JSON.parse(await said(daemon, 'status', '--json')).figures.foreignInstances,
      patience,
    )
    .toBe(3);
  expect(await said(daemon, 'status')).toMatch(/ large ✗ Too large /);
  expect(await said(daemon, 'diff')).toContain(
    'large has more instances than this syncer has memory for',
  );
  expect(daemon.log).toContainEqual(expect.objectContaining({ level: 'warn', peer: 'large' }));
  await expect.poll(() => said(large, 'status'), patience).toMatch(/large → beijing . refused/);
  expect(await said(large, 'why', 'service-1')).toContain('beijing has too little memory');
});
