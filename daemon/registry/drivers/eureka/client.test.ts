import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createClient } from './client.ts';
import { eurekaSettings } from './options.ts';

it('keeps its session, so that a server does not create one for each call', async () => {
  const known = new Set<string>();
  const server = createServer(({ headers }, response) => {
    // Like Spring Security 5 behind a load balancer.
    if (!known.has(headers.cookie ?? '')) {
      const session = `JSESSIONID=${known.size}`;
      known.add(session);
      response.appendHeader('set-cookie', `${session}; Path=/; HttpOnly`);
    }
    response.appendHeader('set-cookie', 'AWSALB=a; Path=/');
    response.end('{}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const settings = eurekaSettings({ addresses: [`http://user:secret@127.0.0.1:${port}`] });
  const client = createClient(settings, {
    interrupted: () => undefined,
    answered: () => undefined,
  });
  onTestFinished(async () => {
    await client.close();
    server.close();
  });
  for (const use of ['read', 'write', 'read'] as const) {
    await client.call({ method: 'GET', path: '/apps/delta', use });
  }
  expect([...known]).toEqual(['JSESSIONID=0']);
});
