// Sends changes of providers to the consumers that watch them. Like a real 1.x, it sends each socket at
// most one frame every 500 ms (servicecenter.md §9).

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { every, type Clock, type Timer } from '../support/clock.ts';
import { keyOf, withoutEmpty, type ServiceKey } from './content.ts';
import type { InstanceEvent } from './context.ts';
import { dependsOn, providersOf } from './dependencies.ts';
import type { Registry } from './registry.ts';
import type { ServiceRecord } from './store.ts';

/** Interval of the frames on a socket. */
const tickMs = 500;
/** Maximum number of frames waiting on a socket. A full queue delays the events of all sockets. */
const queueLimit = 5_000;
/** How long to wait for a full queue before its socket misses the event. */
const stallMs = 1_000;
/** Maximum number of waiting events; then the oldest are dropped. Limits memory; not from a real server. */
const backlogLimit = 200_000;
/** Maximum size of a frame from the client. A larger one closes the socket with 1009. */
const maxClientFrameBytes = 64;
const pingMs = 30_000;
/** Disconnects a client that has sent pings and then stops for this long. */
const silenceMs = 120_000;

interface Watch {
  readonly socket: WebSocket;
  readonly consumer: ServiceRecord;
  readonly queue: string[];
  /** When the client last sent a ping, in monotonic milliseconds. Undefined if it never did. */
  clientPingMs: number | undefined;
}

export class Watches {
  readonly #registry: Registry;
  readonly #clock: Clock;
  readonly #open = new Set<Watch>();
  readonly #upgrader = new WebSocketServer({ noServer: true, maxPayload: maxClientFrameBytes });
  readonly #backlog: InstanceEvent[] = [];
  #stall: Timer | undefined;
  #tick: Timer | undefined;
  #paused = false;

  constructor(registry: Registry, clock: Clock) {
    this.#registry = registry;
    this.#clock = clock;
    registry.onInstance((event) => this.#onEvent(event));
  }

  /** Accepts a WebSocket request, or rejects it with 404. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    const pathname = (request.url ?? '/').split('?', 1)[0] ?? '/';
    const match = /^\/v4\/([^/]+)\/registry\/microservices\/([^/]+)\/(watcher|listwatcher)$/.exec(
      pathname,
    );
    const [, project = '', consumerId = '', kind] = match ?? [];
    const initial = kind === 'listwatcher';
    const { dialect } = this.#registry.context;
    if (match === null || (initial && dialect === '2.x')) {
      socket.end('HTTP/1.1 404 Not Found\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
      return;
    }
    const named = request.headers['x-domain-name'];
    const domain = typeof named === 'string' && named !== '' ? named : 'default';
    this.#upgrader.handleUpgrade(request, socket, head, (ws) => {
      ws.on('error', () => undefined);
      const consumer = this.#registry.context.store.service({ domain, project }, consumerId);
      if (consumer === undefined) {
        ws.send('service does not exist', () => ws.terminate());
        return;
      }
      this.#watch(ws, consumer, initial);
    });
  }

  pause(): void {
    this.#paused = true;
    this.#tick?.cancel();
    this.#tick = undefined;
  }

  resume(): void {
    this.#paused = false;
    this.#scheduleTick();
  }

  /** Drops all sockets without a close frame, like a server that stops. Clients see code 1006. */
  dropAll(): void {
    for (const { socket } of this.#open) socket.terminate();
    this.#backlog.length = 0;
  }

  close(): void {
    this.dropAll();
    this.#stall?.cancel();
    this.#tick?.cancel();
    this.#upgrader.close();
  }

  #watch(socket: WebSocket, consumer: ServiceRecord, initial: boolean): void {
    const watch: Watch = { socket, consumer, queue: [], clientPingMs: undefined };
    this.#open.add(watch);
    const stopKeepAlive = this.#keepAlive(watch);
    socket.on('ping', () => (watch.clientPingMs = this.#clock.monotonicMs()));
    socket.on('close', () => {
      stopKeepAlive();
      this.#open.delete(watch);
    });
    if (initial) this.#queueInitial(watch);
  }

  /** Pings the client until it sends pings itself. Then only checks that they continue. */
  #keepAlive(watch: Watch): () => void {
    const checkClient = (): void => {
      if (this.#paused || watch.socket.readyState !== watch.socket.OPEN) return;
      const { consumer, clientPingMs } = watch;
      if (clientPingMs !== undefined) {
        if (this.#clock.monotonicMs() - clientPingMs >= silenceMs) watch.socket.terminate();
      } else if (consumer.tenant.services.get(consumer.serviceId) === consumer) {
        watch.socket.ping();
      } else {
        // A real server sends this text, with the typo, when the consumer was removed.
        watch.socket.send('Service does not exit.');
      }
    };
    const timer = every(this.#clock, pingMs, checkClient);
    return () => timer.cancel();
  }

  #queueInitial(watch: Watch): void {
    for (const provider of providersOf(watch.consumer)) {
      const key = withoutEmpty<ServiceKey>(keyOf(provider.truth));
      for (const { cached } of provider.instances.values()) {
        watch.queue.push(JSON.stringify({ action: 'INIT', key, instance: cached }));
      }
    }
    this.#scheduleTick();
  }

  #onEvent(event: InstanceEvent): void {
    if (!this.#registry.context.cacheEnabled || this.#open.size === 0) return;
    this.#backlog.push(event);
    if (this.#backlog.length > backlogLimit) this.#backlog.shift();
    if (this.#stall === undefined) this.#queueBacklog();
  }

  /** Queues the waiting events. If a queue is full, waits up to `stallMs` before it continues. */
  #queueBacklog(): void {
    for (;;) {
      const event = this.#backlog[0];
      if (event === undefined) return;
      const isBlocked = [...this.#open].some(
        ({ queue, consumer }) =>
          queue.length >= queueLimit && dependsOn(consumer, event.record.service),
      );
      if (isBlocked && this.#stall === undefined) {
        this.#stall = this.#clock.after(stallMs, () => {
          this.#queueEvent(event);
          this.#backlog.shift();
          this.#stall = undefined;
          this.#queueBacklog();
        });
        return;
      }
      this.#backlog.shift();
      this.#queueEvent(event);
    }
  }

  #queueEvent({ action, record, instance }: InstanceEvent): void {
    const provider = record.service;
    const tenant = provider.tenant.path;
    const key = { tenant, ...withoutEmpty<ServiceKey>(keyOf(provider.truth)) };
    let frame: string | undefined;
    for (const watch of this.#open) {
      if (watch.queue.length >= queueLimit || !dependsOn(watch.consumer, provider)) continue;
      frame ??= JSON.stringify({ action, key, instance });
      if (this.#registry.context.dialect === '2.x') watch.socket.send(frame);
      else watch.queue.push(frame);
    }
    this.#scheduleTick();
  }

  /** Schedules the next tick if frames are waiting. Ticks are multiples of `tickMs`, whenever frames arrive. */
  #scheduleTick(): void {
    if (this.#paused || this.#tick !== undefined) return;
    if (![...this.#open].some(({ queue }) => queue.length > 0)) return;
    const waitMs = tickMs - (this.#clock.monotonicMs() % tickMs);
    this.#tick = this.#clock.after(waitMs, () => {
      this.#tick = undefined;
      for (const { queue, socket } of this.#open) {
        const frame = queue.shift();
        if (frame !== undefined && socket.readyState === socket.OPEN) socket.send(frame);
      }
      this.#scheduleTick();
    });
  }
}
