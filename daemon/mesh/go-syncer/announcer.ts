// Sends the event `discovered`, on which Go syncers pull from us: when the export has changed, when a Go syncer has
// come, and regularly. It runs only while there are Go syncers in the pool.

import type { ExportSource } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { GoImporter } from './importer.ts';
import { announceEveryMs, goTickMs } from './limits.ts';

/** The shortest time between two announcements. */
const minGapMs = 1_000;
/** A Go syncer makes up to three calls for each instance of an answer, and handles no gossip meanwhile. */
const msPerRecord = 10;
/** An announcement waits at most this long for a better moment. */
const maxWaitMs = 5_000;
/** How long before its tick a Go syncer should be done with a pull. Its registry's cache must show the new copies. */
const beforeTickMs = 2_000;
/** After our restart, the first pull may fail on the old connection, which the Go syncer only then replaces. */
const repeatFirstMs = 2_000;
const recheckMs = 250;

export type Listener = Pick<GoImporter, 'announcedMs' | 'wasTried'>;

export interface AnnouncerOptions {
  readonly source: Pick<ExportSource, 'onChange' | 'revision' | 'size' | 'ready' | 'health'>;
  /** The Go sites that gossip hears. */
  listeners(): readonly Listener[];
  /** Whether a Go syncer has yet to pull for the announcement of this time. It handles them one after the other. */
  isBehind(sinceMs: number): boolean;
  send(): void;
  readonly clock: Clock;
}

export class Announcer {
  readonly #options: AnnouncerOptions;
  readonly #stopListening: () => void;
  #announced = '';
  #lastMs = -Infinity;
  /** When the next announcement is wanted, monotonic. */
  #dueMs = Infinity;
  #timer: Timer | undefined;

  constructor(options: AnnouncerOptions) {
    this.#options = options;
    this.#stopListening = options.source.onChange(() => {
      if (this.#state !== this.#announced) this.soon();
    });
  }

  /** Announces as soon as Go syncers can take it. */
  soon(): void {
    const { source, clock } = this.#options;
    const gapMs = Math.max(minGapMs, source.size * msPerRecord);
    this.#schedule(Math.max(clock.monotonicMs(), this.#lastMs + gapMs));
  }

  stop(): void {
    this.#timer?.cancel();
    this.#stopListening();
  }

  get #state(): string {
    const { revision, ready, health } = this.#options.source;
    return `${revision} ${ready} ${health.state}`;
  }

  #schedule(dueMs: number): void {
    if (dueMs >= this.#dueMs) return;
    const { clock } = this.#options;
    this.#dueMs = dueMs;
    this.#timer?.cancel();
    this.#timer = clock.after(Math.max(0, dueMs - clock.monotonicMs()), () => this.#announce());
  }

  #announce(): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const isBadMoment = this.#options.listeners().some((listener) => isBusy(listener, nowMs));
    const isEarly = nowMs - this.#lastMs < announceEveryMs && this.#options.isBehind(this.#lastMs);
    if (isEarly || (isBadMoment && nowMs - this.#dueMs < maxWaitMs)) {
      this.#timer = clock.after(recheckMs, () => this.#announce());
      return;
    }
    const isFirst = this.#announced === '';
    this.#announced = this.#state;
    this.#lastMs = nowMs;
    this.#dueMs = Infinity;
    this.#schedule(nowMs + (isFirst ? repeatFirstMs : announceEveryMs));
    this.#options.send();
  }
}

/**
 * Version 1.4 crashes on an announcement before its store has started, and our first pull shows which form it needs.
 * A copy that a Go syncer registers during its tick loses its mapping: it then exports that copy, and makes another one.
 */
function isBusy({ announcedMs, wasTried }: Listener, nowMs: number): boolean {
  if (!wasTried) return true;
  return announcedMs !== undefined && Math.abs(nowMs - announcedMs - goTickMs) < beforeTickMs;
}
