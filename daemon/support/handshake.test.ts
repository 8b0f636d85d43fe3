import { expect, it } from 'vitest';
import { isHandshakeFailure } from './handshake.ts';

it.each([
  ['connect ECONNRESET 192.0.2.1:30191', true],
  ['connect ECONNREFUSED 192.0.2.1:30191', false],
  ['read ECONNRESET', false],
])('“%s” is from an open port: %s', (reason, isOpen) => {
  expect(isHandshakeFailure(reason)).toBe(isOpen);
});
