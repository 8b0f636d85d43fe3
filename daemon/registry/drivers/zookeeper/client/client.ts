// A client for a ZooKeeper ensemble, with one session over several connections. README.md explains
// how to use it.

import type { LookupFunction } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { untilAborted } from '../../../../support/abort.ts';
import { ByteWriter } from './bytes.ts';
import { parseConnectString, serverText } from './connect-string.ts';
import { Connection, HandshakeRejected, SessionExpired, type Answer } from './connection.ts';
import {
  encodeMulti,
  encodeWrite,
  errors,
  lacksTreeWatches,
  noSession,
  operationOf,
  operations,
  readAcls,
  readMulti,
  readStat,
  xids,
  ZooKeeperError,
  type Acl,
  type NodeEvent,
  type Session,
  type Stat,
  type Write,
  type Written,
} from './protocol.ts';
import { logInBySasl, SaslRefused, type Account } from './sasl.ts';
import { Watches } from './watches.ts';

export interface ClientOptions {
  /** `host:port,host:port/folder`. */
  readonly servers: string;
  /** Chooses the server of each connection, by its position in `servers`. By default, they take turns. */
  readonly choose?: () => { readonly index: number; readonly lookup: LookupFunction };
  /** `undefined` for plain TCP. Called for each connection, so that certificates can be renewed. */
  readonly tls?: (() => ConnectionOptions) | undefined;
  /** Logins, such as `{ scheme: 'digest', id: 'user:password' }`. */
  readonly auth?: readonly { readonly scheme: string; readonly id: string }[];
  /** A login by SASL. Unless `always` is set, it is used only if a server demands a login in spite of `auth`. */
  readonly sasl?: (Account & { readonly always: boolean }) | undefined;
  readonly sessionTimeoutMs?: number;
  /** If a server does not answer a call for this long, the client connects to the next one. */
  readonly answerTimeoutMs?: number;
  readonly maxResponseBytes?: number;
  /** The session of an earlier process. If it has not expired, its ephemeral nodes stay. */
  readonly session?: Session;
  /** Called for each change that a watch reports. */
  readonly onEvent?: (event: NodeEvent) => void;
  /**
   * `renewed` means that the session is a new one, so the ephemeral nodes of the last one are gone.
   * The watches are set again.
   */
  readonly onConnected?: (how: { readonly renewed: boolean }) => void;
  /** Also called for each failed attempt. */
  readonly onDisconnected?: (error: Error) => void;
}

/** Pauses between two rounds through all servers. */
const firstWaitMs = 100;
const maxWaitMs = 2_000;
/** How long to wait for the server to end the session. */
const closeTimeoutMs = 1_000;

export class ZooKeeperClient {
  readonly #options: ClientOptions;
  readonly #servers: ReturnType<typeof parseConnectString>['servers'];
  readonly #chroot: string;
  readonly #watches = new Watches();
  #connection: Connection | undefined;
  #ready = Promise.withResolvers<Connection>();
  #isReady = false;
  /** Settled when the present attempt to connect has succeeded or failed. */
  #attempt = Promise.withResolvers<undefined>();
  #lastError: Error | undefined;
  #session: Session;
  #lastSeen = 0n;
  #at: number;
  #failures = 0;
  /** Number of servers in a row that closed the connection after its first message. */
  #rejectedHandshakes = 0;
  /** Whether a server has demanded a login, and SASL has not failed since. */
  #needsSasl = false;
  /** The session of the last `onConnected`. */
  #reportedId: bigint;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** Connects at once. Throws if the connect string is invalid. */
  constructor(options: ClientOptions) {
    const { servers, chroot } = parseConnectString(options.servers);
    this.#options = options;
    this.#servers = servers;
    this.#chroot = chroot;
    this.#session = options.session ?? noSession;
    this.#reportedId = this.#session.id;
    this.#at = Math.floor(Math.random() * servers.length);
    this.#ready.promise.catch(() => undefined);
    this.#connect();
  }

