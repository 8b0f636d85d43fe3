// Decides when the importer of a quiet stream sends an echo without a heartbeat to answer.

import { isDeepStrictEqual } from 'node:util';
import type { ImportReport } from '../../model/import-report.ts';
import { ClockWatch, type Clock } from '../../support/clock.ts';
import type { Echo } from './frames.ts';

/** Delays are reported at once for this long after records have arrived. Those of the canary wait for the next echo. */
const busyMs = 60_000;
/** The age of a backlog is reported again when it has grown by this factor. */
const backlogGrowth = 1.1;

export class QuietEchoes {
  readonly #clock: Clock;
  readonly #isTunnelled: boolean;
  readonly #clockWatch: ClockWatch;
  #last: { readonly report: ImportReport | undefined; readonly news: unknown } | undefined;
  #recordsMs = -Infinity;
  #wasAnswering = true;

  constructor(clock: Clock, isTunnelled: boolean) {
    this.#clock = clock;
    this.#isTunnelled = isTunnelled;
    this.#clockWatch = new ClockWatch(clock);
  }

  /** Notes that records have arrived. */
  receivedRecords(): void {
    this.#recordsMs = this.#clock.monotonicMs();
  }

  /** Returns true once after our clock was set, and once after our registry, without which nothing is proven, is back. */
  wantsHeartbeats(isAnswering: boolean): boolean {
    const isBack = isAnswering && !this.#wasAnswering;
    this.#wasAnswering = isAnswering;
    return this.#clockWatch.wasSet() || isBack;
  }

  /** Returns whether the exporter should not learn of this only with the next heartbeat. */
  hasNews(echo: Echo): boolean {
    const isBusy = this.#clock.monotonicMs() - this.#recordsMs < busyMs;
    const isMeasured = echo.report?.lag.lastSampleMs !== this.#last?.report?.lag.lastSampleMs;
    return (isBusy && isMeasured) || !isDeepStrictEqual(newsOf(echo), this.#last?.news);
  }

  /** Notes an echo, and returns it as it is sent. The coverage is most of an echo, and is only sent when it has changed. */
  sent(echo: Echo): Echo {
    const { report } = echo;
    const before = this.#last?.report?.coverage;
    this.#last = { report, news: newsOf(echo) };
    // Outside a tunnel, the exporter forgets the coverage whenever the stream stops being quiet.
    if (!this.#isTunnelled) return echo;
    if (report?.coverage === undefined || !isDeepStrictEqual(report.coverage, before)) return echo;
    return { ...echo, report: { ...report, coverage: undefined }, sameCoverage: true };
  }
}

function newsOf({ report, followers, intervalMs }: Echo): unknown {
  const others = followers.map(({ cluster, node, report: theirs, provenEqualMs }) => [
    cluster,
    node,
    provenEqualMs !== undefined,
    theirs && stablePartOf(theirs),
  ]);
  return [report && stablePartOf(report), others, intervalMs];
}

/** Returns a report without the figures that change while nothing happens. */
function stablePartOf({ lag, backlogMs, answered: _, ...rest }: ImportReport): unknown {
  const backlogStep = backlogMs && Math.round(Math.log(backlogMs) / Math.log(backlogGrowth));
  return { ...rest, backlogStep, isMeasured: lag.samples > 0 };
}
