// A data directory on the real disk, and the accidents that happen to it.

import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Returns an empty data directory. It has a parent of its own, which stands for the rest of the machine. */
export function newDataDir(): string {
  const machine = mkdtempSync(join(tmpdir(), 'syncer-fail-closed-'));
  onTestFinished(() => rmSync(machine, { recursive: true, force: true }));
  const dataDir = join(machine, 'data');
  mkdirSync(dataDir);
  return dataDir;
}

export function empty(file: string): void {
  writeFileSync(file, '');
}

/** Overwrites the first half of a file with garbage. */
export function damage(file: string): void {
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0xa5, 0, Math.ceil(bytes.length / 2)));
}

/** Leaves an empty directory, as the next start finds it. */
export function lose(dataDir: string): void {
  rmSync(dataDir, { recursive: true });
  mkdirSync(dataDir);
}

/** Returns a copy on another machine. Of a running syncer, that is also what `kill -9` would leave. */
export function copyOf(dataDir: string): string {
  const copy = newDataDir();
  // Windows locks SQLite's shared memory, which is rebuilt anyway.
  cpSync(dataDir, copy, { recursive: true, filter: (file) => !file.endsWith('-shm') });
  return copy;
}

/** Makes a backup, and returns a function that restores it. */
export function backUp(dataDir: string): () => void {
  const backup = copyOf(dataDir);
  return () => {
    lose(dataDir);
    cpSync(backup, dataDir, { recursive: true });
  };
}
