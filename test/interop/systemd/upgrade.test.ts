// An upgrade from afar with real power cuts: the machine resets itself without writing its page cache. Each test continues the last.

import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { skipNote } from '../../support/missing.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { createKey, laterVersion, signed } from '../../support/upgrades.ts';
import { buildPackage, unpacked } from './artifacts.ts';
import { eventually, startManagedMachine, type ManagedMachine } from './managed-machine.ts';
import { limitMs, machineUnavailable } from './virtual-machine.ts';

const skipped = skipNote(
  process.env.TEST_NIGHTLY === '1' ? machineUnavailable() : 'it needs TEST_NIGHTLY=1',
);
const programs = '/var/lib/syncer/programs';
const own = `${programs}/${manifest.version}`;

let site: ManagedMachine;
let [installer, later, publicKey] = ['', '', ''];

const shell = (line: string) => site.machine.run(line);
const boot = () => shell('cat /proc/sys/kernel/random/boot_id');

/** Resolves when the machine is back. `meanwhile` is called when the trap is set, and returns what ends it at the cut. */
async function cutPowerWhen(
  condition: string,
  meanwhile = (): (() => void) => () => undefined,
): Promise<void> {
  const before = await boot();
  const trap = `until ${condition}; do sleep 0.2; done; echo b >/proc/sysrq-trigger`;
  await shell(`sudo systemd-run --no-block sh -c '${trap}'`).catch(() => undefined);
  const end = meanwhile();
  await eventually(() => boot().catch(() => 'down')).not.toBe(before);
  end();
  await eventually(boot).not.toBe(before);
}

function startUpgrade(): () => void {
  const words = [
    'upgrade',
    later,
    '--at',
    'lab-3',
    '--yes',
    '--observe',
    '5s',
    '--data-dir',
    site.managerDir,
  ];
  const child = spawn(process.execPath, [syncerProgram, ...words], {
    env: cleanEnvironment(),
    stdio: 'inherit',
  });
  return () => child.kill('SIGKILL');
}

async function expectWorking(version: string): Promise<void> {
  await site.addInstances();
  await site.expectInSync();
  await eventually(async () => (await site.manage('version --at lab-3')).daemon.version).toBe(
    version,
  );
  expect(await shell('systemctl is-active syncer')).toBe('active');
}

describe.skipIf(skipped !== '')(`an upgrade from afar${skipped}`, () => {
  const stops: (() => unknown)[] = [];
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'syncer-package-'));
    stops.push(() => rm(folder, { recursive: true }));
    installer = process.env.SERVER_FILE ?? (await buildPackage('server', folder));
    const key = await createKey(join(folder, 'ops.key'));
    ({ publicKey } = key);
    later = await signed(await laterVersion(await unpacked(installer, folder), '9.1.0'), key);
    site = await startManagedMachine({}, (stop) => stops.unshift(stop));
  }, 4 * limitMs);
  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => console.error(site.machine.journal.slice(-10_000)));
  });
  afterAll(async () => {
    for (const stop of stops) await stop();
  });

  it('begins with a machine that one line has installed', async () => {
    const { line } = await site.manage(`invite --program ${installer}`);
    await shell(
      `${line} --cluster-name lab-3 --registry-addr ${site.lab.registry.url} --managed-by ops --upgrade-key ${publicKey}`,
    );
    await expectWorking(manifest.version);
  });

  it.each([
    ['files arrive', `[ -d ${programs}/inbox ]`],
    ['the version is put together', `[ -e ${own}/9.1.0/node/node ]`],
  ])('leaves the former version if the power is cut while %s', async (_, condition) => {
    await cutPowerWhen(condition, startUpgrade);
    await expectWorking(manifest.version);
  });

  it('leaves the former version if the power is cut at the switch, and again during the trial', async () => {
    await cutPowerWhen(`[ -L ${own}/next ] && sleep 1`, startUpgrade);
    await cutPowerWhen(`[ -L ${own}/tried ] && sleep 1`);
    await expectWorking(manifest.version);
    expect(await shell('sudo syncer status || true')).toMatch(
      /interrupted\s+before\s+its\s+confirmation/,
    );
  });

  it('keeps the new version if the power is cut after the confirmation', async () => {
    await cutPowerWhen(`[ -L ${own}/current ] && sleep 1`, startUpgrade);
    await expectWorking('9.1.0');
  });
});
