// The heartbeats of an exporter after the Hello: when they are sent, what they carry, and what their echoes tell about
// the importer and its clock.

import { isPausedReason } from '../../../proto/status/health.ts';
import { repeatedAnswer } from '../../model/call-consent.ts';
import { bucketOf } from '../../model/digest.ts';
import { isRegistryFailure } from '../../model/health-reason.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { ExportHealth, ExportSource } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { ClockFilter, quietSamples, usualSamples } from './clock-filter.ts';
import type { Echo, HeartbeatContent, StreamEnd } from './frames.ts';
import type { HeartbeatPolicy } from './heartbeat-policy.ts';
import { onGrid, quietGridMs } from './limits.ts';
import { QuietHeartbeats } from './quiet-heartbeats.ts';
import type { StreamFigures } from './stream-figures.ts';
import { withoutRepeated } from './unexported.ts';

interface OutgoingHeartbeatsOptions {
  /** The export as it is offered to this importer. */
  readonly source: ExportSource;
  readonly clock: Clock;
  readonly figures: StreamFigures;
  readonly policy: HeartbeatPolicy;
  /** What we measured of the origin, if we mirror its export. */
  readonly origin?: Pick<StreamFigures, 'roundTripMs' | 'clockOffsetMs'> | undefined;
}

/** What the heartbeats need of their session. */
interface HeartbeatStream {
  /** The site of the importer. */
  readonly peer: string;
  /** When the last frame of the importer arrived, monotonic. */
  heardMs(): number;
  isFull(): boolean;
  /** Returns why no records are sent, during a pause. */
  pauseReason(): string | undefined;
  /** Whether the importer has been sent the whole export. */
  hasSentAll(): boolean;
  send(beat: HeartbeatContent): void;
  end(end: StreamEnd): void;
  /** Called after each run of the timer, whether a heartbeat was due or not. */
  onTick(): void;
}

export class OutgoingHeartbeats {
  readonly #options: OutgoingHeartbeatsOptions;
  readonly #stream: HeartbeatStream;
  readonly #filter = new ClockFilter();
  /** Only set while the stream is quiet. */
  #quiet: QuietHeartbeats | undefined;
  #beat: { readonly timer: Timer; readonly atMs: number } | undefined;
  #beats = 0;
  #sentHealth: ExportHealth | undefined;
  #lastBeat: { readonly wallMs: number; readonly monotonicMs: number } | undefined;
  /** The state that the last heartbeat reported. */
  #lastReported = '';
  #isStopped = false;

  constructor(options: OutgoingHeartbeatsOptions, stream: HeartbeatStream) {
    this.#options = options;
    this.#stream = stream;
    const { clock, policy, source } = options;
    if (!policy.detectsSilence) {
      this.#quiet = new QuietHeartbeats(clock, source.health);
    }
  }

  /** Sends the first heartbeat, and sets the timer for the next. */
  start(): void {
    this.#sendHeartbeat();
    this.#awaitBeat();
  }

  stop(): void {
    this.#isStopped = true;
    this.#beat?.timer.cancel();
  }

