// The importing side of a stream, independent of the transport. It checks every frame against the
// state of the stream, and passes only verified content to the sink.

import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../proto/error-message.ts';
import { checksumOf, differingBuckets } from '../../model/digest.ts';
import type { ExportHealth, ImportSink, PeerHeartbeat, Position } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { BucketRepair } from './bucket-repair.ts';
import { FrameError } from './frame-error.ts';
import type { Echo, ExporterFrame, ExporterHello, HeartbeatContent } from './frames.ts';
import type { Follower, ImporterFrame, RecordsContent, Relayed, StreamEnd } from './frames.ts';
import { IncomingSnapshot } from './incoming-snapshot.ts';
import {
  canaryQuietMs,
  helloTimeoutOf,
  onGrid,
  ownVersions,
  heartbeatScheduleOf,
} from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import { QuietEchoes } from './quiet-echoes.ts';
import type { EdgeFigures } from './stream-figures.ts';
import { commonVersion, versionMismatch } from './versions.ts';
import type { VersionRange } from './versions.ts';
import { withRepeated } from './unexported.ts';

export interface ImporterPort {
  send(frame: ImporterFrame): void;
  /** Called once when the session has ended. The transport must close. */
  end(end: StreamEnd): void;
}

export interface ImporterSessionOptions {
  readonly sink: ImportSink;
  /** The name of our own cluster. */
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  /** Identity of the registry that the wanted cluster is known to serve. Empty if unknown. */
  readonly wantedRegistry: string;
  /** `push` if the peer opened the stream. Then it announces itself first. */
  readonly via: 'pull' | 'push';
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly figures: EdgeFigures;
  readonly port: ImporterPort;
  /** How many streams share the echoes of this syncer. */
  readonly streams: () => number;
  /** Returns the interval of heartbeats to ask for, if the stream may be quiet. */
  intervalMs?(): number | undefined;
  /** Called when the peer is the wanted one and the stream is in use. */
  onConnected?(hello: ExporterHello): void;
  /** Called with each heartbeat, and as often in a tunnel: whether the peer trusts its own registry. */
  onHealth?(isHealthy: boolean): void;
  /** Called when a whole snapshot was applied, with its number of records. */
  onSnapshot?(records: number): void;
  /** Called when the sink has no memory for the export. */
  onRefused?(): void;
  /** Called with the parts of streams inside this one. */
  onRelayed?(part: Relayed): void;
  /** Returns the sites that follow the peer through us. */
  followers?(): readonly Follower[];
}

export class ImporterSession {
  readonly #options: ImporterSessionOptions;
  readonly #versions: VersionRange;
  #state: 'announced' | 'greeting' | 'streaming' | 'ended';
  /** The position that was applied. `undefined` if a snapshot must come first. */
  #position: Position | undefined;
  #snapshot: IncomingSnapshot | undefined;
  #badSnapshots = 0;
  /** Whether a new snapshot was requested. Changes that are still on the way are ignored. */
  #isAwaitingSnapshot = false;
  /**
   * When the sink refused the export, monotonic. The stream stays open, because the peer is not silent. Without
   * acknowledgements, it soon sends only heartbeats.
   */
  #refusedMs: number | undefined;
  #sequence = 0;
  readonly #repairs: BucketRepair;
  #heardMs: number;
  #isAccepted = false;
  /** The last report that was sent to the exporter, and when, monotonic. */
  #echo: { readonly reported: readonly unknown[]; readonly atMs: number } | undefined;
  /** Set once there was a heartbeat. */
  #lastBeat: PeerHeartbeat | undefined;
  /** Whether a snapshot has begun or ended since that heartbeat, whose position and health may then be outdated. */
  #isBeatOutdated = false;
  /** Only set while the stream is quiet. */
  #quiet: QuietEchoes | undefined;
  /** How long a quiet stream outside a tunnel may be without a frame before its silence begins. */
  #pauseMs = 0;
  #watch: Timer | undefined;

