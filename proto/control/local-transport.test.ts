import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { namedControlAddress } from './address.ts';
import { localTransport } from './local-transport.ts';
import { largestAnswerBytes } from './transport.ts';
import { messageFrame } from './web-frames.ts';

const caller = { token: 'x' };
const message = messageFrame(Buffer.from('hello'));

/** A server that does what the path of a request says. */
const answers: Readonly<Record<string, (stream: ServerHttp2Stream) => void>> = {
  '/answer'(stream) {
    stream.respond({}, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 })).end(message);
  },
  '/unknown': (stream) => stream.respond({ 'grpc-status': 12 }, { endStream: true }),
  '/silent': () => undefined,
  '/crash': (stream) => stream.session?.destroy(),
  '/unfinished': (stream) => stream.end(message),
  '/huge'(stream) {
    const header = Buffer.alloc(5);
    header.writeUInt32BE(largestAnswerBytes, 1);
    stream.write(header);
  },
  '/endless': (stream) => stream.write(message),
};

async function connected() {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-'));
  const socket = join(folder, 'control.sock');
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined).resume();
    answers[headers[':path'] ?? '']?.(stream);
  });
  await once(server.listen(socket), 'listening');
  const transport = await localTransport(namedControlAddress(socket));
  onTestFinished(() => {
    transport.close();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const call = (path: string, timeoutMs = 60_000) =>
    transport.call(path, Buffer.alloc(0), caller, timeoutMs);
  return { server, transport, call };
}

describe('requests to a local daemon', { tags: 'posix' }, () => {
  it.each([
    ['/unknown', 'control.unsupported', undefined],
    ['/silent', 'control.no-answer', 1],
    ['/crash', 'control.not-running', undefined],
    ['/unfinished', 'control.not-running', undefined],
    ['/huge', 'request.too-large', undefined],
  ])('explain %s as %s, and go on', async (path, code, timeoutMs) => {
    const { call } = await connected();
    await expect(call(path, timeoutMs)).rejects.toMatchObject({ code });
    expect(String(await call('/answer'))).toBe('hello');
  });

  it.each(['aborted', 'left'])('end a stream at the daemon that was %s', async (how) => {
    const { server, transport } = await connected();
    const closed = new Promise((resolve) => server.on('stream', (one) => one.on('close', resolve)));
    const stop = new AbortController();
    for await (const answer of transport.stream('/endless', Buffer.alloc(0), caller, stop.signal)) {
      expect(String(answer)).toBe('hello');
      if (how === 'left') break;
      stop.abort();
    }
    await closed;
  });

  it('survive an abort at any moment around the last answer', async () => {
    const { transport } = await connected();
    for (let ticks = 0; ticks < 30; ticks++) {
      const stop = new AbortController();
      for await (const answer of transport.stream('/answer', Buffer.alloc(0), caller, stop.signal))
        expect(String(answer)).toBe('hello');
      for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
      stop.abort();
    }
  });
});
