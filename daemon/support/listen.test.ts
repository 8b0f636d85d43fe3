import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { listenOn } from './listen.ts';

const host = '127.0.0.1';

it('lets a burst of connections wait while the daemon is busy', async ({ skip }) => {
  const burst = 800;
  const limit = '/proc/sys/net/core/somaxconn';
  const isAllowed = existsSync(limit) && Number(readFileSync(limit, 'utf8')) >= burst;
  skip(!isAllowed, `it needs Linux with a net.core.somaxconn of ${burst} or more`);
  await using server = createServer((socket) => socket.destroy());
  const { port } = await listenOn(server, { host, port: 0 }, '--rpc-addr');

  const caller = `
    let connected = 0;
    const end = () => process.stdout.write(String(connected), () => process.exit());
    const dial = () => net.connect(${port}, '${host}', () => (++connected < ${burst} ? dial() : end()));
    setTimeout(end, 20_000);
    dial();`;
  // Blocks this thread, so the server accepts nothing meanwhile.
  const connected = execFileSync(process.execPath, ['-e', caller], { encoding: 'utf8' });
  expect(Number(connected)).toBe(burst);
});

it('names the flag and the address that it cannot listen on', async () => {
  await using first = createServer();
  const { port } = await listenOn(first, { host, port: 0 }, '--rpc-addr');
  await expect(listenOn(createServer(), { host, port }, '--ui-addr')).rejects.toMatchObject({
    code: 'listen.in-use',
    parameters: { address: `${host}:${port}`, key: '--ui-addr' },
  });
});
