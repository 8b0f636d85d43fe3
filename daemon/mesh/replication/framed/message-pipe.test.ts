import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { MessagePipe } from './message-pipe.ts';

function receive(...chunks: Buffer[]): unknown[] {
  const [socket, seen] = [new PassThrough(), [] as unknown[]];
  new MessagePipe(socket, 100)
    .on('data', (frame) => seen.push(String(frame)))
    .on('end', (end) => seen.push(end))
    .on('invalid', (invalid) => seen.push({ invalid }));
  for (const chunk of chunks) socket.emit('data', chunk);
  return seen;
}

it('reads the same messages wherever the bytes are split', () => {
  const bytes = Buffer.from('\0\0\0\0\x03one\0\0\0\0\0\x01\0\0\0\x0bversion a b');
  for (let first = 0; first < bytes.length; first++) {
    for (let second = first; second < bytes.length; second++) {
      const parts = [
        bytes.subarray(0, first),
        bytes.subarray(first, second),
        bytes.subarray(second),
      ];
      expect(receive(...parts)).toEqual(['one', '', { code: 'version', reason: 'a b' }]);
    }
  }
});

it.each([
  ['\0\0\0\0\x65', { invalid: 'a message of kind 0 with 101 bytes' }],
  ['\x02\0\0\0\0', { invalid: 'a message of kind 2 with 0 bytes' }],
  ['\x01\0\0\0\x07new why', { code: 'lost', reason: 'why' }],
])('ends after %j', (text, expected) => {
  expect(receive(Buffer.from(text))).toEqual([expected]);
});
