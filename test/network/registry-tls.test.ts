import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createWebServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer, TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { createHttpPools } from '../../daemon/registry/http/pools.ts';
import { trustOptions } from '../../daemon/registry/http/tls-options.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { testAuthority, type TestAuthority } from '../support/certificates.ts';

function createRoot(): TestAuthority {
  const folder = mkdtempSync(join(tmpdir(), 'tls-options-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return testAuthority(folder);
}

function serverPems(authority: TestAuthority, ...names: string[]): { cert: string; key: string } {
  const { certFile, keyFile } = authority.issue('server', names);
  return { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
}

it('trusts an intermediate authority and an IPv6 address, but no other authority or address', async () => {
  const root = createRoot();
  const [middle, other] = [root.intermediate('middle'), root.intermediate('other')];
  const server = createServer(serverPems(middle, 'IP:fd00::1'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const isTrusted = ({ caFile }: TestAuthority, serverName: string) => {
    const ca = readFileSync(caFile, 'utf8');
    const socket = connect({ host: '127.0.0.1', port, ca, ...trustOptions({ ca, serverName }) });
    return once(socket, 'secureConnect')
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy());
  };
  expect(await isTrusted(middle, 'fd00::1')).toBe(true);
  expect(await isTrusted(middle, 'fd00::2')).toBe(false);
  expect(await isTrusted(other, 'fd00::1')).toBe(false);
});

it('sends and checks the server name, and names its key if the certificate is for another', async () => {
  const root = createRoot();
  const pems = serverPems(root, 'DNS:server.dc1.consul', 'DNS:localhost');
  const server = createWebServer(pems, ({ socket }, response) =>
    response.end(socket instanceof TLSSocket ? socket.servername : ''),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ask = (serverName?: string): Promise<string> => {
    const tls = { ca: readFileSync(root.caFile, 'utf8'), serverName };
    const pools = createHttpPools({
      connections: { read: 1 },
      connectTimeoutMs: 60_000,
      tls,
      cut: () => undefined,
    });
    onTestFinished(() => pools.close());
    return pools
      .to(origin, 'read')
      .request({ method: 'GET', path: '/' })
      .then(
        ({ body }) => body.text(),
        (error: unknown) => pools.failure(error).detail,
      );
  };
  expect(await ask('server.dc1.consul')).toBe('server.dc1.consul');
  for (const detail of [await ask(), await ask('server.dc2.consul')]) {
    expect(createTranslator('en')('errors.registry.unreachable.text', { detail })).toContain(
      'TLS: its certificate is for another name (server.dc1.consul, localhost); set registry.tls.serverName',
    );
  }
});
