// Compares the pinned checksums of Node with the Node project's own downloads.

import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checksum } from '../package/checksum.ts';
import type { NodePin } from '../package/node-pins.ts';
import { runProgram } from '../package/programs.ts';
import { findingOf, type Finding } from '../package/verify/findings.ts';

/** `site` is https://nodejs.org/dist or a mirror of it. */
export async function compareWithOfficialNode(
  pins: Readonly<Record<string, NodePin>>,
  site: string,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const [target, { version, sha256 }] of Object.entries(pins)) {
    const finding = await findingOf(`Node ${version} for ${target}`, async () => {
      const found = await officialChecksum(site, version, target);
      if (found !== sha256) throw new Error(`the pin is ${sha256}, the official binary ${found}`);
    });
    findings.push(finding);
  }
  return findings;
}

async function officialChecksum(site: string, version: string, target: string): Promise<string> {
  const release = `${site}/v${version}`;
  const sums = (await download(`${release}/SHASUMS256.txt`)).toString();
  const listed = (file: string): string => {
    const lines = sums.split('\n').map((line) => line.trim().split(/\s+/));
    const sum = lines.find(([, name]) => name === file)?.[0];
    if (sum === undefined) throw new Error(`SHASUMS256.txt does not list ${file}`);
    return sum;
  };
  // The list has the bare binary only for Windows. The others are inside the archives that it lists.
  if (target.startsWith('win32')) return listed(`${target.replace('win32', 'win')}/node.exe`);
  const name = `node-v${version}-${target}`;
  const archive = await download(`${release}/${name}.tar.gz`);
  if (hash('sha256', archive) !== listed(`${name}.tar.gz`)) {
    throw new Error(`${name}.tar.gz does not match SHASUMS256.txt`);
  }
  return checksumInside(archive, `${name}/bin/node`);
}

async function download(url: string): Promise<Buffer> {
  const response = await fetch(url).catch((cause: unknown) => {
    throw new Error(`${url} cannot be reached. NODEJS_ORG_MIRROR can name a mirror`, { cause });
  });
  if (!response.ok) throw new Error(`${url} answers ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}

async function checksumInside(archive: Buffer, member: string): Promise<string> {
  const cwd = await mkdtemp(path.join(tmpdir(), 'syncer-node-'));
  try {
    await writeFile(path.join(cwd, 'node.tar.gz'), archive);
    await runProgram('tar', ['-xzf', 'node.tar.gz', member], { cwd });
    return await checksum(path.join(cwd, member));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
