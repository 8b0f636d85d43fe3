// fapolicyd makes opening or running a file fail with EPERM, which no test can cause without it.
// @module-tag linux

import childProcess from 'node:child_process';
import fs from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, expect, it, vi } from 'vitest';
import { checkProgram } from './assemble.ts';
import { isIntact } from './inbox.ts';

function refuse(): never {
  throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
}

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

it('takes a file that fapolicyd blocks for neither damaged nor unwritable', async (context) => {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-blocked-'));
  context.onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = path.join(folder, 'index.js');
  await writeFile(file, 'x');
  vi.spyOn(childProcess, 'execFile').mockImplementation(refuse);
  vi.spyOn(fs, 'createReadStream').mockReturnValue(new Readable({ read: refuse }) as never);
  syncBuiltinESMExports();
  const blocked = { code: 'upgrade.blocked' };
  await expect(isIntact(file, { sha256: '', size: 1 })).rejects.toMatchObject(blocked);
  await expect(checkProgram(folder, [])).rejects.toMatchObject(blocked);
});
