import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { imported } from '../cli/import/crossing.fixture.ts';
import { download } from './download.ts';
import { checkValueCount } from './size-limit.ts';

it('stops a download that has no end', async () => {
  const chunk = new Uint8Array(16 * 1024 * 1024);
  const server = createServer((_, response) => {
    response.on('drain', () => response.write(chunk)).write(chunk);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/all.sql`);
  await expect(download(url, new AbortController().signal)).rejects.toMatchObject({
    code: 'import.too-large',
  });
});

it.each([
  ['a long line', `# ${'a,'.repeat(500_001)}`],
  ['the output of helm', `USER-SUPPLIED VALUES:\nnote: |\n${' a\n'.repeat(500_001)}`],
])('imports %s of any length, as 0.2.0 did', (_, start) => {
  expect(imported(`${start}\nsyncCatalog: { enabled: true }`).sites).toHaveLength(2);
});

it('refuses more values than fit into memory, and does not count the commas in a text', () => {
  const list = '1,'.repeat(1_000);
  expect(() => checkValueCount(`[${list}]`, 'input', 30_000)).toThrow('lines or values');
  expect(() => checkValueCount(`["${list}"]`, 'input', 30_000)).not.toThrow();
});

it.each([
  ['100 levels', `syncCatalog: ${'['.repeat(101)}`],
  ['100 levels', `INSERT INTO task VALUES ${'('.repeat(101)}`],
  ['500,000 lines', `USER-SUPPLIED VALUES:\nsyncCatalog: {}\n${'k: 1\n'.repeat(500_000)}`],
  ['100,000 entries', `{"tasks":[${'1,'.repeat(100_001)}]}`],
  ['500,000 keys and values', `INSERT INTO task VALUES (${'1,'.repeat(500_001)}1)`],
])('refuses more than %s', (limit, text) => {
  expect(() => imported(text)).toThrow(limit);
});
