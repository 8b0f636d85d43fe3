// Runs electron-builder: fills the stage, points it to local tools, and returns the files that it made.

import { chmod, cp, mkdir, readFile, readdir, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { path7za } from '7zip-bin';
import { Arch, build, Platform } from 'electron-builder';
import { packageConfiguration } from './configuration.ts';
import { makeServerFile } from './headless/server-file.ts';
import { desktopPackage } from './linux/configuration.ts';
import { writeDebScripts } from './linux/deb-scripts.ts';
import { writeLinuxRoot } from './linux/root.ts';
import { writeInfoPlistStrings } from './mac/info-plist.ts';
import { readManifest } from './manifest.ts';
import { publisherFrom } from './publisher.ts';
import { writeShellFiles } from './shell-files.ts';
import { fillStage, type StageInput } from './stage.ts';
import { serverTarget, targetName, type PackageTarget } from './target.ts';
import { checkElectron, explainedFailure } from './tools.ts';
import { writeInstallerPart } from './windows/installer.ts';

export interface MakeInput extends Omit<StageInput, 'stage'> {
  readonly output: string;
  readonly forms: readonly string[];
  /** An unpacked Electron; without, electron-builder downloads the version of the npm package. */
  readonly electronFolder: string | undefined;
  /** Hardly compressed. */
  readonly quick: boolean;
}

const platforms = { linux: Platform.LINUX, darwin: Platform.MAC, win32: Platform.WINDOWS } as const;
const processors = { x64: Arch.x64, arm64: Arch.arm64 } as const;

/** Returns the files that were made; the folder behind them lies beside (unpacked.ts). */
export async function makePackages(input: MakeInput): Promise<readonly string[]> {
  const { root, output, target, forms, electronFolder, quick, environment } = input;
  if (electronFolder !== undefined) checkElectron(electronFolder, target);
  const stage = path.join(output, 'stage', targetName(target));
  await fillStage({ ...input, stage });
  await addServerFile(input, stage);
  await fillSystemParts(root, stage, target);
  await nameTools(root, stage);
  return build({
    projectDir: root,
    publish: 'never',
    targets: platforms[target.platform].createTarget([...forms], processors[target.processor]),
    config: packageConfiguration({
      root,
      stage,
      output,
      electron: { version: await electronVersion(root, electronFolder), folder: electronFolder },
      publisher: publisherFrom(environment),
      quick,
      environment,
    }),
  }).catch((error: unknown) => {
    throw explainedFailure(error, forms);
  });
}

/** The window sends it to other machines. */
async function addServerFile(input: MakeInput, stage: string): Promise<void> {
  const { version } = await readManifest(input.root);
  const file = await makeServerFile({
    ...input,
    version,
    forms: [],
    target: serverTarget,
    output: stage,
  });
  await cp(file, path.join(stage, 'resources/server', path.basename(file)));
}

/** What only one system's packages have. */
async function fillSystemParts(root: string, stage: string, target: PackageTarget): Promise<void> {
  const { version } = await readManifest(root);
  await writeInstallerPart(path.join(stage, 'installer.nsh'));
  await copyIcons(path.join(root, 'build/icons'), path.join(stage, 'icons'));
  if (target.platform === 'win32') return;
  const share = path.join(stage, 'resources/share');
  await writeShellFiles(share, version);
  if (target.platform === 'darwin') return writeInfoPlistStrings(path.join(stage, 'resources'));
  await writeDebScripts(root, path.join(stage, 'deb-scripts'), 'desktop');
  await writeLinuxRoot({
    name: desktopPackage,
    // electron-builder puts the application there (`productName`).
    resources: '/opt/ServiceCenter Syncer/resources',
    desktop: '/opt/ServiceCenter Syncer/servicecenter-syncer',
    root,
    share,
    destination: path.join(stage, 'linux-root'),
  });
}

/** The sizes of a hicolor theme, by the names that electron-builder reads sizes from. */
async function copyIcons(icons: string, destination: string): Promise<void> {
  await mkdir(destination, { recursive: true });
  for (const file of await readdir(path.join(icons, 'generated'))) {
    const size = /^icon-(\d+)\.png$/.exec(file)?.[1];
    if (size === undefined) continue;
    await cp(path.join(icons, 'generated', file), path.join(destination, `${size}x${size}.png`));
  }
}

/** Sets the environment variables for electron-builder's tools, unless they are set already. */
async function nameTools(root: string, stage: string): Promise<void> {
  // CI passes a missing secret as an empty variable, which electron-builder takes for a path.
  for (const [name, value] of Object.entries(process.env)) {
    if (value === '' && /^(?:(?:WIN_)?CSC|APPLE|AZURE)_/.test(name)) {
      Reflect.deleteProperty(process.env, name);
    }
  }
  if (process.env.ELECTRON_BUILDER_7ZIP_PATH === undefined) {
    await chmod(path7za, 0o755);
    process.env.ELECTRON_BUILDER_7ZIP_PATH = path7za;
  }
  if (process.env.CUSTOM_FPM_PATH === undefined && existsSync('/usr/bin/dpkg-deb')) {
    const program = path.join(root, 'build/package/linux/fpm.ts');
    const starter = path.join(stage, 'fpm');
    const words = [process.execPath, program].map((word) => `'${word.replaceAll("'", "'\\''")}'`);
    await writeFile(starter, `#!/bin/sh\nexec ${words.join(' ')} "$@"\n`);
    await chmod(starter, 0o755);
    process.env.CUSTOM_FPM_PATH = starter;
  }
}

/** Returns the version of the Electron in `folder`, or of the installed npm package. */
async function electronVersion(root: string, folder: string | undefined): Promise<string> {
  if (folder !== undefined) {
    return (await readFile(path.join(folder, 'version'), 'utf8')).trim().replace(/^v/, '');
  }
  return (await readManifest(path.join(root, 'node_modules/electron'))).version;
}
