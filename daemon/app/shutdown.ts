// Stops what a syncer has started, in reverse order, and ends a start that is still running.

import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';

/** How long a stop waits for the running step of the start, which may itself be waiting for etcd. */
const stepWaitMs = 3_000;

export class Shutdown {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #steps: { readonly name: string; readonly run: () => void | Promise<void> }[] = [];
  readonly #abort = new AbortController();
  #starting: Promise<unknown> = Promise.resolve();
  #stopping = Promise.resolve();

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** The first step releases the data directory, so it never runs while the start might still write. */
  add(name: string, run: () => void | Promise<void>): void {
    this.#steps.push({ name, run });
  }

  /** Runs a start, which checks the signal between its steps. If it fails or is aborted, all that it began is stopped. */
  async start<T>(run: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { signal } = this.#abort;
    signal.throwIfAborted();
    const starting = run(signal);
    this.#starting = starting;
    try {
      return await starting;
    } catch (error) {
      await this.#runSteps(0);
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const timer = this.#clock.after(stepWaitMs, () => resolve(false));
    void Promise.allSettled([this.#starting]).then(() => resolve(true));
    const hasStartEnded = await promise;
    timer.cancel();
    await this.#runSteps(hasStartEnded ? 0 : 1);
  }

  #runSteps(first: number): Promise<void> {
    this.#stopping = this.#stopping.then(async () => {
      for (const { name, run } of this.#steps.splice(first).reverse()) {
        try {
          await run();
        } catch (error) {
          this.#logger.error({ error: String(error) }, `stopping: ${name} failed`);
        }
      }
    });
    return this.#stopping;
  }
}
