/** One event and its listeners. Unlike Node's `EventEmitter`, it is typed, and subscribing returns the way to unsubscribe. */
export class Emitter<Arguments extends readonly unknown[] = []> {
  readonly #listeners = new Set<(...event: Arguments) => void>();

  /** Adds a listener, and returns the function that removes it. Bound, so that it can be passed on as `onChange`. */
  readonly on = (listener: (...event: Arguments) => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /** Calls the listeners that were subscribed when the event began, in the order of their subscription. Bound. */
  readonly emit = (...event: Arguments): void => {
    if (this.#listeners.size === 0) return;
    for (const listener of [...this.#listeners]) listener(...event);
  };

  get listenerCount(): number {
    return this.#listeners.size;
  }

  clear(): void {
    this.#listeners.clear();
  }
}
