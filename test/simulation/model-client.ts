// The requests of one process to the simulated registry: their delay, their time limit, and how they fail.

import type { InformerContext } from '../../daemon/registry/assemble.ts';
import { requestTimeoutMs } from '../../daemon/registry/default-options.ts';
import type { CallFailure, Result } from '../../daemon/registry/result.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import type { ModelRegistry } from './model-registry.ts';

type ClientEvents = Pick<InformerContext, 'answered' | 'interrupted'>;

const serverError: Result<never> = {
  ok: false,
  error: { kind: 'refused', status: 500, code: '500011', message: 'the database is away' },
};

function failed(code: CallFailure['code'], detail: string): Result<never> {
  const failure = { code, detail, interrupts: code === 'unreachable', sent: true };
  return { ok: false, error: { kind: 'failed', failure } };
}

export class ModelClient {
  readonly #registry: ModelRegistry;
  readonly #clock: Clock;
  readonly #events: ClientEvents;
  readonly #inFlight = new Set<(result: Result<never>) => void>();
  /** The start of the registry to which the connection leads. */
  #connectedTo: number | undefined;
  #isClosed = false;

  constructor(registry: ModelRegistry, clock: Clock, events: ClientEvents) {
    this.#registry = registry;
    this.#clock = clock;
    this.#events = events;
  }

  /** Reads have connections of their own, so they do not wait behind writes. */
  read<T>(perform: () => T, signal?: AbortSignal): Promise<Result<T>> {
    return this.#request('read', perform, signal);
  }

  write<T>(perform: () => T, signal: AbortSignal): Promise<Result<T>> {
    return this.#request('write', perform, signal);
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#inFlight) end(failed('unreachable', 'the client is closed'));
  }

  #request<T>(use: 'read' | 'write', perform: () => T, signal?: AbortSignal): Promise<Result<T>> {
    const registry = this.#registry;
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      if (this.#isClosed) {
        resolve(failed('unreachable', 'the client is closed'));
        return;
      }
      const end = (result: Result<T>): void => {
        timer.cancel();
        this.#inFlight.delete(end);
        signal?.removeEventListener('abort', abort);
        resolve(result);
      };
      const abort = (): void => {
        reject(signal?.reason as Error);
        end(failed('timeout', 'aborted'));
      };
      const arrive = (): void => {
        const { starts } = registry;
        const result = this.#answer(perform);
        // The registry goes on while this process is frozen, but the answer waits.
        timer = this.#clock.after(0, () => {
          this.#noticeRestart(starts);
          if (use === 'read' && result.ok) this.#events.answered();
          end(result);
        });
      };
      const timeOut = (): void => end(failed('timeout', 'no answer'));
      let timer =
        registry.manner === 'hanging'
          ? this.#clock.after(requestTimeoutMs.default, timeOut)
          : registry.clock.after(
              use === 'read' ? registry.latencyMs : registry.answersInMs(),
              arrive,
            );
      this.#inFlight.add(end);
      signal?.addEventListener('abort', abort);
    });
  }

  #answer<T>(perform: () => T): Result<T> {
    const registry = this.#registry;
    if (registry.manner === 'down') return failed('unreachable', 'connection refused');
    if (registry.manner === 'failing') return serverError;
    registry.expire();
    return { ok: true, value: perform() };
  }

  /** The end of its connection is all that a client sees of a restart. */
  #noticeRestart(starts: number): void {
    const isCut = (this.#connectedTo ?? starts) !== starts;
    this.#connectedTo = starts;
    if (isCut) this.#events.interrupted('the connection was closed');
  }
}
