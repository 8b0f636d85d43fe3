// An expired client certificate is named in the error, and a renewed one is used.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { testAuthority } from '../support/certificates.ts';
import { readRenewable } from '../../daemon/support/renewed-certificates.ts';
import { exchange } from '../../daemon/registry/http/exchange.ts';
import { createHttpPools } from '../../daemon/registry/http/pools.ts';

it('uses a certificate renewed on disk, and names the expired one', async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'syncer-pools-'));
  const authority = testAuthority(root);
  const own = authority.issue('server', ['IP:127.0.0.1']);
  const server = createServer(
    {
      cert: readFileSync(own.certFile),
      key: readFileSync(own.keyFile),
      ca: readFileSync(own.caFile),
      requestCert: true,
    },
    (_request, response) => response.end('here'),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { certFile, keyFile, caFile } = authority.issue('client', ['DNS:syncer'], -1);
  const pools = createHttpPools<'any'>({
    connections: { any: 1 },
    connectTimeoutMs: 5_000,
    cut: () => undefined,
    tls: {
      ca: readRenewable(caFile),
      cert: readRenewable(certFile),
      key: readRenewable(keyFile),
    },
  });
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = () =>
    exchange(
      pools.to(origin, 'any'),
      { method: 'GET', path: '/', headers: {}, body: undefined },
      5_000,
      undefined,
    );
  try {
    const error: unknown = await call().catch((thrown: unknown) => thrown);
    expect(pools.failure(error).detail).toMatch(/^our certificate \S+client.pem ended on 20/);
    authority.issue('client', ['DNS:syncer']);
    expect((await call()).body.toString()).toBe('here');
  } finally {
    await pools.close();
    server.close();
    rmSync(root, { recursive: true });
  }
});
