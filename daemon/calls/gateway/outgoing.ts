// Carries the connections of consumers here to other sites.

import type { ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type {
  CallDestination,
  CallPath,
  CallResult,
  CallTrial,
  PortTable,
} from '../../model/calls.ts';
import { inNetworks, isPrivateAddress } from '../../model/network.ts';
import { plainAddress } from '../../support/address.ts';
import { readFailureCode } from './call-error.ts';
import type { Connector } from './connector.ts';
import { DeadPorts } from './dead-ports.ts';
import type { OpenCalls } from './open-calls.ts';
import { Path, type ClientSession } from './path.ts';
import { headers } from './session.ts';
import { aborted, ignore, reset, splice } from './splice.ts';
import type { Counter, Traffic } from './traffic.ts';

const trialTimeoutMs = 9_000;
const restartTrials = 10;

export interface OutgoingOptions {
  readonly connector: Connector;
  readonly traffic: Traffic;
  readonly calls: OpenCalls;
  readonly setClosed: (port: number, isClosed: boolean) => void;
  report(paths: readonly [string, CallPath][]): void;
}

export class Outgoing {
  readonly #options: OutgoingOptions;
  readonly #paths = new Map<string, Path>();
  readonly #dead: DeadPorts;
  #destinations = new Map<number, CallDestination | undefined>();
  /** Where open calls may lead, by port. */
  #sites = new Map<number, string | undefined>();
  #isConsumer: ((host: string) => boolean) | undefined;

  constructor(options: OutgoingOptions) {
    this.#options = options;
    this.#dead = new DeadPorts({
      setClosed: options.setClosed,
      isRefusing: async (to, trials) => {
        // Consumers may still have the address of a copy that was removed, and its site would only say so.
        if (![...this.#destinations.values()].some((each) => isSame(each, to))) return true;
        const isRefused = (await this.try(to)).failure?.code === 'refused';
        // A closed port sees no calls, so trials stand for them once a restart would be over.
        if (isRefused && trials > restartTrials)
          options.traffic.of(to.site, 'out').noteFailure('refused');
        return isRefused;
      },
    });
  }

  configure({ ports, from, allowedBy = [], rulesHash }: PortTable): void {
    for (const site of allowedBy) this.#pathTo(site).retryNow();
    this.#destinations = new Map(ports.map(({ port, to }) => [port, to]));
    this.#sites = new Map(ports.map(({ port, to, formerSite }) => [port, to?.site ?? formerSite]));
    this.#dead.openWhere((port, to) => !isSame(this.#destinations.get(port) ?? to, to));
    this.#isConsumer = from.length === 0 ? undefined : inNetworks(from);
    this.#options.calls.review(rulesHash);
  }

  followRoutes(routes: ReadonlyMap<string, string>): void {
    for (const site of [...this.#paths.keys(), ...routes.keys()])
      this.#pathTo(site).follow(routes.get(site));
  }

  readonly accept = (socket: Socket, port: number): void => {
    const startMs = performance.now();
    const to = this.#destinations.get(port);
    if (to === undefined) {
      reset(socket.on('error', ignore));
      return;
    }
    const counter = this.#options.traffic.of(to.site, 'out');
    const caller = plainAddress(socket.remoteAddress ?? '');
    const isNear = isPrivateAddress(caller) || caller === plainAddress(socket.localAddress ?? '');
    const isAllowed = (): boolean =>
      this.#sites.get(port) === to.site && (this.#isConsumer?.(caller) ?? isNear);
    const settle = (result: CallResult): void => {
      // A consumer that has given up says nothing about the way.
      if (socket.destroyed && result === 'no-route') return;
      counter.record(result, startMs);
      if (result === 'refused' && isSame(this.#destinations.get(port), to))
        void this.#dead.close(port, to);
      if (result !== 'connected') reset(socket.on('error', ignore));
    };
    if (!isAllowed()) settle('not-allowed');
    else if (!this.#options.calls.add(socket, counter, isAllowed)) settle('limit');
    else void this.#call(socket, to, counter, settle);
  };

  async try({ site, target }: CallDestination): Promise<CallTrial> {
    const path = this.#pathTo(site);
    const session = await path.session();
    const { status } = path;
    if (status.state === 'down') return { relays: [], failure: status.failure };
    const code = await new Promise<CallResult>((resolve) => {
      const stream = request(session, { [headers.trial]: '1' }, target, resolve);
      stream
        ?.end()
        .resume()
        .setTimeout(trialTimeoutMs, () => stream.destroy(aborted));
    });
    if (code === 'connected') this.#dead.openWhere((_port, to) => isSame(to, { site, target }));
    const relays = status.state === 'up' ? status.relays : [];
    return { relays, failure: code === 'connected' ? undefined : { code, site, detail: '' } };
  }

  async #call(
    socket: Socket,
    { site, target }: CallDestination,
    counter: Counter,
    settle: (result: CallResult) => void,
  ): Promise<void> {
    const path = this.#pathTo(site);
    const session = path.status.state === 'down' ? undefined : await path.session();
    if (session === undefined || socket.destroyed) {
      settle(path.status.state === 'down' ? path.status.failure.code : 'no-route');
      return;
    }
    // The consumer's first bytes do not wait for the answer, which saves a round trip.
    const stream = request(session, {}, target, settle);
    if (stream !== undefined) splice(socket, stream, counter, session);
  }

  #pathTo(site: string): Path {
    let path = this.#paths.get(site);
    if (path === undefined) {
      path = new Path(site, this.#options.connector, () =>
        this.#options.report(Array.from(this.#paths, ([name, { status }]) => [name, status])),
      );
      this.#paths.set(site, path);
    }
    return path;
  }
}

function isSame(one: CallDestination | undefined, other: CallDestination): boolean {
  return one?.site === other.site && one.target === other.target;
}

/** Opens the stream of a call, and calls `settle` once. */
function request(
  session: ClientSession | undefined,
  more: Readonly<Record<string, string>>,
  target: string,
  settle: (result: CallResult) => void,
): ClientHttp2Stream | undefined {
  const lose = (): void => settle('no-route');
  if (session === undefined || session.http2.closed || session.http2.destroyed) {
    lose();
    return undefined;
  }
  const stream = session.http2.request({
    ':method': 'CONNECT',
    ':authority': 'instance',
    [headers.target]: Buffer.from(target).toString('base64url'),
    ...more,
  });
  session.add(stream);
  return stream.on('close', lose).on('response', (answer) => {
    stream.off('close', lose);
    settle(answer[':status'] === 200 ? 'connected' : readFailureCode(answer[headers.failure]));
  });
}
