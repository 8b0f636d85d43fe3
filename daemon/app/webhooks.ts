// Runs the notifier with the webhooks that are in force. Its state is on disk, so a new one goes on where the last one stopped.

import { isDeepStrictEqual } from 'node:util';
import type { Config } from '../config/schema.ts';
import type { Notifier } from '../monitor/notify/notifier.ts';

type Settings = Config['notify'];

export class Webhooks implements Notifier {
  #settings: Settings;
  #start: ((settings: Settings) => Notifier | undefined) | undefined;
  #notifier: Notifier | undefined;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** Calls `start` now, and after each change of the settings. */
  run(start: (settings: Settings) => Notifier | undefined): void {
    this.#start = start;
    this.#notifier = start(this.#settings);
  }

  set(settings: Settings): void {
    if (isDeepStrictEqual(settings, this.#settings)) return;
    this.#settings = settings;
    this.#notifier?.stop();
    this.#notifier = this.#start?.(settings);
  }

  failures(): ReturnType<Notifier['failures']> {
    return this.#notifier?.failures() ?? [];
  }

  stop(): void {
    this.#notifier?.stop();
    this.#start = this.#notifier = undefined;
  }
}
