// Packages for a machine without a desktop: neither Electron nor a graphical library goes in.

import { execFileSync } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { createTranslator } from '../../../proto/text/translate.ts';
import {
  debianVersion,
  desktopPackage,
  headlessPackage,
  insteadOf,
} from '../linux/configuration.ts';
import { writeDebScripts } from '../linux/deb-scripts.ts';
import { headlessFolder, writeLinuxRoot } from '../linux/root.ts';
import { publisherFrom } from '../publisher.ts';
import { writeShellFiles } from '../shell-files.ts';
import { fillResources } from '../stage.ts';
import { libraryDepends } from '../system-libraries.ts';
import { targetName } from '../target.ts';
import { makeImage } from './image.ts';
import type { HeadlessInput } from './input.ts';
import { makeServerFile } from './server-file.ts';

/** Returns the files that were made. */
export async function makeHeadless(input: HeadlessInput): Promise<readonly string[]> {
  await mkdir(input.output, { recursive: true });
  const made: string[] = [];
  if (input.forms.includes('deb-headless')) made.push(await makeDeb(input));
  if (input.forms.includes('server')) made.push(await makeServerFile(input));
  if (input.forms.includes('image')) made.push(await makeImage(input));
  return made;
}

async function makeDeb(input: HeadlessInput): Promise<string> {
  const { root, output, version, target, quick, environment } = input;
  const stage = path.join(output, 'stage', `headless-${targetName(target)}`);
  await rm(stage, { recursive: true, force: true });
  const resources = path.join(stage, 'resources');
  const share = path.join(stage, 'share');
  const linuxRoot = path.join(stage, 'root');
  const scripts = path.join(stage, 'deb-scripts');
  await fillResources({ ...input, stage }, resources);
  await writeShellFiles(share, version);
  await writeDebScripts(root, scripts, 'headless');
  await writeLinuxRoot({
    name: headlessPackage,
    resources: headlessFolder,
    root,
    share,
    destination: linuxRoot,
  });
  const publisher = publisherFrom(environment);
  const architecture = target.processor === 'x64' ? 'amd64' : 'arm64';
  const file = path.join(output, `${headlessPackage}-${version}-linux-${architecture}.deb`);
  const t = createTranslator('en');
  const fields: Readonly<Record<string, string>> = {
    name: headlessPackage,
    version: debianVersion(version),
    architecture,
    maintainer: `${publisher.name} <${publisher.email}>`,
    url: publisher.homepage,
    category: 'net',
    'deb-priority': 'optional',
    'deb-compression': quick ? 'gz' : 'xz',
    description: `${t('cli.about.syncer').replace(/\.$/, '')} (without a desktop)`,
    depends: [...libraryDepends, 'passwd'].join(', '),
    'config-files': '/etc/syncer/syncer.yaml',
    'after-install': path.join(scripts, 'after-install.sh'),
    'before-remove': path.join(root, 'build/package/linux/before-remove.sh'),
    'after-remove': path.join(scripts, 'after-remove.sh'),
    package: file,
  };
  execFileSync(
    process.execPath,
    [
      path.join(root, 'build/package/linux/fpm.ts'),
      ...['-s', 'dir', '-t', 'deb'],
      ...Object.entries(fields).flatMap(([name, value]) => [`--${name}`, value]),
      ...insteadOf(desktopPackage),
      `${linuxRoot}/=/`,
      `${resources}/=${headlessFolder}`,
    ],
    { stdio: 'inherit' },
  );
  return file;
}
