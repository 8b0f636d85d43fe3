// Copies in reserve: they exist only while too few native instances are up (`reserve` in an import rule).

import type { Clock } from '../../support/clock.ts';
import type { LocalService } from '../local/local-view.ts';

/** Copies stay this long after enough native instances are up again, so that an unsteady instance causes no writes. */
const calmMs = 60_000;

export class Reserves {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By `keyText`: when too few were last up, the oldest first. */
  readonly #shortMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /**
   * Returns how many native instances are up if these are enough; `undefined` if the copies are needed. `versions` is
   * the service in all its versions: most consumers only ask for a name.
   */
  enough(
    keyText: string,
    wanted: number | undefined,
    versions: Iterable<LocalService>,
  ): number | undefined {
    if (wanted === undefined) return undefined;
    let up = 0;
    for (const { natives } of versions) {
      for (const { status } of natives.values()) if (status === 'UP') up += 1;
    }
    const nowMs = this.#clock.monotonicMs();
    for (const [key, shortMs] of this.#shortMs) {
      if (nowMs - shortMs < calmMs) break;
      this.#shortMs.delete(key);
    }
    if (up >= wanted) return this.#shortMs.has(keyText) ? undefined : up;
    this.#shortMs.delete(keyText);
    this.#shortMs.set(keyText, nowMs);
    return undefined;
  }
}
