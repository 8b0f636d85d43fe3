// The package that machines run, the later versions that can be sent to them, and the keys that they have pinned.

import { mkdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { releasedProgram } from '../../support/released-program.ts';
import {
  createKey,
  installTestPackage,
  laterVersion,
  signed,
  type Defect,
} from '../../support/upgrades.ts';

let made: ReturnType<typeof make> | undefined;

export const releases = (): ReturnType<typeof make> => (made ??= make());

let released: Promise<string> | undefined;

export async function releasedStarter(): Promise<string> {
  released ??= installTestPackage(path.join(tmpdir(), 'released'), releasedProgram());
  return path.join(await released, 'daemon/starter.js');
}

async function make() {
  const folder = path.join(tmpdir(), 'releases');
  mkdirSync(folder);
  const at = (name: string): string => path.join(folder, name);
  // Its `node_modules` has to be above the disks of all machines.
  const installed = await installTestPackage(tmpdir());
  const [key, spare] = [await createKey(at('ops.key')), await createKey(at('spare.key'))];
  writeFileSync(at('keys'), `${key.publicKey}\n${spare.publicKey}\n`, { mode: 0o644 });
  let count = 0;
  return {
    starter: path.join(installed, 'daemon/starter.js'),
    keysFile: at('keys'),
    keyFile: at('ops.key'),
    spare,
    /** Returns a server file with a version above all earlier ones. */
    next: async (defect: Defect, by = key) =>
      signed(await laterVersion(installed, `9.0.${++count}`, defect), by),
  };
}
