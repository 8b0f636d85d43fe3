// The importing side of a stream, independent of the transport. It checks every frame against the state of the stream,
// answers heartbeats and notices silence. The content goes to incoming-export.ts.

import { isDeepStrictEqual } from 'node:util';
import { isPausedReason } from '../../../proto/status/health.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import type { ExportHealth, ImportSink, PeerHeartbeat } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { FrameError } from './frame-error.ts';
import type {
  Echo,
  ExporterFrame,
  ExporterHello,
  Follower,
  HeartbeatContent,
  ImporterFrame,
  PredecessorDirectory,
  MirroredPart,
  StreamEnd,
} from './frames.ts';
import type { HeartbeatPolicy } from './heartbeat-policy.ts';
import { IncomingExport } from './incoming-export.ts';
import { canaryQuietMs, ownVersions } from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import { QuietEchoes } from './quiet-echoes.ts';
import type { StreamFigures } from './stream-figures.ts';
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
  /** The name of our own site. */
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  /** Identity of the registry that the wanted site is known to serve. Empty if unknown. */
  readonly wantedRegistry: string;
  /** `push` if the peer opened the stream. Then it announces itself first. */
  readonly via: 'pull' | 'push';
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly successors?: PredecessorDirectory | undefined;
  readonly isTooOld?: ((site: string) => boolean) | undefined;
  readonly figures: StreamFigures;
  readonly port: ImporterPort;
  readonly policy: HeartbeatPolicy;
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
  onMirrored?(part: MirroredPart): void;
  /** Returns the sites that follow the peer through us. */
  followers?(): readonly Follower[];
}

export class ImporterSession {
  readonly #options: ImporterSessionOptions;
  readonly #versions: VersionRange;
  #state: 'announced' | 'greeting' | 'streaming' | 'ended';
  readonly #incoming: IncomingExport;
  #sequence = 0;
  #heardMs: number;
  #isAccepted = false;
  /** Whether the peer was too old at any time of this session. Its records are dropped from then on. */
  #wasTooOld = false;
  /** As our Hello has said. */
  #heedsLists = false;
  #noCalls: PeerHeartbeat['noCalls'];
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
  #reviewedMs = -Infinity;
  #watch: Timer | undefined;

