// A syncer with little memory, and a site that is too large for it.

import { expect, it, onTestFinished } from 'vitest';
import { startGeneratedPeer } from '../bench/generated-peer.ts';
import { startDaemon } from '../support/daemon.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

it('a syncer refuses a site that it has no memory for, says so, and follows the others', async () => {
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  await using large = await startGeneratedPeer({
    ...{ cluster: 'large', services: 100, instancesPerService: 120 },
  });
  await using small = await startGeneratedPeer({
    ...{ cluster: 'small', services: 1, instancesPerService: 3 },
  });
  const daemon = await startDaemon({
    ...{ cluster: 'beijing', registries: [registry.url], join: [large.gossip, small.gossip] },
    env: { NODE_OPTIONS: '--max-old-space-size=64' },
  });
  onTestFinished(async () => {
    await daemon.stop();
  });
  const said = async (...words: string[]): Promise<string> =>
    (await askSyncer(daemon.dataDir, words)).out.replaceAll(/\s+/g, ' ');

  const patience = { timeout: 60_000 };
  await expect
    .poll(() => said('status'), patience)
    .toMatch(
      /large has 12,100 services and instances, but this syncer has memory for only 11,18\d/,
    );
  await expect
    .poll(async () => JSON.parse(await said('status', '--json')).figures.foreignInstances, patience)
    .toBe(3);
  expect(await said('diff')).toContain('large has more instances than this syncer has memory for');
  expect(daemon.log).toContainEqual(expect.objectContaining({ level: 'warn', peer: 'large' }));
});
