// How long changes took from the registry of their origin to consumers here, over the last five minutes. We only know
// between which two readings a registry received a change. So each sample is a time span, and the figures include their
// possible error.

import { Moment, type Clock } from '../../support/clock.ts';
import type { LagFigures } from '../../model/import-report.ts';

const windowSeconds = 300;
/** If the window contains no sample, the last one counts for this many canary intervals. */
const lastingFactor = 2;

/** How many samples are kept: more than five minutes' worth at the rate of the read-backs. */
const maxSamples = 4096;

/** Up to this many samples, figures are recalculated with each new one. Among more, a single one changes little. */
const fewSamples = 50;
/** How much longer figures are reused per sample beyond that. */
const reusePerSampleMs = 4;
const longestReuseMs = 5_000;

export interface LagSample {
  readonly lagMs: number;
  /** The true delay is `lagMs` plus or minus this; `undefined` if it is longer by an unknown time. */
  readonly spreadMs: number | undefined;
  /** Additional error from the clocks of the two sites, which affects all samples alike. */
  readonly clockErrorMs: number;
}

interface StoredSample extends LagSample {
  readonly atMs: number;
  readonly taken: Moment;
}

export class LagMeter {
  readonly #clock: Clock;
  readonly #quietMs: number;
  readonly #samples: StoredSample[] = [];
  /** Cached, because every scrape and every page asks for it. */
  #last:
    | {
        readonly atMs: number;
        readonly newest: StoredSample | undefined;
        readonly figures: LagFigures;
      }
    | undefined;

  /** @param quietMs time after which the canary measures a quiet site; 0 turns that off */
  constructor(clock: Clock, quietMs = 0) {
    this.#clock = clock;
    this.#quietMs = quietMs;
  }

  /** When the last delay was measured, monotonic; `undefined` if never. */
  get lastMs(): number | undefined {
    return this.#samples.at(-1)?.atMs;
  }

  add(sample: LagSample): void {
    this.#samples.push({
      ...sample,
      atMs: this.#clock.monotonicMs(),
      taken: new Moment(this.#clock),
    });
    if (this.#samples.length > maxSamples) this.#samples.splice(0, maxSamples / 4);
  }

  /** Returns the delays that were measured during the last `withinMs`. */
  lately(withinMs: number): readonly number[] {
    const fromMs = this.#clock.monotonicMs() - withinMs;
    const first = this.#samples.findLastIndex(({ atMs }) => atMs <= fromMs) + 1;
    return this.#samples.slice(first).map(({ lagMs }) => lagMs);
  }

  /** @param streamQuietMs set if the peer's stream passes on the canary only this often */
  figures(streamQuietMs = 0): LagFigures {
    const atMs = this.#clock.monotonicMs();
    const newest = this.#samples.at(-1);
    const last = this.#last;
    if (last !== undefined) {
      const reuseMs = (last.figures.samples - fewSamples) * reusePerSampleMs;
      const minMs = last.newest === newest ? 1_000 : 0;
      if (atMs - last.atMs < Math.min(longestReuseMs, Math.max(minMs, reuseMs))) {
        return last.figures;
      }
    }
    const canaryMs = this.#quietMs === 0 ? 0 : Math.max(this.#quietMs, streamQuietMs);
    const figures = this.#measure(canaryMs * lastingFactor);
    this.#last = { atMs, newest, figures };
    return figures;
  }

  #measure(lastingMs: number): LagFigures {
    const nowMs = this.#clock.monotonicMs();
    const newest = this.#samples.at(-1);
    const ageMs = nowMs - (newest?.atMs ?? -Infinity);
    const windowMs =
      ageMs <= lastingMs ? Math.max(windowSeconds * 1000, ageMs) : windowSeconds * 1000;
    const inWindow = this.#samples.filter(({ atMs }) => atMs >= nowMs - windowMs);
    const bounded = inWindow.filter(({ spreadMs }) => spreadMs !== undefined);
    const used = bounded.length > 0 ? bounded : inWindow;
    const spans = used.map(({ lagMs, spreadMs = 0 }) => ({
      fromMs: lagMs - spreadMs,
      toMs: lagMs + spreadMs,
    }));
    // The median, because the first echoes of a stream are much worse than the later ones.
    const clockErrors = used.map((sample) => sample.clockErrorMs).sort((a, b) => a - b);
    const clockErrorMs = clockErrors[Math.floor(clockErrors.length / 2)] ?? 0;
    const at = (share: number): Estimate | undefined => {
      const found = orderStatistic(spans, share);
      if (found === undefined) return undefined;
      // A slightly wrong clock offset must not show a change that arrives before it was made.
      const ms = Math.max(0, found.ms);
      return { ms, errorMs: found.errorMs + clockErrorMs };
    };
    const [p50, p99, worst] = [at(0.5), at(0.99), at(1)];
    return {
      windowSeconds: Math.ceil(windowMs / 60_000) * 60,
      samples: used.length,
      p50Ms: p50?.ms,
      p99Ms: p99?.ms,
      worstMs: worst?.ms,
      lastSampleMs: newest?.taken.dateMs,
      ...(newest !== undefined && used.length === 0 && { lastMs: Math.max(0, newest.lagMs) }),
      ...(bounded.length === 0
        ? {}
        : { p50ErrorMs: p50?.errorMs, p99ErrorMs: p99?.errorMs, worstErrorMs: worst?.errorMs }),
    };
  }
}

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Estimate {
  readonly ms: number;
  readonly errorMs: number;
}

/**
 * Estimates a quantile of values that are only known to lie within their spans. The error is the smaller of two
 * bounds: the largest one that the ends of the spans allow, and a 95 % confidence interval, because many spans do not
 * all err to the same side.
 */
export function orderStatistic(spans: readonly Span[], share: number): Estimate | undefined {
  const count = spans.length;
  if (count === 0) return undefined;
  const rank = Math.max(1, Math.ceil(count * share));
  const nth = (values: readonly number[]): number =>
    [...values].sort((left, right) => left - right)[rank - 1] ?? 0;
  const minMs = nth(spans.map(({ fromMs }) => fromMs));
  const maxMs = nth(spans.map(({ toMs }) => toMs));
  if (maxMs - minMs < 0.01) return { ms: minMs, errorMs: 0 };
  const level = rank / (count + 1);
  const ms = Math.min(maxMs, Math.max(minMs, quantile(spans, level)));
  const margin = 2 * Math.sqrt((level * (1 - level)) / count);
  // The interval is not symmetric: above a high quantile, it reaches to the end of the longest span.
  const likelyMs = Math.max(
    quantile(spans, Math.min(1, level + margin)) - ms,
    ms - quantile(spans, Math.max(0, level - margin)),
  );
  return { ms, errorMs: Math.min(Math.max(ms - minMs, maxMs - ms), likelyMs) };
}

/** Returns the value below which a share of `level` of the combined spans lies. */
function quantile(spans: readonly Span[], level: number): number {
  let low = Math.min(...spans.map(({ fromMs }) => fromMs));
  let high = Math.max(...spans.map(({ toMs }) => toMs));
  while (high - low > 0.1) {
    const middle = (low + high) / 2;
    let below = 0;
    for (const { fromMs, toMs } of spans) {
      if (middle >= toMs) below += 1;
      else if (middle > fromMs) below += (middle - fromMs) / (toMs - fromMs);
    }
    if (below / spans.length < level) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}