  /** The server in use, or the one that is tried now. */
  get address(): string {
    const server = this.#servers[this.#at];
    return server === undefined ? '' : serverText(server) + this.#chroot;
  }
  get isConnected(): boolean {
    return this.#isReady;
  }
  /** Another process can continue the session with this. */
  get session(): Session {
    return this.#session;
  }
  /** The latest change that the connected server has reported. */
  get lastChange(): bigint {
    return this.#connection?.lastSeen ?? 0n;
  }
  get sessionTimeoutMs(): number | undefined {
    return this.#connection?.sessionTimeoutMs;
  }
  /**
   * Resolves when a server answers. Rejects with the reason of `signal` if that is aborted first.
   */
  async connected(signal?: AbortSignal): Promise<void> {
    await untilAborted(this.#ready.promise, signal);
  }

  /**
   * Returns `undefined` if there is no such node. `watch` reports its next change, or its creation.
   */
  async exists(path: string, watch = false): Promise<Stat | undefined> {
    const answer = await this.#request(operations.exists, path, watch);
    if (answer.error !== 0 && answer.error !== errors.noNode) throw errorOf(answer, 'exists', path);
    if (watch) this.#watches.add(answer.error === 0 ? 'data' : 'exists', this.#absolute(path));
    return answer.error === 0 ? readStat(answer.body) : undefined;
  }
  async get(path: string, watch = false): Promise<{ readonly data: Buffer; readonly stat: Stat }> {
    const { body } = checked(await this.#request(operations.getData, path, watch), 'read', path);
    if (watch) this.#watches.add('data', this.#absolute(path));
    const data = Buffer.from(body.buffer());
    return { data, stat: readStat(body) };
  }
  async children(path: string, watch = false): Promise<readonly string[]> {
    const answer = await this.#request(operations.getChildren, path, watch);
    checked(answer, 'list', path);
    if (watch) this.#watches.add('children', this.#absolute(path));
    return answer.body.list(() => answer.body.text());
  }
  async acl(path: string): Promise<readonly Acl[]> {
    const body = new ByteWriter().text(this.#absolute(path));
    return readAcls(
      checked(await this.#call(operations.getAcl, body), 'read the rights of', path).body,
    );
  }
  /**
   * Resolves when this server has all changes that the ensemble had. Their events have then
   * arrived, too.
   */
  async sync(path = '/'): Promise<void> {
    const body = new ByteWriter().text(this.#absolute(path));
    checked(await this.#call(operations.sync, body), 'sync', path);
  }
  /**
   * Reports every change of `path` and below it, until the client is closed. Not every server can
   * (`lacksTreeWatches`).
   */
  async watchTree(path: string): Promise<void> {
    const body = new ByteWriter().text(this.#absolute(path)).int(1);
    checked(await this.#call(operations.addWatch, body), 'watch', path);
    this.#watches.add('tree', this.#absolute(path));
  }

  /** Carries out all of `writes`, or none. The error has the `index` of the rejected one. */
  async write(first: Write, ...rest: readonly Write[]): Promise<Written> {
    if (rest.length === 0 && first.kind !== 'check') {
      const body = new ByteWriter();
      encodeWrite(body, first, this.#absolute(first.path));
      return checked(await this.#call(operationOf(first), body), first.kind, first.path, 0);
    }
    const writes = [first, ...rest];
    const body = encodeMulti(writes, (path) => this.#absolute(path));
    const answer = checked(await this.#call(operations.multi, body), 'write', first.path);
    readMulti(answer.body, (index) => `${writes[index]?.kind ?? ''} ${writes[index]?.path ?? ''}`);
    return answer;
  }

  /** Ends the connection and its calls. The session goes on at the next one. */
  reconnect(reason: string): void {
    this.#connection?.end(Object.assign(new Error(reason), { code: 'ECONNRESET' }));
  }

  /**
   * Ends the session, and with it its ephemeral nodes. With `keepSession`, only the connection
   * ends.
   */
  async close({ keepSession = false } = {}): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    const connection = this.#connection;
    const closed = new Error('the client is closed');
    if (!keepSession && this.#isReady && connection !== undefined) {
      // A server that does not answer ends the session itself when it expires.
      const late = setTimeout(() => connection.end(closed), closeTimeoutMs);
      await connection.call(operations.close, new ByteWriter()).catch(() => undefined);
      clearTimeout(late);
    }
    connection?.end(closed);
    this.#attempt.resolve(undefined);
    this.#ready.reject(closed);
  }

  #absolute(path: string): string {
    if (!path.startsWith('/')) throw new TypeError(`'${path}' is no path: it begins with /`);
    return path === '/' ? this.#chroot || '/' : this.#chroot + path;
  }
  #request(operation: number, path: string, watch: boolean): Promise<Answer> {
    return this.#call(operation, new ByteWriter().text(this.#absolute(path)).boolean(watch));
  }
  async #call(operation: number, body: ByteWriter): Promise<Answer> {
    // At the start, and after a lost connection, it is worth waiting for the next attempt.
    while (!this.#isReady && this.#failures < 2 && !this.#isClosed) await this.#attempt.promise;
    if (this.#isReady && this.#connection !== undefined) {
      return this.#connection.call(operation, body);
    }
    const reason = this.#lastError?.message ?? 'none was made yet';
    const error = new Error(`there is no connection to ${this.#options.servers}: ${reason}`);
    throw Object.assign(error, { code: 'ECONNREFUSED', cause: this.#lastError });
  }

  #connect(): void {
    const chosen = this.#options.choose?.();
    this.#at = chosen?.index ?? this.#at;
    const server = this.#servers[this.#at];
    if (this.#isClosed || server === undefined) return;
    const { tls, sessionTimeoutMs = 30_000, answerTimeoutMs = 10_000 } = this.#options;
    const connection = new Connection({
      server,
      lookup: chosen?.lookup,
      tls: tls?.(),
      session: this.#session,
      sessionTimeoutMs,
      answerTimeoutMs,
      lastSeen: this.#lastSeen,
      maxResponseBytes: this.#options.maxResponseBytes ?? 64 * 1_024 * 1_024,
      event: (event) => {
        this.#watches.fired(event.type, event.path);
        this.#options.onEvent?.({ ...event, path: this.#relative(event.path) });
      },
      ended: (error) => this.#ended(error),
    });
    this.#connection = connection;
    void this.#begin(connection).catch((error: unknown) => {
      connection.end(error instanceof Error ? error : new Error(String(error)));
    });
  }

  async #begin(connection: Connection): Promise<void> {
    const session = await connection.begun;
    for (const { scheme, id } of this.#options.auth ?? []) {
      const body = new ByteWriter().int(0).text(scheme).text(id);
      const answer = await connection.call(operations.auth, body, xids.auth);
      if (answer.error !== 0) throw new ZooKeeperError(answer.error, `log in by ${scheme}`);
    }
    this.#session = session;
    const { sasl } = this.#options;
    if (sasl !== undefined && (sasl.always || this.#needsSasl)) await logInBySasl(connection, sasl);
    for (const { body, withTrees } of this.#watches.requests(this.#lastSeen)) {
      const operation = withTrees ? operations.setWatches2 : operations.setWatches;
      const answer = await connection.call(operation, body, xids.setWatches);
      // This server differs from the last one: an upgrade is under way, or was undone.
      if (lacksTreeWatches(answer.error)) this.#watches.forgetTrees();
      if (answer.error !== 0) throw new ZooKeeperError(answer.error, 'set the watches again');
    }
    // A server may require a login (`enforce.auth.enabled`), and only says so in answers.
    const { error } = await connection.call(operations.ping, new ByteWriter(), xids.ping);
    if (error !== 0) throw new ZooKeeperError(error, 'use the server');
    const renewed = session.id !== this.#reportedId;
    this.#reportedId = session.id;
    this.#failures = 0;
    this.#rejectedHandshakes = 0;
    this.#isReady = true;
    this.#ready.resolve(connection);
    this.#attempt.resolve(undefined);
    this.#options.onConnected?.({ renewed });
  }

  #ended(error: Error): void {
    const was = this.#isReady;
    if (error instanceof SaslRefused) this.#needsSasl = false;
    const isDemanded = error instanceof ZooKeeperError && error.code === errors.loginRequired;
    if (isDemanded && !this.#isClosed && !this.#needsSasl && this.#options.sasl?.always === false) {
      // The attempt has not failed yet, but the server has closed this connection.
      this.#needsSasl = true;
      this.#connect();
      return;
    }
    const { lastSeen = 0n } = this.#connection ?? {};
    if (lastSeen > this.#lastSeen) this.#lastSeen = lastSeen;
    this.#isReady = false;
    this.#lastError = error;
    this.#failures += 1;
    this.#attempt.resolve(undefined);
    this.#attempt = Promise.withResolvers();
    if (was) {
      this.#ready = Promise.withResolvers();
      this.#ready.promise.catch(() => undefined);
    }
    if (this.#isClosed) return;
    if (error instanceof HandshakeRejected) this.#rejectedHandshakes += 1;
    // A server closes the connection of a client that has seen newer changes than the server has.
    // If all of them do, the ensemble may have lost its data. But they do the same while they start
    // or elect a leader, so the session is kept until one of them says that it has ended.
    if (error instanceof SessionExpired) this.#session = noSession;
    if (error instanceof SessionExpired || this.#rejectedHandshakes >= this.#servers.length) {
      this.#lastSeen = 0n;
      this.#rejectedHandshakes = 0;
    }
    this.#options.onDisconnected?.(error);
    this.#at = (this.#at + 1) % this.#servers.length;
    const rounds = Math.floor(this.#failures / this.#servers.length);
    const waitMs =
      was || error instanceof SessionExpired || rounds === 0
        ? 10
        : Math.min(maxWaitMs, firstWaitMs * 2 ** Math.min(rounds, 10));
    this.#timer = setTimeout(() => this.#connect(), waitMs * (0.5 + Math.random() / 2));
  }

  /** Returns a path as the caller knows it, without the chroot. */
  #relative(path: string): string {
    return path.slice(this.#chroot.length) || '/';
  }
}

function errorOf(answer: Answer, what: string, path: string, index?: number): ZooKeeperError {
  return new ZooKeeperError(answer.error, `${what} ${path}`, index);
}

function checked(answer: Answer, what: string, path: string, index?: number): Answer {
  if (answer.error !== 0) throw errorOf(answer, what, path, index);
  return answer;
}
