// Reads and writes released.txt.

import { readFileSync, writeFileSync } from 'node:fs';
import type { Release } from './compare.ts';

const file = new URL('released.txt', import.meta.url);

export function readRelease(): Release {
  const [head = '', ...facts] = readFileSync(file, 'utf8').trimEnd().split('\n');
  const version = /^# The interface of (\S+)\. /.exec(head)?.[1];
  if (version === undefined) throw new Error('released.txt names no version. Restore it with git');
  return { version, facts };
}

export function writeRelease({ version, facts }: Release): void {
  const head = `# The interface of ${version}. Only \`npm run interface -- record\` changes this file.`;
  writeFileSync(file, `${[head, ...facts].join('\n')}\n`);
}
