import { expect, it } from 'vitest';
import { isBuiltFor, targetIn } from '../../build/package/program-file.ts';
import { thisMachine } from '../../build/package/target.ts';

function head(write: (head: Buffer) => unknown): Buffer {
  const bytes = Buffer.alloc(512);
  write(bytes);
  return bytes;
}

it('knows for which system and processor a program was built', async () => {
  const own = thisMachine();
  expect(await isBuiltFor(process.execPath, own)).toBe(true);
  const processor = own.processor === 'x64' ? 'arm64' : 'x64';
  expect(await isBuiltFor(process.execPath, { ...own, processor })).toBe(false);
});

it.each([
  ['Linux', 'linux-arm64', (of: Buffer) => of.writeUInt16LE(0xb7, of.write('\x7fELF') + 14)],
  [
    'macOS',
    'darwin-arm64',
    (of: Buffer) => of.writeUInt32LE(0x0100000c, of.writeUInt32LE(0xfeedfacf)),
  ],
  [
    'Windows',
    'win32-x64',
    (of: Buffer) => of.writeUInt16LE(0x8664, of.writeUInt32LE(128, 58 + of.write('MZ')) + 68),
  ],
  // oxlint-disable-next-line syncer/unix-in-tests -- it is only read
  ['no system: a script', undefined, (of: Buffer) => of.write('#!/bin/sh\nexec etcd\n')],
])('reads a program of %s', (_, expected, write) => {
  const found = targetIn(head(write));
  expect(found && `${found.platform}-${found.processor}`).toBe(expected);
});
