import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anonymise } from './anonymise.ts';

const clean = (text: string): string => anonymise(text, '/home/ada', 'ada');

describe('redaction', () => {
  it.each([
    ['"password":"hunter2 \\" x"', '"password":"<redacted>"'],
    ['token: abc.def', 'token: <redacted>'],
    ['authorization: Bearer abc.def-123', 'authorization: Bearer <redacted>'],
    ['sent Bearer abcdefghijkl', 'sent Bearer <redacted>'],
    ['--encrypt=MDEyMzQ1Njc4OWFiY2RlZg==', '--encrypt=<redacted>'],
    ['keys MDEyMzQ1Njc4OWFiY2RlZg== here', 'keys <redacted> here'],
    ['gossip.keys: [a, b]', 'gossip.keys: <redacted>'],
    ['http://bob:pw@10.0.0.1:30100/x', 'http://<redacted>@10.0.0.1:30100/x'],
    ['/home/ada/.local/state', '~/.local/state'],
    ['run as ada, not as adam', 'run as (user), not as adam'],
    [
      '-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----',
      '-----BEGIN PRIVATE KEY-----<redacted>-----END PRIVATE KEY-----',
    ],
  ])('%s', (text, expected) => {
    expect(clean(text)).toBe(expected);
  });

  it('keeps ids of instances', () => {
    const id = '0123456789abcdef0123456789abcdef';
    expect(clean(`instance ${id}`)).toBe(`instance ${id}`);
  });

  it('never lets a named secret through, whatever its value', () => {
    fc.assert(
      fc.property(fc.stringMatching(/^[\w!#$%&*+./-]{6,40}$/), (secret) => {
        expect(clean(JSON.stringify({ password: `zq${secret}` }))).not.toContain(`zq${secret}`);
      }),
    );
  });
});
