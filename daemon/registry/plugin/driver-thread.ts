// One thread of an external driver, until it ends. Checks every message, gives every call a deadline, and ends a thread
// that no longer responds.

import { Worker } from 'node:worker_threads';
import { errorMessage } from '../../../proto/error-message.ts';
import { redact } from '../../../proto/text/redact.ts';
import { withoutSecrets } from './secrets.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { onAbort } from '../../support/abort.ts';
import type {
  RegistryChange,
  RegistryCondition,
  RegistryFacts,
  RegistryMemory,
  WriteResult,
} from '../driver.ts';
import {
  firstIssue,
  messageShape,
  writeResultShape,
  type CallName,
  type Frame,
} from './validation.ts';
import type { PluginLimits } from './limits.ts';
import type { Command, WorkerSettings } from './commands.ts';

/** A fault of a driver, with a code for programs. */
export interface DriverFault {
  readonly code:
    | 'not-loaded'
    | 'exited'
    | 'crashed'
    | 'hangs'
    | 'late'
    | 'threw'
    | 'garbage'
    | 'contradiction';
  readonly detail: string;
}

export interface ThreadEvents {
  created(): void;
  /** A complete change has arrived. Throws for an impossible one. */
  changed(change: RegistryChange, complete: boolean): void;
  condition(condition: RegistryCondition): void;
  /** `witnesses` is `undefined` if the driver has none. */
  facts(facts: RegistryFacts, witnesses: readonly string[] | undefined): void;
  /** Something went wrong, but the thread continues. */
  fault(fault: DriverFault): void;
  /** The thread ended by itself. No other event follows. */
  ended(fault: DriverFault): void;
}

interface Pending {
  readonly method: CallName;
  readonly settle: (result: WriteResult<never>) => void;
}

const workerUrl = new URL(
  import.meta.url.endsWith('.ts') ? './driver-worker.ts' : './driver-worker.js',
  import.meta.url,
);

export class DriverThread {
  readonly #worker: Worker;
  readonly #events: ThreadEvents;
  readonly #limits: PluginLimits;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #pending = new Map<number, Pending>();
  readonly #stopped: PromiseWithResolvers<undefined> = Promise.withResolvers();
  #frames: Frame[] = [];
  #items = 0;
  #changes = 0;
  #calls = 0;
  /** Pings since the last message. */
  #silentPings = 0;
  /** Failed calls in a row. */
  #failedCalls = 0;
  #created = false;
  #ended = false;
  #timer: Timer | undefined;

