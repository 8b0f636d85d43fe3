// A company's authority stands in the system's list, and in no setting of ours.

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { testAuthority } from '../support/certificates.ts';

/** A process reads the system's list once, so this needs one of its own. */
const asksRegistry = `
  import { createHttpPools } from './daemon/registry/http/pools.ts';
  const pools = createHttpPools({
    connections: { read: 1 }, connectTimeoutMs: 10_000, tls: undefined, cut: () => undefined,
  });
  const answer = await pools.to(process.env.REGISTRY, 'read').request({ path: '/', method: 'GET' });
  process.stdout.write(await answer.body.text());
  await pools.close();
`;

// Only Linux lets a process choose the system's authorities, with SSL_CERT_FILE.
it('trusts a registry whose authority is known only to the system', { tags: 'linux' }, async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-authorities-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const authority = testAuthority(folder, 'the company');
  const { certFile, keyFile } = authority.issue('registry', ['IP:127.0.0.1']);
  const files = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const server = createServer(files, (_request, answer) => answer.end('hello'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const env = {
    ...process.env,
    REGISTRY: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    // Where OpenSSL looks for the system's list.
    SSL_CERT_FILE: authority.caFile,
  };
  const node = ['--input-type=module', '--eval', asksRegistry];
  const { stdout } = await promisify(execFile)(process.execPath, node, { env });
  expect(stdout).toBe('hello');
});
