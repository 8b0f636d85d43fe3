// The check after packing: the right files are there, and everything that can run on this machine starts.

import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Environment } from '../environment.ts';
import { headlessPackage } from '../linux/configuration.ts';
import { runProgram } from '../programs.ts';
import { whyNotHere } from '../target.ts';
import { placesIn } from '../unpacked.ts';
import { checkAppImage, checkAppImageWindow } from './appimage.ts';
import { checkClosedPool } from './closed-pool.ts';
import { checkCluster } from './cluster.ts';
import { checkSync, checkVersion, packagedSyncer, type Syncer } from './command-line.ts';
import { checkDebFile, unpackHeadlessDeb } from './deb.ts';
import { checkFiles } from './files.ts';
import { findingOf, type Expected, type Finding } from './findings.ts';
import { checkFuses } from './fuses.ts';
import { checkImage, whyNoContainer } from './image.ts';
import { checkInstaller } from './nsis.ts';
import { checkWindow, whyNoWindow } from './window.ts';

export interface VerifyInput extends Expected {
  /** The unpacked or installed application (unpacked.ts). */
  readonly folder: string;
  readonly environment: Environment;
}

const window = 'window with its daemon in a closed pool';

/** Checks the desktop program in a folder. */
export async function verifyPackage(input: VerifyInput): Promise<readonly Finding[]> {
  const { folder, target, version, environment } = input;
  const { executable, resources } = placesIn(folder, target);
  return [
    await findingOf('files', () => checkFiles(executable, resources, input)),
    await findingOf('fuses', () => checkFuses(executable)),
    ...(await verifyDaemon(resources, input)),
    await findingOf(
      window,
      () => checkWindow(executable, version, environment),
      whyNotHere(target) ?? whyNoWindow(environment),
    ),
  ];
}

/** Checks a package by its command alone. */
export async function verifyCommand(
  syncer: Syncer,
  version: string,
  skipped?: string,
): Promise<readonly Finding[]> {
  return [
    await findingOf('command line', () => checkVersion(syncer, version), skipped),
    await findingOf('two sites in sync', () => checkSync(syncer), skipped),
    await findingOf('closed pool with plain Node', () => checkClosedPool(syncer), skipped),
  ];
}

/** Starts what every package has in its resources. */
export async function verifyDaemon(
  resources: string,
  { target, version, withoutEtcd }: Expected,
): Promise<readonly Finding[]> {
  const foreign = whyNotHere(target);
  const noCluster = withoutEtcd === true ? 'the package has no etcd' : foreign;
  return [
    ...(await verifyCommand(packagedSyncer(resources, target), version, foreign)),
    await findingOf('cluster mode', () => checkCluster(resources, target), noCluster),
  ];
}

/** Unpacks a package without a desktop, and starts its program. */
async function verifyHeadless(file: string, expected: Expected): Promise<readonly Finding[]> {
  const name = path.basename(file);
  const isDeb = name.endsWith('.deb');
  if (!isDeb && process.platform !== 'linux')
    return [{ name, skipped: 'it unpacks only on Linux' }];
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-headless-'));
  try {
    let resources = path.join(folder, 'unpacked');
    const unpacked = await findingOf(name, async () => {
      if (isDeb) resources = await unpackHeadlessDeb(file, resources, expected.version);
      else await runProgram('sh', [file, '--extract', resources]);
      const hasEtcd = existsSync(path.join(resources, 'etcd/etcd'));
      if (!hasEtcd && expected.withoutEtcd !== true) throw new Error('etcd is missing');
    });
    if (unpacked.problem !== undefined) return [unpacked];
    const started = await verifyDaemon(resources, expected);
    return [unpacked, ...started.map((one) => ({ ...one, name: `${name}: ${one.name}` }))];
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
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
    else if (name.endsWith('-oci.tar'))
      await check(() => checkImage(file, input), whyNoContainer());
    else if (name.startsWith(headlessPackage) || name.endsWith('.run')) {
      findings.push(...(await verifyHeadless(file, input)));
    } else if (name.endsWith('.deb')) {
      await check(() => checkDebFile(file, version).then(addSkipped));
    } else if (name.endsWith('.AppImage')) {
      await check(() => checkAppImage(file, input), whyNotHere(target));
      await check(
        () => checkAppImageWindow(file, version, environment),
        whyNotHere(target) ?? whyNoWindow(environment),
        `${name}: ${window}`,
      );
    }
  }
  return findings;
}
