// Closes open streams as soon as their permission ends: a token was revoked or has expired, or somebody signed out.

import type { Clock } from '../../support/clock.ts';

/** How late an expiry is noticed. A lower value checks more often while something is open. */
const checkIntervalMs = 5_000;

export class StreamRevoker {
  readonly #clock: Clock;
  readonly #open = new Map<AbortController, () => boolean>();
  #isWaiting = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a signal that aborts when `isLive` is no longer true; `end` forgets it. */
  open(isLive: () => boolean): { readonly signal: AbortSignal; end(): void } {
    const controller = new AbortController();
    this.#open.set(controller, isLive);
    this.#wait();
    return { signal: controller.signal, end: () => void this.#open.delete(controller) };
  }

  /** Call it when a permission was revoked. */
  readonly check = (): void => {
    for (const [controller, isLive] of this.#open) {
      if (isLive()) continue;
      this.#open.delete(controller);
      controller.abort();
    }
  };

  #wait(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#clock.after(checkIntervalMs, () => {
      this.#isWaiting = false;
      this.check();
      if (this.#open.size > 0) this.#wait();
    });
  }
}
