import { expect, it } from 'vitest';
import { SyncerError } from '../errors.ts';
import { textOf } from '../status/health.ts';
import { redact } from './redact.ts';

it.each([
  ['http://admin:hunter2@sc:30100/v4', 'http://<redacted>@sc:30100/v4'],
  ['http://admin:hun@ter2@sc/', 'http://<redacted>@sc/'],
  ['proxy http://admin:hun/ter2@proxy:3128 refuses', 'proxy http://<redacted>@proxy:3128 refuses'],
  ['/robot/send?access_token=hunter2&x=1', '/robot/send?access_token=<redacted>&x=1'],
  ['/send?key=hunter2', '/send?key=<redacted>'],
  ['username=a&password=hunter2', 'username=a&password=<redacted>'],
  ['Authorization: Bearer hunter2', 'Authorization: Bearer <redacted>'],
  ['{"accessToken":"hunter2","ttl":5}', '{"accessToken":"<redacted>","ttl":5}'],
  [JSON.stringify('{"password":"hunter2"}'), JSON.stringify('{"password":"<redacted>"}')],
  ['expired: eyJhbGciOiJub25lIn0.eyJzdWIiOjF9.c2ln', 'expired: <redacted>'],
  [
    '-----BEGIN EC PRIVATE KEY-----\nMHcC\n-----END',
    '-----BEGIN EC PRIVATE KEY-----<redacted>-----END',
  ],
])('hides the secret in %s', (text, expected) => {
  expect(redact(text)).toBe(expected);
  expect(redact(expected)).toBe(expected);
});

it.each([
  'mail a@b.example',
  'http://sc:30100/services/DEFAULT_GROUP@@orders',
  'http://[::1]:80/a@b',
  'rest://10.0.0.1:8080?sslEnabled=true',
  'it asks for Basic authentication, or a Bearer token',
])('leaves %s alone', (text) => {
  expect(redact(text)).toBe(text);
});

it('hides known values, the longest first', () => {
  expect(redact('a hunter22 b hunter', ['hunter', 'hunter22', 'a'])).toBe(
    'a <redacted> b <redacted>',
  );
});

it('applies to every error and every status text', () => {
  const reason = 'cannot parse http://admin:hunter2@proxy';
  const error = new SyncerError('control.page-away', { address: 'x', reason });
  const all = JSON.stringify([
    error.message,
    error.parameters,
    textOf('reason.verbatim', { reason }),
  ]);
  expect(all).toContain('cannot parse');
  expect(all).not.toContain('hunter2');
});

it.each(['x', 'x/'])('hides a password of any length in an address: %s…', (part) => {
  expect(redact(`http://admin:${part.repeat(5_000)}@proxy`)).toBe('http://<redacted>@proxy');
});
