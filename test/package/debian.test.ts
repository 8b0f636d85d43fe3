// What a Debian package does on a machine: its scripts run here with an invented systemctl, below a folder that stands
// for `/`. The rights of packed files.

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { packFolder } from '../../build/package/headless/image.ts';
import { debianVersion } from '../../build/package/linux/configuration.ts';
import { writeDebScripts } from '../../build/package/linux/deb-scripts.ts';
import { servicePaths } from '../../proto/service/paths.ts';
import { root } from './bundles.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer-debian-'));
});

afterEach(() => rm(folder, { recursive: true, force: true }));

async function write(name: string, text: string, mode: number): Promise<void> {
  const file = path.join(folder, name);
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, text);
  await chmod(file, mode);
}

describe('the scripts', { tags: 'posix' }, () => {
  /** Remembers in files whether the service is enabled and runs, as systemd does. */
  const systemctl = `#!/bin/sh
cd "$(dirname "$0")/.."
for word; do case $word in --now) now=1 ;; --*) ;; *.service) ;; *) verb=$word ;; esac; done
case $verb in
  is-enabled) [ -e enabled ] ;;
  is-active) cat state 2>/dev/null; [ -e active ] ;;
  enable) touch enabled ;;
  start) touch active ;;
  disable) rm -f enabled; [ -z "$now" ] || rm -f active ;;
esac
`;

  beforeEach(async () => {
    await write('bin/systemctl', systemctl, 0o755);
    for (const name of ['systemd-sysusers', 'getent']) {
      await write(`bin/${name}`, '#!/bin/sh\n', 0o755);
    }
    for (const name of ['chown', 'usermod']) {
      await write(`bin/${name}`, `#!/bin/sh\necho "$@" >> "$0.log"\n`, 0o755);
    }
    await write('bin/id', '#!/bin/sh\necho "user-$2"\n', 0o755);
    for (const name of ['run/systemd/system', 'etc/syncer', 'var/lib/syncer']) {
      await mkdir(path.join(folder, name), { recursive: true });
    }
    await writeDebScripts(root, path.join(folder, 'scripts'), 'headless');
    const before = await readFile(path.join(root, 'build/package/linux/before-remove.sh'), 'utf8');
    await write('scripts/before-remove.sh', before, 0o755);
  });

  async function run(script: string, ...words: string[]): Promise<string> {
    const text = await readFile(path.join(folder, 'scripts', `${script}.sh`), 'utf8');
    const here = text.replace(
      /\/(?=run\/|etc\/(?:syncer|default)|var\/|usr\/lib\/)/g,
      `${folder}/`,
    );
    const PATH = `${folder}/bin:${process.env.PATH ?? ''}`;
    return execFileSync('sh', ['-c', here, script, ...words], {
      env: { PATH, SUDO_UID: '1000' },
      stdio: 'pipe',
      encoding: 'utf8',
    });
  }

  const is = (state: 'enabled' | 'active'): boolean => existsSync(path.join(folder, state));

  it('let the service go on if apt removes one package to make room for the other', async () => {
    await write('enabled', '', 0o644);
    await write('active', '', 0o644);
    await run('before-remove', 'remove');
    expect([is('enabled'), is('active')]).toEqual([false, false]);
    await run('after-remove', 'remove');
    await run('after-install', 'configure');
    expect([is('enabled'), is('active')]).toEqual([true, true]);
  });

  it('do the same for a service that waits for its address', async () => {
    await write('state', 'activating', 0o644);
    await run('before-remove', 'remove');
    await run('after-install', 'configure');
    expect(is('active')).toBe(true);
  });

  it('say what is true in both steps of a purge', async () => {
    expect(await run('after-remove', 'remove')).toMatch(/^Only a purge deletes the settings/);
    expect(await run('after-remove', 'purge')).toMatch(/^Deleting the settings/);
  });

  it('start nothing at the first installation, nor after a purge', async () => {
    await run('after-install', 'configure');
    expect([is('enabled'), is('active')]).toEqual([false, false]);
    await write('enabled', '', 0o644);
    await write('active', '', 0o644);
    await run('before-remove', 'remove');
    await run('after-remove', 'purge');
    expect(existsSync(path.join(folder, 'etc/syncer'))).toBe(false);
    await mkdir(path.join(folder, 'etc/syncer'));
    await run('after-install', 'configure');
    expect([is('enabled'), is('active')]).toEqual([false, false]);
  });

  const logOf = (name: string): Promise<string> =>
    readFile(path.join(folder, `bin/${name}.log`), 'utf8');
  const modeOf = (name: string): number => statSync(path.join(folder, name)).mode & 0o777;

  async function installDesktop(...words: string[]): Promise<void> {
    const part = await readFile(path.join(root, 'build/package/linux/desktop-access.sh'), 'utf8');
    await write('scripts/desktop-access.sh', `set -e\n${part}`, 0o755);
    for (const script of ['after-install', 'desktop-access']) await run(script, ...words);
  }

  it('close the settings to other users, but not the policy of the desktop program', async () => {
    await write('etc/syncer/sign-in.secret', '', 0o644);
    await write('etc/syncer/desktop.yaml', '', 0o640);
    await run('after-install', 'configure');
    expect(modeOf('etc/syncer') & 0o007).toBe(0);
    await installDesktop('configure');
    expect(modeOf('etc/syncer') & 0o007).toBe(0o001);
    expect(modeOf('etc/syncer/sign-in.secret')).toBe(0o640);
    expect(modeOf('etc/syncer/desktop.yaml')).toBe(0o644);
    expect(await logOf('chown')).toContain('sign-in.secret');
    expect(await logOf('chown')).not.toContain('desktop.yaml');
  });

  it('make the user who installs the desktop program an operator, but nobody in an upgrade', async () => {
    await installDesktop('configure');
    await installDesktop('configure', '0.1.0');
    expect(await logOf('usermod')).toBe('--append --groups syncer -- user-1000\n');
  });

  it('succeed if somebody deleted the settings, and if the state is on a disk of its own', async () => {
    await run('after-install', 'configure', '0.1.0');
    // As rm ends where a folder is a mount point.
    await write('bin/rm', '#!/bin/sh\nexit 1\n', 0o755);
    await run('after-remove', 'purge');
  });
});

