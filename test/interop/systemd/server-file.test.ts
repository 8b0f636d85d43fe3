// The server file under a real systemd, on a machine without Node, beside a real ServiceCenter. Each test continues the last.
// SERVER_FILE names a file to use instead of building one, such as one that was built on another system.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { skipNote } from '../../support/missing.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { releasedMissing, releasedVersion } from '../../support/released-program.ts';
import { buildPackage, releasedPackage } from './artifacts.ts';
import { eventually, startManagedMachine, type ManagedMachine } from './managed-machine.ts';
import { limitMs, machineUnavailable } from './virtual-machine.ts';

const skipped = skipNote(
  process.env.TEST_NIGHTLY === '1'
    ? (machineUnavailable() ?? releasedMissing() ?? registryUnavailable('servicecenter'))
    : 'it needs TEST_NIGHTLY=1',
);

let site: ManagedMachine;

const shell = (line: string) => site.machine.run(line);
const property = (name: string) => shell(`systemctl show --value --property ${name} syncer`);
const settingsAndKey = () =>
  shell('sudo sha256sum /etc/syncer/syncer.yaml /var/lib/syncer/pool.key');

async function expectWorking(): Promise<void> {
  await site.addInstances();
  await site.expectInSync();
  await eventually(() => property('ActiveState')).toBe('active');
  expect(await property('UnitFileState')).toBe('enabled');
}

describe.skipIf(skipped !== '')(`the server file${skipped}`, () => {
  const stops: (() => unknown)[] = [];
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'syncer-package-'));
    stops.push(() => rm(folder, { recursive: true }));
    const files = {
      'new.run': process.env.SERVER_FILE ?? (await buildPackage('server', folder)),
      'old.run': await releasedPackage('server'),
    };
    site = await startManagedMachine(files, (stop) => stops.unshift(stop), 'servicecenter');
  }, 4 * limitMs);
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => console.error(site.machine.journal.slice(-10_000)));
  });
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  it('installs and sets up a site with one command', async () => {
    expect(await shell('command -v node || true')).toBe('');
    const { code } = await site.manage('invite');
    const flags = `--cluster-name lab-3 --registry-addr ${site.lab.registry.url} --invitation ${code}`;
    const answer = await shell(`sudo sh /srv/new.run ${flags} --managed-by ops --json`);
    expect(JSON.parse(answer)).toMatchObject({ ok: true, connected: ['ops'] });
    await expectWorking();
  });

  it('restarts nothing when it runs again', async () => {
    const pid = await property('MainPID');
    await shell('sudo sh /srv/new.run');
    expect(await property('MainPID')).toBe(pid);
  });

  it('syncs again after a reboot', async () => {
    const boot = () => shell('cat /proc/sys/kernel/random/boot_id');
    const before = await boot();
    await shell('sudo systemd-run --on-active=2 --timer-property=AccuracySec=1 systemctl reboot');
    await eventually(boot).not.toBe(before);
    await expectWorking();
  });

  it('goes back to the last release after an uninstallation, and is upgraded from it', async () => {
    const before = await settingsAndKey();
    await shell('sudo sh /srv/old.run --uninstall --keep-copies && sudo sh /srv/old.run');
    expect(await shell('syncer --version')).toBe(releasedVersion);
    await expectWorking();

    const pid = await property('MainPID');
    await shell('sudo sh /srv/new.run');
    expect(await shell('syncer --version')).toBe(manifest.version);
    expect(await property('MainPID')).not.toBe(pid);
    expect(await settingsAndKey()).toBe(before);
    await expectWorking();
  });

  it('leaves only settings and state after an uninstallation', async () => {
    await shell('sudo sh /srv/new.run --uninstall');
    expect(await shell('ps -u syncer -o comm= || true')).toBe('');
    const left = await shell("sudo find /etc /usr /var -name '*syncer*' -prune");
    expect(left.split('\n')).toEqual(['/etc/syncer', '/var/lib/syncer']);
  });
});
