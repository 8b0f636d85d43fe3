// Under sudo, nothing that a daemon's user can write may decide what root runs, reads or writes. Settings name programs,
// drivers and files, and any file may be a link. So before a command uses them, it becomes that user for good.

import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  readFileSync,
  readlinkSync,
  statSync,
  type Stats,
} from 'node:fs';
import path from 'node:path';
import { stateRoot } from '../../proto/control/state-root.ts';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { servicePaths } from '../../proto/service/paths.ts';
import { homeDirectory } from '../../proto/system/home-directory.ts';
import { dataPath } from '../store/data-dir/table.ts';

/** The limit of Linux. */
const maxLinks = 40;
const posix = process as Required<NodeJS.Process>;

/** Set while this process is root. `users` are those of the daemons that the command has to do with. */
let guard:
  | {
      readonly users: Set<number>;
      readonly isDaemon: boolean;
      readonly afterwards?: (() => void) | undefined;
    }
  | undefined;
let daemonUser: number | undefined;
let wasRoot = false;

/**
 * Call it before a command runs. Without it, and for other users than root, the functions below change nothing. `afterwards`
 * is called once the process is not root, and cannot become it again.
 */
export function guardRoot(isDaemon: boolean, afterwards?: () => void): void {
  if (process.getuid?.() !== 0) return afterwards?.();
  guard = { users: new Set(), isDaemon, afterwards };
  wasRoot = true;
  const service = servicePaths();
  if (service === undefined) return;
  const settings = [path.dirname(service.configFile), service.configFile].map(ownerOf);
  const isPackaged =
    existsSync('/usr/lib/systemd/system/syncer.service') ||
    settings.some((uid) => uid !== undefined && accountOf(uid).name === 'syncer');
  if (isPackaged || !isUsedByRoot(service.dataDirectory))
    for (const uid of [...settings, ownerOf(service.dataDirectory)]) distrust(uid);
}

export function hasLeftRoot(): boolean {
  return wasRoot && guard === undefined;
}

/** Takes the owner of a data directory for the user of its daemon. */
export function noteDataDir(directory: string): void {
  if (guard !== undefined && !isUsedByRoot(directory)) distrust(ownerOf(directory));
}

/** Notes whose answers the command gets. Throws `control.foreign-socket` if that user's link leads to another's socket. */
export function noteSocket(socket: string): void {
  if (guard === undefined) return;
  const owner = ownerOf(socket);
  distrust(owner);
  const uid = userBehind(socket);
  if (uid === undefined) return;
  if ((owner ?? uid) !== uid)
    throw new SyncerError('control.foreign-socket', { socket, user: accountOf(uid).name });
  daemonUser = uid;
}

/** Call it before using a path that the connected daemon has named. */
export function becomeDaemonUser(): void {
  become(daemonUser);
}

/** Gives up root if a daemon's user decides what this path is. Throws `runtime.service-user`. */
export function becomeUserOf(file: string): void {
  become(userBehind(file));
}

/** Gives up root only during `use`, which must be synchronous, and must run nothing that the file names. */
export function withRightsFor<Result>(file: string, use: () => Result): Result {
  const uid = userBehind(file);
  if (uid === undefined) return use();
  const [gid, groups] = [posix.getegid(), posix.getgroups()];
  try {
    switchTo(uid, posix.setegid, posix.seteuid);
    return use();
  } finally {
    posix.seteuid(0);
    posix.setegid(gid);
    posix.setgroups(groups);
  }
}

function become(uid: number | undefined): void {
  if (guard === undefined || uid === undefined) return;
  const { afterwards } = guard;
  // A daemon must rather fail than start without the data that it had as root.
  const keepsHome =
    guard.isDaemon && existsSync(stateRoot(process.platform, homeDirectory(), process.env));
  switchTo(uid, posix.setgid, (id) => {
    posix.setuid(id);
    guard = undefined;
    // Most of this program is loaded later.
    accessSync(import.meta.filename, constants.R_OK);
  });
  delete process.env.TMPDIR;
  if (keepsHome) return;
  process.env.HOME = accountOf(uid).home;
  delete process.env.XDG_STATE_HOME;
  afterwards?.();
}

function switchTo(uid: number, setGroup: (id: number) => void, setUser: (id: number) => void) {
  const { name, gid, groups } = accountOf(uid);
  try {
    posix.setgroups(groups);
    setGroup(gid);
    setUser(uid);
  } catch (cause) {
    throw new SyncerError(
      'runtime.service-user',
      { user: name, reason: errorMessage(cause) },
      cause,
    );
  }
}

/** A container may run its daemon as root, on volumes of any owner. */
function isUsedByRoot(dataDir: string): boolean {
  return guard?.isDaemon === true || factsOf(dataPath(dataDir, 'lock'), lstatSync)?.uid === 0;
}

function distrust(uid = 0): void {
  if (uid !== 0) guard?.users.add(uid);
}

/** Returns the first of these users who owns a step of the path, and so decides where the rest of it leads. */
function userBehind(file: string): number | undefined {
  if (guard === undefined || guard.users.size === 0) return undefined;
  // Not `resolve`, which would drop a link before `..`.
  const steps = (path.isAbsolute(file) ? file : `${process.cwd()}/${file}`).split('/');
  for (let [at, links] = ['/', 0]; steps.length > 0 && links <= maxLinks;) {
    const next = path.join(at, steps.shift() ?? '');
    const facts = factsOf(next, lstatSync);
    if (facts !== undefined && guard.users.has(facts.uid)) return facts.uid;
    if (facts?.isSymbolicLink() === true) {
      const target = readlinkSync(next);
      steps.unshift(...target.split('/'));
      if (path.isAbsolute(target)) at = '/';
      links += 1;
    } else at = next;
  }
  return undefined;
}

function ownerOf(file: string): number | undefined {
  return factsOf(file, statSync)?.uid;
}

function factsOf(file: string, stat: (file: string) => Stats): Stats | undefined {
  try {
    return stat(file);
  } catch {
    // Whoever uses the file reports why it is not there.
    return undefined;
  }
}

function accountOf(uid: number) {
  const rowsOf = (file: string): string[][] =>
    (existsSync(file) ? readFileSync(file, 'utf8') : '').split('\n').map((row) => row.split(':'));
  const [name = String(uid), , , gid = uid, , home = '/'] =
    rowsOf('/etc/passwd').find((row) => row[2] === String(uid)) ?? [];
  const groups = rowsOf('/etc/group').filter((row) => row[3]?.split(',').includes(name));
  return { name, gid: Number(gid), home, groups: groups.map((row) => Number(row[2])) };
}
