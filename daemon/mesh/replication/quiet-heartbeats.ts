// Decides when the exporter of a quiet stream sends a heartbeat, and what the heartbeat carries.

import { isDeepStrictEqual } from 'node:util';
import { checksumOf } from '../../model/digest.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { CanaryChange, ExportHealth, ExportSource } from '../../model/records.ts';
import { ClockWatch, setByMs, type Clock } from '../../support/clock.ts';
import type { Echo, HeartbeatContent } from './frames.ts';
import { canaryQuietMs, quietGridMs } from './limits.ts';

/** The intervals between the heartbeats that measure the clocks, at the beginning and after a clock was set. */
const measuringMs = [1_000, 4_000, 16_000, 32_000];
/** The canary may change a little later than `canaryQuietMs`. Waiting for it saves a heartbeat. */
const canaryShare = 1.25;
/** The digests of all buckets take 2 KB. While they repair nothing, the pause between them grows from this. */
const firstDigestPauseMs = 1_000;
/** A timer may end a little early by the wall clock. Its heartbeat still counts for the slot. */
const earlyMs = 100;

/** The heartbeats that the importer has asked for. */
interface Rhythm {
  readonly intervalMs: number;
  /** Any integer that differs between streams. It spreads their heartbeats over the interval. */
  readonly slot: number;
}

export class QuietHeartbeats {
  /** `undefined` in a tunnel. */
  rhythm: Rhythm | undefined;
  readonly #clock: Clock;
  readonly #clockWatch: ClockWatch;
  #last: { readonly beat: HeartbeatContent; readonly atMs: number } | undefined;
  /** When the rhythm demands the next heartbeat, monotonic. */
  #dueMs = Infinity;
  /** Whether something has happened that the last heartbeat does not cover. */
  #isOutdated = false;
  #intervalsMs = [0, ...measuringMs];
  #wantsDigests = false;
  #digestsMs = -Infinity;
  #digestPauseMs = 0;
  /** The canary's last change, and the last one that was passed on. */
  #seenCanaryMs: number | undefined;
  #canary: CanaryChange | undefined;
  #canaryPassedMs = -Infinity;
  /** When our site last asked for the canary of each site. */
  readonly #askedMs = new Map<string, number>();
  #echo: { readonly report: ImportReport | undefined; readonly atMs: number } | undefined;

  constructor(clock: Clock, { canary }: ExportHealth) {
    this.#clock = clock;
    this.#clockWatch = new ClockWatch(clock);
    this.#canary = canary;
    this.#seenCanaryMs = canary?.originTimeMs;
  }

  /**
   * Returns the health as this stream carries it. The canary and the requests for it change every few minutes in an idle
   * pool. So a request stays valid for `canaryQuietMs`, and only one change of the canary is passed on in that time: at once
   * or never, because the importer measures the delay by it.
   */
  carried(health: ExportHealth): ExportHealth {
    const nowMs = this.#clock.monotonicMs();
    const { canary, unmeasured = [] } = health;
    if (canary?.originTimeMs !== this.#seenCanaryMs) {
      this.#seenCanaryMs = canary?.originTimeMs;
      if (nowMs - this.#canaryPassedMs >= canaryQuietMs) {
        this.#canary = canary;
        this.#canaryPassedMs = nowMs;
      }
    }
    for (const site of unmeasured) this.#askedMs.set(site, nowMs);
    for (const [site, atMs] of this.#askedMs) {
      if (nowMs - atMs > canaryQuietMs) this.#askedMs.delete(site);
    }
    return { ...health, canary: this.#canary, unmeasured: [...this.#askedMs.keys()] };
  }

  /** Returns whether a heartbeat with this health is to be sent now. */
  isDue(health: ExportHealth): boolean {
    if (this.#clockWatch.wasSet()) this.#measure();
    return this.restMs <= 0 || !isDeepStrictEqual(health, this.#last?.beat.health);
  }

  /** The time until the next heartbeat, unless the health changes. */
  get restMs(): number {
    if (this.#last === undefined || this.#isOutdated) return 0;
    const intervalMs = this.#intervalsMs[0] ?? canaryQuietMs * canaryShare;
    const dueMs = Math.min(this.#last.atMs + intervalMs, this.#dueMs, this.#digestsDueMs);
    return dueMs - this.#clock.monotonicMs();
  }

  /** Returns what proves that both sides are equal: one checksum, or all digests if the importer wants them. */
  proofOf(source: ExportSource): Pick<HeartbeatContent, 'digests' | 'checksum'> {
    const digests = source.digests();
    return this.#digestsDueMs <= this.#clock.monotonicMs()
      ? { digests }
      : { digests: undefined, checksum: checksumOf(digests) };
  }

  /** Notes a heartbeat. */
  sent(beat: HeartbeatContent): void {
    const atMs = this.#clock.monotonicMs();
    // Only a trusted registry lets the importer remove what it has too much.
    if (beat.health.state !== this.#last?.beat.health.state) this.#digestPauseMs = 0;
    if (atMs - (this.#last?.atMs ?? atMs) >= (this.#intervalsMs[0] ?? 0)) this.#intervalsMs.shift();
    this.#last = { beat, atMs };
    this.#isOutdated = false;
    if (this.rhythm !== undefined) {
      const { intervalMs, slot } = this.rhythm;
      const phaseMs = this.#clock.nowMs() + earlyMs + slot * quietGridMs;
      this.#dueMs = atMs + earlyMs + intervalMs - (phaseMs % intervalMs);
    }
    if (beat.digests === undefined) return;
    this.#wantsDigests = false;
    this.#digestsMs = atMs;
    this.#digestPauseMs = Math.min(canaryQuietMs, this.#digestPauseMs * 4 || firstDigestPauseMs);
  }

  /** Notes that records or a snapshot were sent. A heartbeat follows, with the new position and a proof. */
  sentContent(): void {
    this.#isOutdated = true;
  }

  /** Takes an echo, and returns its whole report. */
  receive(echo: Echo): ImportReport | undefined {
    if (echo.wantsHeartbeats === true) this.#measure();
    if (echo.wantsDigests === true) this.#wantsDigests = true;
    if (echo.provenEqual) {
      this.#wantsDigests = false;
      this.#digestPauseMs = 0;
    }
    const { coverage } = (echo.sameCoverage === true ? this.#echo : echo)?.report ?? {};
    const report = echo.report && { ...echo.report, coverage };
    this.#echo = { report, atMs: this.#clock.monotonicMs() };
    return report;
  }

  /** Takes the clock offset. The importer hears of it soon if its own figure is noticeably wrong. */
  measured(offsetMs: number): void {
    const { clockOffsetMs = offsetMs, roundTripMs = 0 } = this.#last?.beat ?? {};
    this.#isOutdated ||= Math.abs(offsetMs - clockOffsetMs) > setByMs + roundTripMs / 2;
  }

  /** Returns the report with a window of its delays that reaches to the present, in whole minutes. */
  aged(report: ImportReport | undefined): ImportReport | undefined {
    const { report: reported, atMs = 0 } = this.#echo ?? {};
    if (report === undefined || reported === undefined) return report;
    const minutes = Math.floor((this.#clock.monotonicMs() - atMs) / 60_000);
    const windowSeconds = reported.lag.windowSeconds + minutes * 60;
    if (windowSeconds === report.lag.windowSeconds) return report;
    return { ...report, lag: { ...report.lag, windowSeconds } };
  }

  get #digestsDueMs(): number {
    return this.#wantsDigests ? this.#digestsMs + this.#digestPauseMs : Infinity;
  }

  #measure(): void {
    this.#intervalsMs = [0, ...measuringMs];
  }
}
