// Learns how many concurrent writes a registry can use, from its latency. By Little's law, throughput is concurrency
// ÷ latency. If twice as many calls take twice as long, they only queue up at the registry, and make its applications
// wait. So the number is doubled as long as that increases throughput, and tried again every few seconds, because a
// registry becomes faster and slower.

/** Enough for a distant registry, without taking too many of its connections. */
export const maxCalls = 64;
/**
 * The limit for calls with many writes. Their latency is mostly our own work, which looks like a distant registry. More
 * writes in flight only live long enough to fill the heap.
 */
const maxWrites = 512;
/** Concurrent writes before anything is known, so that changes that belong together are written together. */
const firstWrites = 8;
/**
 * Doubling the calls pays if latency grows by no more than this factor: throughput then grows by a sixth. Beyond that, the gain is not worth the longer wait of its applications.
 */
const maxLatencyGrowth = 1.7;
/**
 * How many times the best number is tried before settling on it. In a registry that commits writes in groups, the
 * second call waits for the first, but further calls wait hardly any longer.
 */
const maxOvershoot = 4;
/** Factor on top of the best number, so that the next call is already there when the registry has answered one. */
const headroom = 1.25;
/** Answers needed for a reliable median. */
const samples = 32;
/**
 * When other numbers are tried again: first after `firstMs`, then at doubling intervals of at most `lastMs`. An
 * interval is at least `minPauseFactor` times as long as trying took.
 */
const probeInterval = { firstMs: 250, lastMs: 4_000, minPauseFactor: 20 };
/** The pause between two steps down. It outlasts a short busy moment. */
const stepDownPauseMs = 500;
/** After this time without a queue of writes, learning starts over. */
const idleMs = 2_000;

/** The latency that was measured with a number of concurrent calls. */
interface Level {
  readonly calls: number;
  readonly latencyMs: number;
  /**
   * Throughput was higher than with half as many calls. False for the first level, which has nothing to compare with.
   */
  readonly paid: boolean;
}

export class ConcurrencyLimiter {
  readonly #writesPerCall: number;
  /** Fewest calls. With batches it is two: while one is in flight, the next one is filled. */
  readonly #minCalls: number;
  readonly #maxCalls: number;
  /**
   * `first`: nothing is known yet, and a few writes together are no reason to experiment. `trying`: doubles the number
   * each time. `holding`: keeps the number that was found.
   */
  #phase: 'first' | 'trying' | 'holding' = 'first';
  #calls: number;
  /** The highest worthwhile level; `undefined` while the first one is being measured. */
  #best: Level | undefined;
  /** Latencies of writes that were sent since `#sinceMs`, that is, under the present limit. */
  #latencies: number[] = [];
  #sinceMs = Number.NEGATIVE_INFINITY;
  #trying = { sinceMs: 0, nextAtMs: 0, everyMs: probeInterval.firstMs };
  #fullAtMs = Number.NEGATIVE_INFINITY;

