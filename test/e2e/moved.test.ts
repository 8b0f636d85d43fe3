// Backup and restore as in docs/guides/upgrade-and-backup.md: a site that has lost its machine continues on another one, with a
// backup from before the last changes. It waits for `syncer accept`. Nothing is removed anywhere, and the others recognise it.

import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askSyncer } from '../support/run-syncer.ts';
import { daemonState } from '../support/daemon-state.ts';
import { startSites, type Site } from './sites.ts';

it('a backup works on a new machine', { tags: 'linux', timeout: 240_000 }, async () => {
  const sites = await startSites('lab', 2, undefined, 'fast');
  onTestFinished(() => sites.close());
  const [other, moved] = sites.all as [Site, Site];
  const services = await Promise.all(
    sites.all.map(async ({ cluster, applications }) => {
      const serviceId = await applications.service({ serviceName: `of-${cluster}` });
      await applications.instance(serviceId);
      return serviceId;
    }),
  );
  await sites.inSync();

  await moved.daemon.stop();
  const backup = await mkdtemp(join(tmpdir(), 'syncer-backup-'));
  onTestFinished(() => rm(backup, { recursive: true, force: true }));
  await cp(moved.dataDir, backup, { recursive: true });
  await moved.startAgain();
  const notes = () => moved.daemon.log.filter(({ msg }) => msg.includes('syncer accept'));
  expect(notes()).toEqual([]);
  // These are newer than the backup.
  for (const [index, { applications }] of sites.all.entries()) {
    await applications.instance(services[index] ?? '');
    await applications.instance(services[index] ?? '');
  }
  await sites.inSync();

  const watched = await sites.watchNothingGoes();
  await moved.daemon.stop('SIGKILL');
  const machine = { host: '127.0.0.9', node: 'new-machine' };
  await moved.startAgain({ ...machine, dataDir: backup, gossipPort: 0, rpcPort: 0 });
  const serviceId = await moved.applications.service({ serviceName: 'on-the-new-machine' });
  await moved.applications.instance(serviceId);
  const atOther = async () => (await daemonState(other.dataDir)).summary?.conditions ?? [];
  await expect
    .poll(atOther, { timeout: 60_000 })
    .toContainEqual(expect.objectContaining({ code: 'paused-there' }));
  expect((await askSyncer(backup, ['status', '--check'])).code).toBe(1);
  expect((await askSyncer(backup, ['status'])).out).toMatch(/syncer\s+accept/);
  expect((await askSyncer(backup, ['resume', '--json'])).error).toContain('store.unconfirmed');
  expect(JSON.parse((await askSyncer(backup, ['accept', '--json'])).out)).toMatchObject({
    accepted: true,
    suspended: { exchange: 'restored' },
  });
  await sites.inSync(60_000);
  await watched.end();
  const refusals = [other, moved].flatMap(({ daemon }) =>
    daemon.log.filter(({ msg }) => msg.includes('use the name')),
  );
  expect(refusals).toEqual([]);
  expect(notes()).toHaveLength(1);
  const { summary } = await daemonState(backup);
  expect(summary?.conditions).toContainEqual(
    expect.objectContaining({ code: 'state-restored', severity: 'info' }),
  );
});
