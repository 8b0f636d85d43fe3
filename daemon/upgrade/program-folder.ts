// The versions that came from afar, on top of one installed package. Starters are never upgraded, so this format is frozen:
//
//   programs/PACKAGE_VERSION/VERSION/      a program, or a link to the package
//                            next          a link to the one that the starter is to try
//                            tried         that link, from the start of its trial until its confirmation
//                            current       that link, after its confirmation
//                            undone.json   why the starter has ended a trial

import { accessSync, constants, readFileSync, readlinkSync, renameSync } from 'node:fs';
import path from 'node:path';
import { syncDirectory } from '../../proto/system/sync-directory.ts';

/** The unit sets it to `programs` in the data directory. */
export const programsVariable = 'UPGRADE_PROGRAMS';
/** The starter sets it to the folder of the installed package. */
export const packageVariable = 'UPGRADE_PACKAGE';

type Link = 'next' | 'tried' | 'current';

/** What a version on trial sends to the starter every second. */
export interface Heartbeat {
  /** False while it does not read or write a registry as its predecessor did. */
  readonly isWorking: boolean;
  /** `Regressions` of upgrade.proto. */
  readonly regressions?: unknown;
}

export interface UndoneRecord extends Pick<Heartbeat, 'regressions'> {
  readonly reason: 'exited' | 'unresponsive' | 'unconfirmed' | 'stopped';
  readonly exit: string;
  readonly output: string;
}

export class ProgramFolder {
  readonly path: string;

  constructor(programs: string, installedPackage: string) {
    const facts = readFileSync(path.join(installedPackage, 'daemon', 'package.json'), 'utf8');
    this.path = path.join(programs, (JSON.parse(facts) as { version: string }).version);
  }

  at(name: string): string {
    return path.join(this.path, name);
  }

  versionAt(link: Link): string | undefined {
    try {
      return readlinkSync(this.at(link));
    } catch {
      return undefined;
    }
  }

  /** Returns the folder of the confirmed version, unless it is missing or cannot run, as after a partial restore. */
  current(): string | undefined {
    try {
      const program = this.at(readlinkSync(this.at('current')));
      const [node, entry] = commandOf(program);
      accessSync(node, constants.X_OK);
      accessSync(entry, constants.R_OK);
      return program;
    } catch {
      return undefined;
    }
  }

  /** Atomic, and durable when it returns. */
  move(from: Link, to: Link): void {
    renameSync(this.at(from), this.at(to));
    syncDirectory(this.path);
  }
}

export function commandOf(program: string): readonly [node: string, entry: string] {
  return [path.join(program, 'node', 'node'), path.join(program, 'daemon', 'index.js')];
}

/** Replaces this process, which keeps its id and its standard streams. */
export function execProgram(program: string, args: readonly string[]): never {
  const [node, entry] = commandOf(program);
  return (process as Required<NodeJS.Process>).execve(node, [node, entry, ...args], process.env);
}

/** The folder that has `daemon` and `node`. */
export function runningProgram(): string {
  return path.dirname(path.dirname(process.argv[1] ?? ''));
}
