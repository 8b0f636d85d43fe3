// Starts worker threads. A thread takes a fifth of a second to load its code, so one can do that in advance, on another
// core, before its settings are known.

import { once } from 'node:events';
import { Worker, type MessagePort, type WorkerOptions } from 'node:worker_threads';

export class WorkerLauncher<Settings> {
  readonly #create: () => Worker;
  #preloaded: Worker | undefined;

  constructor(url: URL, options: WorkerOptions) {
    this.#create = () => new Worker(url, options);
  }

  /** Loads the thread for the next `start`. Until then, it does not keep the process alive. */
  preload(): void {
    if (this.#preloaded !== undefined) return;
    const worker = this.#create();
    // `start` then tries another one, and its caller gets the error.
    worker.once('error', () => (this.#preloaded = undefined));
    worker.unref();
    this.#preloaded = worker;
  }

  /** The thread gets `settings` from `receiveSettings`. */
  start(settings: Settings): Worker {
    const worker = this.#preloaded?.removeAllListeners('error') ?? this.#create();
    this.#preloaded = undefined;
    worker.ref();
    worker.postMessage(settings);
    return worker;
  }
}

/** Further messages wait until the port has a listener again. */
export async function receiveSettings(port: MessagePort): Promise<unknown> {
  return (await once(port, 'message'))[0];
}
