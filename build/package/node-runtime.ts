// Adds Node to a package, for the command line and the headless service. Electron cannot run them, because
// the fuses restrict it to the application.

import { chmod, copyFile, mkdir } from 'node:fs/promises';
import path from 'node:path';
import { cachedFile } from './cache.ts';
import { checksum } from './checksum.ts';
import { variable, type Environment } from './environment.ts';
import { nodePins, type NodePin } from './node-pins.ts';
import { isBuiltFor } from './program-file.ts';
import { npm, runProgram } from './programs.ts';
import { programName, targetName, type PackageTarget } from './target.ts';

/**
 * Copies the pinned Node for `target` into `folder`: from SYNCER_NODE_RUNTIME if that binary is for this target, else the
 * running Node if it is the pinned one, else from npm. Throws if its checksum differs from the pin, whatever the source.
 */
export async function copyNodeRuntime(
  folder: string,
  target: PackageTarget,
  environment: Environment,
): Promise<void> {
  const pin = nodePins[targetName(target)];
  if (pin === undefined) throw new Error(`no Node is pinned for ${targetName(target)}`);
  const source = await findNode(pin, target, environment);
  const found = await checksum(source);
  if (found !== pin.sha256) {
    throw new Error(
      `${source} is not Node ${pin.version} for ${targetName(target)}: its SHA-256 is ${found}, but ` +
        `build/package/node-pins.ts expects ${pin.sha256}. Set SYNCER_NODE_RUNTIME to the binary from Node's ` +
        'official download. If this file is in the cache, delete it',
    );
  }
  await mkdir(folder, { recursive: true });
  const copy = path.join(folder, programName('node', target));
  await copyFile(source, copy);
  await chmod(copy, 0o755);
}

async function findNode(
  pin: NodePin,
  target: PackageTarget,
  environment: Environment,
): Promise<string> {
  const named = variable(environment, 'SYNCER_NODE_RUNTIME');
  if (named !== undefined && (await isBuiltFor(named, target))) return named;
  if ((await checksum(process.execPath)) === pin.sha256) return process.execPath;
  return nodeFromNpm(pin, target);
}

function nodeFromNpm({ npmPackage, version }: NodePin, target: PackageTarget): Promise<string> {
  return cachedFile(`node-${version}-${targetName(target)}`, async (cwd) => {
    const binary = `package/bin/${programName('node', target)}`;
    await runProgram(npm, ['pack', '--loglevel=error', `${npmPackage}@${version}`], { cwd });
    // Relative paths, because GNU tar takes the drive letter of a Windows path for a host name.
    await runProgram('tar', ['-xzf', `${npmPackage}-${version}.tgz`, binary], { cwd });
    return path.join(cwd, binary);
  });
}
