// Implements `POST /api/<method>`. A call returns one JSON document. A stream returns one per line:
// `{"item":…}`, and `{"failure":…}` if it fails. The methods are defined in proto/ipc/contract.ts.

import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ControlClient } from '../../../proto/control/client.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { daemonContract, type DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { parseRequest, remoteFailure } from '../../../proto/ipc/failure.ts';
import type { Call, Stream } from '../../../proto/ipc/verbs.ts';
import type { Person } from '../../model/person.ts';
import type { StreamRevoker } from '../auth/stream-revoker.ts';
import type { Access } from '../auth/auth.ts';
import { every, type Clock } from '../../support/clock.ts';
import { begin, sendJson } from './responses.ts';
import { readBody, readBytes } from './body.ts';
import { proxy } from './proxy.ts';

/** Size limit of a request body, the same as in the control API. */
const maxBodyBytes = 4 * 1024 * 1024;
/** Maximum number of open streams per session. Enough for about four pages with everything open. */
const maxStreams = 32;
/** Interval of the empty lines that keep a stream alive, also for proxies. */
const keepAliveMs = 15_000;

export interface Api {
  /** Answers a request. Rejects with the error to show on the page. */
  answer(
    request: IncomingMessage,
    response: ServerResponse,
    name: string,
    visitor: Principal,
  ): Promise<void>;
  /** Answers a request from the command line on another machine (proxy.ts). */
  proxy(
    request: IncomingMessage,
    response: ServerResponse,
    path: string,
    visitor: Principal,
  ): Promise<void>;
}

/** A signed-in person. `name` identifies the session or token, to count its streams. */
export type Principal = Access & { readonly name: string };

export interface ApiOptions {
  readonly clock: Clock;
  readonly revoker: StreamRevoker;
  /** Returns the handlers for a person. They check what this person may do. */
  handlersFor(person: Person): DaemonHandlers;
  clientFor(person: Person): Promise<ControlClient>;
}

export function createApi(parts: ApiOptions, closing: AbortSignal): Api {
  const { clock, revoker } = parts;
  /** Number of open streams by the name of the guest. */
  const open = new Map<string, number>();

  /** Calls `run` and aborts it when the client disconnects, loses access, or the server stops. */
  const whileOpen = async (
    response: ServerResponse,
    visitor: Principal,
    run: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> => {
    const count = open.get(visitor.name) ?? 0;
    if (count >= maxStreams) {
      throw new SyncerError('request.too-many', { limit: maxStreams });
    }
    open.set(visitor.name, count + 1);
    const disconnected = new AbortController();
    response.once('close', () => disconnected.abort());
    const watch = revoker.open(visitor.isLive);
    try {
      await run(AbortSignal.any([disconnected.signal, closing, watch.signal]));
    } finally {
      watch.end();
      const remaining = (open.get(visitor.name) ?? 1) - 1;
      if (remaining === 0) open.delete(visitor.name);
      else open.set(visitor.name, remaining);
    }
  };

  return {
    async answer(request, response, name, visitor) {
      const handlers = parts.handlersFor(visitor.person);
      if (!isMethod(name)) throw new SyncerError('request.not-found', { kind: 'method', name });
      const entry: Call<unknown, unknown> | Stream<unknown, unknown> = daemonContract[name];
      const payload = parseRequest(name, entry.request, await readJson(request));
      if (entry.verb === 'call') {
        const call = handlers[name] as (request: unknown) => Promise<unknown>;
        sendJson(response, 200, await call(payload));
        return;
      }
      const stream = handlers[name] as (request: unknown, signal: AbortSignal) => Items;
      await whileOpen(response, visitor, (signal) =>
        sendItems(stream(payload, signal), response, clock, signal),
      );
    },
    async proxy(request, response, path, visitor) {
      const body = await readBytes(request, maxBodyBytes);
      const client = await parts.clientFor(visitor.person);
      await whileOpen(response, visitor, (signal) => proxy(client, path, body, response, signal));
    },
  };
}

type Items = AsyncIterable<unknown>;

async function sendItems(
  items: Items,
  response: ServerResponse,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  begin(response, 200, { 'content-type': 'application/jsonl' });
  response.flushHeaders();
  const timer = every(clock, keepAliveMs, () => response.write('\n'));
  try {
    for await (const item of items) {
      if (signal.aborted) break;
      // If the client reads slowly, wait instead of buffering everything in memory.
      if (!response.write(`${JSON.stringify({ item })}\n`)) {
        await once(response, 'drain', { signal });
      }
    }
  } catch (error) {
    if (!signal.aborted) response.write(`${JSON.stringify({ failure: remoteFailure(error) })}\n`);
  } finally {
    timer.cancel();
    response.end();
  }
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const type = request.headers['content-type'] ?? '';
  if (!/^application\/json\b/.test(type)) throw wrongArgument('content-type', type, 'JSON');
  const text = await readBody(request, maxBodyBytes);
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw wrongArgument('body', text.slice(0, 80), 'JSON');
  }
}

function isMethod(name: string): name is keyof typeof daemonContract {
  return Object.hasOwn(daemonContract, name);
}
