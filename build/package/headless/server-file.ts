// The server file: installer.sh with a tar.gz behind it. Node writes all of it, so any system can build it.

import { hash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { serverFileName } from '../../../proto/program/server-file.ts';
import { headlessFolder, writeServiceFiles } from '../linux/root.ts';
import { writeShellFiles } from '../shell-files.ts';
import { fillResources } from '../stage.ts';
import { oldestGlibc } from '../system-libraries.ts';
import { targetName } from '../target.ts';
import type { HeadlessInput } from './input.ts';
import { ustarArchive, type ArchiveEntry } from './ustar.ts';

/** Windows has no file modes to read them from. */
const executables = new Set(['bin/syncer', 'node/node', 'etcd/etcd']);
/** What a file system may take beyond a file's size. */
const blockKb = 4;

/** Returns the file. */
export async function makeServerFile(input: HeadlessInput): Promise<string> {
  const { root, output, version, target } = input;
  const stage = path.join(output, 'stage', `server-${targetName(target)}`);
  await rm(stage, { recursive: true, force: true });
  const program = path.join(stage, 'program');
  const share = path.join(stage, 'share');
  await fillResources({ ...input, stage }, program);
  await writeShellFiles(share, version);
  await writeServiceFiles({ root, share, destination: path.join(program, 'system') });
  const file = path.join(output, serverFileName(version, target.processor));
  await writeFile(file, await packServerFile(program, input), { mode: 0o755 });
  return file;
}

/** Returns the content of a server file that installs the folder `program`. */
export async function packServerFile(
  program: string,
  input: Pick<HeadlessInput, 'root' | 'version' | 'target' | 'quick'>,
): Promise<Buffer> {
  const entries = await readEntries(program);
  const archive = gzipSync(ustarArchive(entries), { level: input.quick ? 1 : 6 });
  const sizesKb = entries.map(({ content }) => (content?.length ?? 0) / 1024 + blockKb);
  const template = await readTemplate(path.join(input.root, 'build/package'));
  const split = template.indexOf('\n', template.indexOf('@sha256@')) + 1;
  const script = fill(template.slice(split), {
    version: input.version,
    processor: input.target.processor,
    oldestGlibc,
    place: headlessFolder,
    archiveBytes: archive.length,
    unpackedKb: Math.ceil(sizesKb.reduce((sum, size) => sum + size)),
  });
  const body = Buffer.concat([script, archive]);
  const sha256 = hash('sha256', body, 'hex');
  // The first lines state the size of the whole file, to which the digits of that size belong.
  for (let fileBytes = 0; ;) {
    const head = fill(template.slice(0, split), { fileBytes, sha256 });
    if (head.length + body.length === fileBytes) return Buffer.concat([head, body]);
    fileBytes = head.length + body.length;
  }
}

function fill(template: string, values: Readonly<Record<string, string | number>>): Buffer {
  return Buffer.from(template.replaceAll(/@(\w+)@/g, (_, key: string) => String(values[key])));
}

async function readEntries(folder: string): Promise<readonly ArchiveEntry[]> {
  const found = await readdir(folder, { recursive: true });
  const names = found.map((name) => name.replaceAll(path.sep, '/')).sort();
  return names.map((name) => {
    const file = path.join(folder, name);
    if (statSync(file).isDirectory()) return { name, mode: 0o755, content: undefined };
    return { name, mode: executables.has(name) ? 0o755 : 0o644, content: readFileSync(file) };
  });
}

/** Returns installer.sh with the scripts that it shares with the Debian packages. */
async function readTemplate(folder: string): Promise<string> {
  let text = await readFile(path.join(folder, 'headless/installer.sh'), 'utf8');
  for (const name of ['after-install.sh', 'before-remove.sh', 'after-remove.sh']) {
    const shared = await readFile(path.join(folder, 'linux', name), 'utf8');
    text = text.replace(`  : '@${name}@'\n`, () => shared);
  }
  return text;
}
