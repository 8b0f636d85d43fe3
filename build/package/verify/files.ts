// What is in a package, and what is not.

import { listPackage } from '@electron/asar';
import { constants } from 'node:fs';
import { access, readdir } from 'node:fs/promises';
import path from 'node:path';
import { isBuiltFor } from '../program-file.ts';
import { sqliteAddon } from '../production-tree.ts';
import { programName, targetName, type PackageTarget } from '../target.ts';
import type { Expected } from './findings.ts';

const archived = [
  '/package.json',
  '/main/index.cjs',
  '/main/preload.cjs',
  '/main/icon.png',
  '/main/manual/index.html',
  '/main/tray/in-sync-template.png',
  '/renderer/index.html',
];

const infoPlistStrings = ['en.lproj/InfoPlist.strings', 'zh_CN.lproj/InfoPlist.strings'];

/** Throws with every file that is missing or too many. */
export async function checkFiles(
  executable: string,
  resources: string,
  expected: Expected,
): Promise<void> {
  const { target } = expected;
  const files = await readdir(resources, { recursive: true });
  const present = new Set(files.map((file) => file.replaceAll(path.sep, '/')));
  const problems = wantedFiles(expected)
    .filter((file) => !present.has(file))
    .map((file) => `${file} is missing`);

  for (const file of present) {
    if (file.endsWith('.node') && file !== addon(target)) {
      problems.push(`${file} is native code that this package does not need`);
    }
    // The kit for drivers of one's own holds a template in TypeScript.
    const isSource = file.endsWith('.ts') && !file.startsWith('daemon/driver-kit/');
    if (isSource || file.endsWith('.map')) problems.push(`${file} is of no use in a package`);
  }
  for (const file of [...programs(expected), addon(target)].filter((one) => present.has(one))) {
    if (await isBuiltFor(path.join(resources, file), target)) continue;
    problems.push(`${file} is not built for ${targetName(target)}`);
  }
  problems.push(...archiveProblems(path.join(resources, 'app.asar')));
  // Windows knows a program by its name, and this may be another system.
  const mode = target.platform === 'win32' ? constants.F_OK : constants.X_OK;
  for (const file of [executable, ...startedFiles(resources, expected)]) {
    await access(file, mode).catch(() => problems.push(`${file} cannot be executed`));
  }
  if (problems.length > 0) throw new Error(problems.join('; '));
}

function programs({ target, withoutEtcd }: Expected): readonly string[] {
  const names = withoutEtcd === true ? ['node'] : ['node', 'etcd'];
  return names.map((name) => `${name}/${programName(name, target)}`);
}

function addon(target: PackageTarget): string {
  return `daemon/node_modules/${sqliteAddon(target)}`;
}

function wantedFiles(expected: Expected): readonly string[] {
  const { target } = expected;
  const unix = [
    'bin/syncer',
    'share/bash-completion/completions/syncer',
    'share/zsh/vendor-completions/_syncer',
    'share/fish/vendor_completions.d/syncer.fish',
    'share/man/man1/syncer.1.gz',
    'share/man/zh_CN/man1/syncer.1.gz',
  ];
  return [
    'app.asar',
    'LICENSE',
    'daemon/package.json',
    'daemon/index.js',
    'daemon/sqlite-worker.js',
    'daemon/rules-worker.js',
    'daemon/etcd-pod.js',
    'daemon/starter.js',
    'daemon/gateway.js',
    'daemon/driver-worker.js',
    'daemon/describe-worker.js',
    'daemon/driver-kit/index.js',
    'daemon/gossip/worker/worker.js',
    'daemon/node_modules/etcd3/package.json',
    addon(target),
    'renderer/index.html',
    ...programs(expected),
    ...(target.platform === 'win32' ? ['bin/syncer.cmd'] : unix),
    ...(target.platform === 'darwin' ? infoPlistStrings : []),
  ];
}

function archiveProblems(archive: string): readonly string[] {
  const files = listPackage(archive, { isPack: false }).map((file) => file.replaceAll('\\', '/'));
  const missing = archived.filter((file) => !files.includes(file));
  const stray = files.filter((file) => /\/node_modules\/|\.(?:map|ts|node)$/.test(file));
  return [
    ...missing.map((file) => `${file} is missing in the archive`),
    ...stray.map((file) => `${file} is of no use in the archive`),
  ];
}

function startedFiles(resources: string, expected: Expected): readonly string[] {
  if (expected.target.platform === 'win32') return [];
  return ['bin/syncer', ...programs(expected)].map((file) => path.join(resources, file));
}
