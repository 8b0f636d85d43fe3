// Upgrades that fail in ways that only time can show, and power cuts. The starter has real time, so each case has its own sites.
// @module-tag root

import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { describe, it, type TestContext } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { poll } from '../support/poll.ts';
import type { Defect } from '../support/upgrades.ts';
import { startUpgradableSite, type UpgradableSite } from './upgradable-site.ts';

const packaged = manifest.version;
const until = (isSo: () => boolean | Promise<boolean>, everyMs = 100) =>
  poll(async () => (await isSo()) || undefined, 400_000, everyMs);

async function start({ onTestFinished, onTestFailed }: TestContext): Promise<UpgradableSite> {
  const site = await startUpgradableSite((stop) =>
    onTestFinished(async () => {
      await stop();
    }),
  );
  onTestFailed(() => console.error(site.service.output.slice(-5_000)));
  return site;
}

const isHealthy = async ({ client }: UpgradableSite) =>
  ((await client.call('getUpgrade', {})).trial?.healthyMs ?? 0) > 0;
const has = (site: UpgradableSite, name: string) =>
  lstatSync(site.at('data/programs', packaged, name), { throwIfNoEntry: false }) !== undefined;

describe.concurrent('an upgrade', { timeout: 600_000 }, () => {
  it('is undone if its manager vanishes', async (context) => {
    const site = await start(context);
    const manager = site.startUpgrade(await site.release('9.1.0'));
    await until(() => isHealthy(site));
    await manager.vanish();
    await until(async () => (await site.local('status')).identity.version === packaged, 1_000);
    await site.expectWorking(packaged);
    await until(async () =>
      (await site.warning())!.includes('not confirmed by a manager within five minutes'),
    );
  });

  it('is shown at the other sites while its crash lasts', async (context) => {
    const site = await start(context);
    site.startUpgrade(await site.release('9.1.0'));
    await until(() => isHealthy(site));
    await until(async () => JSON.stringify(await site.manage('members')).includes('syncer-trial'));
    await site.service.stop('by a power cut');
    const conditions = async () => JSON.stringify((await site.manage('status')).summary.conditions);
    await until(async () => (await conditions()).includes('with version 9.1.0 on trial'));
    site.service.start();
    await site.expectWorking(packaged);
    context.expect(await conditions()).not.toContain('with version 9.1.0 on trial');
  });

  it.for<[Defect, string]>([
    ['no-pool', 'is not connected with ops'],
    ['hangs', 'did not respond for a minute. Its last output: migrating'],
    ['hangs-later', 'did not respond for a minute'],
    ['no-registry', 'does not read its registry'],
    ['cannot-write', 'does not write to its registry'],
    ['crashes-later', 'Error: out of bounds'],
  ])('is undone with the defect %s', async ([defect, why], context) => {
    const site = await start(context);
    const result = await site.upgrade(await site.release('9.1.0', defect), '2m');
    context.expect(result).toMatchObject({ exit: 1, outcome: 'undone' });
    await site.expectWorking(packaged);
    await until(async () => (await site.warning()) !== undefined);
    context.expect(await site.warning()).toContain(why);
  });

  it('leaves the former version after a power cut at every step, and the new one after its confirmation', async (context) => {
    const site = await start(context);
    const inbox = site.at('data/programs/inbox');
    const steps: Record<string, [Defect, () => boolean | Promise<boolean>]> = {
      sending: ['slow-check', () => existsSync(inbox) && readdirSync(inbox).length > 0],
      assembling: ['slow-check', () => has(site, '9.1.0')],
      checking: ['slow-check', () => has(site, '9.1.0/node/node')],
      stopping: ['slow-start', () => has(site, 'next')],
      starting: ['slow-start', () => has(site, 'tried') && !has(site, 'next')],
      'on trial': ['slow-start', () => isHealthy(site)],
    };
    const files = new Map<Defect, string>();
    for (const [step, [defect, isThere]] of Object.entries(steps)) {
      const file = files.get(defect) ?? (await site.release('9.1.0', defect));
      files.set(defect, file);
      // The manager would otherwise finish the upgrade.
      const manager = site.startUpgrade(file);
      await until(isThere, 2);
      await site.service.stop('by a power cut');
      await manager.vanish();
      site.service.start();
      // That link is only the request for a trial, which then has to be cut short too.
      if (step === 'stopping') {
        await until(() => isHealthy(site));
        await site.service.stop('by a power cut');
        site.service.start();
      }
      await site.expectWorking(packaged);
      await site.local('upgrade dismiss');
    }

    const manager = site.startUpgrade(files.get('slow-start')!);
    await until(() => isHealthy(site));
    await manager.vanish();
    context
      .expect(await site.upgrade(files.get('slow-start')!), 'it continues')
      .toMatchObject({ exit: 0, sentBytes: 0 });
    await site.service.stop('by a power cut');
    site.service.start();
    await site.expectWorking('9.1.0');
  });
});
