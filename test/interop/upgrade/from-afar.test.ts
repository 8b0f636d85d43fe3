// The starter and the daemon of the last release take this version from a manager.
// @module-tag root

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { startUpgradableSite } from '../../fleet/upgradable-site.ts';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { skipNote } from '../../support/missing.ts';
import {
  releasedMissing,
  releasedProgram,
  releasedVersion,
} from '../../support/released-program.ts';

const skipped = skipNote(releasedMissing());
const patiently = { timeout: 120_000, interval: 250 };

it.skipIf(skipped !== '')(
  `the last release takes over again after a failed trial, and is then upgraded for good${skipped}`,
  async ({ onTestFinished, onTestFailed }) => {
    const rules = { export: [{ match: { service: 'private' }, action: 'exclude' }] };
    const site = await startUpgradableSite(
      (stop) =>
        onTestFinished(async () => {
          await stop();
        }),
      'keep',
      // With this key, only the data directory has the level. The release reads a lost one as 0.2.0.
      { initialCompatibility: '0.4.0', rules },
    );
    onTestFailed(() => console.error(site.service.output.slice(-5_000)));
    const level = async (): Promise<string> => {
      const words = [releasedProgram(), 'compatibility', '--data-dir', site.at('data')];
      return (await promisify(execFile)(process.execPath, words, { env: cleanEnvironment() }))
        .stdout;
    };
    const rulesInForce = async () =>
      (await site.client.call('getConfig', {})).entries.filter(({ key }) =>
        key.startsWith('rules.'),
      );
    const before = { level: await level(), rules: await rulesInForce() };
    expect(before.level).toContain('has compatibility level 0.4.0');
    expect(JSON.stringify(before.rules)).toContain('private');
    const file = await site.release(manifest.version);

    const manager = site.startUpgrade(file);
    await expect
      .poll(async () => (await site.client.call('getUpgrade', {})).trial?.healthyMs, patiently)
      .toBeGreaterThan(0);
    expect((await site.local('status')).identity.version).toBe(manifest.version);
    // The release has to read what the trial has written.
    expect(await site.local('token create --name trial --role viewer')).toMatchObject({ exit: 0 });
    await site.service.stop('by a power cut');
    await manager.vanish();
    site.service.start();
    await site.expectWorking(releasedVersion);
    expect({ level: await level(), rules: await rulesInForce() }).toEqual(before);
    expect((await site.local('token list')).tokens).toMatchObject([{ name: 'trial' }]);

    expect(await site.upgrade(file)).toMatchObject({ exit: 0, outcome: 'upgraded' });
    await site.service.stop('by a power cut');
    site.service.start();
    await site.expectWorking(manifest.version);
    expect(await rulesInForce()).toEqual(before.rules);
  },
);
