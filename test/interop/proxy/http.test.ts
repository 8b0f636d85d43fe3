// HTTP clients against Debian's Squid. The name of the servers is known to the proxy alone.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fetch, request } from 'undici';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { failure } from '../../../daemon/api/auth/provider-errors.ts';
import { discover } from '../../../daemon/api/auth/provider.ts';
import { download } from '../../../daemon/import/download.ts';
import { dispatcherOf } from '../../../daemon/registry/drivers/kubernetes/dispatcher.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { internetAgent } from '../../../daemon/support/proxy/internet-agent.ts';
import { useProxyVariables, useTestNames } from '../../../daemon/support/proxy/proxy.fixture.ts';
import { testAuthority } from '../../support/certificates.ts';
import { skipNote } from '../../support/missing.ts';
import { squidUnavailable, startSquid, type Squid } from '../../support/squid.ts';

const unavailable = squidUnavailable();

describe.skipIf(unavailable !== undefined)(`HTTP through Squid${skipNote(unavailable)}`, () => {
  const servers: Server[] = [];
  let folder: string;
  let caFile: string;
  let plain: string;
  let secure: string;
  let squid: Squid;

  const answer: RequestListener = (asked, response) =>
    void text(asked).then((body) => {
      const login = asked.headers['proxy-authorization'];
      response.setHeader('content-type', 'application/json');
      response.end(JSON.stringify({ issuer: secure, path: asked.url, body, login }));
    });
  const listen = async (server: Server): Promise<number> => {
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  };

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'syncer-proxy-'));
    const files = testAuthority(folder).issue('far', ['DNS:far.test']);
    ({ caFile } = files);
    const pair = { cert: readFileSync(files.certFile), key: readFileSync(files.keyFile) };
    const allowedPort = await listen(createTlsServer(pair, answer));
    const plainPort = await listen(createServer(answer));
    secure = `https://far.test:${allowedPort}`;
    plain = `http://far.test:${plainPort}`;
    squid = await startSquid({ allowedPort, plainPort, hosts: { 'far.test': '127.0.0.1' } });
  });
  afterAll(async () => {
    for (const server of servers) server.close();
    await squid.stop();
    rmSync(folder, { recursive: true });
  });
  beforeEach(() => {
    useProxyVariables(squid.url.replace('http://', ''));
    vi.stubEnv('http_proxy', squid.url);
    useTestNames();
  });

  it('posts to http:// on a port without tunnels, and keeps the login from the receiver', async () => {
    const post = { method: 'POST', body: 'alert', dispatcher: internetAgent({}) } as const;
    const expected = { issuer: secure, path: '/alerts?a=1', body: 'alert' };
    expect(await (await request(plain + expected.path, post)).body.json()).toEqual(expected);
    expect(await (await fetch(plain + expected.path, post)).json()).toEqual(expected);
  });

  it("checks a provider's certificate against ui.signIn.ca", async () => {
    const settings = {
      issuer: secure,
      clientId: 'syncer',
      secret: undefined,
      secretFile: undefined,
    };
    const { config } = await discover({ ...settings, ca: caFile }, systemClock);
    expect(config.serverMetadata().issuer).toBe(secure);
    const refused = await discover({ ...settings, ca: undefined }, systemClock).catch(
      (error: unknown) => failure(error, secure),
    );
    expect(refused).toMatchObject({ code: 'sign-in.certificate' });
  });

  it('reaches Kubernetes, and names a wrong login', async () => {
    const tls = { ca: readFileSync(caFile, 'utf8') };
    const call = (server: string, proxy: string) =>
      request(server, { dispatcher: dispatcherOf(tls, proxy, 60_000) });
    for (const server of [secure, plain]) {
      expect(await (await call(server, squid.url)).body.json()).toMatchObject({ path: '/' });
      await expect(call(server, `http://${squid.address}`)).rejects.toThrow(/HTTP 407 .*proxy-url/);
    }
  });

  it('downloads a file to import', async () => {
    const bytes = await download(new URL(`${plain}/a.json`), new AbortController().signal);
    expect(Buffer.from(bytes).toString()).toContain('/a.json');
  });
});
