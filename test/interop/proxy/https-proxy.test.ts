import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { dial } from '../../../daemon/support/dial.ts';
import {
  startProxy,
  useProxyVariables,
  useTestNames,
} from '../../../daemon/support/proxy/proxy.fixture.ts';
import { testAuthority } from '../../support/certificates.ts';

it('speaks TLS to an https:// proxy, and checks its certificate', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-proxy-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { caFile, certFile, keyFile } = testAuthority(folder).issue('proxy', ['IP:127.0.0.1']);
  const proxy = await startProxy({ cert: readFileSync(certFile), key: readFileSync(keyFile) });
  const hub = createServer((socket) => socket.on('error', () => undefined).end('hello'));
  await once(hub.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void hub.close());
  useProxyVariables(`https://edge:secret@${proxy.address}`);
  useTestNames();
  const address = `hub.test:${(hub.address() as AddressInfo).port}`;
  const dialHub = () => dial(address, { signal: AbortSignal.timeout(60_000) });

  await expect(dialHub()).rejects.toThrow('certificate');
  expect(proxy.requests).toEqual([]);

  const trusted = getCACertificates('default');
  onTestFinished(() => setDefaultCACertificates(trusted));
  setDefaultCACertificates([readFileSync(caFile, 'utf8')]);
  expect(await text((await dialHub()).socket)).toBe('hello');
  expect(proxy.requests).toEqual([{ target: address, login: 'edge:secret' }]);
});
