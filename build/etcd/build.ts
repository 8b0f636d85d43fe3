// Builds the etcd for packages from its Go module, in the version of the go.mod beside this file. Each build is cached.
// `node build/etcd/build.ts` puts the one for this machine into dist/etcd, where a checkout finds it.

import { spawnSync } from 'node:child_process';
import { chmod, copyFile, mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedFile } from '../package/cache.ts';
import { variable, type Environment } from '../package/environment.ts';
import { isBuiltFor } from '../package/program-file.ts';
import { programName, targetName, thisMachine, type PackageTarget } from '../package/target.ts';

const folder = fileURLToPath(new URL('.', import.meta.url));
const main = 'go.etcd.io/etcd/server/v3';
const systems = { linux: 'linux', darwin: 'darwin', win32: 'windows' } as const;

/** Returns the version of each Go module that etcd is built from, its own included. */
export async function etcdModules(): Promise<ReadonlyMap<string, string>> {
  const text = await readFile(path.join(folder, 'go.mod'), 'utf8');
  const lines = [...text.matchAll(/^\t(\S+) (v\S+)/gm)];
  return new Map(lines.map(([, name = '', version = '']) => [name, version]));
}

/** The version that packages include. */
export async function etcdVersion(): Promise<string> {
  const version = (await etcdModules()).get(main);
  if (version === undefined) throw new Error(`build/etcd/go.mod names no version of ${main}`);
  return version.slice(1);
}

/**
 * Copies the etcd for `target` into `destination`: the binary in SYNCER_ETCD_RUNTIME if it was built for that target,
 * otherwise our own build. Returns the copy. Throws if it has to be built and Go is missing.
 */
export async function copyEtcd(
  destination: string,
  target: PackageTarget,
  environment: Environment,
): Promise<string> {
  const named = variable(environment, 'SYNCER_ETCD_RUNTIME');
  const fits = named !== undefined && (await isBuiltFor(named, target));
  const copy = path.join(destination, programName('etcd', target));
  await mkdir(destination, { recursive: true });
  await copyFile(fits ? named : await builtEtcd(target), copy);
  await chmod(copy, 0o755);
  return copy;
}

async function builtEtcd(target: PackageTarget): Promise<string> {
  const name = `etcd-${await etcdVersion()}-${targetName(target)}`;
  return cachedFile(name, (work) => {
    console.log(`building ${name}; this takes some minutes, once`);
    build(path.join(work, name), target);
    return path.join(work, name);
  });
}

function build(file: string, { platform, processor }: PackageTarget): void {
  const { error, status } = spawnSync(
    'go',
    ['build', '-trimpath', '-ldflags', '-s -w', '-o', file, main],
    {
      cwd: folder,
      stdio: 'inherit',
      env: {
        ...process.env,
        // Links statically, so that the binary does not depend on libraries of the build machine.
        CGO_ENABLED: '0',
        GOOS: systems[platform],
        GOARCH: processor === 'x64' ? 'amd64' : 'arm64',
      },
    },
  );
  if (error !== undefined) {
    throw new Error(
      'building etcd needs Go on the PATH (https://go.dev/dl), in the version that build/etcd/go.mod names. ' +
        'Install it, or set SYNCER_ETCD_RUNTIME to an etcd binary',
    );
  }
  if (status !== 0) throw new Error('etcd could not be built; Go says why above');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  console.log(await copyEtcd(path.resolve(folder, '../../dist/etcd'), thisMachine(), process.env));
}
