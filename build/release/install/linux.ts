// Installs the packages for Linux.

import { existsSync } from 'node:fs';
import { chmod, copyFile } from 'node:fs/promises';
import path from 'node:path';
import { headlessPackage } from '../../package/linux/configuration.ts';
import { headlessFolder } from '../../package/linux/root.ts';
import { runProgram } from '../../package/programs.ts';
import { thisMachine } from '../../package/target.ts';
import { checkAppImageWindow } from '../../package/verify/appimage.ts';
import { checkVersion, syncerAt } from '../../package/verify/command-line.ts';
import { debApplication } from '../../package/verify/deb.ts';
import { findingOf, type Finding } from '../../package/verify/findings.ts';
import { verifyCommand, verifyDaemon } from '../../package/verify/verify.ts';
import { checkServiceAnswers, desktopFindings } from './checks.ts';

export async function installDeb(file: string, version: string): Promise<readonly Finding[]> {
  const name = (await runProgram('dpkg-deb', ['--field', file, 'Package'])).trim();
  const folder = name === headlessPackage ? headlessFolder : `/${debApplication}`;
  const findings: Finding[] = [];
  await asRoot('apt-get', 'install', '--yes', '--no-install-recommends', file);
  try {
    findings.push(
      ...(name === headlessPackage
        ? await verifyDaemon(folder, { target: thisMachine(), version })
        : await desktopFindings(folder, version)),
      ...(await systemFindings(version)),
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

export async function installServerFile(
  file: string,
  version: string,
): Promise<readonly Finding[]> {
  await asRoot('sh', file);
  try {
    const findings = await verifyDaemon(headlessFolder, { target: thisMachine(), version });
    return [...findings, ...(await systemFindings(version))];
  } finally {
    await asRoot('sh', file, '--uninstall');
    await asRoot('rm', '-rf', '/etc/syncer', '/var/lib/syncer', '/run/syncer.removed');
  }
}

/** Checks the command and the service of an installed package. */
async function systemFindings(version: string): Promise<readonly Finding[]> {
  return [
    await findingOf('syncer on the PATH', () => checkVersion(syncerAt('syncer'), version)),
    await findingOf(
      'systemd service',
      async () => {
        await asRoot('systemctl', 'enable', '--now', 'syncer');
        await checkServiceAnswers((args) => asRoot('syncer', ...args));
      },
      existsSync('/run/systemd/system') ? undefined : 'systemd does not run',
    ),
  ];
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
    return await verifyCommand(syncer, version);
  } finally {
    await runProgram('podman', ['rmi', image]);
  }
}

function asRoot(program: string, ...args: readonly string[]): Promise<string> {
  return process.getuid?.() === 0
    ? runProgram(program, args)
    : runProgram('sudo', [program, ...args]);
}
