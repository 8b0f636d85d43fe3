// An answer of the daemon that is refreshed when its state changes. If a request fails, the last answer
// stays visible with its age.

import { keepEqual } from './keep-equal.ts';

export class Resource<T> {
  /** The last good answer. */
  value = $state.raw<T | undefined>();
  /** When it came, by this machine's clock. */
  loadedMs = $state(0);
  /** Why the last request failed; undefined: it did not. */
  error = $state.raw<unknown>();
  readonly #load: () => Promise<T>;
  #subject = '';
  #newest = 0;
  /** Answers to requests up to this one are outdated. */
  #settled = 0;
  #answered: Promise<void> | undefined;

  constructor(load: () => Promise<T>) {
    this.#load = load;
  }

  /** Requests the value again. If a newer request starts meanwhile, this one also waits for that. */
  refresh(): Promise<void> {
    this.#answered = this.#ask(++this.#newest);
    return this.#answered;
  }

  /** The same for one of several subjects. The answer about another one is not shown meanwhile. */
  refreshAbout(subject: string): Promise<void> {
    if (subject !== this.#subject) this.clear();
    this.#subject = subject;
    return this.refresh();
  }

  async #ask(asked: number): Promise<void> {
    try {
      const value = await this.#load();
      // A slow daemon may never answer before the next request has begun.
      if (asked > this.#settled) {
        this.#settled = asked;
        this.value = keepEqual(this.value, value);
        this.loadedMs = Date.now();
        this.error = undefined;
      }
      if (asked !== this.#newest) await this.#answered;
    } catch (error) {
      if (asked !== this.#newest) return;
      this.#settled = asked;
      this.error = error;
    }
  }

  /** Forgets the answer, for a request with new parameters. */
  clear(): void {
    this.#settled = ++this.#newest;
    this.#answered = undefined;
    this.value = undefined;
    this.error = undefined;
  }
}
