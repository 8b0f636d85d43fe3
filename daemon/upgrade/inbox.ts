// A folder of files that arrive in pieces. Each is named by its SHA-256, so its length says where a transfer continues.

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile, mkdir, readdir, rm, stat, statfs } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { inflateRaw } from 'node:zlib';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { FilePiece, FileRange } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import type { ProgramFile } from '../../proto/program/manifest.ts';
import { pieceBytes } from '../../proto/program/send.ts';
import { createKeyedLock } from '../support/keyed-lock.ts';

export type Expected = Pick<ProgramFile, 'sha256' | 'size'>;

/** A program must never take the room that the state needs. */
const reserveBytes = 64e6;

export class Inbox {
  readonly #folder: string;
  readonly #lock = createKeyedLock();

  constructor(folder: string) {
    this.#folder = folder;
  }

  pathOf(sha256: string): string {
    return path.join(this.#folder, sha256);
  }

  async missing(files: readonly Expected[]): Promise<FileRange[]> {
    const ranges: FileRange[] = [];
    for (const [sha256, size] of new Map(files.map((file) => [file.sha256, file.size]))) {
      const file = this.pathOf(sha256);
      const have = await sizeOf(file);
      const offset = have < size || (await isIntact(file, { sha256, size })) ? have : 0;
      if (offset < size) ranges.push({ sha256, offset, length: size - offset });
    }
    return ranges;
  }

  keepOnly(files: readonly Expected[]): Promise<void> {
    return removeOthers(
      this.#folder,
      files.map(({ sha256 }) => sha256),
    );
  }

  /** Rejects with `upgrade.not-offered` unless the piece continues its file, or begins it again. */
  receive({ sha256, offset, data }: FilePiece, { size }: Expected): Promise<void> {
    const file = this.pathOf(sha256);
    return this.#lock.run(sha256, async () => {
      if (offset !== 0 && offset !== (await sizeOf(file)))
        throw new SyncerError('upgrade.not-offered');
      const damaged = new SyncerError('upgrade.damaged', { file: sha256 });
      const limit = { maxOutputLength: Math.max(1, Math.min(pieceBytes, size - offset)) };
      const bytes = await promisify(inflateRaw)(data, limit).catch(() => undefined);
      if (bytes === undefined || offset + bytes.length > size) throw damaged;
      await writingTo(this.#folder, async () => {
        await mkdir(this.#folder, { recursive: true, mode: 0o700 });
        await appendFile(file, bytes, { mode: 0o600, flag: offset === 0 ? 'w' : 'a' });
      });
      if (offset + bytes.length < size || (await isIntact(file, { sha256, size }))) return;
      await rm(file);
      throw damaged;
    });
  }
}

export async function isIntact(file: string, { sha256, size }: Expected): Promise<boolean> {
  if ((await sizeOf(file)) !== size) return false;
  const hash = createHash('sha256');
  return pipeline(createReadStream(file), hash).then(
    () => hash.digest('hex') === sha256,
    (error: unknown) => {
      requireAllowed(file, error);
      return false;
    },
  );
}

/** Throws `upgrade.blocked` for the error with which fapolicyd keeps a service from opening or running a file. */
export function requireAllowed(file: string, cause: unknown): void {
  if (process.platform === 'linux' && errorCode(cause) === 'EPERM')
    throw new SyncerError('upgrade.blocked', { file }, cause);
}

export async function sizeOf(file: string): Promise<number> {
  return (await stat(file).catch(() => undefined))?.size ?? 0;
}

export async function removeOthers(
  folder: string,
  kept: readonly (string | undefined)[],
): Promise<void> {
  for (const name of await readdir(folder).catch(() => [])) {
    if (!kept.includes(name)) await rm(path.join(folder, name), { recursive: true, force: true });
  }
}

/** If `write` fails, deletes the folder, so that the state has room again. */
export async function writingTo(folder: string, write: () => Promise<void>): Promise<void> {
  try {
    await write();
  } catch (cause) {
    await rm(folder, { recursive: true, force: true }).catch(() => undefined);
    throw cause instanceof SyncerError ? cause : unwritable(folder, cause);
  }
}

export function unwritable(folder: string, cause: unknown): SyncerError {
  return new SyncerError('upgrade.unwritable', { folder, reason: errorMessage(cause) }, cause);
}

/** Rejects with `upgrade.no-space`. */
export async function requireSpace(directory: string, bytes: number): Promise<void> {
  const { bavail, bsize, blocks } = await statfs(directory);
  const [needed, free] = [bytes + reserveBytes, bavail * bsize];
  // Some file systems report no size.
  if (blocks === 0 || needed <= free) return;
  const megabytes = { needed: Math.ceil(needed / 1e6), free: Math.floor(free / 1e6) };
  throw new SyncerError('upgrade.no-space', { directory, ...megabytes });
}
