// macOS keeps the permission for the local network by the UUID of the main executable, which must be unique (Apple's
// TN3179). All applications on one Electron share theirs, and electron-builder leaves it as it is.

import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { applicationId } from '../../../main/application-id.ts';

/** From <mach-o/loader.h>. */
const header = { magic: 0xfeedfacf, cpuTypeAt: 4, commandCountAt: 16, size: 32 };
const uuidCommand = 0x1b;

/** Must run before signing. The UUID differs by processor, but not by version, so that an update keeps the permission. */
export async function writeOwnUuid(executable: string): Promise<void> {
  const program = await readFile(executable);
  const at = uuidOffset(program);
  if (at === undefined) throw new Error(`${executable} is no 64-bit Mach-O file with a UUID`);
  const name = `${applicationId} ${program.readUInt32LE(header.cpuTypeAt)}`;
  createHash('sha256').update(name).digest().copy(program, at, 0, 16);
  await writeFile(executable, program);
}

function uuidOffset(program: Buffer): number | undefined {
  if (program.readUInt32LE(0) !== header.magic) return undefined;
  // Each load command begins with its type and its size.
  let at = header.size;
  for (let left = program.readUInt32LE(header.commandCountAt); left > 0; left -= 1) {
    if (program.readUInt32LE(at) === uuidCommand) return at + 8;
    at += program.readUInt32LE(at + 4);
  }
  return undefined;
}
