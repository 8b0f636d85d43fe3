import { once } from 'node:events';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { request } from 'undici';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readBeginning } from './read-beginning.ts';

const server = createServer(({ url }, response) => {
  if (url === '/short') response.end('北京');
  else if (url === '/endless') response.write('a'.repeat(100));
  else response.write('a', () => response.socket?.end());
});
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => server.close().closeAllConnections());

describe.each<[string, (url: string) => Promise<AsyncIterable<Uint8Array>>]>([
  ['fetch', async (url) => (await fetch(url)).body!],
  ['undici', async (url) => (await request(url)).body],
  ['http', (url) => new Promise<IncomingMessage>((resolve) => get(url, resolve))],
])('an answer to %s', (_, open) => {
  const read = async (path: string): Promise<string> => {
    const { port } = server.address() as AddressInfo;
    return readBeginning(await open(`http://127.0.0.1:${port}${path}`), 10);
  };

  it('is read whole within the limit', async () => {
    expect(await read('/short')).toBe('北京');
  });

  it('is cut at the limit, without waiting for its end', async () => {
    expect(await read('/endless')).toBe('a'.repeat(10));
  });

  it('is an error if it breaks off', async () => {
    await expect(read('/broken')).rejects.toThrow(/terminated|closed|aborted/);
  });
});
