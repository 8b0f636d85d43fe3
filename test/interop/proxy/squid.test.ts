// `dial` against Debian's Squid. The name of the server is known to the proxy alone.

import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { dial } from '../../../daemon/support/dial.ts';
import { useProxyVariables, useTestNames } from '../../../daemon/support/proxy/proxy.fixture.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { squidUnavailable, startSquid, type Squid } from '../../support/squid.ts';

const unavailable = squidUnavailable();

describe.skipIf(unavailable !== undefined)(`through Squid${skipNote(unavailable)}`, () => {
  const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  let port: number;
  let squid: Squid;

  beforeAll(async () => {
    await once(echo.listen(0, '127.0.0.1'), 'listening');
    ({ port } = echo.address() as AddressInfo);
    squid = await startSquid({ allowedPort: port, hosts: { 'hub.test': '127.0.0.1' } });
  });
  afterAll(async () => {
    echo.close();
    await squid.stop();
  });
  beforeEach(() => {
    useProxyVariables(squid.url);
    useTestNames();
  });

  const dialHub = (at: number) => dial(`hub.test:${at}`, { signal: AbortSignal.timeout(60_000) });

  it('connects with a login that has special characters', async () => {
    const { socket, proxy } = await dialHub(port);
    expect(proxy).toBe(squid.address);
    socket.write('hello');
    expect(String(await once(socket, 'data'))).toBe('hello');
    socket.destroy();
    await poll(() => squid.requests().find((one) => one === `200 hub.test:${port}`), 60_000);
  });

  it.each(['', 'edge:wrong@'])("asks for a login if it is '%s'", async (login) => {
    useProxyVariables(`http://${login}${squid.address}`);
    await expect(dialHub(port)).rejects.toThrow(/HTTP 407 .* with a login that the proxy accepts/);
  });

  it('explains a port that the proxy forbids', async () => {
    await expect(dialHub(1)).rejects.toThrow(/HTTP 403 .* only port 443/);
  });
});
