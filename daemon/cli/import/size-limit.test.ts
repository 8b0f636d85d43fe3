import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { download } from './download.ts';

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
