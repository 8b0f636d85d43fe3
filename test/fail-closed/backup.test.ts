// The commands of the backup guide, on folders that stand for those of the system service.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { newDataDir } from './disk.ts';

it.for(['docs', 'docs/zh-CN'])(
  '%s: the archive is private, and a restore keeps the version',
  { tags: 'linux' },
  (folder) => {
    const root = newDataDir();
    const guide = new URL(`../../${folder}/guides/upgrade-and-backup.md`, import.meta.url);
    const run = (lines: RegExp): void => {
      const commands = readFileSync(guide, 'utf8').match(lines)?.join('\n') ?? 'false';
      const here = commands.replaceAll(/(?<=[ =])\/(?=etc|var)/g, '').replace('-C /', '-C .');
      execFileSync('sh', ['-ec', `umask 022\n${here}`], { cwd: root });
    };
    const [archive, state, version] = [
      'syncer-backup.tar.gz',
      'var/lib/syncer/state.db',
      'var/lib/syncer/programs/current',
    ].map((name) => join(root, name)) as [string, string, string];
    const write = (text: string): void => {
      for (const file of [state, version]) writeFileSync(file, text);
    };
    for (const name of ['etc/syncer', 'var/lib/syncer/programs'])
      mkdirSync(join(root, name), { recursive: true });

    // An earlier archive, which everybody can read and which has the programs.
    write('old');
    execFileSync('sh', ['-ec', `umask 022; tar czf "$0" etc var`, archive], { cwd: root });
    write('new');
    run(/^tar xzf .*/gm);
    expect([state, version].map((file) => readFileSync(file, 'utf8'))).toEqual(['old', 'new']);

    run(/^(?:install|tar czf) .*/gm);
    expect(statSync(archive).mode & 0o077).toBe(0);
  },
);
