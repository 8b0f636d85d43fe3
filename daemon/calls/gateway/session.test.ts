import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect as connectHttp2, performServerHandshake } from 'node:http2';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Session, sessionOptions } from './session.ts';

// Unlike TCP on loopback, a Unix socket or a named pipe holds less than one window, as a slow link does.
it('goes on while both sides send more than the socket holds', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'syncer-session-'));
  const path = join(process.platform === 'win32' ? String.raw`\\.\pipe` : '', directory, 'socket');
  const bytes = Buffer.alloc(2 * 2 ** 20);
  const server = createServer((socket) => {
    const session = new Session(performServerHandshake(socket, sessionOptions), socket);
    session.http2.on('stream', (stream) => {
      stream.resume().end(bytes);
      session.sent();
    });
  });
  await once(server.listen(path), 'listening');
  const socket = connect(path);
  onTestFinished(() => {
    socket.destroy();
    server.close();
    rmSync(directory, { recursive: true });
  });
  await once(socket, 'connect');
  const session = new Session(
    connectHttp2('http://gateway', { ...sessionOptions, createConnection: () => socket }),
    socket,
  );
  await session.ping();
  const stream = session.http2.request({ ':method': 'CONNECT', ':authority': 'instance' });
  session.sent();
  expect(await buffer(stream.end(bytes))).toHaveLength(bytes.length);
});

it('keeps a quiet call after GOAWAY, when Node sends no more pings', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const server = createServer((accepted) => {
    const { http2 } = new Session(performServerHandshake(accepted, sessionOptions), accepted);
    http2.on('stream', (stream) => {
      stream.respond();
      stream.pipe(stream);
      http2.close();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => {
    socket.destroy();
    server.close();
    vi.useRealTimers();
  });
  await once(socket, 'connect');
  const { http2 } = new Session(
    connectHttp2('http://gateway', { createConnection: () => socket }),
    socket,
  );
  const stream = http2.request({ ':method': 'CONNECT', ':authority': 'instance' });
  await once(http2, 'goaway');
  for (let round = 0; round < 12; round++) {
    vi.advanceTimersByTime(5_000);
    await Promise.all([once(http2, 'localSettings'), once(http2, 'remoteSettings')]);
  }
  expect(String(await buffer(stream.end('still there')))).toBe('still there');
});
