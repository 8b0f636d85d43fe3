// The request of a form. Its error stays in the form, beside the answers that have caused it.

import { noteFailure } from './order.ts';
import { language } from './language.svelte.ts';
import { onDestroy } from 'svelte';

/** Create it while a component is initialised. */
export class Step {
  isBusy = $state(false);
  error = $state.raw<unknown>();
  #isClosed = false;

  constructor() {
    onDestroy(() => (this.#isClosed = true));
  }

  /** Returns whether the request has succeeded. It goes on if the form is closed, and then fails with a note. */
  async run(request: Promise<unknown>): Promise<boolean> {
    this.isBusy = true;
    this.error = undefined;
    try {
      await request;
      return true;
    } catch (error) {
      if (this.#isClosed) noteFailure(error, language.t);
      this.error = error;
      return false;
    } finally {
      this.isBusy = false;
    }
  }
}
