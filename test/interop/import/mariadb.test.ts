// Dumps of a real MariaDB, in all the ways that people make them. With UPDATE_FIXTURES=1, it also writes the dumps that
// the unit tests read.

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectSampleDatabase, imported } from '../../../daemon/cli/import/crossing.fixture.ts';
import { missingCommand, skipNote } from '../../support/missing.ts';
import { serverProcess } from '../../support/server-process.ts';

const fixture = (name: string): URL =>
  new URL(`../../fixtures/import/${name}.sql`, import.meta.url);

/** Another application with tables of the same names, binary data, and a routine that looks like rows. */
const otherDatabase = `
  CREATE DATABASE a_scheduler; USE a_scheduler;
  CREATE TABLE cluster (id int, name text); INSERT INTO cluster VALUES (1, 'x');
  CREATE TABLE task (id int, body blob); INSERT INTO task VALUES (1, 0x00FF275C0A22C3), (2, 'USE nacos_sync;');
  CREATE DATABASE z_scheduler; CREATE TABLE z_scheduler.task LIKE task; INSERT INTO z_scheduler.task SELECT * FROM task;
  USE nacos_sync;
  DELIMITER //
  CREATE PROCEDURE add_stock() BEGIN
    SELECT 1;
    INSERT INTO task VALUES (9, 'b94d', '', '', 'stock', '7c1e', 't9', 'SYNC', '', NULL, NULL);
  END//`;

const ansi = '--compatible=ansi --default-character-set=utf8mb4';
const missing = skipNote(missingCommand('mariadbd', "install Debian's mariadb-server"));

describe.skipIf(missing !== '')(`syncer import reads a dump of MariaDB${missing}`, () => {
  const server = serverProcess('MariaDB', 120_000);
  let folder: string;

  const run = async (program: string, words: readonly string[], input = ''): Promise<Buffer> => {
    const options = { encoding: 'buffer', maxBuffer: 2 ** 26 } as const;
    const running = promisify(execFile)(program, ['--no-defaults', ...words], options);
    if (input !== '') running.child.stdin?.end(input);
    return (await running).stdout;
  };
  const client = (program: string, words: readonly string[], input?: string): Promise<Buffer> =>
    run(program, [`--socket=${join(folder, 'socket')}`, '--user=root', ...words], input);
  const dump = (words: string): Promise<Buffer> => client('mariadb-dump', words.split(' '));

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'mariadb-'));
    const socket = join(folder, 'socket');
    const data = [`--datadir=${join(folder, 'data')}`, `--user=${userInfo().username}`];
    await run('mariadb-install-db', [...data, '--auth-root-authentication-method=normal']);
    await server.start({
      command: [
        'mariadbd',
        '--no-defaults',
        ...data,
        '--skip-networking',
        '--character-set-server=latin1',
        `--socket=${socket}`,
      ],
      isReady: () => Promise.resolve(existsSync(socket)),
    });
    await client('mariadb', [], (await readFile(fixture('database'), 'utf8')) + otherDatabase);
  });

  afterAll(async () => {
    await server.close();
    await rm(folder, { recursive: true });
  });

  it.each([
    ['nacos_sync', 'default'],
    [`${ansi} --hex-blob --skip-extended-insert nacos_sync`, 'ansi-hex-rows'],
    ['--complete-insert --hex-blob --routines --databases a_scheduler nacos_sync', 'databases'],
    ...['--complete-insert', '--skip-extended-insert', ansi, '--hex-blob', '--compact']
      .concat(
        '--replace',
        '--insert-ignore',
        '--skip-quote-names',
        '--no-create-info --complete-insert',
      )
      .map((option) => [`${option} nacos_sync`, '']),
    ['nacos_sync task cluster', ''],
    ['--databases nacos_sync', ''],
    ['--all-databases --routines --triggers --events', ''],
    [`--all-databases ${ansi}`, ''],
  ])('mariadb-dump %s', async (words, name) => {
    const bytes = await dump(words);
    expectSampleDatabase(bytes);
    expectSampleDatabase(gzipSync(bytes));
    if (name !== '' && process.env.UPDATE_FIXTURES === '1') await writeFile(fixture(name), bytes);
  });

  it('warns that --compatible alone loses the characters that Latin-1 lacks', async () => {
    const { notes } = imported(await dump('--compatible=ansi nacos_sync'));
    expect(notes).toContain('lost-characters: input');
  });

  it.each([
    ['--no-create-info nacos_sync', 'import.no-columns'],
    ['nacos_sync task', 'import.no-tables'],
    ['a_scheduler', 'import.no-tables'],
  ])('refuses mariadb-dump %s', async (words, code) => {
    const bytes = await dump(words);
    expect(() => imported(bytes)).toThrow(expect.objectContaining({ code }));
  });
});
