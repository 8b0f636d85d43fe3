// Prepares the file of the control socket: in a directory that only we can write to, without the remains of a dead
// daemon, and closed to other users.

import { chmod, lstat, unlink } from 'node:fs/promises';
import { connect } from 'node:net';
import { errorCode, errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import type { ControlAddress, SocketAddress } from '../../../proto/control/address.ts';
import { probeControl } from '../../../proto/control/probe.ts';

/**
 * Prepares the directory for the socket. Rejects with `data-dir.unusable` if the directory is not
 * ours, and with `listen.in-use` if another daemon answers there.
 */
export async function prepareSocket(address: SocketAddress): Promise<void> {
  try {
    makeDirectory(address.directory);
  } catch (cause) {
    throw unusable(address.directory, errorMessage(cause));
  }
  await ownDirectory(address.directory);
  if (!(await exists(address.path))) return;
  if (await answers(address.path)) throw inUse(address.path);
  await unlink(address.path);
}

/** A pipe ends with its process, so there is nothing to clean up. Rejects with `listen.in-use` if one exists. */
export async function preparePipe(address: ControlAddress): Promise<void> {
  const { outcome, path } = await probeControl(address);
  if (outcome === 'open' || outcome === 'denied') throw inUse(path);
}

/** Closes the bound socket to other users. */
export async function closeToOthers(address: SocketAddress): Promise<void> {
  await chmod(address.path, 0o600);
}

/** Removes the socket, if it is still there. */
export async function removeSocket(address: SocketAddress): Promise<void> {
  await unlink(address.path).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}

/** Checks that the directory is ours, because its owner could replace the socket. */
async function ownDirectory(directory: string): Promise<void> {
  const found = await lstat(directory);
  const uid = process.getuid?.();
  if (!found.isDirectory()) throw unusable(directory, 'not a directory');
  if (uid !== undefined && found.uid !== uid) throw unusable(directory, 'owned by another user');
  if ((found.mode & 0o077) !== 0) await chmod(directory, 0o700);
}

/** Returns whether a process listens. The socket of a dead process refuses at once. */
function answers(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect(path);
    probe.once('connect', () => {
      probe.destroy();
      resolve(true);
    });
    probe.once('error', () => resolve(false));
  });
}

async function exists(path: string): Promise<boolean> {
  return lstat(path).then(
    () => true,
    (error: unknown) => {
      if (isNotFound(error)) return false;
      throw error;
    },
  );
}

function isNotFound(error: unknown): boolean {
  return errorCode(error) === 'ENOENT';
}

function inUse(address: string): SyncerError {
  return new SyncerError('listen.in-use', { address, key: '--data-dir' });
}

function unusable(directory: string, reason: string): SyncerError {
  return new SyncerError('data-dir.unusable', { directory, reason });
}
