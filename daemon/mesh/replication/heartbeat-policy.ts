// How often a stream has heartbeats, and what their absence means. Both ends choose it when the stream opens.

import type { Clock, Timer } from '../../support/clock.ts';
import type { Tunnel } from '../transport/types.ts';
import { isLargePool, largePoolGridMs, onGrid, quietGridMs, relativePoolSize } from './limits.ts';
import type { ReplicationLimits } from './limits.ts';

/** What shows that the other end is alive: the stream's own heartbeats, those of a mirror, or an open tunnel. */
export type Liveness = 'heartbeats' | 'mirror' | 'transport';

/** All that a stream knows of its way. */
export interface Carrier {
  readonly liveness: Liveness;
  /** The mirror or the nearest relay, for display. */
  readonly through?: string | undefined;
  /** The wire format in a tunnel, for the log. */
  readonly wire?: 'grpc' | 'framed';
}

export function carrierOf(tunnel?: Tunnel, wire: Carrier['wire'] = 'grpc'): Carrier {
  return tunnel
    ? { liveness: 'transport', through: tunnel.relays[0], wire }
    : { liveness: 'heartbeats' };
}

/** What repeats on one timer, by the `streams` of each syncer. */
const sharedRepeats = new WeakMap<() => number, Set<() => void>>();

export class HeartbeatPolicy {
  /** Otherwise the stream is always quiet, and is never closed for silence. */
  readonly detectsSilence: boolean;
  readonly limits: ReplicationLimits;
  readonly #liveness: Liveness;
  readonly #streams: () => number;

  /** `streams` returns how many streams in each direction share the heartbeats of this syncer. */
  constructor(liveness: Liveness, limits: ReplicationLimits, streams: () => number) {
    this.detectsSilence = liveness !== 'transport';
    this.limits = liveness === 'mirror' ? mirrored(limits) : limits;
    this.#liveness = liveness;
    this.#streams = streams;
  }

  get isMirrored(): boolean {
    return this.#liveness === 'mirror';
  }

  get helloTimeoutMs(): number {
    // The Hello may cross two links with a round trip of 300 ms and 5 % loss each.
    if (this.#liveness === 'transport') return 3 * this.limits.helloTimeoutMs;
    // Hundreds of connections at once keep a small machine busy for seconds. If they were opened again, it would stay busy.
    return (this.#isLargePool ? 4 : 1) * this.limits.helloTimeoutMs;
  }

  /** The interval of a stream that is not quiet. One that stalls for 3 s, as a busy machine may, is not yet silent. */
  get heartbeatMs(): number {
    const { heartbeatMs, silentAfterMs } = this.limits;
    return Math.max(heartbeatMs, Math.min(this.#shareMs, silentAfterMs * 0.4));
  }

  /** After this long, a heartbeat is answered even if the answer contains nothing new. */
  get echoMs(): number {
    return this.#isLargePool ? Math.min(this.#shareMs, this.limits.idleTimeoutMs / 3) : 0;
  }

  /**
   * The interval that an importer asks for while gossip watches the exporter: none in a small pool, then 10, 20 and 30 s.
   * With a higher value, a stalled stream of a living site is noticed later.
   */
  get quietIntervalMs(): number | undefined {
    return this.#liveness === 'heartbeats' && this.#isLargePool ? this.pollMs : undefined;
  }

  /** How long a quiet stream may rely on `review` before it looks for news itself. 0 in a small pool. */
  get pollMs(): number {
    if (!this.#isLargePool) return 0;
    const size = Math.ceil(relativePoolSize(this.limits, this.#streams()));
    return Math.min(3, size - 1) * 2 * quietGridMs;
  }

  /**
   * Calls `run` whenever the importer in a tunnel repeats a heartbeat to itself. In a large pool, all share one timer,
   * because hundreds of new timers every two seconds would fill the heap of an idle edge.
   */
  repeat(clock: Clock, run: () => void): Timer {
    let own: Timer | undefined;
    const arm = (): void => {
      if (this.#isLargePool) this.#shared(clock).add(run);
      else {
        own = clock.after(this.heartbeatMs, () => {
          arm();
          run();
        });
      }
    };
    arm();
    return {
      cancel: () => {
        own?.cancel();
        sharedRepeats.get(this.#streams)?.delete(run);
      },
    };
  }

  #shared(clock: Clock): Set<() => void> {
    const known = sharedRepeats.get(this.#streams);
    if (known !== undefined) return known;
    const runs = new Set<() => void>();
    const tick = (): void => {
      if (runs.size === 0) sharedRepeats.delete(this.#streams);
      else clock.after(this.#repeatMs(clock.nowMs()), tick);
      for (const run of runs) run();
    };
    clock.after(this.#repeatMs(clock.nowMs()), tick);
    sharedRepeats.set(this.#streams, runs);
    return runs;
  }

  #repeatMs(nowMs: number): number {
    const { heartbeatMs } = this;
    if (!this.#isLargePool) return heartbeatMs;
    // The margin keeps a timer that ends a little early from running twice.
    return onGrid(Math.ceil(heartbeatMs * 1.05), heartbeatMs, nowMs);
  }

  /** Shortens a delay so that the streams of a large pool wake up together. */
  align(delayMs: number, nowMs: number): number {
    return this.#isLargePool ? onGrid(delayMs, largePoolGridMs, nowMs) : delayMs;
  }

  get #isLargePool(): boolean {
    return isLargePool(this.limits, this.#streams());
  }

  get #shareMs(): number {
    return (this.#streams() / this.limits.beatsPerSecond) * 1_000;
  }
}

/** These heartbeats only carry changes, comparisons and clocks. More of them would occupy a mirror of hundreds of sites. */
function mirrored(limits: ReplicationLimits): ReplicationLimits {
  const heartbeatMs = 10 * limits.heartbeatMs;
  return {
    ...limits,
    heartbeatMs,
    beatsPerSecond: 10,
    digestEveryBeats: 1,
    silentAfterMs: 15 * heartbeatMs,
    idleTimeoutMs: 30 * heartbeatMs,
  };
}
