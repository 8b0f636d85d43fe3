import { expect, it } from 'vitest';
import { grpcReason } from './grpc-reason.ts';

it.each([
  [
    '14 UNAVAILABLE: No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:9. Resolution note: ',
    'connect ECONNREFUSED 127.0.0.1:9',
  ],
  [
    '14 UNAVAILABLE: No connection established. Last error: Protocol error (2026-12-17T15:04:29.333Z). Resolution note: ',
    'Protocol error',
  ],
  ['14 UNAVAILABLE: getaddrinfo ENOTFOUND shanghai.lan', 'getaddrinfo ENOTFOUND shanghai.lan'],
  [
    '14 UNAVAILABLE: No connection established. Last error: null. Resolution note: ',
    'No connection established',
  ],
  ['14 UNAVAILABLE: read ECONNRESET', 'read ECONNRESET'],
  ['4 DEADLINE_EXCEEDED: Deadline exceeded', 'Deadline exceeded'],
  [
    '4 DEADLINE_EXCEEDED: Deadline exceeded after 1.998s,name resolution: 0.003s,Waiting for LB pick',
    'Deadline exceeded',
  ],
  ['3 INVALID_ARGUMENT: etcdserver: authentication failed', 'etcdserver: authentication failed'],
  ['etcd gave no answer within 3000 ms', 'etcd gave no answer within 3000 ms'],
  [
    '14 UNAVAILABLE: No connection established. Last error: Error: 54236847807040:error:10000095:SSL routines:OPENSSL_internal:ERROR_PARSING_EXTENSION:../../third_party/boringssl/src/ssl/tls13_client.cc:794:\n. Resolution note: ',
    'the TLS handshake failed: ERROR_PARSING_EXTENSION',
  ],
  [
    '14 UNAVAILABLE: No connection established. Last error: Error: certificate has expired. Resolution note: ',
    'the TLS handshake failed: certificate has expired',
  ],
  ['', ''],
])('%j becomes %j', (text, reason) => {
  expect(grpcReason(new Error(text))).toBe(reason);
});
