import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createClient } from './client.ts';

it('does not take an unreadable token file for an answer of the registry', async () => {
  const events = { interrupted: vi.fn(), answered: vi.fn() };
  const client = createClient(
    {
      addresses: ['http://127.0.0.1:8500'],
      requestTimeoutMs: 1_000,
      credentials: { tokenFile: '/no/such/file' },
    },
    () => 0,
    events,
  );
  const answer = await client.call({ method: 'GET', path: '/v1/status/leader', use: 'read' });
  expect(answer).toMatchObject({ kind: 'refused', message: expect.stringContaining('tokenFile') });
  expect(events.answered).not.toHaveBeenCalled();
  await client.close();
});

it('does not take a leader that limits writes for one that went away', async () => {
  const server = createServer((_request, response) => {
    response.writeHead(503);
    response.end(
      'rate limit exceeded for operation that can only be performed by the leader, try again later',
    );
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const events = { interrupted: vi.fn(), answered: vi.fn() };
  const addresses = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const client = createClient({ addresses, requestTimeoutMs: 10_000 }, () => 0, events);
  const answer = await client.call({ method: 'PUT', path: '/v1/txn', body: '[]', use: 'write' });
  expect(answer).toMatchObject({ kind: 'refused', status: 429 });
  expect(events.interrupted).not.toHaveBeenCalled();
  await client.close();
});
