// The exporting side of a stream, independent of the transport. It only takes frames from
// export-feed.ts while the peer's window is open, so that a slow peer needs no more memory than its
// window. The heartbeats are in outgoing-heartbeats.ts.

import { pausedReason } from '../../model/health-reason.ts';
import { oldestVersion } from '../../model/oldest-version.ts';
import type { ExportSource } from '../../model/records.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { ExportFeed } from './export-feed.ts';
import { frameOverheadBytes, revisionAfter, tooLarge } from './frame-filling.ts';
import type {
  ExporterContent,
  ExporterFrame,
  ImporterFrame,
  ImporterHello,
  PredecessorDirectory,
  MirroredPart,
  StreamEnd,
} from './frames.ts';
import type { HeartbeatPolicy } from './heartbeat-policy.ts';
import { ownVersions } from './limits.ts';
import type { ReplicationLimits } from './limits.ts';
import { OutgoingHeartbeats } from './outgoing-heartbeats.ts';
import type { MirroredStreams } from './mirrored-streams.ts';
import { SendWindow } from './send-window.ts';
import type { StreamFigures } from './stream-figures.ts';
import { commonVersion, versionMismatch } from './versions.ts';
import type { VersionRange } from './versions.ts';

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
  readonly successors?: PredecessorDirectory | undefined;
  readonly isTooOld?: ((site: string) => boolean) | undefined;
  readonly figures: StreamFigures;
  readonly port: ExporterPort;
  readonly policy: HeartbeatPolicy;
  /** The streams of other sites inside this one. Only set if we mirror. */
  readonly mirrored?: MirroredStreams<ImporterFrame, ExporterFrame> | undefined;
  /** What we measured of the origin, if we mirror its export. */
  readonly origin?: Pick<StreamFigures, 'roundTripMs' | 'clockOffsetMs'> | undefined;
  /** Checks the importer's Hello. Returns the error if it is refused. */
  admit(hello: ImporterHello): StreamEnd | undefined;
}

/** The site that is too old shows these words in its own status. */
const tooOldReason = `this syncer is too old for that site. Upgrade it to ${oldestVersion} or newer`;

export class ExporterSession {
  #options: ExporterSessionOptions;
  readonly #versions: VersionRange;
  #state: 'waiting' | 'streaming' | 'ended' = 'waiting';
  #peer: ImporterHello | undefined;
  /** The rest that the peer still needs. `undefined` before its Hello. */
  #feed: ExportFeed | undefined;
  /** `undefined` before the Hello of the peer. */
  #heartbeats: OutgoingHeartbeats | undefined;
  #snapshotRequests = 0;
  readonly #window = new SendWindow();
  #isFull = false;
  #isDirty = false;
  #coalesce: Timer | undefined;
  #heardMs: number;
  #helloTimer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;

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
    const { clock, policy, via } = this.#options;
    const timeoutMs = policy.helloTimeoutMs;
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
        this.#heartbeats?.receive(frame);
        break;
      case 'mirrored':
        this.#options.mirrored?.receive(frame);
        return;
    }
    this.#pump();
  }

  /** Resumes sending, because the transport accepts frames again. */
  drained(): void {
    this.#isFull = false;
    this.#heartbeats?.drained();
    this.#pump();
    this.#options.mirrored?.drained();
  }

  /** Sends a heartbeat if the health has changed, which a quiet stream of a large pool rarely checks by itself. */
  review(): void {
    this.#heartbeats?.review();
  }

  /** Sends a part of a stream inside this one. Returns false if the transport is full. */
  mirror(part: MirroredPart): boolean {
    this.#send(part, 0);
    return !this.#isFull;
  }

  /** Ends the session, because the transport has closed. */
  lost(reason: string): void {
    this.#end({ code: 'lost', reason });
  }

  /**
   * Sends a goodbye and ends. `leaving` means that the site leaves the pool, for `awayForMs` if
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
    this.#options.successors?.greeted(hello);
    const whole = source;
    const pauseReason = (): string | undefined => {
      if (this.#options.isTooOld?.(hello.cluster) === true) return tooOldReason;
      return whole.isPausedFor?.(hello.cluster) === true ? pausedReason : undefined;
    };
    const isPaused = (): boolean => pauseReason() !== undefined;
    source = source.offerFor?.(hello.cluster, hello.heedsAccessLists === true) ?? source;
    this.#options = { ...this.#options, source };
    // A window smaller than a frame would block the stream.
    this.#window.open(Math.min(limits.windowBytes, Math.max(limits.frameBytes, hello.windowBytes)));
    this.#feed = new ExportFeed({ source, clock, limits, figures, isPaused }, hello.position);
    figures.acknowledgedRevision =
      hello.position?.epoch === source.epoch ? hello.position.revision : undefined;
    this.#heartbeats = new OutgoingHeartbeats(this.#options, {
      peer: hello.cluster,
      pauseReason,
      heardMs: () => this.#heardMs,
      isFull: () => this.#isFull,
      hasSentAll: () => this.#feed?.isDone === true,
      send: (beat) => this.#send(beat, 0),
      end: (end) => this.#end(end),
      onTick: () => this.#pump(),
    });
    this.#state = 'streaming';
    this.#unsubscribe = source.onChange(() => this.#onChange());
    this.#send(this.#hello(version), 0);
    this.#heartbeats.start();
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

  /** Sends the first change at once, and collects the following ones for a moment. */
  #onChange(): void {
    this.#heartbeats?.sourceChanged();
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
      relays: this.#options.mirrored !== undefined,
      ...(source.callsRequested !== undefined && { knowsCalls: true }),
      predecessors: this.#options.successors?.predecessorsOf(source.cluster),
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
      content.type === 'heartbeat' || content.type === 'mirrored'
        ? 0
        : this.#window.sent(bytes + frameOverheadBytes, revisionAfter(content));
    if (sequence !== 0) this.#heartbeats?.sentContent();
    if (!port.send({ sequence, ...content })) this.#isFull = true;
  }

  #end(end: StreamEnd): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    this.#helloTimer?.cancel();
    this.#heartbeats?.stop();
    this.#coalesce?.cancel();
    this.#unsubscribe?.();
    this.#feed = undefined;
    this.#window.clear();
    this.#options.mirrored?.close(end.reason);
    this.#options.port.end(end);
  }
}
