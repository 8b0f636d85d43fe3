// One connection to one server. It begins or continues a session, returns the answers in order, and
// ends if the server no longer answers. The client then creates the next one.

import { connect as connectPlain, type LookupFunction, type Socket } from 'node:net';
import { connect as connectSecure, type ConnectionOptions } from 'node:tls';
import { ByteReader, ByteWriter, FrameCutter } from './bytes.ts';
import type { Server } from './connect-string.ts';
import {
  encodeConnect,
  operations,
  readConnect,
  readEvent,
  xids,
  type NodeEvent,
  type Session,
} from './protocol.ts';

/** Reading a tree takes thousands of these, so those of one turn share a packet. A write must not wait: its term may end. */
const treeReads: ReadonlySet<number> = new Set([operations.getData, operations.getChildren]);

export interface ConnectionConfig {
  readonly server: Server;
  readonly tls: ConnectionOptions | undefined;
  readonly lookup?: LookupFunction | undefined;
  readonly session: Session;
  /** The requested time. The server decides. */
  readonly sessionTimeoutMs: number;
  /** If the server does not answer a call for this long, the connection ends. */
  readonly answerTimeoutMs: number;
  readonly lastSeen: bigint;
  /** Maximum size of the answer, in bytes. */
  readonly maxResponseBytes: number;
  event(event: NodeEvent): void;
  /** Called once when the connection has ended, for any reason. */
  ended(error: Error): void;
}

/** The answer to a call. `error` is 0 if it succeeded. */
export interface Answer {
  readonly error: number;
  /**
   * The latest change that the server had at that time. After a write, this is the write itself.
   */
  readonly change: bigint;
  readonly body: ByteReader;
}

interface Waiting {
  resolve(answer: Answer): void;
  readonly reject: (error: Error) => void;
}

/** The connection has ended, whoever closed it. */
class ConnectionLost extends Error {
  readonly code: string;

  constructor(message: string, code = 'ECONNRESET') {
    super(message);
    this.code = code;
  }
}
/** The server has ended the session, so a new one is necessary. */
export class SessionExpired extends ConnectionLost {}
/** The server closed the connection instead of answering the first message. */
export class HandshakeRejected extends ConnectionLost {}

export class Connection {
  readonly #options: ConnectionConfig;
  readonly #socket: Socket;
  readonly #cutter: FrameCutter;
  /** By the number of the call. */
  readonly #waiting = new Map<number, Waiting>();
  readonly #begun = Promise.withResolvers<Session>();
  #state: 'connecting' | 'begun' | 'ended' = 'connecting';
  #isConnected = false;
  #xid = 0;
  #lastHeardMs = performance.now();
  #lastSentMs = performance.now();
  #lastCheckMs = performance.now();
  #sessionTimeoutMs: number;
  #beat: NodeJS.Timeout | undefined;
  /** The latest change that the server has reported. */
  lastSeen: bigint;

