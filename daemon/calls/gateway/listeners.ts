// Keeps the ports of the copies bound.

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { errorCode } from '../../../proto/error-message.ts';
import type { CallGateway, PortProbe, PortTable } from '../../model/calls.ts';
import { hostPort } from '../../support/address.ts';
import { backlog } from '../../support/listen.ts';
import { probeTimeoutMs } from '../../support/tcp-probe.ts';
import type { PortState } from './api.ts';
import { ignore, socketOptions } from './splice.ts';

const retryMs = 3_000;

export class Listeners {
  readonly #accept: (socket: Socket, port: number) => void;
  readonly #report: (ports: readonly [number, PortState][]) => void;
  /** By `host:port`. */
  readonly #servers = new Map<
    string,
    { readonly server: Server; readonly state: Promise<PortState> }
  >();
  /** They count as open: the copy of a dead instance has the status of its original. */
  readonly #closed = new Set<number>();
  readonly #probes = new Map<Socket, (result: PortProbe) => void>();
  #table: Pick<PortTable, 'hosts' | 'ports'> | undefined;

  constructor(
    accept: (socket: Socket, port: number) => void,
    report: (ports: readonly [number, PortState][]) => void,
  ) {
    this.#accept = accept;
    this.#report = report;
  }

  /** Resolves when the state of each port was reported. */
  async bind(table: Pick<PortTable, 'hosts' | 'ports'>): Promise<void> {
    const { hosts, ports } = (this.#table = table);
    const bound = ports.filter(({ port }) => !this.#closed.has(port));
    const wanted = new Set(hosts.flatMap((host) => bound.map(({ port }) => hostPort(host, port))));
    for (const [address, { server, state }] of this.#servers) {
      if (wanted.has(address)) continue;
      this.#servers.delete(address);
      // A caller that is reset next must find the port of a dead instance closed when it retries.
      if (server.listening) server.close();
      else void state.then(() => server.close());
    }
    const states = await Promise.all(
      ports.map(async ({ port }): Promise<[number, PortState]> => {
        const ofHosts = await Promise.all(hosts.map((host) => this.#listen(host, port)));
        return [port, ofHosts.find((state) => state !== 'open') ?? ofHosts[0] ?? 'failed'];
      }),
    );
    this.#report(states);
    if (states.every(([, state]) => state === 'open')) return;
    setTimeout(() => {
      if (this.#table === table) void this.bind(table);
    }, retryMs);
  }

  setClosed(port: number, isClosed: boolean): void {
    if (isClosed) this.#closed.add(port);
    else this.#closed.delete(port);
    if (this.#table !== undefined) void this.bind({ ...this.#table });
  }

  /** A probe that arrives here is no call. */
  async probe(address: Parameters<CallGateway['probe']>[0]): Promise<PortProbe> {
    const socket = connect({ ...address, timeout: probeTimeoutMs(address.host) });
    const result = await new Promise<PortProbe>((resolve) => {
      this.#probes.set(socket, resolve);
      let isConnected = false;
      socket.on('connect', () => (isConnected = true));
      socket.on('error', ignore).on('timeout', () => socket.destroy());
      socket.on('close', () => {
        if (isConnected) resolve('open');
        else resolve(errorCode(socket.errored) === 'ECONNREFUSED' ? 'refused' : 'silent');
      });
    });
    this.#probes.delete(socket.destroy());
    return result;
  }

  #take(socket: Socket, port: number): void {
    for (const [{ localAddress, localPort }, resolve] of this.#probes) {
      if (localPort !== socket.remotePort || localAddress !== socket.remoteAddress) continue;
      resolve('own');
      socket.destroy();
      return;
    }
    this.#accept(socket, port);
  }

  #listen(host: string, port: number): Promise<PortState> {
    if (this.#closed.has(port)) return Promise.resolve('open');
    const address = hostPort(host, port);
    const known = this.#servers.get(address);
    if (known !== undefined) return known.state;
    const server = createServer({ ...socketOptions, pauseOnConnect: true }, (socket) =>
      this.#take(socket, port),
    );
    const state = once(
      server.on('error', ignore).listen({ host, port, backlog }),
      'listening',
    ).then(
      () => 'open' as const,
      (error: unknown) => {
        this.#servers.delete(address);
        return errorCode(error) === 'EADDRINUSE' ? 'taken' : 'failed';
      },
    );
    this.#servers.set(address, { server, state });
    return state;
  }
}
