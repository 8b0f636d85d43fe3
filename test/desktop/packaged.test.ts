// The packaged application: built from the bundles, checked file by file, started, and used.

import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { variable } from '../../build/package/environment.ts';
import { makePackages } from '../../build/package/make.ts';
import { readManifest } from '../../build/package/manifest.ts';
import { thisMachine } from '../../build/package/target.ts';
import { placesIn, unpackedFolder } from '../../build/package/unpacked.ts';
import { checkDeb, debApplication, unpackDeb } from '../../build/package/verify/deb.ts';
import { checkFuses } from '../../build/package/verify/fuses.ts';
import { verifyPackage } from '../../build/package/verify/verify.ts';
import { root } from '../package/bundles.ts';
import { missingCommand, skipNote } from '../support/missing.ts';
import { killOnce, setUpByKeyboard, stopAndStart } from './flows.ts';
import { startKeyring } from './keyring.ts';
import { startScreen } from './screen.ts';
import { isAlive, nextWindow } from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import { daemonConfig, setStage, startSite, usedSettings } from './stage.ts';

/** Copies 500 MB on a busy disk, and may have to build etcd. */
const timeout = 900_000;
const target = thisMachine();
const runtime = inject('runtime');
/** An installed etcd saves the minutes that ours takes to build. */
const installedEtcd = variable(process.env, 'SYNCER_ETCD_RUNTIME') ?? '/usr/bin/etcd';
const hasEtcd = existsSync(installedEtcd);
const missingGo = hasEtcd
  ? undefined
  : missingCommand('go', 'install Go, or set SYNCER_ETCD_RUNTIME');
const missing = 'missing' in runtime ? runtime.missing : missingGo;
const missingDpkg = missingCommand('dpkg-deb', 'install dpkg');
const makesDeb = target.platform === 'linux' && missingDpkg === undefined;

