// The exporting side of a stream, independent of the transport. It only takes frames from
// export-feed.ts while the peer's window is open, so that a slow peer needs no more memory than its
// window.

import { bucketOf } from '../../model/digest.ts';
import type { ImportReport } from '../../model/import-report.ts';
import type { ExportHealth, ExportSource } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { ClockFilter, quietSamples, usualSamples } from './clock-filter.ts';
import type { Echo, ExporterContent, ImporterFrame, ImporterHello, StreamEnd } from './frames.ts';
import type { ExporterFrame, HeartbeatContent, Relayed } from './frames.ts';
import { ExportFeed } from './export-feed.ts';
import { frameOverheadBytes, revisionAfter, tooLarge } from './frame-filling.ts';
import {
  canaryQuietMs,
  helloTimeoutOf,
  onGrid,
  ownVersions,
  heartbeatScheduleOf,
} from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import { QuietHeartbeats } from './quiet-heartbeats.ts';
import type { RelayedStreams } from './relayed-streams.ts';
import { SendWindow } from './send-window.ts';
import type { EdgeFigures } from './stream-figures.ts';
import { commonVersion, versionMismatch } from './versions.ts';
import type { VersionRange } from './versions.ts';
import { withoutRepeated } from './unexported.ts';

export interface ExporterPort {
  /** Sends a frame. Returns false if the transport is full. `drained` is called later. */
  send(frame: ExporterFrame): boolean;
  /** Called once when the session has ended. The transport must close. */
  end(end: StreamEnd): void;
}

export interface ExporterSessionOptions {
  readonly source: ExportSource;
  readonly node: string;
  readonly registry: string;
  readonly registryKind?: string;
  /** `push` if we opened the stream. Then we announce ourselves first. */
  readonly via: 'pull' | 'push';
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly figures: EdgeFigures;
  readonly port: ExporterPort;
  /** How many streams share the heartbeats of this syncer. */
  readonly streams: () => number;
  /** The streams of other sites inside this one. Only set if we relay. */
  readonly relayed?: RelayedStreams<ImporterFrame, ExporterFrame> | undefined;
  /** What we measured of the origin, if we relay its export. */
  readonly origin?: Pick<EdgeFigures, 'roundTripMs' | 'clockOffsetMs'> | undefined;
  /** Checks the importer's Hello. Returns the error if it is refused. */
  admit(hello: ImporterHello): StreamEnd | undefined;
}

export class ExporterSession {
  #options: ExporterSessionOptions;
  readonly #versions: VersionRange;
  readonly #filter = new ClockFilter();
  /** Only set while the stream is quiet. */
  #quiet: QuietHeartbeats | undefined;
  #state: 'waiting' | 'streaming' | 'ended' = 'waiting';
  #peer: ImporterHello | undefined;
  /** The rest that the peer still needs. `undefined` before its Hello. */
  #feed: ExportFeed | undefined;
  #snapshotRequests = 0;
  readonly #window = new SendWindow();
  #isFull = false;
  #isDirty = false;
  #coalesce: Timer | undefined;
  #beat: { readonly timer: Timer; readonly atMs: number } | undefined;
  #beats = 0;
  #sentHealth: ExportHealth | undefined;
  #lastBeat: { readonly wallMs: number; readonly monotonicMs: number } | undefined;
  #heardMs: number;
  #helloTimer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;
  /** The state that the last heartbeat reported. */
  #lastReported = '';

  constructor(options: ExporterSessionOptions) {
    this.#options = options;
    this.#versions = options.versions ?? ownVersions;
    this.#heardMs = options.clock.monotonicMs();
  }

  /** The importer, after its Hello. */
  get peer(): ImporterHello | undefined {
    return this.#peer;
  }

  /** Bytes that were sent but not acknowledged. */
  get inFlightBytes(): number {
    return this.#window.bytes;
  }

