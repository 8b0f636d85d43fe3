// Short notes about what has just been done. A failure stays until it is closed, or the person does something else.
// While a dialog is open, it shows the new notes, because it hides the page.

import { SvelteSet } from 'svelte/reactivity';

export interface Toast {
  readonly id: number;
  readonly tone: 'good' | 'warn' | 'bad';
  readonly text: string;
  readonly remedy: string;
}

/** How long a good note is shown. */
const shownMs = 6_000;
/** More good notes at once would be a wall. */
const maxShown = 3;

class Toasts {
  #list = $state.raw<readonly Toast[]>([]);
  /** When each open dialog has appeared, the topmost last. Notes and dialogs share one sequence of ids. */
  readonly #dialogs = new SvelteSet<number>();
  #lastId = 0;

  /** Returns the notes that a dialog shows, or without one, the page. */
  shownIn(dialog = 0): readonly Toast[] {
    const next = [...this.#dialogs].find((id) => id > dialog) ?? Infinity;
    return this.#list.filter(({ id }) => id > dialog && id < next);
  }

  /** Returns the id of a dialog that opens. */
  enter(): number {
    this.#dialogs.add(++this.#lastId);
    return this.#lastId;
  }

  /** What the dialog still shows goes to whatever is behind it. */
  leave(dialog: number): void {
    this.#dialogs.delete(dialog);
  }

  /** The note about a change that is held back stays as long as a failure. */
  done(text: string, isHeldBack = false): void {
    const id = ++this.#lastId;
    const others = this.#list.filter((one) => one.tone === 'good' && one.text !== text);
    const failures = this.#list.filter(({ tone }) => tone === 'bad');
    this.#list = [
      ...failures,
      ...others.slice(1 - maxShown),
      { id, tone: isHeldBack ? 'warn' : 'good', text, remedy: '' },
    ];
    if (!isHeldBack) setTimeout(() => this.close(id), shownMs);
  }

  /** Takes the place of an earlier failure. */
  failed(text: string, remedy: string): void {
    this.dismissFailure();
    this.#list = [...this.#list, { id: ++this.#lastId, tone: 'bad', text, remedy }];
  }

  dismissFailure(): void {
    this.#list = this.#list.filter(({ tone }) => tone === 'good');
  }

  close(id: number): void {
    this.#list = this.#list.filter((toast) => toast.id !== id);
  }
}

export const toasts = new Toasts();
