// The main thread's side of the gossip worker. It implements the interface of pool.ts, keeps a copy
// of the members so that reading them is cheap, and restarts a dead worker.

import { existsSync } from 'node:fs';
import type { Worker } from 'node:worker_threads';
import { backoff } from '../../../support/backoff.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import { listenError } from '../../../support/listen-error.ts';
import type { Logger } from '../../../support/logger.ts';
import { systemRandom } from '../../../support/random.ts';
import { WorkerLauncher } from '../../../support/worker-launcher.ts';
import type {
  BlockingPool,
  GossipPool,
  IncomingQuery,
  PoolEvent,
  PoolMember,
  PoolSettings,
} from '../pool.ts';
import type { Address } from '../transport/transport.ts';
import { hostPort } from '../../../support/address.ts';
import { addressToAdvertise, watchAddress } from './address-watcher.ts';
import { createPoolEvents, type PoolEvents } from './pool-events.ts';
import type { Call, Failure, Returned, ToMain, ToWorker, WorkerStart } from './protocol.ts';

/** The worker's memory limit in MiB. A pool of 10,000 members needs about half of it. */
const workerMemoryMb = 256;
/** How many members are dialled after a crash of the worker, a sleep or a change of address. */
const rejoinCount = 5;
/** After a crash of a worker that ran for this long, the back-off begins again. */
const stableAfterMs = 60_000;
/** How long the worker may take to stop. */
const endTimeoutMs = 10_000;

export const gossipWorker = new WorkerLauncher<WorkerStart>(workerFile(), {
  execArgv: [],
  name: 'gossip',
  resourceLimits: { maxOldGenerationSizeMb: workerMemoryMb },
});

/** The worker died or is not running yet. The call may be repeated. */
class GossipWorkerError extends Error {
  override readonly name = 'GossipWorkerError';
}

/** Returns a pool in a worker thread of its own. Nothing happens before `start`. */
export function createGossipPool(
  settings: PoolSettings,
  options: { readonly logger: Logger; readonly clock: Clock },
): BlockingPool {
  return new WorkerPool(settings, options);
}

interface PendingCall {
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
}

type Handler = Parameters<GossipPool['answer']>[1];
type Phase = 'new' | 'running' | 'ending' | 'ended';

class WorkerPool implements BlockingPool {
  readonly node: string;
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #members = new Map<string, PoolMember>();
  readonly #events: PoolEvents;
  readonly #handlers = new Map<string, Handler>();
  readonly #calls = new Map<number, PendingCall>();
  readonly #ended = new AbortController();
  #settings: PoolSettings;
  #worker: Worker | undefined;
  #phase: Phase = 'new';
  #nextCall = 0;
  #restarts = 0;
  /** `undefined` while there is no better address than loopback. */
  #advertised: string | undefined;
  readonly #backoff = backoff({ initialMs: 250, maxMs: 30_000, factor: 2 }, systemRandom);
  /** Members from before a crash that the new worker has not found again. */
  #lost = new Map<string, PoolMember>();

  constructor(settings: PoolSettings, options: { readonly logger: Logger; readonly clock: Clock }) {
    this.node = settings.node;
    this.#settings = settings;
    this.#logger = options.logger;
    this.#clock = options.clock;
    this.#events = createPoolEvents(options.logger);
  }

