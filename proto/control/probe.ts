// Finds out whether a daemon listens at a control address, and whether this user may connect.

import { access, constants, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import type { ControlAddress } from './address.ts';

export interface ControlProbe {
  readonly outcome: 'open' | 'denied' | 'absent' | 'unknown';
  /** Of a pipe's names, the one that exists. */
  readonly path: string;
}

/** Windows waits for a pipe whose instances are all busy. */
const pipeTimeoutMs = 2_000;

export async function probeControl(address: ControlAddress): Promise<ControlProbe> {
  const { path } = address;
  if (address.kind === 'socket') {
    const outcome = await probeSocket(path);
    // The service's data directory is closed whether or not its daemon runs.
    const isStopped =
      outcome === 'denied' && address.operators !== undefined && (await isUnlisted(path));
    return { outcome: isStopped ? 'absent' : outcome, path };
  }
  return { outcome: await probePipe(path), path };
}

function probeSocket(path: string): Promise<ControlProbe['outcome']> {
  return access(path, constants.R_OK | constants.W_OK).then(
    () => 'open',
    (error: unknown) => (isDenial(error) ? 'denied' : 'absent'),
  );
}

function probePipe(path: string): Promise<ControlProbe['outcome']> {
  return new Promise((resolve) => {
    const socket = connect({ path, timeout: pipeTimeoutMs });
    const end = (outcome: ControlProbe['outcome']): void => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once('connect', () => end('open'));
    socket.once('timeout', () => end('unknown'));
    socket.once('error', (error: NodeJS.ErrnoException) => {
      if (isDenial(error)) end('denied');
      else end(error.code === 'ENOENT' ? 'absent' : 'unknown');
    });
  });
}

/** Linux lists all sockets for every user, even those in unreadable directories. */
function isUnlisted(path: string): Promise<boolean> {
  return readFile('/proc/net/unix', 'utf8').then(
    (list) => !list.includes(` ${path}\n`),
    () => false,
  );
}

export function isDenial(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'EACCES' || code === 'EPERM';
}
