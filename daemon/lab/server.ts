// The HTTP server of the lab. It injects faults, and can stop and start again on the same port.

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { hostPort } from '../support/address.ts';
import { sleep, type Clock } from '../support/clock.ts';
import { control, isControl } from './control.ts';
import { ApiError } from './errors.ts';
import type { FaultDecision, Faults } from './faults.ts';
import { replyOf, json, maxBodyBytes, readRequest, send, type Reply } from './http.ts';
import type { Registry } from './registry.ts';
import { router } from './router.ts';
import { routes } from './routes.ts';
import type { ServerFacts } from './server-facts.ts';

const findRoute = router(routes);

export interface LabServerOptions {
  readonly registry: Registry;
  readonly facts: ServerFacts;
  readonly clock: Clock;
  readonly faults: () => Faults;
  readonly onUpgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

export class LabServer {
  readonly #options: LabServerOptions;
  readonly #stopped = new AbortController();
  #server: Server | undefined;
  #port = 0;
  #host = '';
  #pauseEnd: Promise<void> | undefined;
  #endPause: (() => void) | undefined;

  constructor(parts: LabServerOptions) {
    this.#options = parts;
  }

  get url(): string {
    return `http://${hostPort(this.#host, this.#port)}`;
  }

  /** Starts to listen. Port 0 picks a free port, which `startAgain` then reuses. */
  async listen(host: string, port: number): Promise<void> {
    const server = createServer({ keepAlive: true, requestTimeout: 0 }, (request, response) => {
      this.#serve(request, response).catch(() => response.destroy());
    });
    server.keepAliveTimeout = 120_000;
    server.on('upgrade', (request, socket, head) => this.#options.onUpgrade(request, socket, head));
    server.on('clientError', (_error, socket) => {
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n');
      else socket.destroy();
    });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, host, resolve);
    });
    this.#server = server;
    this.#host = host;
    this.#port = (server.address() as AddressInfo).port;
  }

  /** Closes all connections and refuses new ones. */
  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined) return;
    await new Promise<void>((resolve) => {
      server.close(() => resolve());
      // Deferred, so that the call that asked for the stop still gets its answer.
      setImmediate(() => server.closeAllConnections());
    });
  }

  /** Listens on the same address again after `stop`. */
  async startAgain(): Promise<void> {
    if (this.#stopped.signal.aborted) return;
    await this.listen(this.#host, this.#port);
  }

  /** Holds all calls until `resume`. Connections are still accepted. */
  pause(): void {
    this.#pauseEnd ??= new Promise((resolve) => (this.#endPause = resolve));
  }

  resume(): void {
    this.#endPause?.();
    this.#pauseEnd = undefined;
  }

  async close(): Promise<void> {
    this.#stopped.abort(new Error('the lab was closed'));
    this.resume();
    await this.stop();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, search } = splitTarget(request.url ?? '/');
    if (isControl(pathname)) {
      await this.#serveControl(request, response, pathname, new URLSearchParams(search));
      return;
    }
    if (this.#pauseEnd !== undefined) await this.#pauseEnd;
    const decision = this.#options.faults().decide(pathname);
    if (decision.waitMs > 0)
      await sleep(this.#options.clock, decision.waitMs, this.#stopped.signal);
    if (decision.hang) return;
    const answer = await this.#answer(request, pathname, new URLSearchParams(search), decision);
    if (response.destroyed) return;
    send(request, response, answer, { cutInHalf: decision.cut, serverName: this.#serverName });
  }

  get #serverName(): string {
    const { version = '' } = this.#options.facts.build;
    return `SERVICECENTER/${version}`;
  }

  async #serveControl(
    request: IncomingMessage,
    response: ServerResponse,
    path: string,
    query: URLSearchParams,
  ): Promise<void> {
    let answer: Reply;
    try {
      const body = await readRequest(request, maxBodyBytes);
      const { registry } = this.#options;
      answer = control(registry, this.#options.faults(), request.method ?? '', path, query, body);
    } catch (error) {
      answer = replyOf(error);
    }
    send(request, response, answer, { cutInHalf: false, serverName: this.#serverName });
  }

  async #answer(
    request: IncomingMessage,
    path: string,
    query: URLSearchParams,
    decision: FaultDecision,
  ): Promise<Reply> {
    if (decision.errorStatus !== undefined) {
      request.resume();
      return injectedError(decision.errorStatus);
    }
    const match = findRoute(request.method ?? '', path);
    switch (match.kind) {
      case 'unknown':
        request.resume();
        return { kind: 'text', status: 404, text: '404 page not found\n' };
      case 'wrong-method':
        request.resume();
        return { kind: 'text', status: 405, text: 'Method Not Allowed\n' };
      case 'route':
        break;
    }
    const { route, names } = match;
    const { registry, facts } = this.#options;
    const stale = query.get('rev');
    if (this.#options.faults().settings.staleNotModified && stale !== null && stale !== '') {
      request.resume();
      return { kind: 'not-modified', rev: stale };
    }
    try {
      const body = await readRequest(request, route.bodyLimit ?? maxBodyBytes);
      return route.handle({
        registry,
        facts,
        names,
        query,
        body,
        tenant: {
          domain: header(request, 'x-domain-name') || 'default',
          project: path.startsWith('/v4/') ? (names[0] ?? 'default') : 'default',
        },
        consumerId: header(request, 'x-consumerid'),
        who: callerOf(request),
      });
    } catch (error) {
      return replyOf(error);
    }
  }
}

function injectedError(status: number): Reply {
  const { body } = new ApiError(500003, 'injected by the lab');
  return { ...json(body), status } as Reply;
}

function splitTarget(target: string): { pathname: string; search: string } {
  const from = target.indexOf('?');
  if (from < 0) return { pathname: target, search: '' };
  return { pathname: target.slice(0, from), search: target.slice(from + 1) };
}

function header(request: IncomingMessage, name: string): string {
  const value = request.headers[name];
  return typeof value === 'string' ? value : '';
}

/** Returns the name that the client gives, or else its user agent and address. */
function callerOf(request: IncomingMessage): string {
  const name = header(request, 'x-lab-client');
  if (name !== '') return name.slice(0, 100);
  const agent = header(request, 'user-agent').slice(0, 60);
  return `${agent} ${request.socket.remoteAddress ?? ''}:${String(request.socket.remotePort ?? '')}`;
}
