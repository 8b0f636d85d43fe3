// Decides when a credential from an exec helper or an identity provider is requested again. That may
// call a cloud or open a browser, so it must be rare.

export interface Credential {
  readonly token?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** By the wall clock. `Infinity` if it is used until the server refuses it. */
  readonly expiresMs: number;
}

/** Gets a credential. `refused` is the last one if the server has refused it. */
export type Issue = (refused: Credential | undefined) => Promise<Credential>;

/** A credential is renewed this long before it expires, or after half of a shorter life. */
export const renewalMarginMs = 30_000;
/** The pause between attempts grows while they fail, or while the server refuses their results. */
const minPauseMs = 1_000;
const maxPauseMs = 30_000;

export class Renewal {
  readonly #nowMs: () => number;
  #held: Credential | undefined;
  #isRefused = false;
  /** Why the last attempt failed, if it did. */
  #error: Error | undefined;
  #askedMs = 0;
  #pauseMs = 0;
  /** When `get` has to be called again. */
  dueMs = -Infinity;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** If a renewal fails, the last credential is used until it expires. Call it once at a time. */
  async get(issue: Issue): Promise<Credential> {
    const isSetBack = this.#nowMs() < this.#askedMs;
    if (this.#nowMs() >= this.dueMs || isSetBack) await this.#renew(issue);
    const held = this.#held;
    const isUsable = held !== undefined && !this.#isRefused && this.#nowMs() < held.expiresMs;
    if (held === undefined || (this.#error !== undefined && !isUsable)) {
      throw this.#error ?? new Error('there is no credential yet');
    }
    return held;
  }

  refused(): void {
    if (this.#isRefused) return;
    this.#isRefused = true;
    this.dueMs = Math.min(this.dueMs, this.#askedMs + this.#pauseMs);
    this.#slowDown();
  }

  accepted(): void {
    if (this.#error === undefined) this.#pauseMs = 0;
  }

  async #renew(issue: Issue): Promise<void> {
    try {
      this.#held = await issue(this.#isRefused ? this.#held : undefined);
      this.#error = undefined;
      this.#isRefused = false;
      const lifeMs = this.#held.expiresMs - this.#nowMs();
      // If it seems expired already, our clock is ahead, and only the server knows.
      const waitMs = lifeMs > 0 ? lifeMs - Math.min(renewalMarginMs, lifeMs / 2) : maxPauseMs;
      this.dueMs = this.#nowMs() + Math.max(minPauseMs, waitMs);
    } catch (error) {
      this.#error = error as Error;
      this.#slowDown();
      this.dueMs = this.#nowMs() + this.#pauseMs;
    }
    this.#askedMs = this.#nowMs();
  }

  #slowDown(): void {
    this.#pauseMs = Math.min(maxPauseMs, Math.max(minPauseMs, 2 * this.#pauseMs));
  }
}
