// Connects the calls of other sites with instances here. A call names an instance, and only a grant gives it an address.

import { lookup } from 'node:dns/promises';
import {
  performServerHandshake,
  type IncomingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import { isIP, Socket } from 'node:net';
import { errorCode } from '../../../proto/error-message.ts';
import { readCallTarget, type CallResult, type Grant, type GrantTable } from '../../model/calls.ts';
import { compileDialPolicy } from '../../model/dial-policy.ts';
import { hostPort } from '../../support/address.ts';
import type { LoggedCalls } from './api.ts';
import type { Secured } from './member-tls.ts';
import type { OpenCalls } from './open-calls.ts';
import { headers, Session, sessionOptions } from './session.ts';
import { ignore, reset, socketOptions, splice } from './splice.ts';
import type { Traffic } from './traffic.ts';

const connectTimeoutMs = 5_000;
/** Further calls of one second are logged by site and result only, so that no site can flood the log. */
const maxLogged = 100;

export class Incoming {
  readonly #traffic: Traffic;
  readonly #calls: OpenCalls;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #log = new Map<string, LoggedCalls>();
  #grants: ReadonlyMap<string, Grant> | undefined;
  #refusalOf: ReturnType<typeof compileDialPolicy> = () => 'not-listed';
  #mayFinish: (site: string, target: string) => boolean = () => false;
  #isDraining = false;

  constructor(traffic: Traffic, calls: OpenCalls) {
    this.#traffic = traffic;
    this.#calls = calls;
  }

  configure({ grants, callers, policy, rulesHash }: GrantTable): void {
    const [before, sitesOf] = [this.#grants, new Map(callers)];
    // New rules may have excluded an instance that was still there.
    this.#mayFinish = (site, target) =>
      sitesOf.size > 0 &&
      before?.has(target) === false &&
      sitesOf.get(readCallTarget(target)[0])?.includes(site) === true;
    this.#grants = new Map(grants.map((grant) => [grant.target, grant]));
    this.#refusalOf = compileDialPolicy(policy);
    this.#calls.review(rulesHash);
  }

  /** False after a start, until the daemon has read its registry. */
  readonly canServe = (): boolean => this.#grants !== undefined;

  readonly serve = ({ socket, site }: Secured): void => {
    const http2 = performServerHandshake(socket, sessionOptions);
    const session = new Session(http2, socket);
    this.#sessions.add(http2);
    http2.on('close', () => this.#sessions.delete(http2));
    http2.on('stream', (stream, request) => void this.#answer(session, site, stream, request));
    session.ping().catch(ignore);
    if (this.#isDraining) http2.close();
  };

  /** Takes no more calls, because without the daemon nobody knows what is exported now. */
  drain(): void {
    this.#isDraining = true;
    for (const http2 of this.#sessions) http2.close();
  }

  /** Returns the calls since the last time. */
  takeLog(): readonly LoggedCalls[] {
    const log = [...this.#log.values()];
    this.#log.clear();
    return log;
  }

  async #answer(
    session: Session<ServerHttp2Session>,
    site: string,
    stream: ServerHttp2Stream,
    request: IncomingHttpHeaders,
  ): Promise<void> {
    const startMs = performance.now();
    session.add(stream);
    const target = Buffer.from(String(request[headers.target]), 'base64url').toString();
    const grant = this.#grantOf(site, target);
    const socket = new Socket(socketOptions);
    const result = grant ? await this.#dial(site, grant, socket) : 'not-allowed';
    const counter = this.#traffic.of(site, 'in');
    const isTrial = headers.trial in request;
    if (!isTrial) counter.record(result, startMs);
    // A dead instance is tried every second.
    if (!isTrial || result !== 'refused')
      this.#note(
        site,
        grant ? `${grant.service} at ${hostPort(grant.host, grant.port)}` : target.slice(0, 200),
        result,
      );
    if (stream.closed || stream.destroyed) reset(socket);
    else if (result === 'connected' && !isTrial) {
      stream.respond();
      splice(socket, stream, counter, session);
    } else {
      socket.destroy();
      const answer = result === 'connected' ? {} : { ':status': 502, [headers.failure]: result };
      stream.respond(answer, { endStream: true });
    }
  }

  async #dial(site: string, { target, host, port }: Grant, socket: Socket): Promise<CallResult> {
    let addresses: readonly string[] = [];
    const isListed = (address: string): boolean => this.#refusalOf(address, port) === undefined;
    const isAllowed = (): boolean =>
      (this.#grantOf(site, target) !== undefined || this.#mayFinish(site, target)) &&
      addresses.every(isListed);
    if (!this.#calls.add(socket, this.#traffic.of(site, 'in'), isAllowed)) return 'limit';
    // The address that was checked is the one that is dialled, whatever the name resolves to later.
    const resolved = isIP(host) === 0 ? await resolveName(host) : [host];
    const address = resolved.find(isListed);
    if (address === undefined) {
      return resolved.map((one) => this.#refusalOf(one, port))[0] ?? 'unresolved';
    }
    if (socket.destroyed) return 'not-allowed';
    addresses = [address];
    return connectTo(socket, address, port);
  }

  #grantOf(site: string, target: string): Grant | undefined {
    const grant = this.#grants?.get(target);
    return grant?.sites.includes(site) === true ? grant : undefined;
  }

  #note(site: string, named: string, result: CallResult): void {
    const called = this.#log.size < maxLogged ? named : 'other instances';
    const key = `${site} ${result} ${called}`;
    this.#log.set(key, { site, called, result, count: (this.#log.get(key)?.count ?? 0) + 1 });
  }
}

async function resolveName(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true, order: 'ipv4first' }).catch(() => []);
  return found.map(({ address }) => address);
}

function connectTo(socket: Socket, host: string, port: number): Promise<CallResult> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => socket.destroy(), connectTimeoutMs);
    const settle = (result: CallResult): void => {
      clearTimeout(timer);
      socket.off('close', fail);
      resolve(result);
    };
    const fail = (): void =>
      settle(errorCode(socket.errored) === 'ECONNREFUSED' ? 'refused' : 'silent');
    socket.on('close', fail).connect({ host, port }, () => settle('connected'));
  });
}