it.for([
  ['0.2.0', '0.3.0-rc.1'],
  ['0.3.0-rc.2', '0.3.0-rc.10'],
  ['0.3.0-rc.1', '0.3.0'],
  ['0.3.0-rc-1', '0.3.0'],
] as const)('lets dpkg upgrade from %s to %s', ([from, to], context) => {
  context.skip(!existsSync('/usr/bin/dpkg'), 'dpkg is not installed');
  const question = ['--compare-versions', debianVersion(from), 'lt', debianVersion(to)];
  expect(spawnSync('dpkg', question).status).toBe(0);
});

describe('the unit', async () => {
  const text = await readFile(path.join(root, 'build/package/linux/syncer.service'), 'utf8');
  const setting = (key: string): string | undefined =>
    new RegExp(`^${key}=(.*)$`, 'm').exec(text)?.[1];

  it('lets the daemon stop its etcd, after it has handed over', () => {
    expect(setting('KillMode')).toBe('process');
    expect(setting('ExecStopPost')).toContain('end-processes.sh');
  });

  it('begins each command with a program that SELinux lets leave the domain of systemd', async () => {
    const cleanup = path.join(root, 'build/package/linux/syncer-cleanup.service');
    const programs = (text + (await readFile(cleanup, 'utf8'))).match(/(?<=^Exec\w+=-?)\/\S+/gm);
    expect(new Set(programs)).toEqual(new Set(['/usr/bin/env', '/bin/true']));
    expect(setting('SyslogIdentifier')).toBe('syncer');
  });

  it('waits for readiness, has a watchdog, and never stops trying', () => {
    const keys = ['Type', 'NotifyAccess', 'WatchdogSec', 'StartLimitIntervalSec'];
    expect(keys.map(setting)).toEqual(['notify', 'all', '90', '0']);
  });

  it('uses the paths where commands and the desktop program look', () => {
    const { configFile, dataDirectory, operatorDirectory } = servicePaths('linux')!;
    expect(setting('ExecStart')).toContain(`--config ${configFile} --data-dir ${dataDirectory}`);
    expect(`/run/${setting('RuntimeDirectory')}`).toBe(operatorDirectory);
  });

  it('may listen on port 443, and has no other capability', () => {
    for (const key of ['CapabilityBoundingSet', 'AmbientCapabilities']) {
      expect(setting(key)).toBe('CAP_NET_BIND_SERVICE');
    }
  });

  it('takes its proxy from an optional file that the daemon cannot replace', () => {
    expect(setting('EnvironmentFile')).toBe('-/etc/default/syncer');
    expect(setting('ReadWritePaths')).toBe('/etc/syncer');
  });

  it('opens the operator directory to its group, and the data to nobody', () => {
    const keys = ['Group', 'RuntimeDirectoryMode', 'StateDirectoryMode'];
    expect(keys.map(setting)).toEqual(['syncer', '0750', '0700']);
  });
});

describe('what was built with a umask of 077', { tags: 'linux' }, () => {
  beforeEach(async () => {
    await write('from/index.js', '', 0o600);
    await write('from/node', '', 0o700);
    await chmod(path.join(folder, 'from'), 0o700);
  });

  const rights = (listing: string): readonly string[] =>
    listing
      .split('\n')
      .filter((line) => /index\.js|node|syncer\.yaml/.test(line))
      .map((line) => line.slice(0, 10));

  it('can be read by every user in a Debian package, except the settings', async (context) => {
    context.skip(!existsSync('/usr/bin/dpkg-deb'), 'dpkg-deb is not installed');
    await write('from/syncer.yaml', '', 0o640);
    const file = path.join(folder, 'out.deb');
    const fields = {
      name: 'x',
      version: '1',
      architecture: 'all',
      maintainer: 'x <x@x.example>',
      description: 'x',
    };
    execFileSync(process.execPath, [
      path.join(root, 'build/package/linux/fpm.ts'),
      ...['-s', 'dir', '-t', 'deb', '--deb-compression', 'gz', '--package', file],
      ...Object.entries(fields).flatMap(([name, value]) => [`--${name}`, value]),
      ...['--config-files', '/etc/x/syncer.yaml', `${folder}/from/=/etc/x`],
    ]);
    const listing = execFileSync('dpkg-deb', ['-c', file], { encoding: 'utf8' });
    expect(rights(listing)).toEqual(['-rw-r--r--', '-rwxr-xr-x', '-rw-r-----']);
  });

  it('can be read by the user of the container image', () => {
    const file = path.join(folder, 'layer.tar');
    packFolder(path.join(folder, 'from'), file, 0);
    const listing = execFileSync('tar', ['-tvf', file], { encoding: 'utf8' });
    expect(listing).toMatch(/^drwxr-xr-x/);
    expect(rights(listing)).toEqual(['-rw-r--r--', '-rwxr-xr-x']);
  });
});
