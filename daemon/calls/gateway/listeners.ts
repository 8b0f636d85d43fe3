// Keeps the ports of the copies bound.

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { errorCode } from '../../../proto/error-message.ts';
import type { PortTable } from '../../model/calls.ts';
import { hostPort } from '../../support/address.ts';
import { backlog } from '../../support/listen.ts';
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
    const wanted = new Set(hosts.flatMap((host) => ports.map(({ port }) => hostPort(host, port))));
    for (const [address, { server, state }] of this.#servers) {
      if (!wanted.has(address) && this.#servers.delete(address))
        void state.then(() => server.close());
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

  #listen(host: string, port: number): Promise<PortState> {
    const address = hostPort(host, port);
    const known = this.#servers.get(address);
    if (known !== undefined) return known.state;
    const server = createServer({ ...socketOptions, pauseOnConnect: true }, (socket) =>
      this.#accept(socket, port),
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