  receive(echo: Echo): void {
    this.#receiveEcho(echo);
    this.#followRhythm(echo.intervalMs);
    if (this.#quiet !== undefined) this.#awaitBeat();
    this.#passOnRequests(echo);
  }

  /** Sends a heartbeat if the export has changed in a way that cannot wait for the next one. */
  sourceChanged(): void {
    if (this.#hasUrgentChange) this.#sendHeartbeat();
  }

  /** Notes that the transport accepts frames again. Must be called before any other frame is sent. */
  drained(): void {
    // The importer repeats the last heartbeat of a quiet stream, so no frame may overtake a change of health.
    if (this.#quiet !== undefined && this.#hasUrgentChange) this.#sendHeartbeat();
  }

  /** Sends a heartbeat if the health has changed, which a quiet stream of a large pool rarely checks by itself. */
  review(): void {
    if (this.#quiet?.isDue(this.#health) === true) this.#sendHeartbeat();
  }

  /** Notes that a numbered frame is sent, which a quiet stream soon follows with a heartbeat. */
  sentContent(): void {
    if (this.#quiet === undefined) return;
    this.#quiet.sentContent();
    this.#awaitBeat();
  }

  /** Only one of our own replicas may speak for other sites. */
  #passOnRequests(echo: Echo): void {
    const { source } = this.#options;
    const { peer } = this.#stream;
    const readers =
      peer === source.cluster
        ? echo.followers.filter(({ mirror }) => !mirror)
        : [{ cluster: peer, report: echo.report }];
    for (const { cluster, report } of readers) {
      if (report !== undefined) source.callsRequested?.(cluster, report.calls);
    }
  }

  #receiveEcho(echo: Echo): void {
    const { senderTimeMs: sentMs, receiverTimeMs: peerMs, provenEqual, followers } = echo;
    const report = this.#quiet === undefined ? echo.report : this.#quiet.receive(echo);
    const { clock, figures } = this.#options;
    const offsetMs = figures.clockOffsetMs ?? 0;
    if (provenEqual) figures.provenEqualMs = clock.nowMs();
    figures.report = report && byOurClock(report, offsetMs);
    figures.followers = followers.map((follower) => ({
      ...follower,
      report: follower.report && byOurClock(follower.report, offsetMs),
      provenEqualMs: follower.provenEqualMs && follower.provenEqualMs + offsetMs,
    }));
    // A stored pause may lack its beginning.
    figures.pausedSinceMs =
      report?.paused === true
        ? (figures.report?.pausedSinceMs ?? figures.pausedSinceMs ?? clock.nowMs())
        : undefined;
    // Only the echo of the last heartbeat is useful. Earlier ones took too long.
    if (this.#lastBeat?.wallMs !== sentMs) return;
    const isFirst = this.#filter.best === undefined;
    const roundTripMs = clock.monotonicMs() - this.#lastBeat.monotonicMs;
    this.#lastBeat = undefined;
    this.#filter.maxSamples = this.#quiet === undefined ? usualSamples : quietSamples;
    this.#filter.add(sentMs, peerMs, clock.nowMs(), roundTripMs);
    figures.roundTripMs = this.#filter.best?.roundTripMs;
    figures.clockOffsetMs = this.#filter.best?.offsetMs;
    this.#quiet?.measured(figures.clockOffsetMs ?? 0);
    // Send the first figures now, so that the importer does not have to wait a second for them.
    if (isFirst) this.#sendHeartbeat();
  }

  /** Makes the stream quiet, or regular again, as the importer asks. A stream in a tunnel is always quiet. */
  #followRhythm(intervalMs: number | undefined): void {
    const { clock, policy, source } = this.#options;
    if (!policy.detectsSilence || intervalMs === this.#quiet?.rhythm?.intervalMs) return;
    if (intervalMs === undefined) this.#quiet = undefined;
    else {
      this.#quiet ??= new QuietHeartbeats(clock, source.health);
      const slot = bucketOf(`${source.cluster} ${this.#stream.peer}`);
      this.#quiet.rhythm = { intervalMs, slot };
    }
    this.#sendHeartbeat();
    this.#awaitBeat();
  }

  /** The health that the heartbeats carry. */
  get #health(): ExportHealth {
    const { ready, health } = this.#options.source;
    const reason = this.#stream.pauseReason();
    if (reason !== undefined) return duringPause(health, reason);
    // A mirror that starts during a pause of the origin has nothing else to pass on.
    if (!ready) return isPausedReason(health.reason) ? health : beforeFirstRead(health);
    return this.#quiet?.carried(health) ?? health;
  }

  get #hasUrgentChange(): boolean {
    const health = this.#health;
    if (health.calls !== this.#sentHealth?.calls) return true;
    return changeKeyOf(this.#options.source.ready, health) !== this.#lastReported;
  }

  #onBeat(): void {
    const { clock, policy, figures } = this.#options;
    const unheardMs = clock.monotonicMs() - this.#stream.heardMs();
    const intervalMs = this.#quiet?.rhythm?.intervalMs ?? 0;
    this.#beat = undefined;
    if (!policy.detectsSilence) figures.report = this.#quiet?.aged(figures.report);
    else if (unheardMs > Math.max(policy.limits.idleTimeoutMs, 1.5 * intervalMs)) {
      this.#stream.end({
        code: 'silent',
        reason: `nothing heard for ${Math.round(unheardMs / 1_000)} s`,
      });
      return;
    }
    if (this.#quiet?.isDue(this.#health) !== false) this.#sendHeartbeat();
    this.#awaitBeat();
    this.#stream.onTick();
  }

  /** Sets the timer for the next heartbeat, unless it ends sooner anyway. */
  #awaitBeat(): void {
    if (this.#isStopped) return;
    const { clock, policy } = this.#options;
    const pollMs = policy.detectsSilence
      ? Infinity
      : onGrid(policy.pollMs, quietGridMs, clock.nowMs());
    const restMs = Math.min(pollMs, Math.ceil(this.#quiet?.restMs ?? 0));
    const delayMs = restMs > 0 ? restMs : policy.align(policy.heartbeatMs, clock.nowMs());
    const atMs = clock.monotonicMs() + delayMs;
    if (this.#beat !== undefined && this.#beat.atMs <= atMs) return;
    this.#beat?.timer.cancel();
    this.#beat = { timer: clock.after(delayMs, () => this.#onBeat()), atMs };
  }

  #sendHeartbeat(): void {
    // If the transport is full, a heartbeat would only wait behind other frames. These also show
    // that we are alive.
    if (this.#stream.isFull() || this.#isStopped) return;
    const { source, clock, origin = here } = this.#options;
    const health = this.#health;
    this.#lastReported = changeKeyOf(source.ready, health);
    const best = this.#filter.best;
    this.#lastBeat = { wallMs: clock.nowMs(), monotonicMs: clock.monotonicMs() };
    const beat: HeartbeatContent = {
      type: 'heartbeat',
      position: { epoch: source.epoch, revision: source.revision },
      senderTimeMs: this.#lastBeat.wallMs,
      health,
      ...this.#proof(),
      intervalMs: this.#quiet?.rhythm?.intervalMs,
      roundTripMs: sum(best?.roundTripMs, origin.roundTripMs),
      clockOffsetMs: sum(best?.offsetMs, origin.clockOffsetMs),
    };
    this.#quiet?.sent(beat);
    const isSameAnswer = health.calls !== undefined && health.calls === this.#sentHealth?.calls;
    const news = isSameAnswer ? { ...health, calls: repeatedAnswer } : health;
    this.#stream.send({ ...beat, health: withoutRepeated(news, this.#sentHealth) });
    this.#sentHealth = health;
  }

  /** Returns what the importer compares with its own content, if it has been sent everything. */
  #proof(): Pick<HeartbeatContent, 'digests' | 'checksum'> {
    const { source, policy } = this.#options;
    if (!this.#stream.hasSentAll()) return { digests: undefined };
    if (this.#quiet !== undefined) return this.#quiet.proofOf(source);
    const isDue = this.#beats++ % policy.limits.digestEveryBeats === 0;
    return { digests: isDue ? source.digests() : undefined };
  }
}

/** What is measured of an origin that we are ourselves. */
const here = { roundTripMs: 0, clockOffsetMs: 0 } as const;

/** A registry that fails from the start, as at a wrong address, is not just being read. */
function beforeFirstRead({ reason, registryNames }: ExportHealth): ExportHealth {
  const starting = 'starting: nothing was read completely yet';
  return { state: 'unknown', reason: isRegistryFailure(reason) ? reason : starting, registryNames };
}

/** An unknown state proves no absence. The end of a move would remove copies whose replacements have not been sent. */
function duringPause(health: ExportHealth, reason: string): ExportHealth {
  const move = health.move?.retired === undefined ? health.move : undefined;
  return {
    ...health,
    state: 'unknown',
    reason,
    canary: undefined,
    move,
    provenAfter: undefined,
  };
}

/** Returns the sum of two figures, if both were measured. */
function sum(left: number | undefined, right: number | undefined): number | undefined {
  return left === undefined || right === undefined ? undefined : left + right;
}

/**
 * Returns what peers should not learn only with the next heartbeat: whether to trust us, our canary's last change, and
 * whether our export may be passed on.
 */
function changeKeyOf(ready: boolean, { state, reason, canary, limited }: ExportHealth): string {
  return `${ready ? state : isRegistryFailure(reason)} ${canary?.originTimeMs ?? ''} ${limited === true}`;
}

/** Returns the report with its times by our clock. `offsetMs` is our clock minus the peer's. */
function byOurClock(report: ImportReport, offsetMs: number): ImportReport {
  const ours = (theirMs: number | undefined): number | undefined =>
    theirMs === undefined ? undefined : theirMs + offsetMs;
  const { lag, pausedSinceMs } = report;
  return {
    ...report,
    pausedSinceMs: ours(pausedSinceMs),
    lag: { ...lag, lastSampleMs: ours(lag.lastSampleMs) },
  };
}
