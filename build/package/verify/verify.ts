// The check after packing: the right files are there, and everything that can run on this machine starts.

import path from 'node:path';
import type { Environment } from '../environment.ts';
import { headlessPackage } from '../linux/configuration.ts';
import { whyNotHere, type PackageTarget } from '../target.ts';
import { placesIn } from '../unpacked.ts';
import { checkAppImage, checkAppImageWindow } from './appimage.ts';
import { checkCluster } from './cluster.ts';
import { checkCommandLine, checkDemo } from './command-line.ts';
import { checkDebFile, checkHeadlessDeb } from './deb.ts';
import { checkFiles } from './files.ts';
import { findingOf, type Finding } from './findings.ts';
import { checkFuses } from './fuses.ts';
import { checkImage, whyNoContainer } from './image.ts';
import { checkInstaller } from './nsis.ts';
import { checkWindow, whyNoWindow } from './window.ts';

export interface VerifyInput {
  /** The unpacked or installed application (unpacked.ts). */
  readonly folder: string;
  readonly target: PackageTarget;
  /** The version that every part must report. */
  readonly version: string;
  readonly environment: Environment;
}

const window = 'window with a running daemon';

/** Checks the desktop program in a folder. */
export async function verifyPackage(input: VerifyInput): Promise<readonly Finding[]> {
  const { folder, target, version, environment } = input;
  const { executable, resources } = placesIn(folder, target);
  return [
    await findingOf('files', () => checkFiles(executable, resources, target)),
    await findingOf('fuses', () => checkFuses(executable)),
    ...(await verifyDaemon(resources, target, version)),
    await findingOf(
      window,
      () => checkWindow(executable, version, environment),
      whyNotHere(target) ?? whyNoWindow(environment),
    ),
  ];
}

/** Starts what every package has in its resources. */
export async function verifyDaemon(
  resources: string,
  target: PackageTarget,
  version: string,
): Promise<readonly Finding[]> {
  const foreign = whyNotHere(target);
  return [
    await findingOf('command line', () => checkCommandLine(resources, target, version), foreign),
    await findingOf('two sites in sync', () => checkDemo(resources, target), foreign),
    await findingOf('cluster mode', () => checkCluster(resources, target), foreign),
  ];
}

/** Checks the packages that were made of the folder. A zip or a dmg is only that folder. */
export async function verifyForms(
  files: readonly string[],
  input: VerifyInput,
): Promise<readonly Finding[]> {
  const { folder, target, version, environment } = input;
  const findings: Finding[] = [];
  for (const file of files) {
    const name = path.basename(file);
    const check = async (run: () => unknown, skipped?: string, title = name): Promise<void> => {
      findings.push(await findingOf(title, run, skipped));
    };
    const addSkipped = (reasons: readonly string[]): void => {
      findings.push(...reasons.map((skipped) => ({ name: `part of ${name}`, skipped })));
    };
    if (name.endsWith('.exe')) await check(() => checkInstaller(file, folder));
    else if (name.endsWith('-oci.tar')) await check(() => checkImage(file), whyNoContainer());
    else if (name.startsWith(headlessPackage)) {
      await check(() => checkHeadlessDeb(file, target, version).then(addSkipped));
    } else if (name.endsWith('.deb')) {
      await check(() => checkDebFile(file, version).then(addSkipped));
    } else if (name.endsWith('.AppImage')) {
      await check(() => checkAppImage(file, target), whyNotHere(target));
      await check(
        () => checkAppImageWindow(file, version, environment),
        whyNotHere(target) ?? whyNoWindow(environment),
        `${name}: ${window}`,
      );
    }
  }
  return findings;
}