  /** @param writesPerCall how many waiting writes the driver combines in one call */
  constructor(writesPerCall = 1) {
    this.#writesPerCall = writesPerCall;
    this.#minCalls = writesPerCall === 1 ? 1 : 2;
    this.#maxCalls = Math.max(
      this.#minCalls,
      Math.min(maxCalls, Math.floor(maxWrites / writesPerCall)),
    );
    this.#calls = Math.max(this.#minCalls, firstWrites / writesPerCall);
  }

  /** Whether it still learns how fast a queue of writes can be. */
  get isLearning(): boolean {
    return this.#trying.everyMs === probeInterval.firstMs;
  }

  /** How many writes may be in flight. */
  get limit(): number {
    return Math.floor(this.#calls) * this.#writesPerCall;
  }

  /**
   * Records a successful write. `full` is true if the limit was reached while it was in flight. Otherwise, its
   * latency says nothing about that limit.
   */
  succeeded(latencyMs: number, full: boolean, nowMs: number): void {
    if (!full) return;
    if (nowMs - this.#fullAtMs > idleMs) this.#restart(nowMs);
    this.#fullAtMs = nowMs;
    if (nowMs - latencyMs < this.#sinceMs) return;
    this.#latencies.push(latencyMs);
    // At least one answer for each write in flight.
    const enough = this.#phase === 'first' ? 2 * this.limit : Math.max(this.limit, samples);
    if (this.#latencies.length >= enough) this.#evaluate(medianOf(this.#latencies), nowMs);
  }

  /** Records a failed or unanswered write, which halves the limit, at most once per latency. */
  failed(latencyMs: number, nowMs: number): void {
    if (nowMs - latencyMs < this.#sinceMs) return;
    if (this.#phase === 'first') this.#restart(nowMs);
    this.#hold(this.#calls / 2, nowMs);
  }

  #restart(nowMs: number): void {
    this.#phase = 'first';
    this.#trying.everyMs = probeInterval.firstMs;
    this.#set(firstWrites / this.#writesPerCall, nowMs);
    // The write that revealed the queue was sent before this moment, and counts.
    this.#sinceMs = Number.NEGATIVE_INFINITY;
  }

  #evaluate(latencyMs: number, nowMs: number): void {
    if (this.#phase === 'first') {
      this.#trying.sinceMs = nowMs;
      if (latencyMs > maxLatencyGrowth * Math.min(...this.#latencies)) {
        this.#try(nowMs);
        return;
      }
      // No write waited for others, as with a distant registry, so fewer calls would write less.
      this.#phase = 'trying';
      this.#best = { calls: this.#calls, latencyMs, paid: true };
      this.#set(this.#calls * 2, nowMs);
      return;
    }
    if (this.#phase === 'holding') {
      if (nowMs > this.#trying.nextAtMs) {
        this.#trying.sinceMs = nowMs;
        this.#try(nowMs);
      } else this.#set(this.#calls, nowMs);
      return;
    }
    const best = this.#best;
    const times = this.#calls / (best?.calls ?? this.#calls);
    const pays =
      best === undefined || latencyMs <= best.latencyMs * maxLatencyGrowth ** Math.log2(times);
    if (pays) this.#best = { calls: this.#calls, latencyMs, paid: best !== undefined };
    if (this.#calls < this.#maxCalls && (pays || times < maxOvershoot)) {
      this.#set(this.#calls * 2, nowMs);
      return;
    }
    const { calls, paid } = this.#best ?? { calls: this.#calls, paid: true };
    // If fewer calls wrote as much, even fewer may be enough. That is tried soon, but not at once: a single busy moment
    // would bring the number down to one.
    this.#hold(calls * headroom, nowMs, !paid && calls > this.#minCalls);
  }

  /** Starts trying with half of the present number, because that may already be too many. */
  #try(nowMs: number): void {
    this.#phase = 'trying';
    this.#best = undefined;
    this.#set(Math.floor(this.#calls / 2), nowMs);
  }

  #hold(calls: number, nowMs: number, triesSoon = false): void {
    const { sinceMs, everyMs } = this.#trying;
    const tookMs = this.#phase === 'trying' ? nowMs - sinceMs : 0;
    this.#phase = 'holding';
    const pauseMs = triesSoon
      ? stepDownPauseMs
      : Math.max(everyMs, tookMs * probeInterval.minPauseFactor);
    this.#trying.nextAtMs = nowMs + Math.min(probeInterval.lastMs, pauseMs);
    this.#trying.everyMs = Math.min(probeInterval.lastMs, everyMs * 2);
    this.#set(calls, nowMs);
  }

  #set(calls: number, nowMs: number): void {
    this.#calls = Math.min(this.#maxCalls, Math.max(this.#minCalls, calls));
    this.#latencies = [];
    this.#sinceMs = nowMs;
  }
}

function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[sorted.length >> 1] ?? 0;
}
