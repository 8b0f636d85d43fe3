import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readCode, writeCode } from './code.ts';
import { makeSiteKey } from './site-key.ts';

const root = makeSiteKey().id.slice(0, 24);
const invitation = {
  addresses: ['10.0.0.10:30191', '[2001:db8::7]:30191', 'sync.example.com:443', 'four:1'],
  root,
  secret: Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8),
};
const code = writeCode(invitation);

it('reads what it has written', () => {
  expect(readCode(code)).toEqual(invitation);
  expect(writeCode({ ...invitation, addresses: ['10.0.0.10:30191'] })).toHaveLength(59);
});

it.each([
  ['line breaks and blanks', code.replaceAll('-', ' \r\n> ')],
  ['quotes', `“${code}”`],
  ['lower case', code.toLowerCase()],
  [
    'full-width letters',
    code.replaceAll(/[0-9A-Z]/g, (one) => String.fromCharCode(one.charCodeAt(0) + 0xfee0)),
  ],
  ['letters that look like digits', code.replaceAll('0', 'O').replaceAll('1', 'l')],
])('survives %s', (_, typed) => {
  expect(readCode(typed).root).toBe(root);
});

it('reports what is wrong with a code', () => {
  expect(() => readCode('http://10.0.0.10:30100')).toThrow(/not an invitation/);
  expect(() => readCode('')).toThrow(/not an invitation/);
  expect(() => readCode(code.slice(0, 40))).toThrow(/incomplete/);
  const slip = code.endsWith('A') ? 'B' : 'A';
  expect(() => readCode(code.slice(0, 12) + slip + code.slice(13))).toThrow(/typo/);
  expect(() => readCode(`${code}AA`)).toThrow(/typo/);
});

it('throws nothing but a SyncerError', () => {
  fc.assert(
    fc.property(fc.string(), fc.nat(80), (noise, at) => {
      for (const typed of [noise, code.slice(0, at) + noise + code.slice(at + noise.length)]) {
        try {
          readCode(typed);
        } catch (error) {
          expect((error as Error).name).toBe('SyncerError');
        }
      }
    }),
  );
});

it.each([
  'Run this at the other site:\r\n\r\n  syncer join CODE\r\n\r\nIt must reach 10.0.0.1:30191.',
  '{\n  "code": "CODE",\n  "uses": 1\n}',
  'sudo syncer setup --invitation CODE --managed-by ops',
])('finds the code in %j', (text) => {
  const code = writeCode({
    addresses: ['10.0.0.1:30191'],
    root: 'ab'.repeat(12),
    secret: new Uint8Array(8),
  });
  expect(readCode(text.replace('CODE', code))).toEqual(readCode(code));
});
