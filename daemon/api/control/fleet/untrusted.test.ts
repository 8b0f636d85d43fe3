import { expect, it } from 'vitest';
import { Text } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../../proto/status/health.ts';
import { decodeUntrusted } from './untrusted.ts';

const decode = (bytes: Uint8Array) =>
  decodeUntrusted((read) => Text.decode(read), Buffer.from(bytes));

it('replaces what controls a terminal, and keeps tabs and line ends', () => {
  const { key } = decode(
    Text.encode({ key: '\u001B[2Ja\rb\r\n\t中\u009B', arguments: [] }).finish(),
  );
  expect(key).toBe('�[2Ja�b\r\n\t中�');
});

it('refuses a flood of empty messages', () => {
  const emptyArgument = Buffer.from([0x12, 0]);
  expect(() => decode(Buffer.alloc(4_000_000, emptyArgument))).toThrow('too many fields');
});

it('refuses texts that are nested without end', () => {
  let text = textOf('health.verdict.away');
  for (let depth = 0; depth < 100; depth++) text = textOf('health.at-replica', { text });
  expect(() => decode(Text.encode(text).finish())).toThrow('recursion limit');
});
