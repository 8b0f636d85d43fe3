// Installs the npm package `swim` for one run. It is no dependency of the project, because it is no longer maintained.

import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const manifest = {
  dependencies: { swim: '0.6.0' },
  // Its two native modules do not compile on Node 20 and later. These have the same functions.
  overrides: { msgpack: 'npm:msgpackr@1.11.4', farmhash: '5.0.1' },
};

/** Returns the arguments of Node for a process with members of `swim`. */
export async function installSwim(): Promise<readonly string[]> {
  const folder = await mkdtemp(join(tmpdir(), 'swim-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  await writeFile(join(folder, 'package.json'), JSON.stringify(manifest));
  await promisify(execFile)('npm', ['install', '--ignore-scripts', '--no-audit'], { cwd: folder });
  return [fileURLToPath(new URL('swim-member.ts', import.meta.url)), folder];
}
