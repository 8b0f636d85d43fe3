import {
  chmodSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { fileIdOf } from './file-id.ts';
import { readJson, writeJson } from './json.ts';
import { confirmRestore, handleRestore, isRestoreUnconfirmed, restoreShownMs } from './restore.ts';
import { StoredFile } from './stored-file.ts';

const nowMs = Date.now();
const tokens = { format: 1, tokens: [], withdrawn: [{ hash: 'a' }] };
let dataDir: string;
let file: string;

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'syncer-restore-'));
  file = join(dataDir, 'tokens.json');
  writeJson(dataDir, 'tokens.json', tokens);
});
afterEach(() => rmSync(dataDir, { recursive: true }));

/** Returns a backup of the file, which has been replaced since. */
function backUp(): Buffer {
  const [backup, id] = [readFileSync(file), fileIdOf(file)];
  // NTFS gives no new file the number of a deleted one. Wine, on a file system of Linux, would.
  if (process.platform === 'win32') linkSync(file, join(dataDir, 'original'));
  // Files that are created within one tick of the kernel have the same time.
  while (fileIdOf(file) === id) writeJson(dataDir, 'tokens.json', { ...tokens, withdrawn: [] });
  return backup;
}

it.each(['as a new file', 'in place'])(
  'reports a file that is restored %s, for a day or until its confirmation',
  (how) => {
    const backup = backUp();
    if (how === 'as a new file') rmSync(file);
    writeFileSync(file, backup);
    expect(handleRestore(dataDir, nowMs)).toBe(nowMs);
    expect(readJson(dataDir, 'tokens.json')).toEqual(tokens);
    expect(handleRestore(dataDir, nowMs + restoreShownMs)).toBe(nowMs);
    expect(isRestoreUnconfirmed(dataDir)).toBe(true);
    confirmRestore(dataDir, new StoredFile(dataDir, 'restored.json'));
    expect(isRestoreUnconfirmed(dataDir)).toBe(false);
    expect(handleRestore(dataDir, nowMs + 1)).toBe(nowMs);
    expect(handleRestore(dataDir, nowMs + restoreShownMs)).toBeUndefined();
  },
);

it('ends the sessions of the web UI, which may have been signed out since', () => {
  const person = { name: 'li', via: 'local', role: 'viewer' };
  writeJson(dataDir, 'page-sessions.json', { one: { person, sinceMs: 0, endMs: nowMs + 1 } });
  handleRestore(dataDir, nowMs);
  expect(readJson(dataDir, 'page-sessions.json')?.one).toBeDefined();
  writeFileSync(file, backUp());
  handleRestore(dataDir, nowMs);
  expect(readJson(dataDir, 'page-sessions.json')?.one).toBeUndefined();
});

it('takes neither new permissions, as of a volume, nor a rename, as in a move, for a restore', () => {
  chmodSync(file, 0o660);
  const other = mkdtempSync(join(dataDir, 'other-'));
  renameSync(file, join(other, 'tokens.json'));
  expect(handleRestore(other, nowMs)).toBeUndefined();
});

it('takes no upgrade for a restore, and notices one after it', () => {
  writeFileSync(file, JSON.stringify(tokens));
  expect(handleRestore(dataDir, nowMs)).toBeUndefined();
  writeFileSync(file, backUp());
  expect(handleRestore(dataDir, nowMs)).toBe(nowMs);
});

it.for([
  ['today', nowMs, nowMs],
  ['long ago', nowMs + 2 * restoreShownMs, undefined],
] as const)(
  'judges a backup of 0.2.0 that was unpacked %s',
  { tags: 'linux' },
  ([, startMs, found]) => {
    writeFileSync(file, JSON.stringify(tokens));
    utimesSync(file, 1, 1);
    expect(handleRestore(dataDir, startMs)).toBe(found);
  },
);

it('takes no upgrade for a restore that the earlier version has seen', { tags: 'linux' }, () => {
  const rules = join(dataDir, 'rules-in-force.json');
  writeFileSync(rules, '{}');
  utimesSync(rules, 1, 1);
  expect(handleRestore(dataDir, nowMs)).toBeUndefined();
});

it('takes a damaged record for an unconfirmed restore', () => {
  writeFileSync(join(dataDir, 'restored.json'), '');
  handleRestore(dataDir, nowMs);
  expect(isRestoreUnconfirmed(dataDir)).toBe(true);
});

it.each(['{"format":', 'null', '[]'])('leaves the damaged file %s to its owner', (text) => {
  writeFileSync(file, text);
  expect(handleRestore(dataDir, nowMs)).toBeUndefined();
  expect(readFileSync(file, 'utf8')).toBe(text);
});
