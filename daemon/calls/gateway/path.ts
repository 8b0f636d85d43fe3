// The session over which we call one site. It is opened when needed, closed when idle, and tried again while it is down.

import { connect, type ClientHttp2Session } from 'node:http2';
import type { CallPath } from '../../model/calls.ts';
import { backoff } from '../../support/backoff.ts';
import { systemRandom } from '../../support/random.ts';
import { failureOf } from './call-error.ts';
import type { Connector } from './connector.ts';
import { Session, sessionOptions } from './session.ts';

export type ClientSession = Session<ClientHttp2Session>;

/** An open session costs an edge more traffic than its link does. */
const idleMs = 30_000;
const retries = { initialMs: 250, maxMs: 60_000, factor: 1.5 } as const;

export class Path {
  status: CallPath = { state: 'unknown' };
  readonly #site: string;
  readonly #connector: Connector;
  readonly #onChange: () => void;
  readonly #pauses = backoff(retries, systemRandom);
  #session: Promise<ClientSession | undefined> | undefined;
  #idle: NodeJS.Timeout | undefined;
  #retry: NodeJS.Timeout | undefined;
  /** `undefined` if no copy needs this path. */
  #routes: string | undefined;

  constructor(site: string, connector: Connector, onChange: () => void) {
    this.#site = site;
    this.#connector = connector;
    this.#onChange = onChange;
  }

  /** Takes the version of the routes. A new one is tried, so that the status is known before a consumer calls. */
  follow(routes: string | undefined): void {
    if (routes === this.#routes) return;
    this.#routes = routes;
    this.#forgetIfUnused();
    this.#pauses.reset();
    this.#check();
  }

  /** Tries at once if it is down, because something has changed at that site. */
  retryNow(): void {
    if (this.status.state !== 'down') return;
    this.#pauses.reset();
    this.#check();
  }

  /** Returns `undefined` if the attempt has failed. `status` then says why. */
  session(): Promise<ClientSession | undefined> {
    this.#idle?.refresh();
    return (this.#session ??= this.#open());
  }

  /** An open session keeps the status, because only a new one would report it again. */
  #forgetIfUnused(): void {
    if (this.#routes === undefined && this.#session === undefined)
      this.#report({ state: 'unknown' });
  }

  #check(): void {
    if (this.#routes !== undefined) void this.session();
  }

  #checkLater(): void {
    this.#retry = setTimeout(() => this.#check(), this.#pauses.nextMs());
  }

  async #open(): Promise<ClientSession | undefined> {
    clearTimeout(this.#retry);
    const routes = this.#routes;
    try {
      const { socket, relays } = await this.#connector.connect(this.#site);
      const http2 = connect('https://gateway', {
        ...sessionOptions,
        createConnection: () => socket,
      });
      const session = new Session(http2, socket);
      this.#report({ state: 'up', relays, roundTripMs: await session.ping() });
      this.#pauses.reset();
      this.#watch(session, routes);
      return session;
    } catch (error) {
      const sinceMs = this.status.state === 'down' ? this.status.sinceMs : Date.now();
      this.#report({ state: 'down', sinceMs, failure: failureOf(error, this.#site) });
      this.#session = undefined;
      this.#checkLater();
      return undefined;
    }
  }

  #watch(session: ClientSession, routes: string | undefined): void {
    const { http2 } = session;
    const drop = (isInDoubt: boolean): void => {
      http2.off('goaway', lose).off('close', lose).close();
      clearInterval(this.#idle);
      this.#session = this.#idle = undefined;
      this.#forgetIfUnused();
      if (isInDoubt) this.#checkLater();
    };
    const lose = (): void => drop(true);
    http2.on('goaway', lose).on('close', lose);
    this.#idle = setInterval(() => {
      if (session.isIdle) drop(routes !== this.#routes);
    }, idleMs);
    if (http2.closed || http2.destroyed) lose();
  }

  #report(status: CallPath): void {
    this.status = status;
    this.#onChange();
  }
}
