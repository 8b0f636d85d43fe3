// Builds released versions from the history of this repository, for tests of upgrades.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** The last release: the oldest version that works in a pool with this one. */
export const releasedVersion = '0.5.0';
export const lastRelease = '45da8066c4860567e70215b335ddd7b80fd25cab';
/** The first release with closed pools. Its etcd members talk in plain text. */
export const withClosedPools = '7c3f117124672bbbff8106a135d9934e0cdc1ea2';
/** Version 0.2.0. */
export const second = 'bf47725027a835835675a31a7346593eaa8569cd';
/** Version 0.3.0. */
export const third = '5397331963bd21e84ca46bc8b304ec7fe4a2ba09';

/** Packages of the releases that this checkout lacks, or has in another major version. */
const ownPackages = ['better-sqlite3', 'prom-client'];

/** Returns why the released version is not available here, or `undefined`. */
export function releasedMissing(commit = lastRelease): string | undefined {
  try {
    execFileSync('git', ['cat-file', '-e', commit], { cwd: root, stdio: 'ignore' });
    return undefined;
  } catch {
    return `the history of this checkout has no ${commit.slice(0, 7)}`;
  }
}

/** Extracts a folder of the released version, and returns where it is. */
export function releasedFolder(path: string, commit = lastRelease): string {
  const folder = join(root, 'dist', `released-${commit.slice(0, 12)}-sources`);
  mkdirSync(folder, { recursive: true });
  // Without tar, which differs on Windows. An index of its own keeps git from locking that of the checkout.
  const env = { ...process.env, GIT_INDEX_FILE: join(folder, `index-${process.pid}`) };
  const words = ['--work-tree', folder, 'restore', '--source', commit, '--', path];
  execFileSync('git', words, { cwd: root, env });
  rmSync(env.GIT_INDEX_FILE, { force: true });
  return join(folder, path);
}

/** Returns the path of the released program. The first call builds it, which takes some seconds. */
export function releasedProgram(commit = lastRelease): string {
  // Inside this checkout, so that it finds the packages here. Only `ownPackages` are not among them.
  const folder = join(root, 'dist', `released-${commit.slice(0, 12)}`);
  const program = join(folder, 'dist/daemon/index.js');
  if (existsSync(program)) return program;
  const fresh = `${folder}-${process.pid}`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true });
  const run = (command: string, ...args: readonly string[]): void => {
    execFileSync(command, args, { cwd: fresh, stdio: ['ignore', 'ignore', 'inherit'] });
  };
  run('git', 'clone', '-q', '--no-checkout', root, '.');
  run('git', 'checkout', '-q', commit);
  const { dependencies, devDependencies } = JSON.parse(
    execFileSync('git', ['show', `${commit}:package.json`], { cwd: root, encoding: 'utf8' }),
  ) as Record<'dependencies' | 'devDependencies', Readonly<Record<string, string>>>;
  const packages = Object.entries({ ...dependencies, ...devDependencies })
    .filter(([name]) => ownPackages.includes(name))
    .map(([name, version]) => `${name}@${version}`);
  // Beside the release's package.json, npm would install everything that it lists.
  run('npm', 'install', '--prefix', 'dist', '--no-audit', '--no-fund', ...packages);
  renameSync(join(fresh, 'dist/node_modules'), join(fresh, 'node_modules'));
  run(process.execPath, 'build/daemon.ts');
  rmSync(folder, { recursive: true, force: true });
  renameSync(fresh, folder);
  return program;
}