  constructor(options: ImporterSessionOptions) {
    this.#options = options;
    this.#versions = options.versions ?? ownVersions;
    this.#incoming = new IncomingExport(options, {
      send: (frame) => options.port.send(frame),
      end: (end) => this.#end(end),
      onDelta: () => this.#quiet?.receivedRecords(),
    });
    if (!options.policy.detectsSilence) this.#quiet = new QuietEchoes(options.clock, true);
    this.#state = options.via === 'push' ? 'announced' : 'greeting';
    this.#heardMs = options.clock.monotonicMs();
  }

  /** Whether the peer was accepted and the stream is in use. */
  get isStreaming(): boolean {
    return this.#state === 'streaming';
  }

  /**
   * When the last frame arrived, or until when a quiet stream needed none, monotonic. `undefined` before the peer was accepted, because
   * neither our own attempt to connect nor the answer of another site shows that it is alive.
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

  /** The site that mirrors this stream was heard, and hears the peer: that counts as a heartbeat without changes. */
  renew(): void {
    const { sink, clock } = this.#options;
    if (this.#state !== 'streaming' || this.#lastBeat === undefined) return;
    this.#heardMs = clock.monotonicMs();
    sink.heartbeat({ ...this.#lastBeat, provenEqual: false, receivedAtMs: clock.nowMs() });
  }

  /** Sends an echo if there is news, which a quiet stream of a large pool rarely checks by itself. */
  review(): void {
    if (this.#state !== 'streaming' || this.#quiet === undefined || this.#lastBeat === undefined)
      return;
    if (this.#options.policy.detectsSilence && this.#pauseMs === 0) return;
    const echo = this.#echoOf(0, this.#options.clock.nowMs(), false);
    this.#reviewedMs = this.#options.clock.monotonicMs();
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
    if (frame.type === 'mirrored') {
      this.#options.onMirrored?.(frame);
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
    if (this.#incoming.refusedMs !== undefined) return;
    if (frame.type === 'hello') {
      this.#receiveHello(frame);
    } else {
      if (this.#state !== 'streaming') throw new FrameError(`'${frame.type}' before Hello`);
      if (this.#refusesVersion()) return;
      switch (frame.type) {
        case 'snapshot-begin':
          this.#isBeatOutdated = true;
          this.#incoming.beginSnapshot(frame.position, frame);
          break;
        case 'records':
          this.#incoming.takeRecords(frame);
          break;
        case 'snapshot-end':
          this.#isBeatOutdated = true;
          this.#incoming.endSnapshot(frame.position, frame.digests, frame.health);
          break;
        case 'bucket-content':
          this.#incoming.takeBucket(frame, this.#lastBeat?.health);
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
    const { sink, wantedRegistry, policy } = this.#options;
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
    if (hello.knowsCalls !== true) this.#noCalls = policy.isMirrored ? 'mirrored' : 'unsupported';
    this.#incoming.resume();
    this.#watch?.cancel();
    if (this.#quiet === undefined) this.#watchSilence();
    else this.#watch = policy.repeat(this.#options.clock, () => this.#onQuietBeat());
    this.#options.successors?.greeted(hello);
    this.#options.onConnected?.(hello);
  }

  #receiveHeartbeat(beat: HeartbeatContent): void {
    const { sink, clock, policy, figures, port } = this.#options;
    if (this.#endsRefusal()) return;
    const receivedAtMs = clock.nowMs();
    const { provenEqual: isEqual, wantsDigests } = this.#incoming.compare(beat);
    if (isEqual) figures.provenEqualMs = receivedAtMs;
    // Equal lists say nothing if our registry does not answer.
    const provenEqual = isEqual && sink.isAnswering?.() !== false;
    figures.roundTripMs = beat.roundTripMs;
    figures.clockOffsetMs = beat.clockOffsetMs;
    const { position, clockOffsetMs, roundTripMs } = beat;
    const told = withRepeated(beat.health, this.#lastBeat?.health);
    // An unknown state proves no absence, and the end of a move would remove copies.
    const health: ExportHealth = this.#refusesVersion()
      ? { state: 'unknown', reason: 'its syncer is too old', registryNames: told.registryNames }
      : told;
    const measured = { clockOffsetMs, roundTripMs, provenEqual, receivedAtMs };
    if (policy.detectsSilence) {
      if (beat.intervalMs === undefined) this.#quiet = undefined;
      else this.#quiet ??= new QuietEchoes(clock, false);
    }
    const quietMs = this.#quiet && canaryQuietMs;
    const intervalMs = Math.min(beat.intervalMs ?? 0, this.#options.intervalMs?.() ?? 0);
    this.#allowPause(intervalMs);
    this.#lastBeat = { position, health, ...measured, quietMs, intervalMs, noCalls: this.#noCalls };
    this.#isBeatOutdated = false;
    sink.heartbeat(this.#lastBeat);
    this.#options.onHealth?.(isSure(health));
    const echo = this.#echoOf(beat.senderTimeMs, receivedAtMs, provenEqual);
    if (this.#quiet === undefined) this.#answer(echo);
    else port.send(this.#quiet.sent(wantsDigests ? { ...echo, wantsDigests } : echo));
  }

  #echoOf(senderTimeMs: number, receiverTimeMs: number, provenEqual: boolean): Echo {
    const report = this.#options.sink.report();
    const followers = this.#options.followers?.() ?? [];
    const times = { senderTimeMs, receiverTimeMs };
    // Regular heartbeats measure how long a replica is unsure, and how long an export is refused.
    const isSettled =
      this.#lastBeat?.health.state === 'healthy' && this.#incoming.refusedMs === undefined;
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
    const { clock, policy, port } = this.#options;
    const reported = [echo.report, echo.followers, echo.intervalMs];
    // The echo also tells the exporter that we are alive, so some are sent without any change.
    const atMs = clock.monotonicMs();
    const isDue = atMs - (this.#echo?.atMs ?? -Infinity) >= policy.echoMs;
    if (!isDue && !echo.provenEqual && isDeepStrictEqual(reported, this.#echo?.reported)) return;
    this.#echo = { reported, atMs };
    port.send(echo);
  }

  #refusesVersion(): boolean {
    return (this.#wasTooOld ||= this.#options.isTooOld?.(this.#options.sink.cluster) === true);
  }

  /** Ends the stream if a refused export is to be asked for again. Returns whether it did. */
  #endsRefusal(): boolean {
    const { clock, limits, sink, isTooOld } = this.#options;
    if (this.#wasTooOld && isTooOld?.(sink.cluster) === false) {
      this.#end({ code: 'lost', reason: 'it was upgraded, and its export is asked for again' });
      return true;
    }
    if (this.#heedsLists !== (sink.heedsAccessLists === true)) {
      this.#end({
        code: 'lost',
        reason: 'the registry here has told whether it heeds access lists',
      });
      return true;
    }
    const refusedMs = this.#incoming.refusedMs ?? Infinity;
    if (clock.monotonicMs() - refusedMs < limits.refusedForMs) return false;
    this.#end({ code: 'lost', reason: 'its export was too large, and is asked for again' });
    return true;
  }

  /** Does what a heartbeat without changes would cause, because a tunnel is only open while the peer lives. */
  #onQuietBeat(): void {
    const { clock, policy } = this.#options;
    this.#heardMs = clock.monotonicMs();
    if (this.#endsRefusal() || this.#lastBeat === undefined) return;
    if (!this.#isBeatOutdated) this.renew();
    this.#options.onHealth?.(isSure(this.#lastBeat.health));
    if (this.#heardMs - this.#reviewedMs >= policy.pollMs) this.review();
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
      ...((this.#heedsLists = sink.heedsAccessLists === true) && { heedsAccessLists: true }),
      predecessors: this.#options.successors?.predecessorsOf(cluster),
    });
  }

  #watchSilence(): void {
    const { clock, policy } = this.#options;
    const limitMs =
      this.#state === 'streaming'
        ? this.#pauseMs + policy.limits.silentAfterMs
        : policy.helloTimeoutMs;
    const quietMs = clock.monotonicMs() - this.#heardMs;
    if (quietMs >= limitMs) {
      this.#end({ code: 'silent', reason: `nothing heard for ${Math.round(quietMs / 1_000)} s` });
      return;
    }
    const delayMs = policy.align(limitMs - quietMs, clock.nowMs());
    this.#watch = clock.after(delayMs, () => this.#watchSilence());
  }

  #end(end: StreamEnd): void {
    if (this.#state === 'ended') return;
    const { clock, policy } = this.#options;
    if (!policy.detectsSilence) this.#heardMs = clock.monotonicMs();
    this.#state = 'ended';
    this.#watch?.cancel();
    this.#incoming.close();
    this.#options.port.end(end);
  }
}

/** During a pause, no other replica would send more. */
function isSure({ state, reason }: PeerHeartbeat['health']): boolean {
  return state === 'healthy' || isPausedReason(reason);
}