describe.skipIf(missing)(`the packaged application${skipNote(missing)}`, { timeout }, () => {
  let output = '';
  let version = '';
  /** What users get: the content of the Debian package, where one is built. */
  let application = '';

  beforeAll(async () => {
    output = await mkdtemp(path.join(tmpdir(), 'syncer packages-'));
    ({ version } = await readManifest(root));
    const made = await makePackages({
      root,
      bundles: inject('built'),
      output,
      target,
      forms: makesDeb ? ['deb'] : ['dir'],
      electronFolder: variable(process.env, 'ELECTRON_OVERRIDE_DIST_PATH'),
      quick: true,
      environment: hasEtcd ? { SYNCER_ETCD_RUNTIME: installedEtcd } : {},
    });
    const deb = made.find((name) => name.endsWith('.deb'));
    if (deb !== undefined) await unpackDeb(deb, path.join(output, 'root'));
    application = makesDeb
      ? path.join(output, 'root', debApplication)
      : unpackedFolder(output, target);
  }, timeout);

  afterAll(() => rm(output, { recursive: true, force: true, maxRetries: 5 }), timeout);

  it('has every file and fuse, and its command line, cluster mode and window start', async (context) => {
    const environment = process.env;
    const findings = await verifyPackage({ folder: application, target, version, environment });
    expect(findings.filter(({ problem }) => problem !== undefined)).toEqual([]);
    const skipped = findings.flatMap((finding) => finding.skipped ?? []);
    context.skip(skipped.length > 0, skipped.join('; '));
    expect(findings).toHaveLength(7);
  });

  it('has no update feed unless the publisher names one', () => {
    const { resources } = placesIn(application, target);
    const present = ['app.asar', 'app-update.yml'].filter((name) =>
      existsSync(path.join(resources, name)),
    );
    expect(present).toEqual(['app.asar']);
  });

  it(
    'can be set up, stopped, started, and recovers from a crash, as from a checkout',
    { tags: 'linux' },
    async (context) => {
      const missingKeyring = missingCommand('gnome-keyring-daemon', 'install gnome-keyring');
      context.skip(missingKeyring !== undefined, missingKeyring);
      const stage = await setStage();
      const keyring = await startKeyring(stage.screen);
      const elsewhere = await startSite('shanghai');
      const shell = await spawnShell(stage.screen, {
        command: [placesIn(application, target).executable],
        settings: 'version: 1\nkeepDaemonOnQuit: false\n',
        flags: ['--password-store=gnome-libsecret'],
      });
      try {
        await setUpByKeyboard(shell, stage, elsewhere);
        const config = await shell.call('daemon', 'config');
        expect(config).toMatchObject({ value: { secretsSealed: true } });
        await stopAndStart(shell, stage, /: in sync with 1 site$/);
        await killOnce(shell, stage, /: in sync with 1 site$/);
        const daemon = await shell.daemonPid();
        await shell.close();
        expect(isAlive(daemon)).toBe(false);
      } finally {
        await shell.close();
        await elsewhere.close();
        await keyring.close();
        await stage.close();
      }
    },
  );

  it('runs the sample sites, and removes them when it quits', { tags: 'linux' }, async () => {
    const screen = await startScreen();
    const shell = await spawnShell(screen, { command: [placesIn(application, target).executable] });
    try {
      const button = (await shell.window()).getByRole('button', { name: 'sample sites' });
      const page = await nextWindow(shell, () => button.click());
      await page.getByRole('heading', { name: 'In sync with all 4 sites' }).waitFor();
      await shell.close({ keep: true });
      expect(existsSync(path.join(shell.folder, 'sample-sites'))).toBe(false);
    } finally {
      await shell.close();
      await screen.close();
    }
  });

  it("offers cluster mode with the package's own etcd", { tags: 'linux' }, async () => {
    const screen = await startScreen();
    const shell = await spawnShell(screen, {
      command: [placesIn(application, target).executable],
      environment: { PATH: output },
    });
    const problemsWith = async (etcdBinary: string): Promise<string> => {
      const changes = Object.entries({ mode: 'cluster', 'cluster.etcdBinary': etcdBinary }).map(
        ([key, value]) => ({ key, valueJson: JSON.stringify(value) }),
      );
      return JSON.stringify(await shell.call('daemon', 'validateConfig', { changes }));
    };
    try {
      expect(await problemsWith('another-etcd')).toContain('etcd.missing');
      expect(await problemsWith('etcd')).toMatch(/^{"value":(?!.*etcd\.missing)/);
    } finally {
      await shell.close();
      await screen.close();
    }
  });

  it(
    'starts at login, and takes no policy or code from whoever starts it',
    { tags: 'linux' },
    async () => {
      const screen = await startScreen();
      const { executable } = placesIn(application, target);
      const shell = await spawnShell(screen, {
        command: [executable],
        config: daemonConfig({ url: 'http://127.0.0.1:9' }),
        settings: `${usedSettings}startAtLogin: true\n`,
        policy: 'startAtLogin: false\n',
        environment: {
          NODE_OPTIONS: '--require=/missing.js --max-old-space-size=300',
          SYNCER_NODE_BINARY: '/missing',
        },
      });
      try {
        const variables = await readFile(`/proc/${await shell.daemonPid()}/environ`, 'utf8');
        // A fuse of Electron deletes the whole variable.
        expect(variables.split('\0')).toContain('NODE_OPTIONS=');
        const entry = path.join(shell.folder, 'config/autostart/servicecenter-syncer.desktop');
        expect(await readFile(entry, 'utf8')).toContain(`Exec="${executable}"`);
      } finally {
        await shell.close();
        await screen.close();
      }
    },
  );

  it('would be rejected with the wrong fuses', async () => {
    if ('missing' in runtime) throw new Error(runtime.missing);
    await expect(checkFuses(runtime.executable)).rejects.toThrow(/runAsNode/);
  });

  it(
    'is in the Debian package, with service, command, completions, manual and desktop entry',
    { tags: 'linux' },
    async (context) => {
      context.skip(!makesDeb, missingDpkg);
      const skipped = await checkDeb(path.join(output, 'root'), version);
      context.skip(skipped.length > 0, skipped.join('; '));
    },
  );
});
