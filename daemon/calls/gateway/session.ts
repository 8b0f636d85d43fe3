// What both ends of an HTTP/2 session do: notice silence, size the window, and bound the memory.

import type { Http2Session, Http2Stream, ServerOptions } from 'node:http2';
import type { Socket } from 'node:net';
import { keepReading } from './socket-handle.ts';
import { aborted, ignore } from './splice.ts';
import { Turns } from './turns.ts';
import { ReceiveWindow } from './window.ts';

export const headers = {
  target: 'syncer-target',
  trial: 'syncer-trial',
  failure: 'syncer-failure',
} as const;

export const sessionOptions = {
  settings: { initialWindowSize: 4 * 2 ** 20, enablePush: false },
  peerMaxConcurrentStreams: 1_000_000,
  // In megabytes. With Node's 10, a few downloads would make it refuse new streams.
  maxSessionMemory: 1_024,
  // With Node's limits, 1,000 consumers that give up would end all calls of the session.
  streamResetBurst: 1_000_000,
  streamResetRate: 100_000,
} as const satisfies ServerOptions;

/** How long a pending write may hold up reading. */
const maxUnreadMs = 10;
const pingSeconds = 5;
/** Both sides ping, so two messages are overdue by then. */
const maxSilentSeconds = 9;
/** What slow readers may leave waiting. Beyond it, the calls with the most are reset. */
const maxUnreadBytes = 256 * 2 ** 20;

export class Session<Http2 extends Http2Session> {
  readonly http2: Http2;
  readonly turns: Turns;
  readonly #streams = new Set<Http2Stream>();
  readonly #window = new ReceiveWindow();
  readonly #socket: Socket;
  #sentAtMs = 0;
  #isWatching = false;

  constructor(http2: Http2, socket: Socket) {
    this.http2 = http2;
    this.turns = new Turns(http2);
    this.#socket = socket;
    let [seconds, heardAt, bytesRead] = [0, 0, 0];
    // It counts ticks, so that a pause of this process is not taken for silence.
    const timer = setInterval(() => {
      keepReading(socket);
      if (socket.bytesRead > bytesRead) {
        [heardAt, bytesRead] = [seconds, socket.bytesRead];
        this.#limitUnread();
      }
      if (++seconds - heardAt > maxSilentSeconds) socket.destroy();
      else if (seconds % pingSeconds === 0) this.#keepAlive();
    }, 1_000);
    socket.on('close', () => clearInterval(timer));
    http2.on('error', ignore).setLocalWindowSize(this.#window.bytes);
  }

  get isIdle(): boolean {
    return this.#streams.size === 0;
  }

  /** Returns the round trip in milliseconds. */
  async ping(): Promise<number> {
    const roundTripMs = await new Promise<number>((resolve, reject) => {
      this.http2.ping((error, durationMs) => (error ? reject(error) : resolve(durationMs)));
    });
    this.#window.measured(roundTripMs);
    return roundTripMs;
  }

  add(stream: Http2Stream): void {
    this.#streams.add(stream);
    stream.on('error', ignore).on('close', () => this.#streams.delete(stream));
  }

  sent(): void {
    this.#sentAtMs = performance.now();
    if (!this.#isWatching) this.#watchWrites();
  }

  received(bytes: number): void {
    if (this.#window.received(bytes, performance.now()) && !this.http2.destroyed) {
      this.http2.setLocalWindowSize(this.#window.bytes);
    }
  }

  /** After GOAWAY, Node sends no pings, but the open calls go on. Empty settings are acknowledged, too. */
  #keepAlive(): void {
    if (!this.http2.closed) this.ping().catch(ignore);
    else if (!this.http2.destroyed) this.http2.settings({});
  }

  /** What was sent may still wait for the window, and fill the socket later. */
  #watchWrites(): void {
    keepReading(this.#socket);
    this.#isWatching = performance.now() - this.#sentAtMs < 1_000;
    if (this.#isWatching) setTimeout(() => this.#watchWrites(), maxUnreadMs);
  }

  #limitUnread(): void {
    const waiting = [...this.#streams].filter(({ readableLength }) => readableLength > 0);
    let sum = 0;
    for (const stream of waiting.sort((one, other) => one.readableLength - other.readableLength)) {
      sum += stream.readableLength;
      if (sum > maxUnreadBytes) stream.destroy(aborted);
    }
  }
}
