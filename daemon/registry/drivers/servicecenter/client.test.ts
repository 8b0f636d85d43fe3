import { createServer, type RequestListener, type Server } from 'node:http';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../support/clock.ts';
import { createClient, unchanged, type Call, type Client } from './client.ts';
import type { Credentials } from './options.ts';

const hourMs = 3_600_000;
const read: Call = { method: 'GET', path: '/v4/default/x', domain: 'default', use: 'read' };
/** Not the ports of closed servers, which the system may give to the next server. */
const [dead, alsoDead] = ['http://127.0.0.1:1', 'http://127.0.0.1:2'];

describe('http client', () => {
  const servers: Server[] = [];
  const clients: Client[] = [];
  const events: string[] = [];
  afterEach(async () => {
    await Promise.all(clients.splice(0).map((client) => client.close()));
    for (const server of servers.splice(0)) {
      server.closeAllConnections();
      server.close();
    }
    events.length = 0;
  });

  const serve = async (listener: RequestListener): Promise<string> => {
    const server = createServer(listener);
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const clientOf = (
    addresses: readonly string[],
    {
      nowMs = () => 0,
      ...more
    }: { credentials?: Credentials; nowMs?: () => number; requestTimeoutMs?: number } = {},
  ): Client => {
    const client = createClient(
      { addresses, requestTimeoutMs: 10_000, writeConnections: 2, ...more },
      { ...systemClock, monotonicMs: nowMs },
      {
        interrupted: (detail) => events.push(`interrupted: ${detail}`),
        answered: () => events.push('answered'),
      },
    );
    clients.push(client);
    return client;
  };
  const json: RequestListener = (request, response) => {
    response.setHeader('content-type', 'application/json; charset=UTF-8');
    response.end(JSON.stringify({ domain: request.headers['x-domain-name'], url: request.url }));
  };

  it('returns the parsed body, sends the domain, and reports that the registry answered', async () => {
    const answer = await clientOf([await serve(json)]).call(read);
    expect(answer).toMatchObject({
      kind: 'ok',
      body: { domain: 'default', url: '/v4/default/x' },
    });
    expect(events).toEqual(['answered']);
  });

  it('decompresses gzip, which only large calls request', async () => {
    const asked: unknown[] = [];
    const address = await serve((request, response) => {
      asked.push(request.headers['accept-encoding']);
      response.setHeader('content-type', 'application/json');
      response.setHeader('content-encoding', 'gzip');
      response.end(gzipSync('{"a":1}'));
    });
    const client = clientOf([address]);
    expect(await client.call({ ...read, large: true })).toMatchObject({ body: { a: 1 } });
    await client.call(read);
    expect(asked).toEqual(['gzip', undefined]);
  });

  it('accepts an empty text answer, and returns the code of an error', async () => {
    const address = await serve((request, response) => {
      if (request.method === 'PUT') {
        response.setHeader('content-type', 'text/plain');
        response.end();
        return;
      }
      response.statusCode = 400;
      response.end('{"errorCode":"400012","errorMessage":"no","detail":"such service"}');
    });
    const client = clientOf([address]);
    expect(await client.call({ ...read, method: 'PUT', use: 'write' })).toMatchObject({
      kind: 'ok',
      body: undefined,
    });
    expect(await client.call(read)).toEqual({
      kind: 'refused',
      status: 400,
      code: '400012',
      message: 'no: such service',
    });
  });

  it('reports an answer that is not JSON as bad', async () => {
    const address = await serve((_request, response) => {
      response.setHeader('content-type', 'application/json');
      response.end('{"services":[');
    });
    expect(await clientOf([address]).call(read)).toMatchObject({
      kind: 'failed',
      failure: { code: 'bad-answer' },
    });
  });

  it('uses the next address if one refuses, stays there, and reports that', async () => {
    const alive = await serve(json);
    const client = clientOf([dead, alive]);
    expect(await client.call(read)).toMatchObject({ kind: 'ok' });
    expect(client.address).toBe(alive);
    expect(events.some((event) => event.includes(`from ${dead} to ${alive}`))).toBe(true);
  });

  it('uses only the address that a call specifies', async () => {
    const client = clientOf([await serve(json), dead]);
    expect(await client.call({ ...read, address: dead })).toMatchObject({
      kind: 'failed',
      failure: { code: 'unreachable' },
    });
    expect(events).toEqual([]);
  });

  it('reports that all addresses refuse', async () => {
    const client = clientOf([dead, alsoDead]);
    expect(await client.call(read)).toMatchObject({
      kind: 'failed',
      failure: { code: 'unreachable', sent: false },
    });
    expect(events.at(-1)).toMatch(/^interrupted/);
  });

  it('ends a call at its deadline', async () => {
    const client = clientOf([await serve(() => undefined)], { requestTimeoutMs: 500 });
    expect(await client.call(read)).toMatchObject({
      kind: 'failed',
      failure: { code: 'timeout' },
    });
  });

  it('does not repeat a write at another address, because it could be executed twice', async () => {
    let writes = 0;
    const breaking = await serve((request) => request.socket.destroy());
    const other = await serve((request, response) => {
      writes += 1;
      json(request, response);
    });
    const client = clientOf([breaking, other]);
    const answer = await client.call({ ...read, method: 'POST', body: '{}', use: 'write' });
    expect(answer).toMatchObject({ kind: 'failed', failure: { code: 'unreachable', sent: true } });
    expect(writes).toBe(0);
  });

  it('notices between two calls that the server closed the connection', async () => {
    const address = await serve(json);
    const client = clientOf([address]);
    await client.call(read);
    servers[0]?.closeAllConnections();
    await expect.poll(() => events[1] ?? '').toMatch(/^interrupted/);
  });

  it('rejects when its signal is aborted', async () => {
    const client = clientOf([await serve(() => undefined)]);
    const controller = new AbortController();
    const call = client.call({ ...read, signal: controller.signal });
    controller.abort(new Error('stop it'));
    await expect(call).rejects.toThrow('stop it');
  });

  describe('with an account', () => {
    const credentials = { name: 'syncer', password: 'secret' };
    const serveAccounts = async (accepted: () => string) => {
      const logins: string[] = [];
      const address = await serve((request, response) => {
        response.setHeader('content-type', 'application/json');
        if (request.url !== '/v4/token') {
          const good = request.headers.authorization === `Bearer ${accepted()}`;
          response.statusCode = good ? 200 : 401;
          response.end(good ? '{}' : '{"errorCode":"401002","errorMessage":"who are you"}');
          return;
        }
        let body = '';
        request.on('data', (chunk: Buffer) => (body += chunk.toString()));
        request.on('end', () => {
          logins.push(body);
          response.end(JSON.stringify({ token: accepted() }));
        });
      });
      return { address, logins };
    };

    it('logs in once for many calls', async () => {
      const { address, logins } = await serveAccounts(() => 'one');
      const client = clientOf([address], { credentials });
      const answers = await Promise.all(Array.from({ length: 6 }, () => client.call(read)));
      expect(answers.every(({ kind }) => kind === 'ok')).toBe(true);
      expect(logins).toEqual([JSON.stringify({ ...credentials, tokenExpirationTime: '24h' })]);
    });

    it('logs in again if the token is refused, and long before it expires', async () => {
      let token = 'one';
      let nowMs = 0;
      const { address, logins } = await serveAccounts(() => token);
      const client = clientOf([address], { credentials, nowMs: () => nowMs });
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      token = 'two';
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      expect(logins).toHaveLength(2);
      nowMs += 13 * hourMs;
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      expect(logins).toHaveLength(3);
    });

    it('uses a given token, and never requests another one', async () => {
      let token = 'given';
      const { address, logins } = await serveAccounts(() => token);
      const client = clientOf([address], { credentials: { token: 'given' } });
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      token = 'changed';
      expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 401 });
      expect(logins).toEqual([]);
    });

    it('reads a token file again if its token is refused', async () => {
      let token = 'one';
      const { address } = await serveAccounts(() => token);
      const directory = await mkdtemp(join(tmpdir(), 'token-'));
      onTestFinished(() => rm(directory, { recursive: true }));
      const tokenFile = join(directory, 'token');
      const client = clientOf([address], { credentials: { tokenFile } });
      expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 401 });
      await writeFile(tokenFile, 'one\n');
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      token = 'two';
      expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 401 });
      await writeFile(tokenFile, 'two\n');
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
    });

    /** Locks everybody out after three failures within an hour, as 1.4.8 does. */
    const serveStrictly = async (password: () => string) => {
      const state = { logins: 0, failures: 0, tokensHold: true };
      const address = await serve((request, response) => {
        if (request.url !== '/v4/token') {
          const good = request.headers.authorization === 'Bearer good' && state.tokensHold;
          response.statusCode = good ? 200 : 401;
          response.end();
          return;
        }
        let body = '';
        request.on('data', (chunk: Buffer) => (body += chunk.toString()));
        request.on('end', () => {
          state.logins += 1;
          const good = (JSON.parse(body) as { password: string }).password === password();
          if (!good) state.failures += 1;
          response.statusCode = state.failures > 2 ? 403 : good ? 200 : 401;
          response.setHeader('content-type', 'application/json');
          response.end(good ? '{"token":"good"}' : '{"errorMessage":"wrong password"}');
        });
      });
      return { address, state };
    };

    it('does not lock anybody out with a wrong password', async () => {
      let nowMs = 0;
      let password = 'other';
      const { address, state } = await serveStrictly(() => password);
      const client = clientOf([address], { credentials, nowMs: () => nowMs });
      const minutes = async (count: number): Promise<unknown> => {
        for (let minute = 0; minute < count; minute += 5) {
          await Promise.all([client.call(read), client.call({ ...read, use: 'write' })]);
          nowMs += hourMs / 12;
        }
        return client.call(read);
      };
      const message = expect.stringContaining('wrong password; the next one follows in 61 min');
      expect(await minutes(55)).toMatchObject({ kind: 'refused', status: 401, message });
      expect(state.logins).toBe(1);
      await minutes(120);
      expect(state.logins).toBe(2);
      password = credentials.password;
      expect(await minutes(120)).toMatchObject({ kind: 'ok' });
    });

    it('does not report answers while it waits after a refused login', async () => {
      const { address } = await serveStrictly(() => 'other');
      const client = clientOf([address], { credentials });
      await client.call(read);
      expect(events).toEqual(['answered']);
      servers[0]?.close();
      expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 401 });
      expect(events).toEqual(['answered']);
    });

    it('does not log in again because a 2.x server does not find a service', async () => {
      let logins = 0;
      const address = await serve((request, response) => {
        const isLogin = request.url === '/v4/token';
        if (isLogin) logins += 1;
        response.statusCode = isLogin ? 200 : 401;
        response.setHeader('content-type', 'application/json');
        const detail = 'no valid resouce scope';
        response.end(JSON.stringify(isLogin ? { token: 'good' } : { errorCode: '401201', detail }));
      });
      const client = clientOf([address], { credentials });
      expect(await client.call(read)).toMatchObject({ kind: 'refused', code: '401201' });
      expect(logins).toBe(1);
    });

    it('notices within a minute that its account got the missing role', async () => {
      let nowMs = 0;
      let role = 'guest';
      let password = credentials.password;
      let logins = 0;
      const address = await serve((request, response) => {
        const isLogin = request.url === '/v4/token';
        if (isLogin) logins += 1;
        const mayRead = request.headers.authorization === 'Bearer developer';
        if (isLogin) response.statusCode = password === credentials.password ? 200 : 401;
        else response.statusCode = mayRead ? 200 : 403;
        response.setHeader('content-type', 'application/json');
        response.end(JSON.stringify(isLogin ? { token: role } : { errorCode: '403205' }));
      });
      const client = clientOf([address], { credentials, nowMs: () => nowMs });
      for (let call = 0; call < 3; call += 1) {
        expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 403 });
      }
      expect(logins).toBe(1);
      password = 'other';
      nowMs += hourMs;
      // The old token is still good for other calls.
      expect(await client.call(read)).toMatchObject({ kind: 'refused', code: '403205' });
      expect(logins).toBe(2);
      password = credentials.password;
      role = 'developer';
      nowMs += 2 * hourMs;
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
    });

    it('continues to use a valid token if a login is refused', async () => {
      let nowMs = 0;
      let password = credentials.password;
      const { address, state } = await serveStrictly(() => password);
      const client = clientOf([address], { credentials, nowMs: () => nowMs });
      await client.call(read);
      password = 'changed';
      nowMs += 13 * hourMs;
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      expect(await client.call(read)).toMatchObject({ kind: 'ok' });
      expect(state.logins).toBe(2);
      state.tokensHold = false;
      expect(await client.call(read)).toMatchObject({ kind: 'refused', status: 401 });
      expect(state.logins).toBe(2);
    });

    it('needs no token if the server has no logins', async () => {
      const address = await serve((request, response) => {
        response.statusCode = request.url === '/v4/token' ? 404 : 200;
        response.end();
      });
      expect(await clientOf([address], { credentials }).call(read)).toMatchObject({ kind: 'ok' });
    });
  });

  it('encodes a domain as the server expects it', async () => {
    const seen: unknown[] = [];
    const address = await serve((request, response) => {
      seen.push(Buffer.from(request.headers['x-domain-name'] as string, 'latin1').toString());
      response.end();
    });
    const client = clientOf([address]);
    for (const domain of ['上海', 'münchen']) {
      expect(await client.call({ ...read, domain })).toMatchObject({ kind: 'ok' });
    }
    expect(seen).toEqual(['上海', 'münchen']);
  });

  it('omits the body of an answer while it is the same', async () => {
    let text = '{"value":1}';
    const address = await serve((_request, response) => {
      response.setHeader('content-type', 'application/json');
      response.end(text);
    });
    const client = clientOf([address]);
    const again = { ...read, repeats: 'again' } as const;
    expect(await client.call(again)).toMatchObject({ body: { value: 1 } });
    expect(await client.call(again)).toMatchObject({ body: unchanged });
    expect(await client.call({ ...read, repeats: 'anew' })).toMatchObject({ body: { value: 1 } });
    text = '{"value":2}';
    expect(await client.call(again)).toMatchObject({ body: { value: 2 } });
  });
});
