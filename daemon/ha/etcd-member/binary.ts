// Finds the etcd program of a replica: the configured one, else the one on the PATH, else the one
// in the package.

import { execFile } from 'node:child_process';
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { isSupportedEtcd } from './version.ts';
import { packageVariable } from '../../upgrade/program-folder.ts';

export interface EtcdProgram {
  readonly file: string;
  readonly version: string;
}

/** The default of `cluster.etcdBinary`. */
const anyEtcd = 'etcd';
const noProgram = 'there is no such program';
const programEnding = process.platform === 'win32' ? '.exe' : '';

/** Returns the error if there is no etcd, without starting one. */
export function missingEtcd(binary: string): SyncerError | undefined {
  return programsOf(binary).length === 0 ? missing(binary, noProgram) : undefined;
}

/** Returns the files that `binary` may mean, the preferred one first. The system's own search differs without a PATH. */
function programsOf(binary: string): readonly string[] {
  const folders = /[/\\]/.test(binary) ? [''] : (process.env.PATH?.split(path.delimiter) ?? []);
  const named = folders
    .flatMap((folder) => [programEnding, ''].map((end) => path.resolve(folder, binary + end)))
    .find(isProgram);
  const packaged = binary === anyEtcd ? packagedEtcd() : undefined;
  return [named, packaged].filter((file) => file !== undefined);
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function missing(binary: string, reason: string, cause?: unknown): SyncerError {
  return new SyncerError('etcd.missing', { binary, reason, command: installCommand() }, cause);
}

/** Finds a supported etcd. Rejects with `etcd.missing` or `etcd.unsupported`. */
export async function findEtcd(binary: string): Promise<EtcdProgram> {
  const [preferred, packaged] = programsOf(binary);
  if (preferred === undefined) throw missing(binary, noProgram);
  try {
    return await inspect(preferred);
  } catch (error) {
    if (packaged === undefined) throw error;
    return inspect(packaged);
  }
}

async function inspect(binary: string): Promise<EtcdProgram> {
  let text: string;
  try {
    // A virus scanner may read the whole program before its first start.
    const options = { timeout: 30_000, windowsHide: true };
    text = (await promisify(execFile)(binary, ['--version'], options)).stdout;
  } catch (error) {
    const reason = errorMessage(error).split('\n')[0] ?? '';
    throw missing(binary, reason, error);
  }
  const version = /etcd Version: (\S+)/.exec(text)?.[1] ?? '';
  if (!isSupportedEtcd(version)) {
    const found = version === '' ? (text.split('\n')[0] ?? '') : version;
    throw new SyncerError('etcd.unsupported', { binary, version: found });
  }
  return { file: binary, version };
}

/** Returns the etcd of the package, beside `daemon` or, in a checkout, in `dist`. An upgrade from afar brings none. */
function packagedEtcd(): string | undefined {
  const installed = process.env[packageVariable];
  if (installed !== undefined) return [path.join(installed, 'etcd', 'etcd')].find(isProgram);
  return ['../etcd/etcd', '../../etcd/etcd', '../../../dist/etcd/etcd']
    .map((candidate) => fileURLToPath(new URL(candidate + programEnding, import.meta.url)))
    .find(isProgram);
}

/** By the family of a system (`ID` and `ID_LIKE` of os-release). */
const installers: Readonly<Record<string, string>> = {
  debian: 'sudo apt-get install etcd-server',
  // RHEL and its relatives are like Fedora, but their repositories have no etcd.
  rhel: 'none',
  fedora: 'sudo dnf install etcd',
  suse: 'sudo zypper install etcd',
  darwin: 'brew install etcd',
};

/** Returns the command that installs etcd on this machine, or `none` if no package is known. */
function installCommand(): string {
  const families = process.platform === 'darwin' ? ['darwin'] : familiesOf('/etc/os-release');
  const known = families.find((family) => family in installers);
  return known === undefined ? 'none' : (installers[known] ?? 'none');
}

function familiesOf(file: string): readonly string[] {
  try {
    const lines = readFileSync(file, 'utf8').matchAll(/^ID(?:_LIKE)?=(.*)$/gm);
    return [...lines].flatMap(([, names = '']) => names.replaceAll('"', '').split(' '));
  } catch {
    return [];
  }
}
