import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { expectSampleDatabase, imported } from '../cli/import/crossing.fixture.ts';

const read = (name: string): Buffer =>
  readFileSync(new URL(`../../test/fixtures/import/${name}.sql`, import.meta.url));
const dump = read('default').toString();
const errorOf = (code: string): unknown => expect.objectContaining({ code });

describe('a dump that MariaDB wrote', () => {
  it.each(['default', 'ansi-hex-rows', 'databases'])('is read: %s', (name) => {
    expectSampleDatabase(read(name));
  });

  it.each<[string, Uint8Array]>([
    ['gzip', gzipSync(dump)],
    ['a byte order mark', Buffer.from(`\uFEFF${dump}`)],
    [
      'UTF-16 and CRLF, from PowerShell',
      Buffer.from(`\uFEFF${dump.replaceAll('\n', '\r\n')}`, 'utf16le'),
    ],
    ['a warning of the client', Buffer.from(`mysqldump: [Warning] It's insecure.\n${dump}`)],
  ])('is read with %s', (_, bytes) => expectSampleDatabase(bytes));

  it('is never taken for complete if it is cut off', () => {
    for (let length = 0; length < dump.indexOf('-- Dump completed'); length += 37) {
      let outcome: string;
      try {
        outcome = imported(dump.slice(0, length)).notes.join();
      } catch (error) {
        outcome = (error as { code: string }).code;
      }
      expect(outcome).toMatch(/^import\.(dump-damaged|no-tables|unknown-format)$|no-end/);
    }
  });

  it('is refused without the names of its columns', () => {
    const bare = dump.replaceAll(/^CREATE TABLE[^]*?^\).*/gm, '');
    expect(() => imported(bare)).toThrow(errorOf('import.no-columns'));
  });

  it('is refused in an encoding that it does not name', () => {
    const bytes = Buffer.from(dump.replace("'old'", "'\u00E9'"), 'latin1');
    expect(() => imported(bytes)).toThrow(errorOf('file.encoding'));
  });

  it('needs --database if it has two of nacos-sync', () => {
    const one = read('databases').toString();
    const two = one + one.replaceAll('nacos_sync', 'staging').replaceAll("'orders'", "'other'");
    expect(() => imported(two)).toThrow(/nacos_sync, staging/);
    expect(() => imported(two, { database: 'missing' })).toThrow(/nacos_sync, staging/);
    expectSampleDatabase(Buffer.from(two), { database: 'nacos_sync' });
  });
});

it('reads the statements that other clients export', () => {
  const { copiesOf } = imported(`
    # Two rows, each with its own columns.
    insert  into \`db\`.\`cluster\`(cluster_id,cluster_name,cluster_type,connect_key_list)
      values ('a','a','NACOS',"[""a:1""]");
    REPLACE INTO db.cluster (connect_key_list,cluster_type,cluster_name,cluster_id)
      VALUE (_utf8mb4'["b:1"]',X'4E41434F53','b','b');
    INSERT IGNORE INTO db.task (source_cluster_id, dest_cluster_id, service_name, task_status, id)
      VALUES ('a', 'b', 'orders', 'SYNC', -1)`);
  expect(copiesOf('a', 'orders')).toEqual(['b: default/orders']);
});
