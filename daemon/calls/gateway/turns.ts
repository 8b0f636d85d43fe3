// Lets the calls that have much to send take turns. Node gives the session's window to its oldest streams first, so a few
// downloads would stop all later calls. The priority header cannot change that for uploads.

import type { Http2Session } from 'node:http2';

/** What one read of a socket returns at most. */
const turnBytes = 64 * 2 ** 10;
/** No event says that the window has opened. Usually, the end of a write comes sooner. */
const pollMs = 10;

export class Turns {
  readonly #http2: Http2Session;
  readonly #waiting: (() => void)[] = [];
  #poll: NodeJS.Timeout | undefined;

  constructor(http2: Http2Session) {
    this.#http2 = http2;
  }

  /** Calls `send` after those that have waited longer, when the window has room or the session has ended. */
  wait(send: () => void): void {
    this.#waiting.push(send);
    this.#release();
  }

  #release(): void {
    const room = this.#http2.state.remoteWindowSize ?? Infinity;
    for (const send of this.#waiting.splice(0, Math.ceil(room / turnBytes))) send();
    clearTimeout(this.#poll);
    if (this.#waiting.length > 0) this.#poll = setTimeout(() => this.#release(), pollMs);
  }
}
