import { expect, it } from 'vitest';
import { DecryptError } from './encrypt.ts';
import { messageType } from './messages.ts';
import { openStreamMessage, StreamReader } from './stream.ts';
import { WireError } from './wire-error.ts';

const envelope = {
  label: new Uint8Array(),
  keys: [new Uint8Array(32)],
  compression: false,
  encryptOutgoing: true,
  verifyIncoming: true,
};

const open = (bytes: Uint8Array) =>
  openStreamMessage(new StreamReader(undefined, 1024, bytes), envelope, 1024);

it('blames the key for gossip in plain text', async () => {
  await expect(open(Uint8Array.of(messageType.pushPull))).rejects.toBeInstanceOf(DecryptError);
});

it.each(['PRI * HTTP/2.0', 'GET / HTTP/1.1', '\u0016\u0003\u0001'])(
  'refuses %j without blaming the key',
  async (text) => {
    const opened = open(Buffer.from(text));
    await expect(opened).rejects.toBeInstanceOf(WireError);
    await expect(opened).rejects.not.toBeInstanceOf(DecryptError);
  },
);