  constructor(options: ImporterSessionOptions) {
    this.#options = options;
    this.#versions = options.versions ?? ownVersions;
    this.#repairs = new BucketRepair(options);
    if (options.limits.quietMs !== undefined) this.#quiet = new QuietEchoes(options.clock, true);
    this.#state = options.via === 'push' ? 'announced' : 'greeting';
    this.#heardMs = options.clock.monotonicMs();
  }

  /** Whether the peer was accepted and the stream is in use. */
  get isStreaming(): boolean {
    return this.#state === 'streaming';
  }

  /**
   * When the last frame arrived, or until when a quiet stream needed none, monotonic. `undefined` before the peer was accepted, because
   * neither our own attempt to connect nor the answer of another cluster shows that it is alive.
   */
  get heardMs(): number | undefined {
    if (!this.#isAccepted) return undefined;
    return Math.min(this.#options.clock.monotonicMs(), this.#heardMs + this.#pauseMs);
  }

  /** Sends the Hello, or waits for the announcement of a Push. */
  start(): void {
    this.#watchSilence();
    if (this.#state === 'greeting') this.#sendHello();
  }

  /** The site that relays this stream was heard, and hears the peer: that counts as a heartbeat without changes. */
  renew(): void {
    const { sink, clock } = this.#options;
    if (this.#state !== 'streaming' || this.#lastBeat === undefined) return;
    this.#heardMs = clock.monotonicMs();
    sink.heartbeat({ ...this.#lastBeat, provenEqual: false, receivedAtMs: clock.nowMs() });
  }

  /** Sends an echo if there is news, which a quiet stream outside a tunnel does not check by itself. */
  review(): void {
    if (this.#state !== 'streaming' || this.#quiet === undefined || this.#pauseMs === 0) return;
    const echo = this.#echoOf(0, this.#options.clock.nowMs(), false);
    this.#sendNews(this.#quiet, echo);
    // The exporter confirms a shorter interval at once.
    const waitedMs = this.#options.clock.monotonicMs() - this.#heardMs;
    if ((echo.intervalMs ?? 0) < this.#pauseMs) this.#allowPause(Math.min(waitedMs, this.#pauseMs));
  }

  /** Handles a frame of the exporter. A frame that violates the protocol is not applied at all. */
  receive(frame: ExporterFrame): void {
    if (this.#state === 'ended') return;
    this.#heardMs = this.#options.clock.monotonicMs();
    try {
      this.#receive(frame);
    } catch (error) {
      this.#end({
        code: 'protocol',
        reason: errorMessage(error),
      });
    }
  }

  /** Ends the session, because the transport has closed. */
  lost(reason: string): void {
    this.#end({ code: 'lost', reason });
  }

  /** Ends the session. */
  abort(end: StreamEnd): void {
    this.#end(end);
  }

  #receive(frame: ExporterFrame): void {
    if (frame.type === 'heartbeat') {
      if (this.#state !== 'streaming') throw new FrameError('heartbeat before Hello');
      this.#receiveHeartbeat(frame);
      return;
    }
    if (frame.type === 'relayed') {
      this.#options.onRelayed?.(frame);
      return;
    }
    if (frame.sequence !== this.#sequence + 1) {
      throw new FrameError(`frame ${frame.sequence} after ${this.#sequence}`);
    }
    this.#sequence = frame.sequence;
    if (frame.type === 'goodbye') {
      const { leaving, reason, awayForMs } = frame;
      if (awayForMs !== undefined) this.#options.sink.away?.(awayForMs);
      const away = awayForMs === undefined ? {} : { awayForMs };
      this.#end({ code: leaving ? 'left' : 'goodbye', reason, ...away });
      return;
    }
    if (this.#refusedMs !== undefined) return;
    if (frame.type === 'hello') {
      this.#receiveHello(frame);
    } else {
      if (this.#state !== 'streaming') throw new FrameError(`'${frame.type}' before Hello`);
      switch (frame.type) {
        case 'snapshot-begin':
          this.#beginSnapshot(frame.position, frame.records);
          break;
        case 'records':
          if (this.#snapshot === undefined) this.#applyDelta(frame);
          else this.#applyToSnapshot(this.#snapshot, frame);
          break;
        case 'snapshot-end':
          this.#endSnapshot(frame.position, frame.digests, frame.health);
          break;
        case 'bucket-content':
          this.#repairs.take(frame, this.#position, this.#lastBeat?.health);
          break;
      }
    }
    if (!this.#hasEnded()) {
      this.#options.port.send({ type: 'acknowledge', sequence: frame.sequence });
    }
  }

  #hasEnded(): boolean {
    return this.#state === 'ended';
  }

  #receiveHello(hello: ExporterHello): void {
    const { sink, wantedRegistry } = this.#options;
    if (this.#state === 'streaming') throw new FrameError('a second Hello');
    if (hello.cluster !== sink.cluster) {
      const reason = `cluster '${hello.cluster}' answered instead of '${sink.cluster}'`;
      this.#end({ code: 'wrong-cluster', reason });
      return;
    }
    if (wantedRegistry !== '' && hello.registry !== '' && hello.registry !== wantedRegistry) {
      const reason =
        `cluster '${hello.cluster}' at another registry answered (${hello.registry} instead of ` +
        `${wantedRegistry}): two sites use one name; give one of them another --cluster-name`;
      this.#end({ code: 'wrong-cluster', reason });
      return;
    }
    const range = { min: hello.versionMin, max: hello.versionMax };
    const common = commonVersion(this.#versions, range);
    const isAnnouncement = this.#state === 'announced';
    const isSpoken = hello.version >= this.#versions.min && hello.version <= this.#versions.max;
    if (common === undefined || (!isAnnouncement && !isSpoken)) {
      this.#end({ code: 'version', reason: versionMismatch(this.#versions, range) });
      return;
    }
    if (isAnnouncement) {
      this.#state = 'greeting';
      this.#sendHello();
      return;
    }
    this.#state = 'streaming';
    this.#isAccepted = true;
    // Our Hello asked to continue from here. The exporter sends a snapshot if its log has another
    // epoch or does not reach back that far.
    this.#position = sink.position;
    this.#watch?.cancel();
    if (this.#quiet === undefined) this.#watchSilence();
    else this.#awaitQuietBeat(this.#quiet);
    this.#options.onConnected?.(hello);
  }

  #beginSnapshot(position: Position, records: number): void {
    const { sink, clock, figures } = this.#options;
    if (this.#snapshot !== undefined) throw new FrameError('a snapshot within a snapshot');
    this.#isAwaitingSnapshot = false;
    this.#isBeatOutdated = true;
    if (!this.#admit(records)) return;
    this.#repairs.clear();
    this.#position = undefined;
    this.#snapshot = new IncomingSnapshot(position, records, clock);
    figures.snapshots++;
    sink.snapshotBegin(position);
  }

  #applyToSnapshot(snapshot: IncomingSnapshot, frame: RecordsContent): void {
    const { sink, clock, figures } = this.#options;
    snapshot.add(frame);
    figures.recordsIn += frame.records.length;
    sink.upsert(frame.records, clock.nowMs());
  }

  #endSnapshot(position: Position, digests: readonly number[], health: ExportHealth): void {
    const { sink, clock, limits, figures, port } = this.#options;
    const snapshot = this.#snapshot;
    if (snapshot === undefined) throw new FrameError('the end of no snapshot');
    const reason = snapshot.validationError(position, digests);
    this.#snapshot = undefined;
    this.#isBeatOutdated = true;
    if (reason === undefined) {
      this.#badSnapshots = 0;
      this.#position = position;
      figures.lastSnapshot = snapshot.figures();
      figures.provenEqualMs = clock.nowMs();
      sink.snapshotEnd(position, health);
      this.#options.onSnapshot?.(figures.lastSnapshot.records);
      return;
    }
    if (++this.#badSnapshots >= limits.badSnapshots) {
      const text = `${this.#badSnapshots} snapshots in a row were wrong: ${reason}`;
      this.#end({ code: 'bad-snapshot', reason: text });
      return;
    }
    this.#isAwaitingSnapshot = true;
    port.send({ type: 'snapshot-request', reason });
  }

  #applyDelta(frame: RecordsContent): void {
    const { sink, clock, figures } = this.#options;
    if (this.#isAwaitingSnapshot) return;
    const position = this.#position;
    if (position === undefined) throw new FrameError('changes without a snapshot before them');
    const { records, removals, revision } = frame;
    if (revision < position.revision) {
      throw new FrameError(`revision ${revision} after ${position.revision}`);
    }
    const beyond = [...records, ...removals].find((entry) => entry.revision > revision);
    if (beyond !== undefined) {
      throw new FrameError(`'${beyond.key}' of ${beyond.revision} in a frame up to ${revision}`);
    }
    figures.recordsIn += records.length + removals.length;
    this.#quiet?.receivedRecords();
    const nowMs = clock.nowMs();
    if (records.length > 0) sink.upsert(records, nowMs);
    if (removals.length > 0) sink.remove(removals, nowMs);
    this.#position = { epoch: position.epoch, revision };
    sink.advance(this.#position);
    if (records.length > 0) this.#admit();
  }

  #admit(records?: number): boolean {
    const { sink, clock } = this.#options;
    if (sink.admit?.(records) !== false) return true;
    this.#refusedMs = clock.monotonicMs();
    this.#position = undefined;
    this.#options.onRefused?.();
    return false;
  }

  #receiveHeartbeat(beat: HeartbeatContent): void {
    const { sink, clock, limits, figures, port } = this.#options;
    if (this.#endsRefusal()) return;
    const receivedAtMs = clock.nowMs();
    let provenEqual = false;
    let wantsDigests = false;
    // Digests can only be compared at exactly the same position.
    const isThere = isDeepStrictEqual(this.#position, beat.position);
    if (isThere && beat.digests !== undefined) {
      const drifted = differingBuckets(sink.digests(), beat.digests);
      provenEqual = drifted.length === 0;
      if (!provenEqual && this.#repairs.begin(drifted)) {
        port.send({ type: 'bucket-request', buckets: drifted });
      }
    } else if (isThere && beat.checksum !== undefined) {
      provenEqual = checksumOf(sink.digests()) === beat.checksum;
      wantsDigests = !provenEqual;
    }
    if (provenEqual) figures.provenEqualMs = receivedAtMs;
    // Equal lists say nothing if our registry does not answer.
    provenEqual &&= sink.isAnswering?.() !== false;
    figures.roundTripMs = beat.roundTripMs;
    figures.clockOffsetMs = beat.clockOffsetMs;
    const { position, clockOffsetMs, roundTripMs } = beat;
    const health = withRepeated(beat.health, this.#lastBeat?.health);
    const measured = { clockOffsetMs, roundTripMs, provenEqual, receivedAtMs };
    if (limits.quietMs === undefined) {
      if (beat.intervalMs === undefined) this.#quiet = undefined;
      else this.#quiet ??= new QuietEchoes(clock, false);
    }
    const quietMs = this.#quiet && (limits.quietMs ?? canaryQuietMs);
    const intervalMs = Math.min(beat.intervalMs ?? 0, this.#options.intervalMs?.() ?? 0);
    this.#allowPause(intervalMs);
    this.#lastBeat = { position, health, ...measured, quietMs, intervalMs };
    this.#isBeatOutdated = false;
    sink.heartbeat(this.#lastBeat);
    this.#options.onHealth?.(health.state === 'healthy');
    const echo = this.#echoOf(beat.senderTimeMs, receivedAtMs, provenEqual);
    if (this.#quiet === undefined) this.#answer(echo);
    else port.send(this.#quiet.sent(wantsDigests ? { ...echo, wantsDigests } : echo));
  }

  #echoOf(senderTimeMs: number, receiverTimeMs: number, provenEqual: boolean): Echo {
    const report = this.#options.sink.report();
    const followers = this.#options.followers?.() ?? [];
    const times = { senderTimeMs, receiverTimeMs };
    // Regular heartbeats measure how long a replica is unsure, and how long an export is refused.
    const isSettled = this.#lastBeat?.health.state === 'healthy' && this.#refusedMs === undefined;
    const intervalMs = isSettled ? this.#options.intervalMs?.() : undefined;
    return { type: 'echo', ...times, provenEqual, report, followers, intervalMs };
  }

  #allowPause(pauseMs: number): void {
    const isShorter = pauseMs < this.#pauseMs;
    this.#pauseMs = pauseMs;
    if (!isShorter) return;
    this.#watch?.cancel();
    this.#watchSilence();
  }

  #answer(echo: Echo): void {
    const { clock, limits, port, streams } = this.#options;
    const reported = [echo.report, echo.followers, echo.intervalMs];
    // The echo also tells the exporter that we are alive, so some are sent without any change.
    const atMs = clock.monotonicMs();
    const isDue =
      atMs - (this.#echo?.atMs ?? -Infinity) >= heartbeatScheduleOf(limits, streams()).echoMs;
    if (!isDue && !echo.provenEqual && isDeepStrictEqual(reported, this.#echo?.reported)) return;
    this.#echo = { reported, atMs };
    port.send(echo);
  }

  /** Ends the stream if a refused export is to be asked for again. Returns whether it did. */
  #endsRefusal(): boolean {
    const { clock, limits } = this.#options;
    if (clock.monotonicMs() - (this.#refusedMs ?? Infinity) < limits.refusedForMs) return false;
    this.#end({ code: 'lost', reason: 'its export was too large, and is asked for again' });
    return true;
  }

  #awaitQuietBeat(quiet: QuietEchoes): void {
    const { clock, limits, streams } = this.#options;
    const { heartbeatMs, gridMs } = heartbeatScheduleOf(limits, streams());
    this.#watch = clock.after(onGrid(heartbeatMs, gridMs, clock.nowMs()), () => {
      this.#awaitQuietBeat(quiet);
      this.#onQuietBeat(quiet);
    });
  }

  /** Does what a heartbeat without changes would cause, because a tunnel is only open while the peer lives. */
  #onQuietBeat(quiet: QuietEchoes): void {
    const { clock } = this.#options;
    this.#heardMs = clock.monotonicMs();
    if (this.#endsRefusal() || this.#lastBeat === undefined) return;
    if (!this.#isBeatOutdated) this.renew();
    this.#options.onHealth?.(this.#lastBeat.health.state === 'healthy');
    this.#sendNews(quiet, this.#echoOf(0, clock.nowMs(), false));
  }

  #sendNews(quiet: QuietEchoes, echo: Echo): void {
    const { sink, port } = this.#options;
    const wantsHeartbeats = quiet.wantsHeartbeats(sink.isAnswering?.() !== false);
    if (wantsHeartbeats) port.send(quiet.sent({ ...echo, wantsHeartbeats }));
    else if (quiet.hasNews(echo)) port.send(quiet.sent(echo));
  }

  #sendHello(): void {
    const { sink, cluster, node, registry, limits, port } = this.#options;
    port.send({
      type: 'hello',
      cluster,
      node,
      registry,
      versionMin: this.#versions.min,
      versionMax: this.#versions.max,
      position: sink.position,
      windowBytes: limits.windowBytes,
      wantedCluster: sink.cluster,
    });
  }

  #watchSilence(): void {
    const { clock, limits, streams } = this.#options;
    const limitMs =
      this.#state === 'streaming'
        ? this.#pauseMs + limits.silentAfterMs
        : helloTimeoutOf(limits, streams());
    const quietMs = clock.monotonicMs() - this.#heardMs;
    if (quietMs >= limitMs) {
      this.#end({ code: 'silent', reason: `nothing heard for ${Math.round(quietMs / 1_000)} s` });
      return;
    }
    const delayMs = onGrid(
      limitMs - quietMs,
      heartbeatScheduleOf(limits, streams()).gridMs,
      clock.nowMs(),
    );
    this.#watch = clock.after(delayMs, () => this.#watchSilence());
  }

  #end(end: StreamEnd): void {
    if (this.#state === 'ended') return;
    const { clock, limits } = this.#options;
    if (limits.quietMs !== undefined) this.#heardMs = clock.monotonicMs();
    this.#state = 'ended';
    this.#watch?.cancel();
    this.#snapshot = undefined;
    this.#repairs.clear();
    this.#options.port.end(end);
  }
}
