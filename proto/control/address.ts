// Derives the address of the control API from a data directory, the same way for the daemon and its clients.

import { hash } from 'node:crypto';
import { tmpdir } from 'node:os';
import { dirname, join, posix, resolve, win32 } from 'node:path';
import {
  canonicalPath,
  isServiceDirectory,
  servicePaths,
  type Environment,
} from '../service/paths.ts';

/** Where the control API listens. */
export type ControlAddress = (SocketAddress | PipeAddress) & {
  /** Only the system service has it. */
  readonly operators?: OperatorAccess;
};

export interface SocketAddress {
  readonly kind: 'socket';
  readonly path: string;
  /** Made with mode 0700. */
  readonly directory: string;
}

interface PipeAddress {
  readonly kind: 'pipe';
  readonly path: string;
}

/** A socket that a group may open, or a file with a loopback port and its TLS credentials. */
export interface OperatorAccess {
  readonly kind: 'group-socket' | 'credentials-file';
  readonly path: string;
}

/**
 * Longest path of a Unix socket that every system takes: `sun_path` has 104 bytes on macOS and the
 * BSDs (108 on Linux), one of them for the end.
 */
const longestSocketPath = 103;

/**
 * Returns the address for a data directory: `<directory>/control/control.sock`, or, where that is too
 * long for a socket, a directory of this user below the temporary one, named by a hash of it. On
 * Windows a named pipe, named by the same hash.
 */
export function controlAddress(
  dataDirectory: string,
  platform: NodeJS.Platform = process.platform,
  environment: Environment = process.env,
): ControlAddress {
  const own = platform === 'win32' ? pipeOf(dataDirectory) : socketOf(dataDirectory);
  const service = servicePaths(platform, environment);
  if (service === undefined || !isServiceDirectory(dataDirectory, platform, environment))
    return own;
  const operators: OperatorAccess =
    platform === 'win32'
      ? { kind: 'credentials-file', path: win32.join(service.operatorDirectory, 'control.json') }
      : { kind: 'group-socket', path: posix.join(service.operatorDirectory, 'control.sock') };
  return { ...own, operators };
}

/** Returns the address of a socket or pipe that a person named with `--socket`. */
export function namedControlAddress(path: string): ControlAddress {
  if (path.startsWith('\\\\.\\pipe\\')) return { kind: 'pipe', path };
  const absolute = resolve(path);
  return { kind: 'socket', path: absolute, directory: dirname(absolute) };
}

/** Returns the path of a socket or pipe in the way that grpc-js dials and binds it. */
export function grpcTarget(path: string): string {
  return `unix:${path}`;
}

function pipeOf(dataDirectory: string): PipeAddress {
  const directory = canonicalPath(win32.resolve(dataDirectory), 'win32');
  return { kind: 'pipe', path: `\\\\.\\pipe\\syncer-${shortHash(directory)}` };
}

function socketOf(dataDirectory: string): SocketAddress {
  const directory = resolve(dataDirectory);
  const own = socketIn(join(directory, 'control'));
  if (Buffer.byteLength(own.path) <= longestSocketPath) return own;
  const name = `syncer-${String(process.getuid?.())}-${shortHash(directory)}`;
  return socketIn(join(shortTemporary(), name));
}

function socketIn(directory: string): SocketAddress {
  return { kind: 'socket', path: join(directory, 'control.sock'), directory };
}

function shortHash(directory: string): string {
  return hash('sha1', directory, 'hex').slice(0, 16);
}

/** TMPDIR may itself be a long path, but `/tmp` exists on every Unix. */
function shortTemporary(): string {
  return tmpdir().length <= 40 ? tmpdir() : '/tmp';
}
