import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { duplexPair, type Duplex } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { beforeEach, expect, it } from 'vitest';
import { readAddress } from '../../support/address.ts';
import { forwardLocally, type LocalForward } from './local-forward.ts';

let stream: Duplex;
/** The other end of `stream`. */
let far: Duplex;
let forward: LocalForward;

beforeEach(async () => {
  [stream, far] = duplexPair();
  far.on('error', () => undefined);
  forward = await forwardLocally(stream);
  return () => forward.close();
});

function client(): Socket {
  const { host, port } = readAddress(forward.address);
  return connect({ host, port: Number(port), allowHalfOpen: true }).on('error', () => undefined);
}

/** Returns a client whose data has arrived. */
async function joinedClient(): Promise<Socket> {
  const socket = client();
  socket.write('hello');
  await once(far, 'data');
  return socket;
}

const closeOf = (closing: Duplex) => new Promise((resolve) => closing.once('close', resolve));

it('passes on a half-close, and all of a large answer after it', async () => {
  const socket = client().end('question');
  const question = once(far, 'data');
  await once(far, 'end');
  expect(String(await question)).toBe('question');
  far.end(Buffer.alloc(8_000_000));
  expect((await buffer(socket)).length).toBe(8_000_000);
});

it('keeps what the stream has sent before the client connects', async () => {
  far.end('early');
  expect(await text(client())).toBe('early');
});

it('flushes what it has read when the stream closes', async () => {
  const socket = await joinedClient();
  stream.once('data', () => stream.destroy());
  far.write(Buffer.alloc(8_000_000));
  expect((await buffer(socket)).length).toBe(8_000_000);
});

it('accepts only one connection', async () => {
  await joinedClient();
  await expect(once(client(), 'connect')).rejects.toThrow('ECONNREFUSED');
});

it('hangs up at once if the stream has failed before', async () => {
  stream.destroy(new Error('gone'));
  expect(await text(client())).toBe('');
});

it('hangs up when the stream fails', async () => {
  const socket = await joinedClient();
  stream.destroy(new Error('gone'));
  expect(await text(socket)).toBe('');
});

it('closes the stream when the client fails', async () => {
  (await joinedClient()).resetAndDestroy();
  await closeOf(stream);
  expect(stream.destroyed).toBe(true);
});

it('closes the port and the stream, even if nobody has connected', async () => {
  forward.close();
  expect(stream.destroyed).toBe(true);
  await expect(once(client(), 'connect')).rejects.toThrow('ECONNREFUSED');
});
