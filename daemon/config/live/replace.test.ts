import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import { replaceConfig } from './replace.ts';

it('names the settings and the reason if they cannot be written, and leaves nothing behind', () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-replace-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'syncer.yaml');
  writeFileSync(file, 'clusterName: a\n');
  // Anything that cannot be replaced by a file.
  const previous = `${file}.previous`;
  mkdirSync(previous);
  expect(() => replaceConfig(previous, 'clusterName: b\n', file)).toThrow(SyncerError);
  expect(() => replaceConfig(previous, 'clusterName: b\n', file)).toThrow(`written to ${file}: `);
  expect(readdirSync(folder).sort()).toEqual(['syncer.yaml', 'syncer.yaml.previous']);
  replaceConfig(file, 'clusterName: c\n', file);
  expect(readFileSync(file, 'utf8')).toBe('clusterName: c\n');
});

it('writes the file that a link leads to, and keeps the link', { tags: 'posix' }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-replace-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const kept = join(folder, 'beijing.yaml');
  writeFileSync(kept, 'clusterName: a\n');
  const file = join(folder, 'syncer.yaml');
  symlinkSync(kept, file);
  replaceConfig(file, 'clusterName: b\n', file);
  expect(readFileSync(kept, 'utf8')).toBe('clusterName: b\n');
  expect(lstatSync(file).isSymbolicLink()).toBe(true);
});
