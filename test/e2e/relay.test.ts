// Two sites that follow each other only through a third one.

import { expect, it, onTestFinished } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

it('sites stay in sync through a relay, and keep everything while it is away', async () => {
  const sites = await startSites(
    'lab',
    3,
    () => ({ env: { SYNCER_PEERS_THROUGH: 'beijing' } }),
    'fast',
  );
  onTestFinished(() => sites.close());
  const [relay, leaf] = sites.all as [Site, Site];
  const register = (): Promise<unknown> =>
    Promise.all(
      sites.all.map(async ({ cluster, applications }) => {
        const serviceId = await applications.service({ serviceName: `of-${cluster}` });
        await applications.instance(serviceId);
      }),
    );
  await register();
  // In real time. If the clock ran ahead of a slow connection, lab-1 would fall back to pushing its export directly.
  await expect
    .poll(async () => (await askSyncer(leaf.dataDir, ['status', '--json'])).out, {
      timeout: 60_000,
      interval: 250,
    })
    .toMatch(/"relay": ?"beijing"/);
  await sites.inSync();
  // The relay tells the origin with its next answer to a heartbeat.
  await expect
    .poll(async () => (await askSyncer(leaf.dataDir, ['status'])).out, {
      timeout: 60_000,
      interval: 250,
    })
    .toMatch(/shanghai → lab-1 +● connected/);
  const state = JSON.parse((await askSyncer(leaf.dataDir, ['status', '--json'])).out) as State;
  expect(state.peers?.peers.toSorted((a, b) => a.cluster.localeCompare(b.cluster))).toMatchObject([
    { cluster: 'beijing', registryVersion: state.registry?.version },
    { cluster: 'lab-1', relay: 'beijing', registryVersion: state.registry?.version },
  ]);

  const watched = await sites.watchNothingGoes();
  await relay.daemon.stop('SIGKILL');
  await relay.startAgain();
  await register();
  await sites.inSync(60_000);
  await watched.end();
}, 240_000);
