// The port of a closed pool leaves the check of a caller to `identify`, so these try it over real handshakes.

import { execFile } from 'node:child_process';
import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { credentialsFor } from '../transport/certificates.ts';
import { callPool } from './call.ts';
import { makeCertificate } from './certificate.ts';
import { ClosedPool } from './closed-pool.ts';
import { createPool } from './enrolment.ts';
import { readPool } from './pool-file.ts';
import { pemOf } from './site-key.ts';
import { transportOf } from './transport.fixture.ts';

const day = 86_400_000;
const dataDir = mkdtempSync(join(tmpdir(), 'syncer-identify-'));
createPool({ dataDir, site: 'beijing', node: 'a' }, { isClosed: true, neighbours: [] }, Date.now());
const pool = new ClosedPool(dataDir, systemClock);
const transport = transportOf(pool);
const rootKey = createPrivateKey(readPool(dataDir).key.secret);
const newKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
let port = 0;

beforeAll(async () => {
  port = await transport.listen({ host: '127.0.0.1', port: 0 });
});
afterAll(async () => {
  await transport.close();
  rmSync(dataDir, { recursive: true });
});

/** Returns a certificate that names the root of the pool as its issuer, and is valid for two days. */
function certificate(signer: KeyObject, beginInDays = -1): SecureContextOptions {
  const { publicKey, privateKey } = newKey();
  const beginMs = Date.now() + beginInDays * day;
  const bytes = makeCertificate({
    subject: 'syncer',
    issuer: pool.root,
    publicKey,
    signer,
    begin: new Date(beginMs),
    end: new Date(beginMs + 2 * day),
    isRoot: false,
  });
  return { cert: pemOf(bytes), key: privateKey.export({ type: 'pkcs8', format: 'pem' }) };
}

function askWith(own: SecureContextOptions) {
  const credentials = credentialsFor({ tls: () => ({ ca: pool.tls().ca, ...own }) }, 'beijing');
  const to = { address: `127.0.0.1:${port}`, credentials, timeoutMs: 60_000 };
  return callPool('exchange', { statements: [], keys: [], digest: '' }, to);
}

it("answers a caller whose certificate a member's root has signed", async () => {
  expect((await askWith(certificate(rootKey))).keys).toHaveLength(1);
});

it.each([
  ['no certificate', {}, /no certificate of this pool/],
  ['a signature of another key', certificate(newKey().privateKey), /no certificate of this pool/],
  ['an expired certificate', certificate(rootKey, -3), /clock/],
  ['a certificate from the future', certificate(rootKey, 1), /clock/],
])('refuses a caller with %s', async (_kind, own, reason) => {
  await expect(askWith(own)).rejects.toThrow(reason);
});

it('names no authorities to a caller, not even as an empty list', { tags: 'openssl' }, async () => {
  const client = promisify(execFile)('openssl', ['s_client', '-trace', `127.0.0.1:${port}`]);
  client.child.stdin?.end();
  const { stdout } = await client;
  expect(stdout).toContain('CertificateRequest');
  expect(stdout).not.toContain('certificate_authorities');
});
