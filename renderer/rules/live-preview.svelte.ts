// Asks the daemon what a text would change: shortly after typing stops, and again when the registries have changed.

import type { PreviewRulesResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { Resource } from '../lib/resource.svelte.ts';

const typingPauseMs = 200;
/** A busy registry changes all the time, and each answer goes through all services. */
const refreshMs = 3_000;

export class LivePreview {
  /** With the text that it is about. */
  readonly answer: Resource<PreviewRulesResponse & { readonly text: string }>;
  #text: string | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** One request at a time, so that a slow daemon gets no queue of outdated ones. */
  #isAsking = false;
  #isDue = false;

  constructor(daemon: DaemonClient) {
    this.answer = new Resource(async () => {
      const text = this.#text ?? '';
      return { ...(await daemon.previewRules({ rules: text })), text };
    });
  }

  /** Call it when the text or the state of the daemon has changed. */
  follow(text: string): void {
    if (text === this.#text && this.#timer !== undefined) return;
    const delayMs = this.#text === undefined ? 0 : text === this.#text ? refreshMs : typingPauseMs;
    this.#text = text;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      void this.ask();
    }, delayMs);
  }

  async ask(): Promise<void> {
    this.#isDue = true;
    if (this.#isAsking) return;
    this.#isAsking = true;
    while (this.#isDue) {
      this.#isDue = false;
      await this.answer.refresh();
    }
    this.#isAsking = false;
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#isDue = false;
  }
}
