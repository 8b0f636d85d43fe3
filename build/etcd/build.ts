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
 * Returns the etcd for `target`: the binary in SYNCER_ETCD_RUNTIME if it was built for that target, otherwise our own
 * build. Rejects with the remedy if that is not cached and Go cannot build it.
 */
export async function findEtcd(target: PackageTarget, environment: Environment): Promise<string> {
  const named = variable(environment, 'SYNCER_ETCD_RUNTIME');
  return named !== undefined && (await isBuiltFor(named, target)) ? named : builtEtcd(target);
}

/** Copies that etcd into `destination`, and returns the copy. */
export async function copyEtcd(
  destination: string,
  target: PackageTarget,
  environment: Environment,
): Promise<string> {
  const copy = path.join(destination, programName('etcd', target));
  await mkdir(destination, { recursive: true });
  await copyFile(await findEtcd(target, environment), copy);
  await chmod(copy, 0o755);
  return copy;
}

async function builtEtcd(target: PackageTarget): Promise<string> {
  const name = `etcd-${await etcdVersion()}-${targetName(target)}`;
  return cachedFile(name, (work) => {
    if (spawnSync('go', ['version']).error !== undefined) {
      throw new Error(
        'etcd is built with Go, which is not on the PATH. Install it (https://go.dev/dl), or set SYNCER_ETCD_RUNTIME ' +
          `to the binary for ${targetName(target)} from a release of etcd`,
      );
    }
    console.log(`building ${name}; this takes some minutes, once`);
    build(path.join(work, name), target);
    return path.join(work, name);
  });
}

function build(file: string, { platform, processor }: PackageTarget): void {
  const { status } = spawnSync(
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
  if (status !== 0) {
    throw new Error(
      'Go could not build etcd, and says why above. It needs the version that build/etcd/go.mod names, and a ' +
        'reachable GOPROXY. Or set SYNCER_ETCD_RUNTIME to the binary from a release of etcd',
    );
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  console.log(await copyEtcd(path.resolve(folder, '../../dist/etcd'), thisMachine(), process.env));
}