  /** Waits for the importer's Hello. For a Push, announces ourselves first. */
  start(): void {
    const { clock, limits, streams, via } = this.#options;
    const timeoutMs = helloTimeoutOf(limits, streams());
    this.#helloTimer = clock.after(timeoutMs, () => {
      this.#end({ code: 'protocol', reason: `no Hello within ${timeoutMs} ms` });
    });
    if (via === 'push') this.#send(this.#hello(0), 0);
  }

  /** Handles a frame of the importer. */
  receive(frame: ImporterFrame): void {
    if (this.#state === 'ended') return;
    this.#heardMs = this.#options.clock.monotonicMs();
    if (frame.type === 'hello') {
      this.#receiveHello(frame);
      return;
    }
    if (this.#state === 'waiting') {
      this.#end({ code: 'protocol', reason: `'${frame.type}' before Hello` });
      return;
    }
    switch (frame.type) {
      case 'acknowledge':
        this.#receiveAcknowledge(frame.sequence);
        break;
      case 'bucket-request':
        this.#feed?.askForBuckets(frame.buckets);
        break;
      case 'snapshot-request':
        if (++this.#snapshotRequests > this.#options.limits.badSnapshots) {
          this.#end({ code: 'bad-snapshot', reason: `asked for again: ${frame.reason}` });
          return;
        }
        this.#feed?.askForSnapshot();
        break;
      case 'echo':
        this.#receiveEcho(frame);
        this.#followRhythm(frame.intervalMs);
        break;
      case 'relayed':
        this.#options.relayed?.receive(frame);
        return;
    }
    this.#pump();
  }

  /** Resumes sending, because the transport accepts frames again. */
  drained(): void {
    this.#isFull = false;
    // The importer repeats the last heartbeat of a quiet stream, so no frame may overtake a change of health.
    if (this.#quiet !== undefined && this.#hasUrgentChange) this.#sendHeartbeat();
    this.#pump();
    this.#options.relayed?.drained();
  }

  /** Sends a heartbeat if the health has changed, which a quiet stream with a rhythm does not check by itself. */
  review(): void {
    if (this.#quiet?.rhythm !== undefined && this.#quiet.isDue(this.#health)) this.#sendHeartbeat();
  }

  /** Sends a part of a stream inside this one. Returns false if the transport is full. */
  relay(part: Relayed): boolean {
    this.#send(part, 0);
    return !this.#isFull;
  }

  /** Ends the session, because the transport has closed. */
  lost(reason: string): void {
    this.#end({ code: 'lost', reason });
  }

  /**
   * Sends a goodbye and ends. `leaving` means that the cluster leaves the pool, for `awayForMs` if
   * that is known.
   */
  stop(leaving: boolean, reason: string, awayForMs?: number): void {
    const away = awayForMs === undefined ? {} : { awayForMs };
    if (this.#state === 'streaming') this.#send({ type: 'goodbye', leaving, reason, ...away }, 0);
    this.#end({ code: leaving ? 'left' : 'stopped', reason });
  }

  /** Ends without a goodbye. */
  abort(end: StreamEnd): void {
    this.#end(end);
  }

  #receiveHello(hello: ImporterHello): void {
    if (this.#state !== 'waiting') {
      this.#end({ code: 'protocol', reason: 'a second Hello' });
      return;
    }
    const { clock, limits, figures } = this.#options;
    let { source } = this.#options;
    this.#peer = hello;
    const range = { min: hello.versionMin, max: hello.versionMax };
    const version = commonVersion(this.#versions, range);
    if (hello.wantedCluster !== source.cluster) {
      const reason = `this is cluster '${source.cluster}', not '${hello.wantedCluster}'`;
      this.#end({ code: 'wrong-cluster', reason });
      return;
    }
    if (version === undefined) {
      this.#end({ code: 'version', reason: versionMismatch(range, this.#versions) });
      return;
    }
    const refusal = this.#options.admit(hello);
    if (refusal !== undefined) {
      this.#end(refusal);
      return;
    }
    this.#helloTimer?.cancel();
    source = source.offerFor?.(hello.cluster) ?? source;
    this.#options = { ...this.#options, source };
    // A window smaller than a frame would block the stream.
    this.#window.open(Math.min(limits.windowBytes, Math.max(limits.frameBytes, hello.windowBytes)));
    this.#feed = new ExportFeed({ source, clock, limits, figures }, hello.position);
    figures.acknowledgedRevision =
      hello.position?.epoch === source.epoch ? hello.position.revision : undefined;
    if (limits.quietMs !== undefined) {
      this.#quiet = new QuietHeartbeats(clock, limits.quietMs, source.health);
    }
    this.#state = 'streaming';
    this.#unsubscribe = source.onChange(() => this.#onChange());
    this.#send(this.#hello(version), 0);
    this.#sendHeartbeat();
    this.#awaitBeat();
    this.#pump();
  }

  #receiveAcknowledge(sequence: number): void {
    if (sequence > this.#window.sequence) {
      const reason = `frame ${sequence} acknowledged, ${this.#window.sequence} sent`;
      this.#end({ code: 'protocol', reason });
      return;
    }
    const revision = this.#window.acknowledged(sequence);
    if (revision !== undefined) this.#options.figures.acknowledgedRevision = revision;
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
    // Earlier versions do not say since when.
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
    const { clock, limits, source } = this.#options;
    if (limits.quietMs !== undefined || (intervalMs ?? this.#quiet) === undefined) return;
    if (intervalMs !== this.#quiet?.rhythm?.intervalMs) {
      if (intervalMs === undefined) this.#quiet = undefined;
      else {
        this.#quiet ??= new QuietHeartbeats(clock, canaryQuietMs, source.health);
        const slot = bucketOf(`${source.cluster} ${this.#peer?.cluster ?? ''}`);
        this.#quiet.rhythm = { intervalMs, slot };
      }
      this.#sendHeartbeat();
    }
    this.#awaitBeat();
  }

  /** The health that the heartbeats carry. */
  get #health(): ExportHealth {
    const { ready, health } = this.#options.source;
    return ready ? (this.#quiet?.carried(health) ?? health) : starting;
  }

  get #hasUrgentChange(): boolean {
    return changeKeyOf(this.#options.source.ready, this.#health) !== this.#lastReported;
  }

  /** Sends the first change at once, and collects the following ones for a moment. */
  #onChange(): void {
    if (this.#hasUrgentChange) this.#sendHeartbeat();
    if (this.#coalesce !== undefined) {
      this.#isDirty = true;
      return;
    }
    this.#coalesce = this.#options.clock.after(this.#options.limits.coalesceMs, () => {
      this.#coalesce = undefined;
      if (!this.#isDirty) return;
      this.#isDirty = false;
      this.#onChange();
    });
    this.#pump();
  }

  #onBeat(): void {
    const { clock, limits, figures } = this.#options;
    const unheardMs = clock.monotonicMs() - this.#heardMs;
    const intervalMs = this.#quiet?.rhythm?.intervalMs ?? 0;
    this.#beat = undefined;
    if (limits.quietMs !== undefined) figures.report = this.#quiet?.aged(figures.report);
    else if (unheardMs > Math.max(limits.deafAfterMs, 1.5 * intervalMs)) {
      this.#end({ code: 'silent', reason: `nothing heard for ${Math.round(unheardMs / 1_000)} s` });
      return;
    }
    if (this.#quiet?.isDue(this.#health) !== false) this.#sendHeartbeat();
    this.#awaitBeat();
    this.#pump();
  }

  /** Sets the timer for the next heartbeat, unless it ends sooner anyway. */
  #awaitBeat(): void {
    if (this.#state !== 'streaming') return;
    const { clock, limits, streams } = this.#options;
    const { heartbeatMs, gridMs } = heartbeatScheduleOf(limits, streams());
    const restMs = this.#quiet?.rhythm === undefined ? 0 : Math.ceil(this.#quiet.restMs);
    const delayMs = restMs > 0 ? restMs : onGrid(heartbeatMs, gridMs, clock.nowMs());
    const atMs = clock.monotonicMs() + delayMs;
    if (this.#beat !== undefined && this.#beat.atMs <= atMs) return;
    this.#beat?.timer.cancel();
    this.#beat = { timer: clock.after(delayMs, () => this.#onBeat()), atMs };
  }

  #sendHeartbeat(): void {
    // If the transport is full, a heartbeat would only wait behind other frames. These also show
    // that we are alive.
    if (this.#isFull || this.#state !== 'streaming') return;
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
    this.#send({ ...beat, health: withoutRepeated(health, this.#sentHealth) }, 0);
    this.#sentHealth = health;
  }

  /** Returns what the importer compares with its own content, if it has been sent everything. */
  #proof(): Pick<HeartbeatContent, 'digests' | 'checksum'> {
    const { source, limits } = this.#options;
    if (this.#feed?.isDone !== true) return { digests: undefined };
    if (this.#quiet !== undefined) return this.#quiet.proofOf(source);
    const isDue = this.#beats++ % limits.digestEveryBeats === 0;
    return { digests: isDue ? source.digests() : undefined };
  }

  /** Sends frames while the window is open. */
  #pump(): void {
    while (this.#state === 'streaming' && !this.#isFull && this.#window.isOpen) {
      const next = this.#feed?.next();
      if (next === undefined) return;
      this.#send(next.content, next.bytes);
    }
  }

  #hello(version: number): ExporterContent {
    const { source, node, registry, registryKind = '' } = this.#options;
    return {
      type: 'hello',
      cluster: source.cluster,
      node,
      registry,
      registryKind,
      version,
      versionMin: this.#versions.min,
      versionMax: this.#versions.max,
      position: { epoch: source.epoch, revision: source.revision },
      relays: this.#options.relayed !== undefined,
    };
  }

  #send(content: ExporterContent, bytes: number): void {
    const { limits, figures, port } = this.#options;
    if (this.#state === 'ended') return;
    if (bytes + frameOverheadBytes > limits.messageBytes) {
      this.#end({
        code: 'record-too-large',
        reason: tooLarge(content, bytes, limits.messageBytes),
      });
      return;
    }
    if (content.type === 'records') {
      figures.recordsOut += content.records.length + content.removals.length;
    }
    const sequence =
      content.type === 'heartbeat' || content.type === 'relayed'
        ? 0
        : this.#window.sent(bytes + frameOverheadBytes, revisionAfter(content));
    if (sequence !== 0 && this.#quiet !== undefined) {
      this.#quiet.sentContent();
      this.#awaitBeat();
    }
    if (!port.send({ sequence, ...content })) this.#isFull = true;
  }

  #end(end: StreamEnd): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#helloTimer?.cancel();
    this.#beat?.timer.cancel();
    this.#coalesce?.cancel();
    this.#unsubscribe?.();
    this.#feed = undefined;
    this.#window.clear();
    this.#options.relayed?.close(end.reason);
    this.#options.port.end(end);
  }
}

/** What is measured of an origin that we are ourselves. */
const here = { roundTripMs: 0, clockOffsetMs: 0 } as const;

const starting: ExportHealth = {
  state: 'unknown',
  reason: 'starting: nothing was read completely yet',
};

/** Returns the sum of two figures, if both were measured. */
function sum(left: number | undefined, right: number | undefined): number | undefined {
  return left === undefined || right === undefined ? undefined : left + right;
}

/**
 * Returns what peers should not learn only with the next heartbeat: whether to trust us, our canary's last change, and
 * whether our export may be passed on.
 */
function changeKeyOf(ready: boolean, { state, canary, limited }: ExportHealth): string {
  return `${ready ? state : ''} ${canary?.originTimeMs ?? ''} ${limited === true}`;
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