  constructor(
    settings: WorkerSettings,
    options: {
      readonly clock: Clock;
      readonly logger: Logger;
      readonly limits: PluginLimits;
      readonly events: ThreadEvents;
      /** What the driver was given, and must not repeat in its messages. */
      readonly secrets: readonly string[];
    },
  ) {
    const { secrets } = options;
    this.#events = options.events;
    this.#limits = options.limits;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#worker = new Worker(workerUrl, {
      name: 'driver',
      workerData: settings,
      stdout: true,
      stderr: true,
      resourceLimits: { maxOldGenerationSizeMb: options.limits.memoryMb },
    });
    this.#worker.unref();
    this.#worker.on('message', (message: unknown) =>
      this.#onMessage(withoutSecrets(message, secrets)),
    );
    this.#worker.on('error', (error: unknown) =>
      this.#end('crashed', redact(errorMessage(error), secrets)),
    );
    this.#worker.on('exit', (code) => {
      this.#end('exited', `it ended its thread (process.exit or the like, code ${code})`);
      this.#stopped.resolve(undefined);
    });
    for (const stream of [this.#worker.stdout, this.#worker.stderr]) {
      stream.on('data', (bytes: Buffer) => {
        this.#logger.debug(
          { printed: redact(bytes.toString(), secrets).slice(0, 2_000) },
          'the driver printed',
        );
      });
    }
    this.#ping();
  }

  start(memory: RegistryMemory | undefined): void {
    this.#send({ type: 'start', memory });
  }

  stopWaiting(): void {
    this.#send({ type: 'stop-waiting' });
  }

  wake(): void {
    this.#send({ type: 'wake' });
  }

  /** Asks the driver to stop, and ends the thread after the time limit at the latest. */
  async stop(): Promise<void> {
    this.#send({ type: 'stop' });
    const late = this.#clock.after(this.#limits.stopMs, () => this.#stopped.resolve(undefined));
    await this.#stopped.promise;
    late.cancel();
    this.#finish('the driver is stopped');
    await this.#worker.terminate();
  }

  /** Rejects only if `signal` is aborted. */
  call(
    method: CallName,
    args: readonly unknown[],
    signal: AbortSignal,
  ): Promise<WriteResult<never>> {
    signal.throwIfAborted();
    if (this.#ended) return Promise.resolve(unreachable('the driver is not running'));
    const id = (this.#calls += 1);
    return new Promise((resolve, reject) => {
      const end = (): void => {
        deadline.cancel();
        release();
        this.#pending.delete(id);
      };
      const aborted = (): void => {
        end();
        this.#send({ type: 'cancel', id });
        reject(signal.reason as Error);
      };
      const deadline = this.#clock.after(this.#limits.callMs, () => {
        end();
        this.#send({ type: 'cancel', id });
        const detail = `${method}: no answer within ${this.#limits.callMs / 1_000} s`;
        this.#onFailedCall({ code: 'late', detail });
        resolve({ ok: false, failure: { code: 'timeout', retry: true, detail } });
      });
      const release = onAbort(signal, aborted);
      this.#pending.set(id, {
        method,
        settle(result) {
          end();
          resolve(result);
        },
      });
      this.#send({ type: 'call', id, method, args });
    });
  }

  #send(command: Command): void {
    if (!this.#ended) this.#worker.postMessage(command);
  }

  /** Pings the thread regularly, and ends it if it no longer responds. */
  #ping(): void {
    this.#timer = this.#clock.after(this.#limits.pingEveryMs, () => {
      if (this.#silentPings >= this.#limits.silentPings) {
        const seconds = (this.#silentPings * this.#limits.pingEveryMs) / 1_000;
        const what = this.#created ? 'its thread has not turned' : 'it has not loaded';
        this.#end('hangs', `${what} for ${seconds} s`);
        return;
      }
      this.#silentPings += 1;
      this.#send({ type: 'ping', id: 0 });
      this.#ping();
    });
  }

  #onMessage(message: unknown): void {
    if (this.#ended) return;
    this.#silentPings = 0;
    const parsed = messageShape.safeParse(message);
    if (!parsed.success) {
      this.#end('garbage', `what it tells has the wrong shape: ${firstIssue(parsed.error)}`);
      return;
    }
    const received = parsed.data;
    switch (received.type) {
      case 'made':
        this.#created = true;
        this.#events.created();
        break;
      case 'not-made':
        this.#end('not-loaded', received.message);
        break;
      case 'frame':
        this.#onFrame(received);
        break;
      case 'condition':
        this.#events.condition(received.condition);
        break;
      case 'facts':
        this.#events.facts(received.facts, received.witnesses);
        break;
      case 'result':
        this.#onResult(received.id, received.result);
        break;
      case 'threw': {
        const pending = this.#pending.get(received.id);
        if (pending === undefined) break;
        const detail = `${pending.method}: ${received.message}`;
        this.#onFailedCall({ code: 'threw', detail });
        pending.settle({ ok: false, failure: { code: 'server-error', retry: true, detail } });
        break;
      }
      case 'pong':
        break;
      case 'stopped':
        this.#stopped.resolve(undefined);
        break;
      case 'log':
        this.#logger[received.level]({}, received.message);
        break;
    }
  }

  /** A change counts once its last frame was valid. */
  #onFrame(frame: Frame): void {
    this.#frames.push(frame);
    this.#items +=
      frame.services.length +
      frame.instances.length +
      frame.removedInstances.length +
      frame.removedServices.length;
    if (frame.change !== this.#changes || this.#items > this.#limits.changeItems) {
      this.#end(
        'garbage',
        `change ${frame.change} has ${this.#items} items, expected ${this.#changes}`,
      );
      return;
    }
    if (!frame.last) return;
    const frames = this.#frames;
    this.#frames = [];
    this.#items = 0;
    const change: RegistryChange = {
      services: frames.flatMap(({ services }) => services),
      instances: frames.flatMap(({ instances }) => instances),
      removedInstances: frames.flatMap(({ removedInstances }) => removedInstances),
      removedServices: frames.flatMap(({ removedServices }) => removedServices),
      seenAtMs: frame.seenAtMs,
      ...(frame.kept === true ? { kept: true, doubted: frame.doubted ?? [] } : {}),
    };
    this.#changes += 1;
    try {
      this.#events.changed(change, this.#changes === 1);
    } catch (error) {
      this.#end('garbage', errorMessage(error));
    }
  }

  #onResult(id: number, result: unknown): void {
    const pending = this.#pending.get(id);
    // The call has timed out, or was aborted.
    if (pending === undefined) return;
    const parsed = writeResultShape(pending.method).safeParse(result);
    if (parsed.success) {
      this.#failedCalls = 0;
      pending.settle(parsed.data as WriteResult<never>);
      return;
    }
    const detail = `${pending.method} gave the wrong shape: ${firstIssue(parsed.error)}`;
    this.#onFailedCall({ code: 'garbage', detail });
    pending.settle({ ok: false, failure: { code: 'server-error', retry: true, detail } });
  }

  #onFailedCall(fault: DriverFault): void {
    this.#failedCalls += 1;
    if (this.#failedCalls >= this.#limits.maxFailedCalls) {
      this.#end(
        fault.code,
        `${this.#failedCalls} calls in a row failed; the last one: ${fault.detail}`,
      );
    } else {
      this.#events.fault(fault);
    }
  }

  /** Ends the thread because of what the driver did. */
  fail(fault: DriverFault): void {
    this.#end(fault.code, fault.detail);
  }

  #end(code: DriverFault['code'], detail: string): void {
    if (this.#ended) return;
    this.#finish(detail);
    void this.#worker.terminate();
    this.#events.ended({ code, detail });
  }

  #finish(detail: string): void {
    this.#ended = true;
    this.#timer?.cancel();
    for (const { settle } of [...this.#pending.values()]) settle(unreachable(detail));
    this.#stopped.resolve(undefined);
  }
}

function unreachable(detail: string): WriteResult<never> {
  return { ok: false, failure: { code: 'unreachable', retry: true, detail } };
}