  constructor(options: ConnectionConfig) {
    this.#options = options;
    this.lastSeen = options.lastSeen;
    this.#sessionTimeoutMs = options.sessionTimeoutMs;
    this.#cutter = new FrameCutter(options.maxResponseBytes);
    const { host, port } = options.server;
    const { lookup } = options;
    const begin = (): void => {
      this.#isConnected = true;
      this.#write(encodeConnect(options.session, options.sessionTimeoutMs, options.lastSeen));
    };
    this.#socket =
      options.tls === undefined
        ? connectPlain({ host, port, lookup, noDelay: true }, begin)
        : connectSecure({ host, port, lookup, ...options.tls }, begin);
    this.#socket.on('data', (chunk: Buffer) => this.#take(chunk));
    this.#socket.on('error', (error) => this.end(error));
    this.#socket.on('close', () => {
      const early = this.#isConnected && this.#state === 'connecting';
      const detail = 'the server closed the connection';
      const orTls = options.tls === undefined ? ', or expect TLS' : '';
      const reasons = `it may have no quorum or too many clients${orTls}`;
      this.end(
        early
          ? new HandshakeRejected(`${detail} before it began a session: ${reasons}`)
          : new ConnectionLost(detail),
      );
    });
    // Prevents an unhandled rejection if nobody awaits `begun`.
    this.#begun.promise.catch(() => undefined);
    this.#beat = setInterval(() => this.#check(), Math.min(1_000, options.answerTimeoutMs / 4));
  }

  /** Resolves with the session when the server has accepted it. */
  get begun(): Promise<Session> {
    return this.#begun.promise;
  }
  get sessionTimeoutMs(): number {
    return this.#sessionTimeoutMs;
  }

  /**
   * Sends a call. `xid` is for operations with a fixed number. Rejects if the connection ends
   * before the answer.
   */
  call(operation: number, body: ByteWriter, xid?: number): Promise<Answer> {
    if (this.#state === 'ended')
      return Promise.reject(new ConnectionLost('the connection has ended'));
    const number = xid ?? (this.#xid = (this.#xid + 1) % 0x7fff_ffff);
    if (this.#waiting.size === 0) this.#lastHeardMs = performance.now();
    const answer = new Promise<Answer>((resolve, reject) => {
      this.#waiting.set(number, { resolve, reject });
    });
    this.#write(body.frame(number, operation), treeReads.has(operation));
    return answer;
  }

  /** Ends the connection, and rejects all calls that wait for an answer. */
  end(error: Error): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    clearInterval(this.#beat);
    this.#socket.destroy();
    this.#begun.reject(error);
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
    this.#options.ended(error);
  }

  #write(bytes: Buffer, mayWait = false): void {
    const socket = this.#socket;
    this.#lastSentMs = performance.now();
    if (!mayWait) socket.uncork();
    else if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    socket.write(bytes);
  }

  /** Ends the connection if the server does not answer, and keeps the session alive. */
  #check(): void {
    const nowMs = performance.now();
    const sinceCheckMs = nowMs - this.#lastCheckMs;
    this.#lastCheckMs = nowMs;
    // This process was suspended, and answers may be waiting.
    if (sinceCheckMs > this.#options.answerTimeoutMs) this.#lastHeardMs = nowMs;
    const isAsked = this.#waiting.size > 0 || this.#state === 'connecting';
    const silentMs = nowMs - this.#lastHeardMs;
    if (isAsked && silentMs > this.#options.answerTimeoutMs) {
      const error = new ConnectionLost(`no answer for ${Math.round(silentMs)} ms`, 'ETIMEDOUT');
      this.end(error);
      return;
    }
    const isQuiet = nowMs - this.#lastSentMs > this.#sessionTimeoutMs / 4;
    if (this.#state === 'begun' && isQuiet && !this.#waiting.has(xids.ping)) {
      this.call(operations.ping, new ByteWriter(), xids.ping).catch(() => undefined);
    }
  }

  #take(chunk: Buffer): void {
    this.#safely(() => {
      let turn: Buffer[] | undefined;
      const messages = [...this.#cutter.take(chunk)];
      // A large answer is on its way.
      if (messages.length === 0) this.#lastHeardMs = performance.now();
      for (const message of messages) {
        turn ??= this.#nextTurn();
        turn.push(message);
        // The caller must have used an answer before the next message counts. Events have no caller.
        if (message.readInt32BE() !== xids.event) turn = undefined;
      }
    });
  }

  /** Returns a list for the messages that are handled together, after all earlier ones. */
  #nextTurn(): Buffer[] {
    const messages: Buffer[] = [];
    setImmediate(() => this.#safely(() => messages.forEach((each) => this.#onMessage(each))));
    return messages;
  }

  #onMessage(message: Buffer): void {
    if (this.#state === 'connecting') this.#begin(message);
    else if (this.#state === 'begun') this.#read(new ByteReader(message));
  }

  /** Ends the connection if the server sends an invalid message. */
  #safely(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.end(error instanceof Error ? error : new ConnectionLost(String(error)));
    }
  }

  #begin(message: Buffer): void {
    const answer = readConnect(message);
    if (answer === undefined) {
      this.end(new SessionExpired('the session has ended'));
      return;
    }
    this.#state = 'begun';
    this.#sessionTimeoutMs = answer.timeoutMs;
    this.#begun.resolve(answer.session);
  }

  #read(from: ByteReader): void {
    const xid = from.int();
    const seen = from.long();
    const error = from.int();
    if (seen > this.lastSeen) this.lastSeen = seen;
    if (xid === xids.event) {
      const event = readEvent(from);
      if (event !== undefined) this.#options.event(event);
      return;
    }
    // Calls are answered in order. Events and pings go on at a server that hangs in a write, so they show no progress.
    if (xid === this.#waiting.keys().next().value) this.#lastHeardMs = performance.now();
    const waiting = this.#waiting.get(xid);
    this.#waiting.delete(xid);
    if (waiting === undefined)
      throw new RangeError(`an answer to call ${xid}, which was not asked`);
    waiting.resolve({ error, change: seen, body: from });
  }
}
