import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { layLoginLine } from './login-line.ts';

it('uses the old login while a new one is on its way', async () => {
  const server = createServer((call, reply) => reply.end(call.headers.token));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const renewal = Promise.withResolvers<{ token: string }>();
  const login = vi
    .fn(() => renewal.promise)
    .mockImplementationOnce(() => Promise.resolve({ token: 'old' }));
  const { port } = server.address() as AddressInfo;
  const line = await layLoginLine([`http://127.0.0.1:${port}`], login);
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(async () => {
    vi.useRealTimers();
    await line.close();
    server.close();
  });
  const token = async (): Promise<string> => (await fetch(line.url)).text();

  expect(await token()).toBe('old');
  vi.setSystemTime(Date.now() + 11 * 60_000);
  expect([await token(), await token()]).toEqual(['old', 'old']);
  renewal.resolve({ token: 'new' });
  expect(await token()).toBe('new');
  expect(login).toHaveBeenCalledTimes(2);
});
