// What the overview's sparklines show: the figures as they came since this page was opened. The
// daemon keeps no history of them, so nothing older is drawn.

import type { Figures } from '../../proto/gen/syncer/control/v1/control.ts';

export interface Sample {
  readonly timeMs: number;
  /** Undefined: nobody looked, so nothing was heard. */
  readonly exported: number | undefined;
  readonly imported: number | undefined;
  /** 0 to 1; undefined: not measured. */
  readonly leasesInTime: number | undefined;
  readonly held: number | undefined;
  readonly medianMs: number | undefined;
  readonly worstMs: number | undefined;
}

/** Ten minutes at one sample a second. */
const maxKept = 600;
const gapMs = 1_000;

class Samples {
  list = $state.raw<readonly Sample[]>([]);
  #newest: Sample | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** Adds at most one sample per second, always the newest. */
  take(figures: Figures, timeMs: number): void {
    this.#newest = {
      timeMs,
      exported: figures.exportedInstances,
      imported: figures.foreignInstances,
      leasesInTime: figures.leasesInTimeShare,
      held: figures.held,
      medianMs: figures.lag?.p50Ms,
      worstMs: figures.lag?.worstMs,
    };
    const last = this.list.at(-1);
    if (last === undefined || timeMs - last.timeMs >= gapMs) this.#addNewest();
    else this.#timer ??= setTimeout(() => this.#addNewest(), gapMs);
  }

  /** Adds a gap after the page was hidden, so that the line is interrupted. */
  begin(): void {
    const last = this.list.at(-1);
    if (last === undefined) return;
    this.#add({
      timeMs: last.timeMs + 1,
      exported: undefined,
      imported: undefined,
      leasesInTime: undefined,
      held: undefined,
      medianMs: undefined,
      worstMs: undefined,
    });
  }

  #addNewest(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#newest !== undefined) this.#add(this.#newest);
    this.#newest = undefined;
  }

  #add(sample: Sample): void {
    this.list = [...this.list, sample].slice(-maxKept);
  }
}

export const samples = new Samples();
