// Later versions of the program under test, good and bad, and the keys that sign them.

import { cp, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { packServerFile } from '../../build/package/headless/server-file.ts';
import { thisMachine } from '../../build/package/target.ts';
import { createKeyFile, unlockKeyFile, type SigningKey } from '../../proto/program/keys.ts';
import { ServerFile } from '../../proto/program/server-file.ts';
import { syncerProgram } from './syncer-program.ts';

const root = path.join(import.meta.dirname, '../..');
export const passphrase = 'correct horse';

const inDaemon = (code: string): string => `if (process.argv[2] === 'daemon') { ${code} }`;
const block = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

/** Every registration of an instance at a ServiceCenter gets a path that the registry does not know. All else works. */
const breakRegistrations = String.raw`
  const { Socket } = await import('node:net');
  const { write } = Socket.prototype;
  const broken = (data) => data.replace(/^(POST \S+\/)instances(?=[ ?])/, '$1instanzes');
  Socket.prototype.write = function (data, ...rest) {
    return write.call(this, typeof data === 'string' ? broken(data) : data, ...rest);
  };`;

/** Each runs before the program. */
const defects = {
  none: '',
  exits: inDaemon("console.error('the key peers.relay is no longer known'); process.exit(78);"),
  hangs: inDaemon(`console.error('migrating'); process.on('SIGTERM', () => {}); ${block};`),
  'hangs-later': inDaemon(`setTimeout(() => ${block}, 8_000);`),
  'crashes-later': inDaemon("setTimeout(() => { throw new Error('out of bounds'); }, 8_000);"),
  'no-pool': inDaemon("(await import('node:tls')).default.DEFAULT_MAX_VERSION = 'TLSv1.1';"),
  'no-registry': inDaemon("process.argv.push('--sc-addr', 'http://127.0.0.1:9');"),
  'cannot-write': inDaemon(breakRegistrations),
  'fails-check': "console.error('peers.relay: unknown key'); process.exit(78);",
  // These two leave time for a power cut.
  'slow-check':
    "if (process.argv[2] === 'config') await new Promise((go) => setTimeout(go, 5_000));",
  'slow-start': inDaemon('await new Promise((go) => setTimeout(go, 5_000));'),
};
export type Defect = keyof typeof defects;

/**
 * Makes `folder/package` of a built program. Its Node is a script, so that it stays small. Data directories
 * in `folder` find the npm packages of the checkout.
 */
export async function installTestPackage(folder: string, program = syncerProgram): Promise<string> {
  const installed = path.join(folder, 'package');
  await cp(path.dirname(program), path.join(installed, 'daemon'), {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });
  const entry = path.join(installed, 'daemon/index.js');
  await rename(entry, entry.replace('index.js', 'plain.js'));
  const isClocked =
    "process.argv[2] === 'daemon' && (process.env.TEST_CLOCK || process.env.TEST_FRAMED)";
  await writeFile(entry, `await import(${isClocked} ? './clocked-syncer.js' : './plain.js');\n`);
  await mkdir(path.join(installed, 'node'));
  await writeFile(
    path.join(installed, 'node/node'),
    `#!/bin/sh\nexec '${process.execPath}' "$@"\n`,
    { mode: 0o755 },
  );
  await symlink(path.join(root, 'node_modules'), path.join(folder, 'node_modules'));
  return installed;
}

/** Writes a server file beside `program`, in which every file of ours has changed, and returns it. */
export async function laterVersion(
  program: string,
  version: string,
  defect: Defect = 'none',
): Promise<string> {
  const folder = `${program}-${version}-${defect}`;
  await cp(program, folder, { recursive: true });
  const edit = async (name: string, change: (text: string) => string): Promise<void> => {
    const file = path.join(folder, name);
    await writeFile(file, change(await readFile(file, 'utf8')));
  };
  for (const name of await readdir(folder, { recursive: true })) {
    if (/\.(?:js|css)$/.test(name) && !name.includes('node_modules'))
      await edit(name, (text) => `${text}\n/* ${version} */\n`);
  }
  await rename(path.join(folder, 'daemon/index.js'), path.join(folder, 'daemon/main.js'));
  await writeFile(
    path.join(folder, 'daemon/index.js'),
    `${defects[defect]}\nawait import('./main.js');\n`,
  );
  await edit('daemon/package.json', (text) => JSON.stringify({ ...JSON.parse(text), version }));
  const input = { root, version, target: thisMachine(), quick: true };
  await writeFile(`${folder}.run`, await packServerFile(folder, input));
  return `${folder}.run`;
}

export async function createKey(file: string): Promise<SigningKey> {
  await createKeyFile(file, passphrase);
  return unlockKeyFile(file, passphrase);
}

/** Returns the file. */
export async function signed(file: string, key: SigningKey): Promise<string> {
  const program = await ServerFile.open(file);
  await program.saveSignature(await program.sign(key));
  return file;
}
