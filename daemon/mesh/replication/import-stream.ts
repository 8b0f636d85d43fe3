// The export that we receive from one peer, over all sessions: which one is in use, and whether
// the peer is connected, silent or has left.

import type { ImportSink, StreamState } from '../../model/records.ts';
import { Moment, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { decodeExporterFrame, encodeImporterFrame } from './frame-codec.ts';
import type {
  ExporterFrame,
  Follower,
  ImporterFrame,
  PredecessorDirectory,
  StreamEnd,
} from './frames.ts';
import { carrierOf, HeartbeatPolicy, type Carrier } from './heartbeat-policy.ts';
import { ImporterSession } from './importer-session.ts';
import type { ImporterPort } from './importer-session.ts';
import type { ReplicationLimits } from './limits.ts';
import type { StreamStatus } from './stream-status.ts';
import { MirroredStreams } from './mirrored-streams.ts';
import type { BindingOptions, OpenedSession } from './stream-binding.ts';
import { newFigures } from './stream-figures.ts';
import type { VersionRange } from './versions.ts';

export interface ImportStreamOptions {
  readonly sink: ImportSink;
  /** The name of our own site. */
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly successors?: PredecessorDirectory | undefined;
  readonly isTooOld?: ((site: string) => boolean) | undefined;
  readonly logger: Logger;
  /** The mirror that is tried first, if any. */
  readonly mirror?: string | undefined;
  /** How many peers share the echoes of this syncer. */
  readonly streams: () => number;
  /** Returns whether we can rely on gossip to notice the failure of this member. */
  isWatched?(node: string): boolean;
  /** Called when the replica at the other end has been unsure of its registry for too long. */
  onUnsure?(): void;
  /** Called when the state or the member at the other end has changed. */
  onChange(): void;
  /** Called when the stream in use has ended. */
  onEnded?(end: StreamEnd): void;
  /** Returns the sites that follow the peer through us. */
  followers?(): readonly Follower[];
}

export class ImportStream {
  readonly figures = newFigures();
  /** Identity of the peer's registry according to the pool. Empty if unknown. */
  wantedRegistry = '';
  readonly #options: ImportStreamOptions;
  #session: ImporterSession | undefined;
  /** Streams with other sites inside the present one; `undefined` if the peer is no mirror. */
  #mirrored: MirroredStreams<ExporterFrame, ImporterFrame> | undefined;
  #state: StreamState = 'connecting';
  #reason = '';
  #since: Moment;
  /** When the last frame of the peer arrived, monotonic. At first, when this stream was created. */
  #heardMs: number;
  #silence: Timer | undefined;
  /** Since when the replica at the other end has been unsure of its registry, monotonic. */
  #unsureMs: number | undefined;
  /** How long it may be so. */
  #unsureTimeoutMs: number;
  #via: 'pull' | 'push' | undefined;
  #address = '';
  #node = '';
  #registryKind = '';
  /** Changes only when a stream connects, not with each attempt to reach a silent site. */
  #carrier: Carrier;
  /** A refused export is asked for again and again, but logged only once. */
  #isRefused = false;

  constructor(options: ImportStreamOptions) {
    this.#options = options;
    this.#carrier = { ...carrierOf(), through: options.mirror };
    this.#since = new Moment(options.clock);
    this.#heardMs = options.clock.monotonicMs();
    this.#unsureTimeoutMs = options.limits.unsureAfterMs;
    options.sink.setStreamState('connecting', '');
    this.#watchSilence();
  }

  get status(): StreamStatus {
    return {
      direction: 'import',
      cluster: this.#options.sink.cluster,
      node: this.#node,
      registryKind: this.#registryKind,
      relay: this.#carrier.through,
      isTunnelled: this.#carrier.liveness === 'transport',
      via: this.#via,
      address: this.#address,
      state: this.#state,
      reason: this.#reason,
      sinceMs: this.#since.dateMs,
      ...this.figures,
    };
  }

  /** Whether a stream transfers the peer's export. Another one would be a duplicate. */
  get isConnected(): boolean {
    return this.#session?.isStreaming === true;
  }

  /**
   * Opens a session on a new stream, or returns why not. A stream that is in use and not silent is
   * kept, whichever side opened it, unless it runs in a tunnel and the peer can push directly. The caller must then call
   * `start` and pass frames to the session.
   */
  open(
    via: 'pull' | 'push',
    address: string,
    port: ImporterPort,
    carrier = carrierOf(),
  ): ImporterSession | StreamEnd {
    const { clock, limits } = this.#options;
    const current = this.#session;
    if (current !== undefined) {
      const quietMs = clock.monotonicMs() - (current.heardMs ?? 0);
      const isAlive = quietMs < 2 * limits.heartbeatMs + limits.silentAfterMs / 5;
      const isShorter = via === 'push' && this.#carrier.liveness === 'transport';
      if (current.isStreaming && isAlive && !isShorter) {
        const other = this.#via === 'pull' ? 'we pull it' : 'it is pushed to us';
        return {
          code: 'duplicate',
          reason: `already connected: ${other} through ${this.#address}`,
        };
      }
      if (current.isStreaming || via === 'push') {
        current.abort({ code: 'replaced', reason: `a newer stream came from ${address}` });
      } else if (this.#via === 'push') {
        return { code: 'duplicate', reason: `being connected through ${this.#address}` };
      }
    }
    const policy = new HeartbeatPolicy(carrier.liveness, limits, this.#options.streams);
    const session: ImporterSession = new ImporterSession({
      ...this.#options,
      policy,
      wantedRegistry: this.wantedRegistry,
      via,
      figures: this.figures,
      port: {
        send: (frame) => port.send(frame),
        end: (end) => {
          if (this.#session === session) this.#ended(end);
          port.end(end);
        },
      },
      intervalMs: () => {
        // The heartbeats of a mirror count for all the streams inside.
        const mayBeQuiet =
          this.#mirrored === undefined && this.#options.isWatched?.(this.#node) === true;
        return mayBeQuiet ? policy.quietIntervalMs : undefined;
      },
      onSnapshot: (records) => {
        this.#isRefused = false;
        const { cluster } = this.#options.sink;
        const about = { peer: cluster, records, via, address, wire: carrier.wire };
        this.#options.logger.info(about, `snapshot of ${cluster}: ${records} records`);
      },
      onRefused: () => {
        if (this.#isRefused) return;
        this.#isRefused = true;
        const { cluster } = this.#options.sink;
        const text = `${cluster} has more instances than this syncer has memory for; see “syncer status”`;
        this.#options.logger.warn({ peer: cluster }, text);
      },
      onConnected: (hello) => {
        this.#node = hello.node;
        this.#registryKind = hello.registryKind;
        this.#carrier = carrier;
        this.#mirrored = hello.relays ? this.#streamsInside(port) : undefined;
        this.#set('connected', '');
        this.#watchSilence();
      },
      onHealth: (isHealthy) => {
        this.#mirrored?.renew();
        this.#judge(isHealthy);
      },
      onMirrored: (part) => this.#mirrored?.receive(part),
    });
    this.#unsureMs = undefined;
    this.#session = session;
    this.#via = via;
    this.#address = address;
    this.#node = '';
    return session;
  }

  /** Follows another site through this peer. Resolves with the end of that stream. */
  async follow(open: BindingOptions<ExporterFrame, ImporterFrame>['open']): Promise<StreamEnd> {
    const { cluster } = this.#options.sink;
    if (!this.isConnected) return { code: 'lost', reason: `'${cluster}' is not connected` };
    if (this.#mirrored !== undefined) return this.#mirrored.run(open);
    return { code: 'unknown-cluster', reason: `'${cluster}' relays nothing (peers.through there)` };
  }

  #streamsInside(port: ImporterPort): MirroredStreams<ExporterFrame, ImporterFrame> {
    return new MirroredStreams({
      encode: encodeImporterFrame,
      decode: decodeExporterFrame,
      send: (part) => {
        port.send(part);
        return true;
      },
    });
  }

  /** See `ImporterSession`. */
  review(): void {
    this.#session?.review();
  }

  /** Records that a stream could not be opened. */
  failed(end: StreamEnd): void {
    if (this.#session === undefined) this.#set(this.#state, end.reason);
  }

  /** Ends the present stream, so that another one can be opened. */
  leave(reason: string): void {
    this.#session?.abort({ code: 'lost', reason });
  }

  /**
   * Ends the connection to a peer that has left the pool or no longer takes part in replication.
   */
  close(left: boolean, reason: string, awayForMs?: number): void {
    const away = awayForMs === undefined ? {} : { awayForMs };
    if (awayForMs !== undefined) this.#options.sink.away?.(awayForMs);
    this.#silence?.cancel();
    this.#session?.abort({ code: left ? 'left' : 'stopped', reason, ...away });
    this.#silence?.cancel();
    this.#set(left ? 'left' : 'silent', reason);
  }

  /** Ends because this syncer stops. The sink is not notified, because the peer may be healthy. */
  stop(reason: string): void {
    const session = this.#session;
    this.#session = undefined;
    this.#silence?.cancel();
    session?.abort({ code: 'stopped', reason });
  }

  #ended(end: StreamEnd): void {
    const session = this.#session;
    this.#heardMs = Math.max(this.#heardMs, session?.heardMs ?? 0);
    this.#session = undefined;
    this.#mirrored?.close(`'${this.#options.sink.cluster}' has stopped relaying: ${end.reason}`);
    this.#mirrored = undefined;
    this.#options.onEnded?.(end);
    if (end.code === 'left') this.#set('left', end.reason);
    // The state needs no further reason.
    else if (end.code === 'silent' && ['connected', 'silent'].includes(this.#state))
      this.#set('silent', '');
    else this.#set(this.#state === 'connected' ? 'connecting' : this.#state, end.reason);
    this.#watchSilence();
  }

  #judge(isHealthy: boolean): void {
    const { clock, limits } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#unsureMs = isHealthy ? undefined : (this.#unsureMs ?? nowMs);
    if (isHealthy) this.#unsureTimeoutMs = limits.unsureAfterMs;
    if (nowMs - (this.#unsureMs ?? nowMs) < this.#unsureTimeoutMs) return;
    this.#unsureMs = nowMs;
    this.#unsureTimeoutMs = Math.min(this.#unsureTimeoutMs * 2, limits.unsureAfterMs * 32);
    this.#options.onUnsure?.();
  }

  /** Changes `connecting` to `silent` once nothing has arrived for long enough. */
  #watchSilence(): void {
    this.#silence?.cancel();
    if (this.#state !== 'connecting') return;
    const { clock, limits } = this.#options;
    const quietMs = clock.monotonicMs() - this.#heardMs;
    if (quietMs >= limits.silentAfterMs) {
      this.#set('silent', this.#reason);
      return;
    }
    this.#silence = clock.after(limits.silentAfterMs - quietMs, () => this.#watchSilence());
  }

  #set(state: StreamState, reason: string): void {
    if (state === this.#state && reason === this.#reason) return;
    if (state !== this.#state) {
      this.#since = new Moment(this.#options.clock);
      const { sink, logger } = this.#options;
      const stream = { via: this.#via, address: this.#address, replica: this.#node };
      logger.info(
        { peer: sink.cluster, state, reason, ...stream },
        `import from ${sink.cluster}: ${state}`,
      );
    }
    this.#state = state;
    this.#reason = reason;
    this.#options.sink.setStreamState(state, reason);
    this.#options.onChange();
  }
}

/** Opens a session for the import of a peer. */
export function openImport(
  stream: ImportStream,
  via: 'pull' | 'push',
  address: string,
  port: ImporterPort,
  carrier?: Carrier,
): OpenedSession<ExporterFrame> | StreamEnd {
  const session = stream.open(via, address, port, carrier);
  return 'code' in session ? session : { session, figures: stream.figures };
}
