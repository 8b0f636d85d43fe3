import { mkdir, mkdtemp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { checksum } from '../../build/package/checksum.ts';
import { nodePins } from '../../build/package/node-pins.ts';
import { copyNodeRuntime } from '../../build/package/node-runtime.ts';
import { batchLine } from '../../build/package/programs.ts';
import { programName, targetName, targets, thisMachine } from '../../build/package/target.ts';
import { root } from './bundles.ts';

let folder = '';

beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'syncer node 同步-'));
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true, force: true });
});

it('pins a Node for every target, and it is the one that a checkout installs', async () => {
  expect(Object.keys(nodePins).sort()).toEqual(targets.map(targetName).sort());
  const { optionalDependencies } = JSON.parse(
    await readFile(path.join(root, 'package.json'), 'utf8'),
  ) as { readonly optionalDependencies: Readonly<Record<string, string>> };
  const installed = Object.entries(optionalDependencies).map(([name, version]) =>
    version.startsWith('npm:') ? version.slice('npm:'.length) : `${name}@${version}`,
  );
  const pinned = Object.values(nodePins).map((pin) => `${pin.npmPackage}@${pin.version}`);
  expect(installed.sort()).toEqual(pinned.sort());
});

it('accepts the Node that npm installs in a checkout', async (context) => {
  context.skip(!process.execPath.includes('node_modules'), 'another Node runs the tests');
  await copyNodeRuntime(folder, thisMachine(), { SYNCER_NODE_RUNTIME: process.execPath });
  expect(await checksum(path.join(folder, programName('node', thisMachine())))).toBe(
    nodePins[targetName(thisMachine())]?.sha256,
  );
});

it('refuses a named binary with another checksum', async () => {
  // Its first bytes, so that it counts as a program for this machine.
  const handle = await open(process.execPath);
  const { buffer } = await handle.read().finally(() => handle.close());
  const named = path.join(folder, 'other');
  await writeFile(named, buffer);
  await expect(
    copyNodeRuntime(folder, thisMachine(), { SYNCER_NODE_RUNTIME: named }),
  ).rejects.toThrow(/other is not Node 24\.\d+\.\d+ for .* its SHA-256 is [0-9a-f]{64}/);
  expect(await readdir(folder)).toEqual(['other']);
});

it('refuses a damaged download in its cache', async () => {
  vi.stubEnv('XDG_CACHE_HOME', folder);
  const platform = process.platform === 'linux' ? 'darwin' : 'linux';
  const cache = path.join(folder, 'servicecenter-syncer');
  await mkdir(cache);
  const target = `${platform}-x64`;
  await writeFile(path.join(cache, `node-${nodePins[target]!.version}-${target}`), 'damaged');
  await expect(copyNodeRuntime(folder, { platform, processor: 'x64' }, {})).rejects.toThrow(
    'node-pins.ts expects',
  );
});

it('quotes for cmd.exe only what needs it', () => {
  expect(batchLine('npm.cmd', ['install', '--prefix', 'C:\\R&D 同步', 'C:\\a.tgz'])).toBe(
    'npm.cmd install --prefix "C:\\R&D 同步" C:\\a.tgz',
  );
});
