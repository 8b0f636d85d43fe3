import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { classifyError } from './call-failure.ts';
import { exchange } from './exchange.ts';
import { createFailover } from './failover.ts';
import { createHttpPools } from './pools.ts';
import type { RegistryError } from '../result.ts';

/** Longer than a test may take, so that no test passes by waiting for the timeout of a call. */
const limitMs = 3_600_000;
/** A program that listens and takes no more than one or two connections that it did not look at yet. */
const listener = `const server = require('http').createServer((_, answer) => answer.end());
server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => console.log(server.address().port));`;

describe('two addresses of one registry', () => {
  const servers: Server[] = [];
  const children: ChildProcess[] = [];
  const sockets: Socket[] = [];
  const closing: (() => Promise<void>)[] = [];
  const events: string[] = [];
  const silences: unknown[] = [];
  afterEach(async () => {
    await Promise.all(closing.splice(0).map((close) => close()));
    for (const child of children.splice(0)) child.kill('SIGKILL');
    for (const socket of sockets.splice(0)) socket.destroy();
    for (const server of servers.splice(0)) server.close().closeAllConnections();
    events.length = 0;
    silences.length = 0;
  });

  const serve = async (answer: RequestListener): Promise<string> => {
    const server = createServer(answer).listen(0, '127.0.0.1');
    servers.push(server);
    await once(server, 'listening');
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const frozen = async (): Promise<string> => {
    const child = spawn(process.execPath, ['-e', listener], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    children.push(child);
    const [port] = (await once(child.stdout, 'data')) as [Buffer];
    child.kill('SIGSTOP');
    return `http://127.0.0.1:${port.toString().trim()}`;
  };
  /** Takes up all that the frozen one would accept, so that it does not even answer a connection. */
  const fill = async (address: string): Promise<void> => {
    for (let isFull = false; !isFull;) {
      const socket = connect(Number(new URL(address).port), '127.0.0.1');
      sockets.push(socket);
      isFull = await new Promise<boolean>((resolve) => {
        socket.once('connect', () => resolve(false));
        setTimeout(resolve, 300, true);
      });
    }
  };
  const callsTo = (addresses: readonly [string, string]) => {
    const pools = createHttpPools<'any'>({
      connections: { any: 2 },
      connectTimeoutMs: limitMs,
      tls: undefined,
      cut: () => undefined,
    });
    closing.push(() => pools.close());
    const failover = createFailover<string>({
      addresses,
      disconnect: () => undefined,
      events: {
        interrupted(detail, isSilence = false) {
          events.push(detail);
          silences.push(isSilence);
        },
        answered: () => undefined,
      },
    });
    return async (use: 'read' | 'write', only?: string) => {
      const sentTo: string[] = [];
      const send = async (address: string, silence?: AbortSignal) => {
        sentTo.push(address);
        const method = use === 'read' ? 'GET' : 'PUT';
        const request = { method, path: '/', headers: {}, body: undefined } as const;
        try {
          const pool = pools.to(address, 'any');
          const { status } = await exchange(pool, request, limitMs, undefined, silence);
          if (status === 200) return { kind: 'ok', from: address } as const;
          return { kind: 'refused', status, code: '', message: '' } satisfies RegistryError;
        } catch (error) {
          return { kind: 'failed', failure: classifyError(error) } satisfies RegistryError;
        }
      };
      const answer = await (only === undefined
        ? failover.ask(use, send)
        : failover.askOnly(only, send));
      return { answer, sentTo };
    };
  };

  it(
    'leaves one that is frozen: reads at once, and writes that it may still carry out by their next try',
    { tags: 'posix' },
    async () => {
      const [dead, alive] = [await frozen(), await serve((_request, response) => response.end())];
      const call = callsTo([dead, alive]);
      const [read, write] = await Promise.all([call('read'), call('write')]);
      expect(read.answer).toEqual({ kind: 'ok', from: alive });
      expect(read.sentTo).toEqual([dead, alive]);
      expect(write.answer).toMatchObject({ failure: { code: 'unreachable', sent: true } });
      expect((await call('write')).answer).toEqual({ kind: 'ok', from: alive });
      expect(events.filter((event) => event === `from ${dead} to ${alive}`)).toHaveLength(1);
      expect(silences).toEqual([true]);
    },
  );

  it(
    'writes elsewhere at once where the silent one does not even take a connection',
    { tags: 'posix' },
    async () => {
      const [dead, alive] = [await frozen(), await serve((_request, response) => response.end())];
      await fill(dead);
      const { answer, sentTo } = await callsTo([dead, alive])('write');
      expect(answer).toEqual({ kind: 'ok', from: alive });
      expect(sentTo).toEqual([dead, alive]);
    },
  );

  it(
    'does not wait for a frozen one that is asked beside the one in use, and asks it again once it is back',
    { tags: 'posix' },
    async () => {
      const [alive, dead] = [await serve((_request, response) => response.end()), await frozen()];
      const call = callsTo([alive, dead]);
      const first = await call('read', dead);
      expect(first.answer).toMatchObject({ kind: 'failed', failure: { code: 'unreachable' } });
      expect(first.sentTo).toEqual([dead]);
      const next = await call('read', dead);
      expect(next.answer).toEqual(first.answer);
      expect(next.sentTo).toEqual([]);
      expect(await call('read', alive)).toMatchObject({ answer: { kind: 'ok', from: alive } });
      // Without the clock, only a probe can end the time in which it is avoided.
      const nowMs = systemClock.monotonicMs();
      const clock = vi.spyOn(systemClock, 'monotonicMs').mockReturnValue(nowMs);
      onTestFinished(() => clock.mockRestore());
      children[0]?.kill('SIGCONT');
      await expect.poll(() => call('read', dead)).toMatchObject({ answer: { from: dead } });
      expect(events).toEqual([]);
    },
  );

  it.each([403, 405, 429, 500, 502, 503, 504])(
    'repeats no write that got HTTP %i, and sends later ones elsewhere',
    async (status) => {
      const bad = await serve((_request, response) => response.writeHead(status).end());
      const other = await serve((_request, response) => response.end());
      const call = callsTo([bad, other]);
      const calls = [await call('write'), await call('write'), await call('write')];
      expect(calls.map(({ sentTo }) => sentTo)).toEqual([[bad], [bad], [other]]);
    },
  );

  it('returns the error of the server in use if the other one is away', async () => {
    const inUse = await serve((_request, response) => response.writeHead(500).end());
    const { answer } = await callsTo([inUse, 'http://127.0.0.1:1'])('read');
    expect([answer, events]).toMatchObject([{ status: 500 }, []]);
  });

  it('goes past a proxy that has no server behind it, and stays where both have none', async () => {
    let status = 502;
    const out = await serve((_request, response) => response.writeHead(502).end());
    const other = await serve((_request, response) => response.writeHead(status).end());
    const call = callsTo([out, other]);
    expect((await call('read')).answer).toMatchObject({ kind: 'refused', status: 502 });
    expect(events).toEqual(['a proxy has no server behind it']);
    status = 200;
    expect((await call('write')).answer).toMatchObject({ kind: 'refused', status: 502 });
    expect((await call('read')).answer).toEqual({ kind: 'ok', from: other });
    expect((await call('write')).answer).toEqual({ kind: 'ok', from: other });
    expect(silences).not.toContain(true);
  });

  it(
    'waits for a slow answer, and for a silent one where no other is to be had',
    { tags: 'posix' },
    async () => {
      const slow = await serve((request, response) => {
        setTimeout(() => response.end(), request.method === 'OPTIONS' ? 0 : 1800);
      });
      const other = await serve((_request, response) => response.end());
      expect((await callsTo([slow, other])('read')).answer).toEqual({ kind: 'ok', from: slow });
      const dead = await frozen();
      setTimeout(() => children[0]?.kill('SIGCONT'), 2500);
      const gone = 'http://127.0.0.1:1';
      expect((await callsTo([dead, gone])('read')).answer).toEqual({ kind: 'ok', from: dead });
      expect(events).toEqual([]);
    },
  );
});
