// What a power cut or a failing disk may do to the data of a stopped etcd. Each takes etcd's `--data-dir`.

import { closeSync, openSync, readdirSync, rmSync, truncateSync, writeSync } from 'node:fs';
import path from 'node:path';

const databaseIn = (folder: string): string => path.join(folder, 'member/snap/db');

function logIn(folder: string): string {
  const logs = path.join(folder, 'member/wal');
  return path.join(logs, readdirSync(logs).findLast((name) => name.endsWith('.wal')) ?? '');
}

function overwrite(file: string, position: number, length: number): void {
  const handle = openSync(file, 'r+');
  writeSync(handle, Buffer.alloc(length, 'garbage'), 0, length, position);
  closeSync(handle);
}

export const damages = {
  'empty-log': (folder) => truncateSync(logIn(folder)),
  'garbled-log': (folder) => overwrite(logIn(folder), 150, 50),
  'no-log': (folder) => rmSync(logIn(folder)),
  'cut-database': (folder) => truncateSync(databaseIn(folder), 8_192),
  'garbled-database': (folder) => overwrite(databaseIn(folder), 0, 8_192),
  'no-data': (folder) => rmSync(folder, { recursive: true }),
} satisfies Record<string, (folder: string) => void>;
