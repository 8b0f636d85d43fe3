import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeOwnUuid } from './program-uuid.ts';

const [x64, arm64] = [0x01000007, 0x0100000c];
const uuidAt = 56;

/** A header, another load command, LC_UUID, and code. */
function program(cpuType: number, uuid: number): Buffer {
  const header = [0xfeedfacf, cpuType, 0, 2, 2, 40, 0, 0];
  const words = [...header, 0x2a, 16, 0x1b, 0, 0x1b, 24, uuid, uuid, uuid, uuid, 7];
  return Buffer.from(Uint32Array.from(words).buffer);
}

async function rewritten(bytes: Buffer): Promise<Buffer> {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-uuid-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'program');
  writeFileSync(file, bytes);
  await writeOwnUuid(file);
  return readFileSync(file);
}

it('changes only the UUID: to the same for every Electron, but another for each processor', async () => {
  const own = await rewritten(program(arm64, 1));
  expect(await rewritten(program(arm64, 2))).toEqual(own);
  expect((await rewritten(program(x64, 1))).subarray(uuidAt)).not.toEqual(own.subarray(uuidAt));
  expect(own.fill(0, uuidAt, uuidAt + 16)).toEqual(program(arm64, 0));
});

it('ends the build if it finds no UUID', async () => {
  await expect(rewritten(Buffer.alloc(64))).rejects.toThrow('no 64-bit Mach-O file');
});
