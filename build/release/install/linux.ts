// Installs the packages for Linux.

import { existsSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import path from 'node:path';
import { headlessPackage } from '../../package/linux/configuration.ts';
import { runProgram } from '../../package/programs.ts';
import { thisMachine } from '../../package/target.ts';
import { checkAppImageWindow } from '../../package/verify/appimage.ts';
import { checkVersion, syncerAt } from '../../package/verify/command-line.ts';
import { debApplication } from '../../package/verify/deb.ts';
import { findingOf, type Finding } from '../../package/verify/findings.ts';
import { verifyDaemon } from '../../package/verify/verify.ts';
import { checkServiceAnswers, commandFindings, desktopFindings } from './checks.ts';

export async function installDeb(file: string, version: string): Promise<readonly Finding[]> {
  const name = (await runProgram('dpkg-deb', ['--field', file, 'Package'])).trim();
  const folder = name === headlessPackage ? '/usr/lib/servicecenter-syncer' : `/${debApplication}`;
  const findings: Finding[] = [];
  await asRoot('apt-get', 'install', '--yes', '--no-install-recommends', file);
  try {
    findings.push(
      await findingOf('syncer on the PATH', () => checkVersion(syncerAt('syncer'), version)),
      ...(name === headlessPackage
        ? await verifyDaemon(folder, thisMachine(), version)
        : await desktopFindings(folder, version)),
      await findingOf(
        'systemd service',
        async () => {
          await asRoot('systemctl', 'enable', '--now', 'syncer');
          await checkServiceAnswers((args) => asRoot('syncer', ...args));
        },
        existsSync('/run/systemd/system') ? undefined : 'systemd does not run',
      ),
    );
  } finally {
    await asRoot('apt-get', 'purge', '--yes', name);
  }
  const purge = await findingOf('purge', () => {
    const left = [folder, '/etc/syncer', '/var/lib/syncer'].filter((place) => existsSync(place));
    if (left.length > 0) throw new Error(`it leaves ${left.join(', ')}`);
  });
  return [...findings, purge];
}

export async function installAppImage(
  file: string,
  version: string,
  work: string,
): Promise<readonly Finding[]> {
  // A download is not executable.
  const copy = path.join(work, path.basename(file));
  await copyFile(file, copy);
  await chmod(copy, 0o755);
  const start = (): Promise<void> => checkAppImageWindow(copy, version, process.env);
  return [await findingOf('window with a running daemon', start)];
}

/** Loads and runs the image with Podman, as the manual says. */
export async function installImage(file: string, version: string): Promise<readonly Finding[]> {
  const image = `servicecenter-syncer:${version}`;
  await runProgram('podman', ['load', '--input', file]);
  try {
    const syncer = syncerAt('podman', 'run', '--rm', '--read-only', '--pull=never', image);
    return await commandFindings(syncer, version);
  } finally {
    await runProgram('podman', ['rmi', image]);
  }
}

function asRoot(program: string, ...args: readonly string[]): Promise<string> {
  return process.getuid?.() === 0
    ? runProgram(program, args)
    : runProgram('sudo', [program, ...args]);
}
