import { expect, it } from 'vitest';
import { withoutOpenSslFrame } from './openssl-reason.ts';

it('keeps the problem, and removes its place in OpenSSL', () => {
  const line =
    '40ADE1E3057F0000:error:0A000415:SSL routines:ssl3_read_bytes:sslv3 alert certificate expired:../deps/openssl/openssl/ssl/record/rec_layer_s3.c:1590:SSL alert number 45\n';
  expect(withoutOpenSslFrame(line)).toBe('sslv3 alert certificate expired');
  expect(withoutOpenSslFrame(`write EPROTO ${line}`)).toBe(
    'write EPROTO sslv3 alert certificate expired',
  );
  expect(withoutOpenSslFrame('connect ECONNREFUSED 127.0.0.1:1')).toBe(
    'connect ECONNREFUSED 127.0.0.1:1',
  );
});
