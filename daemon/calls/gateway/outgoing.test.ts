import { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { Outgoing, type OutgoingOptions } from './outgoing.ts';

/** Returns whether a caller gets as far as the limit of connections. */
function isAdmitted(remoteAddress: string, from: readonly string[]): boolean {
  const results: string[] = [];
  const outgoing = new Outgoing({
    traffic: { of: () => ({ record: (result: string) => results.push(result) }) },
    calls: { review: () => undefined, add: () => false },
  } as unknown as OutgoingOptions);
  const ports = [{ port: 21_000, to: { site: 'b', target: 't' } }];
  outgoing.configure({ hosts: [], from, ports, rulesHash: 1 });
  const socket = Object.defineProperties(new Socket(), {
    remoteAddress: { value: remoteAddress },
    localAddress: { value: '203.0.113.7' },
  });
  outgoing.accept(socket, 21_000);
  return results.includes('limit');
}

it.each([
  ['10.0.0.5', [], true],
  ['::ffff:192.168.1.5', [], true],
  ['203.0.113.7', [], true],
  ['198.51.100.66', [], false],
  ['2001:db8::1', [], false],
  ['198.51.100.66', ['198.51.100.0/24'], true],
  ['10.0.0.5', ['198.51.100.0/24'], false],
])('a call from %s with calls.from %j is admitted: %s', (address, from, expected) => {
  expect(isAdmitted(address, from)).toBe(expected);
});