  async start(): Promise<Address> {
    if (this.#phase !== 'new') throw new GossipWorkerError('the pool has been started already');
    this.#phase = 'running';
    try {
      const address = await this.#launch();
      this.#watchAddress(address.host);
      return address;
    } catch (error) {
      this.#phase = 'new';
      if (!(error instanceof Error)) throw error;
      const { host, port } = this.#settings.bind;
      throw listenError(error, hostPort(host, port), '--bind-addr');
    }
  }

  members: GossipPool['members'] = () => [...this.#members.values()];

  join: GossipPool['join'] = (addresses) => this.#call({ op: 'join', addresses });

  leave = (): Promise<void> => this.#end({ op: 'leave' });

  close = (): Promise<void> => this.#end({ op: 'close' });

  forceLeave: GossipPool['forceLeave'] = (node, prune) =>
    this.#call({ op: 'forceLeave', node, prune });

  ping: GossipPool['ping'] = (...args) => this.#call({ op: 'ping', args });

  setTags: GossipPool['setTags'] = async (tags) => {
    await this.#call({ op: 'setTags', tags });
    this.#settings = { ...this.#settings, tags };
  };

  sendEvent: GossipPool['sendEvent'] = (name, payload, coalesce) =>
    this.#call({ op: 'sendEvent', name, payload: copied(payload), coalesce });

  query: GossipPool['query'] = (name, payload, options) =>
    this.#call({ op: 'query', name, payload: copied(payload), options });

  answer: GossipPool['answer'] = (name, handler) => {
    this.#handlers.set(name, handler);
    this.#post({ kind: 'answers', name });
  };

  keys: GossipPool['keys'] = (operation, key) => this.#call({ op: 'keys', operation, key });

  setKeys: GossipPool['setKeys'] = async (keys, plain) => {
    this.#settings = { ...this.#settings, keys, plain };
    await this.#call({ op: 'setKeys', keys, plain });
  };

  block: BlockingPool['block'] = async (hosts) => {
    this.#settings = { ...this.#settings, blockedHosts: hosts };
    await this.#call({ op: 'block', hosts });
  };

  stats: GossipPool['stats'] = async () => ({
    ...(await this.#call({ op: 'stats' })),
    worker_restarts: this.#restarts,
  });

  onEvent: GossipPool['onEvent'] = (listener) => this.#events.on(listener);

  /** Starts a worker and its member. If that fails, the worker is ended. */
  async #launch(): Promise<Address> {
    const { advertise: wanted, ...others } = this.#settings;
    const host = (await addressToAdvertise(this.#settings, this.#advertised)) ?? this.#advertised;
    this.#advertised = host;
    const settings =
      host === undefined ? others : { ...others, advertise: { host, port: wanted?.port ?? 0 } };
    const start: WorkerStart = {
      settings,
      answers: [...this.#handlers.keys()],
      clockModule: this.#clock.module,
    };
    const worker = gossipWorker.start(start);
    this.#worker = worker;
    const startedMs = this.#clock.monotonicMs();
    let running = false;
    let reason = '';
    worker.on('message', (message: ToMain) => this.#receive(worker, message));
    worker.on('error', (error) => (reason = `: ${String(error)}`));
    worker.on('exit', (code) => {
      if (this.#worker !== worker) return;
      this.#worker = undefined;
      const error = new GossipWorkerError(`the gossip worker ended with code ${code}${reason}`);
      for (const waiting of this.#calls.values()) waiting.reject(error);
      this.#calls.clear();
      if (!running || this.#phase !== 'running') return;
      if (this.#clock.monotonicMs() - startedMs > stableAfterMs) this.#backoff.reset();
      void this.#restart(error);
    });
    try {
      const address = await this.#call({ op: 'start' });
      running = true;
      // A new worker must use the same port, because peers know it.
      const { bind } = this.#settings;
      if (bind.port === 0)
        this.#settings = { ...this.#settings, bind: { ...bind, port: address.port } };
      return address;
    } catch (error) {
      this.#worker = undefined;
      await worker.terminate();
      throw error;
    }
  }

  #watchAddress(told: string): void {
    if (this.#advertised === undefined) {
      const wanted = this.#settings.advertise?.host ?? 'an address of this machine';
      this.#logger.warn({ told }, `advertising ${told} until ${wanted} is available`);
    }
    void watchAddress(
      this.#settings,
      {
        advertised: () => this.#advertised,
        advertise: async (host) => {
          await this.#call({ op: 'advertise', host });
          this.#advertised = host;
        },
        rejoin: () => this.#joinSome(this.members()),
      },
      { clock: this.#clock, logger: this.#logger, signal: this.#ended.signal },
    );
  }

  /** Dials a few of these members, live ones first. Returns false if none of them answers. */
  async #joinSome(members: readonly PoolMember[]): Promise<boolean> {
    const addresses = ['alive', 'failed']
      .flatMap((wanted) =>
        members.filter(({ name, status }) => name !== this.node && status === wanted),
      )
      .slice(0, rejoinCount)
      .map(({ address, port }) => hostPort(address, port));
    return addresses.length === 0 || (await this.join(addresses)).joined > 0;
  }

  /** Starts a new worker after a crash, and dials the members that were alive. */
  async #restart(cause: Error): Promise<void> {
    for (const [name, member] of this.#members)
      if (name !== this.node) this.#lost.set(name, member);
    this.#crashed(`${cause.message}; it is started again`);
    for (let running = false; !running && this.#phase === 'running';) {
      this.#restarts += 1;
      try {
        await sleep(this.#clock, this.#backoff.nextMs(), this.#ended.signal);
        await this.#launch();
        running = true;
      } catch (error) {
        // Closing the pool ends the wait, too, and is no crash.
        if (!this.#ended.signal.aborted) {
          this.#crashed(`the gossip worker could not be started again: ${String(error)}`);
        }
      }
    }
    if (this.#phase !== 'running') return;
    this.#logger.info({ restarts: this.#restarts }, 'the gossip worker is running again');
    await this.#rejoin();
  }

  async #rejoin(): Promise<void> {
    const lost = [...this.#lost.values()];
    try {
      await this.#joinSome(lost.filter(({ status }) => status === 'alive'));
    } catch (error) {
      // The worker died again. The next one will rejoin.
      this.#logger.warn({ error: String(error) }, 'the gossip worker could not rejoin');
      return;
    }
    this.#lost.clear();
    for (const member of lost) {
      if (!this.#members.has(member.name)) this.#emit({ type: 'member-reaped', member });
    }
  }

  /** Reports a crash in the log and as a problem of the pool. */
  #crashed(detail: string): void {
    this.#logger.error({ restarts: this.#restarts }, detail);
    const problem = { code: 'engine-crash', source: this.node, detail, count: 1 } as const;
    this.#emit({ type: 'problem', problem });
  }

  async #end(call: Extract<Call, { op: 'leave' | 'close' }>): Promise<void> {
    if (this.#phase !== 'running') {
      this.#phase = 'ended';
      return;
    }
    this.#phase = 'ending';
    this.#ended.abort(new GossipWorkerError('the pool has been closed'));
    const worker = this.#worker;
    const tooLate = new AbortController();
    try {
      if (worker !== undefined) {
        await Promise.race([
          this.#call(call),
          sleep(this.#clock, call.op === 'leave' ? 2 * endTimeoutMs : endTimeoutMs, tooLate.signal),
        ]);
      }
    } catch (error) {
      this.#logger.warn({ error: String(error) }, 'the gossip worker did not stop cleanly');
    } finally {
      tooLate.abort();
      this.#phase = 'ended';
      this.#worker = undefined;
      await worker?.terminate();
    }
  }

  #call<Op extends Call['op']>(call: Extract<Call, { op: Op }>): Promise<Returned<Op>> {
    const worker = this.#worker;
    if (worker === undefined) {
      const state = this.#phase === 'running' ? 'is being started again' : 'is not running';
      return Promise.reject(new GossipWorkerError(`the gossip worker ${state}`));
    }
    const id = this.#nextCall++;
    return new Promise((resolve, reject) => {
      this.#calls.set(id, { resolve, reject });
      this.#post({ kind: 'call', id, call });
    });
  }

  #post(message: ToWorker): void {
    this.#worker?.postMessage(message);
  }

  #receive(worker: Worker, message: ToMain): void {
    if (this.#worker !== worker) return;
    switch (message.kind) {
      case 'returned':
        this.#take(message.id)?.resolve(message.value as never);
        break;
      case 'rejected':
        this.#take(message.id)?.reject(rebuilt(message.error));
        break;
      case 'members':
        this.#members.clear();
        for (const member of message.members) this.#members.set(member.name, member);
        break;
      case 'batch':
        this.#mirrorRoundTrips(message.roundTrips);
        for (const event of message.events) this.#emit(event);
        if (message.awaited) this.#post({ kind: 'ready' });
        break;
      case 'question':
        void this.#answer(message.id, message.query);
        break;
      case 'log':
        this.#logger[message.level](message.fields, message.message);
        break;
    }
  }

  #take(id: number): PendingCall | undefined {
    const waiting = this.#calls.get(id);
    this.#calls.delete(id);
    return waiting;
  }

  #mirrorRoundTrips(roundTrips: readonly (readonly [string, number])[]): void {
    for (const [name, roundTripMs] of roundTrips) {
      const member = this.#members.get(name);
      if (member !== undefined) this.#members.set(name, { ...member, roundTripMs });
    }
  }

  #emit(event: PoolEvent): void {
    if (event.type === 'member-reaped') this.#members.delete(event.member.name);
    else if ('member' in event) this.#members.set(event.member.name, event.member);
    this.#events.emit(event);
  }

  async #answer(id: number, query: IncomingQuery): Promise<void> {
    let payload: Uint8Array | undefined;
    try {
      payload = await this.#handlers.get(query.name)?.(query);
    } catch (error) {
      this.#logger.warn(
        { query: query.name, error: String(error) },
        'a query could not be answered',
      );
    }
    this.#post({ kind: 'answered', id, payload: payload && copied(payload) });
  }
}

/** Copies the bytes, because posting a `Buffer` would post the whole block that it belongs to. */
function copied(bytes: Uint8Array): Uint8Array {
  return Uint8Array.from(bytes);
}

/** Returns the error of the worker, with a stack of this thread. */
function rebuilt({ name, message, code }: Failure): Error {
  return Object.assign(new Error(message), { name }, code === undefined ? {} : { code });
}

/**
 * Returns the path of the worker, which is beside this file in the sources and elsewhere in the
 * bundle.
 */
function workerFile(): URL {
  if (import.meta.url.endsWith('.ts')) return new URL('./worker.ts', import.meta.url);
  const bundled = new URL('./gossip/worker/worker.js', import.meta.url);
  return existsSync(bundled) ? bundled : new URL('./worker.js', import.meta.url);
}
