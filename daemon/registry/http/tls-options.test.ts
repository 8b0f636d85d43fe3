import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { trustOptions } from './tls-options.ts';

it('trusts an intermediate authority and an IPv6 address, but no other authority or address', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'tls-options-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const issue = (name: string, extension: string, issuer?: string) => {
    const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ${name}.key`;
    const signed = issuer === undefined ? '' : ` -CA ${issuer}.pem -CAkey ${issuer}.key`;
    const words = `req -x509 ${key} -out ${name}.pem -subj /CN=${name} -addext ${extension}${signed}`;
    execFileSync('openssl', words.split(' '), { cwd, stdio: 'ignore' });
    const read = (ending: string) => readFileSync(join(cwd, name + ending), 'utf8');
    return { cert: read('.pem'), key: read('.key') };
  };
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
});
