// @module-tag tar

import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../package/programs.ts';
import { compareWithOfficialNode } from './official-node.ts';

const version = '24.1.0';
const name = `node-v${version}-linux-x64`;
let archive = Buffer.alloc(0);

beforeAll(async () => {
  const cwd = await mkdtemp(path.join(tmpdir(), 'syncer-official-'));
  await mkdir(path.join(cwd, name, 'bin'), { recursive: true });
  await writeFile(path.join(cwd, name, 'bin/node'), 'for Linux');
  await runProgram('tar', ['-czf', 'node.tar.gz', name], { cwd });
  archive = await readFile(path.join(cwd, 'node.tar.gz'));
  await rm(cwd, { recursive: true });
});

/** Serves a release of Node, and returns the problem with each pinned binary. */
async function problems(binaries: Record<string, string>, served = archive): Promise<unknown[]> {
  const files = new Map<string | undefined, string | Buffer>([
    [`/v${version}/${name}.tar.gz`, served],
    [
      `/v${version}/SHASUMS256.txt`,
      `${hash('sha256', archive)}  ${name}.tar.gz\n${hash('sha256', 'for Windows')}  win-x64/node.exe\n`,
    ],
  ]);
  const server = createServer(({ url }, response) =>
    response.writeHead(files.has(url) ? 200 : 404).end(files.get(url)),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const pins = Object.entries(binaries).map(
    ([target, content]) =>
      [target, { npmPackage: '', version, sha256: hash('sha256', content) }] as const,
  );
  const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const findings = await compareWithOfficialNode(Object.fromEntries(pins), site);
  return findings.map(({ problem }) => problem);
}

it('accepts pins of the official binaries', async () => {
  const binaries = { 'linux-x64': 'for Linux', 'win32-x64': 'for Windows' };
  expect(await problems(binaries)).toEqual([undefined, undefined]);
});

it('reports pins that differ, and targets that Node does not have', async () => {
  expect(await problems({ 'linux-x64': 'other', 'win32-x64': 'other', 'darwin-x64': '' })).toEqual([
    expect.stringContaining(`the official binary ${hash('sha256', 'for Linux')}`),
    expect.stringContaining(`the official binary ${hash('sha256', 'for Windows')}`),
    expect.stringContaining('answers 404'),
  ]);
});

it('does not trust an archive that differs from the list', async () => {
  expect(await problems({ 'linux-x64': 'for Linux' }, archive.subarray(1))).toEqual([
    `${name}.tar.gz does not match SHASUMS256.txt`,
  ]);
});
