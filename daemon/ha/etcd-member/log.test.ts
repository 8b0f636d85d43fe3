import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { EtcdLog, maxLogBytes } from './log.ts';

function openLog() {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-log-'));
  const log = new EtcdLog(path.join(folder, 'etcd.log'));
  const ofEtcd = openSync(log.file, 'a');
  onTestFinished(() => {
    closeSync(ofEtcd);
    rmSync(folder, { recursive: true });
  });
  return { folder, log, write: (text: string) => writeSync(ofEtcd, text) };
}

it('keeps one older file, and the last words of an etcd that has it open', () => {
  const { folder, log, write } = openLog();
  write('an earlier run');
  log.beginRun();
  for (const letter of 'abc') {
    write(letter.repeat(maxLogBytes + 1));
    log.rotate();
  }
  write('last words');
  log.rotate();
  expect(readdirSync(folder)).toEqual(['etcd.log', 'etcd.log.1']);
  expect(readFileSync(`${log.file}.1`, 'utf8').slice(0, 3)).toBe('ccc');
  expect(log.readRun()).toBe('last words');
});

it('is emptied even if it cannot be copied', () => {
  const { log, write } = openLog();
  mkdirSync(`${log.file}.1`);
  write('a'.repeat(maxLogBytes + 1));
  log.rotate();
  expect(log.readRun()).toHaveLength(0);
});
