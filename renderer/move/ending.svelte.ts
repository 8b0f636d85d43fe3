// Follows the end of a move. The daemon may restart during the request or after its answer, so only the list of moves
// tells that the move is over.

import type { ListMovesResponse, MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { language } from '../lib/language.svelte.ts';
import { toasts } from '../lib/toasts.svelte.ts';
import { namesOf, type End } from './heading.ts';

/** After this time, the page shows what the daemon says, or that it does not answer. */
const patienceMs = 45_000;

class Ending {
  /** With the last report before it began. */
  now = $state.raw<{ readonly end: End; readonly report: MoveReport } | undefined>();
  #isAnswered = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** Rejects if the daemon refuses the request. */
  async follow<Result>(end: End, report: MoveReport, request: Promise<Result>): Promise<Result> {
    this.#stop();
    this.now = { end, report };
    daemonState.expectsRestart = true;
    const result = await request.catch((error: unknown) => {
      this.#stop();
      throw error;
    });
    this.#isAnswered = true;
    this.#timer = setTimeout(() => this.#stop(), patienceMs);
    return result;
  }

  /** Takes each new list of moves. */
  see({ moves }: ListMovesResponse): void {
    // The state reconnects a moment after the first answer of the new daemon.
    if (!this.#isAnswered || daemonState.connection.state !== 'connected') return;
    const { from, to } = this.now?.report ?? {};
    const goesOn = moves.some((one) => one.from === from?.site?.name && one.to === to?.site?.name);
    if (goesOn) return;
    if (this.now?.end === 'cancel')
      toasts.done(language.t('ui.move.cancel.done', namesOf(this.now.report, language.t)));
    this.#stop();
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.#isAnswered = false;
    this.now = undefined;
    daemonState.expectsRestart = false;
  }
}

export const ending = new Ending();
