// Simulates a machine with only Node and npm. Its PATH contains only a folder of links, so that no Python, compiler or
// make is found. The wanted versions of Node and npm are installed as npm packages.

import { execFile } from 'node:child_process';
import { cp, mkdir, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cleanEnvironment } from '../../support/clean-environment.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));

export interface BareMachine {
  /** Runs a program from this PATH, or from an absolute path, and returns its output. */
  run(command: string, args: readonly string[], cwd: string): Promise<string>;
}

/** What npm and the start scripts of packages need besides Node. */
const programs = ['sh', 'env'];

export async function bareMachine(
  folder: string,
  versions: { readonly node: string; readonly npm: string },
  others: readonly string[] = [],
): Promise<BareMachine> {
  const tools = path.join(folder, 'tools');
  const bin = path.join(folder, 'bin');
  await mkdir(tools, { recursive: true });
  await mkdir(bin);
  await writeFile(path.join(tools, 'package.json'), '{ "private": true }\n');
  const node = `node-linux-${process.arch}`;
  const wanted = [`${node}@${versions.node}`, `npm@${versions.npm}`];
  await run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', ...wanted], {
    cwd: tools,
  });
  await symlink(path.join(tools, 'node_modules', node, 'bin/node'), path.join(bin, 'node'));
  for (const name of ['npm', 'npx']) {
    await symlink(path.join(tools, `node_modules/npm/bin/${name}-cli.js`), path.join(bin, name));
  }
  for (const program of [...programs, ...others]) {
    const { stdout } = await run('sh', ['-c', `command -v ${program}`]);
    await symlink(stdout.trim(), path.join(bin, program));
  }
  // npm also started this test, and its variables about this checkout must not reach the other npm.
  const inherited = Object.entries(cleanEnvironment()).filter(
    ([name]) =>
      !/^(?:npm_(?!config_(?:registry|cache|userconfig))|NODE_(?!EXTRA_CA_CERTS)|VITEST|INIT_CWD)/i.test(
        name,
      ),
  );
  const env = { ...Object.fromEntries(inherited), PATH: bin, SYNCER_LANG: 'en' };
  return {
    async run(command, args, cwd) {
      const options = { cwd, env, timeout: 600_000, maxBuffer: 16 * 1024 * 1024 };
      const { stdout } = await run(path.resolve(bin, command), [...args], options);
      return stdout;
    },
  };
}

/** Copies this checkout without packages, builds and history. */
export async function copyCheckout(destination: string): Promise<void> {
  const left = new Set(['node_modules', 'dist', '.git'].map((name) => path.join(root, name)));
  await cp(root, destination, { recursive: true, filter: (file) => !left.has(file) });
}
