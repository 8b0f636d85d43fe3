import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createWebServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer, TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { createTranslator } from '../../../proto/text/translate.ts';
import { createHttpPools } from './pools.ts';
import { trustOptions } from './tls-options.ts';

function createIssuer() {
  const cwd = mkdtempSync(join(tmpdir(), 'tls-options-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  return (name: string, extension: string, issuer?: string) => {
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
    const signed = issuer === undefined ? '' : ` -CA ${issuer}.pem -CAkey ${issuer}.key`;
    const words = `req -x509 ${key} -out ${name}.pem -subj /CN=${name} -addext ${extension}${signed}`;
    execFileSync('openssl', words.split(' '), { cwd, stdio: 'ignore' });
    const read = (ending: string) => readFileSync(join(cwd, name + ending), 'utf8');
    return { cert: read('.pem'), key: read('.key') };
  };
}

it(
  'trusts an intermediate authority and an IPv6 address, but no other authority or address',
  { tags: 'openssl' },
  async () => {
    const issue = createIssuer();
    const authority = 'keyUsage=keyCertSign';
    issue('root', authority);
    const [middle, other] = [issue('middle', authority, 'root'), issue('other', authority, 'root')];
    const server = createServer(issue('server', 'subjectAltName=IP:fd00::1', 'middle'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const isTrusted = ({ cert: ca }: { cert: string }, serverName: string) => {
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
  },
);

it(
  'sends and checks the server name, and names its key if the certificate is for another',
  { tags: 'openssl' },
  async () => {
    const pems = createIssuer()('server', 'subjectAltName=DNS:server.dc1.consul,DNS:localhost');
    const server = createWebServer(pems, ({ socket }, response) =>
      response.end(socket instanceof TLSSocket ? socket.servername : ''),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const ask = (serverName?: string): Promise<string> => {
      const tls = { ca: pems.cert, serverName };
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
  },
);
