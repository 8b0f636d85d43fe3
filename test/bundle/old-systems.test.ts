// The shipped program on the oldest glibc, and on the versions of Node that lack something. They are downloaded, so only
// the longer suites run this.
// @module-tag linux

import { execFile } from 'node:child_process';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { machine, tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { copyProductionTree } from '../../build/package/production-tree.ts';
import { oldestGlibc } from '../../build/package/system-libraries.ts';
import { readMappingFile } from '../../daemon/store/sqlite/mapping-file.ts';
import { startApplications } from '../support/application.ts';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { copiesIn } from '../support/copies-in.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { missingCommand, skipNote } from '../support/missing.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { syncerProgram } from '../support/syncer-program.ts';

const run = promisify(execFile);
const root = path.join(import.meta.dirname, '../..');
const limitMs = 90_000;
const skipped = skipNote(process.env.TEST_NIGHTLY === '1' ? undefined : 'runs at night');

/** The mounts end with the namespace. The test's folder has the same path inside, and this machine's CAs are not there. */
const enterChroot = `set -e
system=$1 folder=$2
shift 2
for each in /proc /dev "$folder"; do
  mkdir -p "$system$each"
  mount --rbind "$each" "$system$each"
done
unset NODE_EXTRA_CA_CERTS
exec chroot "$system" "$@"`;

let folder: string;
/** A site with one instance. */
let origin: TestDaemon;

async function scratch(): Promise<string> {
  const made = await mkdtemp(path.join(tmpdir(), 'syncer-system-'));
  onTestFinished(() => rm(made, { recursive: true, force: true }));
  return made;
}

async function installNode(version: string): Promise<string> {
  const [prefix, name] = [await scratch(), `node-linux-${process.arch}`];
  const options = ['--prefix', prefix, '--ignore-scripts', '--no-audit', '--no-fund'];
  await run('npm', ['install', ...options, `${name}@${version}`], { cwd: prefix });
  return path.join(prefix, 'node_modules', name, 'bin/node');
}

/** Returns the root of a system that has only the oldest glibc, and a C++ library for it. */
async function installOldSystem(): Promise<string> {
  const prefix = path.join(await scratch(), 'conda');
  const glibc = `sysroot_linux-${process.arch === 'x64' ? '64' : machine()}=${oldestGlibc}`;
  await run('micromamba', [
    ...['create', '--quiet', '--yes', '--prefix', prefix],
    ...['--override-channels', '--channel', 'conda-forge', glibc, 'libstdcxx', 'libgcc'],
  ]);
  const system = path.join(prefix, `${machine()}-conda-linux-gnu/sysroot`);
  for (const name of ['libstdc++.so.6', 'libgcc_s.so.1']) {
    await cp(path.join(prefix, 'lib', name), path.join(system, 'lib64', name), {
      dereference: true,
    });
  }
  return system;
}

/** Starts a site with this command for Node. It must write a copy, store that, and answer a command. */
async function expectToSync(node: readonly string[], program: string): Promise<TestDaemon> {
  const dataDir = await mkdtemp(path.join(folder, 'site-'));
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const site = await startDaemon({
    program,
    cluster: path.basename(dataDir),
    registries: [registry.url],
    join: [origin.gossip],
    dataDir,
    wrap: ([, ...words]) => [...node, ...words],
  });
  onTestFinished(async () => expect(await site.stop()).toBe(0));
  await expect.poll(() => copiesIn(registry.url), { timeout: limitMs }).toBe(1);
  await poll(() => readMappingFile(dataDir)?.find(({ cluster }) => cluster === 'origin'), limitMs);
  const [file, ...words] = [...node, program, 'doctor', 'store', '--json', '--data-dir', dataDir];
  const { stdout, stderr } = await run(file, words, { env: cleanEnvironment() });
  expect(JSON.parse(stdout)).toMatchObject({ results: [{ id: 'store', status: 'ok' }] });
  expect(stderr).toBe('');
  return site;
}

const launcher = (kind: 'alone' | 'with-node'): string => path.join(folder, kind, 'launch.mjs');

describe.skipIf(skipped !== '')(`the daemon${skipped}`, () => {
  beforeAll(async () => {
    folder = await mkdtemp(path.join(tmpdir(), 'syncer-old-'));
    for (const kind of ['alone', 'with-node']) {
      await cp(path.dirname(syncerProgram), path.join(folder, kind), { recursive: true });
    }
    await copyProductionTree(root, path.join(folder, 'node_modules'));
    // The optional dependency that npm installs with the package.
    const bundled = path.join(folder, 'with-node/node_modules/node');
    await cp(process.execPath, path.join(bundled, 'bin/node'));
    await writeFile(path.join(bundled, 'package.json'), '{}');

    const registry = await startRegistry('lab');
    const applications = startApplications(registry.url);
    await applications.instance(await applications.service({ serviceName: 'orders' }));
    origin = await startDaemon({ cluster: 'origin', registries: [registry.url] });
    return async () => {
      applications.stop();
      await origin.stop();
      await registry.close();
      await rm(folder, { recursive: true, force: true });
    };
  });

  it.each(['20.0.0', '21.7.3', '22.0.0', '23.0.0', '24.4.1'])(
    'changes from Node %s to the one that its package brings',
    async (version) => {
      await expectToSync([await installNode(version)], launcher('with-node'));
    },
  );

  it.each(['22.14.0', '22.19.0', '23.6.0', '23.11.1', '24.0.0', '24.4.1'])(
    'runs on Node %s if there is no other',
    async (version) => {
      await expectToSync([await installNode(version)], launcher('alone'));
    },
  );

  it(`runs on glibc ${oldestGlibc}`, async (context) => {
    const missing =
      process.getuid?.() === 0 ? missingCommand('micromamba', 'install it') : 'a chroot needs root';
    context.skip(missing !== undefined, missing);
    const chroot = [
      'unshare',
      '--mount',
      'sh',
      '-c',
      enterChroot,
      'sh',
      await installOldSystem(),
      folder,
    ];
    const node = path.join(folder, 'with-node/node_modules/node/bin/node');
    const { pid } = await expectToSync([...chroot, node], launcher('with-node'));
    expect(await readFile(`/proc/${pid}/maps`, 'utf8')).toContain(`libc-${oldestGlibc}.so`);
  });
});
