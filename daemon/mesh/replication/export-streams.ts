// The receivers of our export, over all streams. There is one session per importing member. A new
// stream of a member replaces its old one, which must be dead or half open.

import type { ExportSource, StreamState } from '../../model/records.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import type { Channel, Tunnel } from '../transport/types.ts';
import { ExporterSession } from './exporter-session.ts';
import type { ExporterPort } from './exporter-session.ts';
import { decodeImporterFrame, encodeExporterFrame } from './frame-codec.ts';
import type {
  ExporterFrame,
  Follower,
  ImporterFrame,
  ImporterHello,
  PredecessorDirectory,
  StreamEnd,
} from './frames.ts';
import { refuseImpostor } from './grpc-service.ts';
import { carrierOf, HeartbeatPolicy, type Carrier } from './heartbeat-policy.ts';
import type { ReplicationLimits } from './limits.ts';
import type { StreamStatus } from './stream-status.ts';
import type { Mirror } from './mirror.ts';
import { MirroredStreams } from './mirrored-streams.ts';
import { newFigures } from './stream-figures.ts';
import type { StreamFigures } from './stream-figures.ts';
import type { VersionRange } from './versions.ts';

export interface ExportStreamsOptions {
  readonly source: ExportSource;
  readonly node: string;
  readonly registry: string;
  readonly registryKind?: string;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly successors?: PredecessorDirectory | undefined;
  readonly isTooOld?: ((site: string) => boolean) | undefined;
  /** False while another syncer may own our site name. Default: true. */
  readonly mayExport?: (() => boolean) | undefined;
  /** How many streams share the heartbeats of this syncer. */
  readonly streams: () => number;
  /** Set if other sites can be followed through us. */
  readonly mirror?: Mirror | undefined;
  /** Called when a member of `site` begins to receive the export. */
  onImporter?(site: string): void;
  /** Called when a member of `site` no longer receives it. */
  onEnded?(site: string): void;
  onChange(): void;
}

/** The other end of a stream, before its Hello. */
interface Importer extends Pick<Channel, 'address' | 'identity'> {
  readonly tunnel?: Tunnel | undefined;
  /** Aborts if the site that we have dialled is no longer our peer. `forget` only finds streams that have had a Hello. */
  readonly signal?: AbortSignal;
}

interface Stream {
  readonly cluster: string;
  readonly node: string;
  readonly figures: StreamFigures;
  session: ExporterSession | undefined;
  via: 'pull' | 'push';
  address: string;
  readonly relay: string | undefined;
  readonly isTunnelled: boolean;
  state: StreamState;
  reason: string;
  since: Moment;
}

/** How many members are remembered after the end of their streams. */
const maxStreams = 64;
const forgotten: StreamEnd = { code: 'stopped', reason: 'no longer replicated with' };

export class ExportStreams {
  readonly #options: ExportStreamsOptions;
  readonly #sessions = new Set<ExporterSession>();
  readonly #streams = new Map<string, Stream>();
  /** The sites at the other ends of the sessions without a tunnel; `undefined` after a change. */
  #importers: ReadonlySet<string> | undefined;

  constructor(options: ExportStreamsOptions) {
    this.#options = options;
  }

  /** Number of open streams, including those without a Hello. */
  get openStreams(): number {
    return this.#sessions.size;
  }

  get statuses(): readonly StreamStatus[] {
    return [...this.#streams.values()].flatMap(
      ({ session, figures, since, ...stream }): StreamStatus[] => {
        const status = {
          ...stream,
          sinceMs: since.dateMs,
          direction: 'export',
          registryKind: '',
          ...figures,
        } as const;
        const followers = session === undefined ? [] : figures.followers;
        const through = followers.map((follower) => {
          const pausedSinceMs = follower.report?.pausedSinceMs;
          const mirror = this.#isReplica(status) ? follower.mirror : status.cluster;
          const way = { relay: mirror, mirror };
          return { ...status, ...newFigures(), ...follower, pausedSinceMs, ...way };
        });
        return [status, ...through];
      },
    );
  }

  /** Another site reads from any one of our replicas, and reports only to that one. A follower passes this on to its leader. */
  get readers(): readonly Follower[] {
    return [...this.#streams.values()]
      .filter((stream) => stream.session !== undefined && !this.#isReplica(stream))
      .flatMap(({ cluster, node, figures: { report, provenEqualMs, roundTripMs, followers } }) => [
        { cluster, node, report, provenEqualMs, roundTripMs },
        ...followers.map((follower) => ({ ...follower, mirror: cluster })),
      ]);
  }

  /** Returns whether a member of `site` receives our export now without a tunnel, from us or through another site. */
  isImportedBy(site: string): boolean {
    return this.hasStreamTo(site) || this.#followers.includes(site);
  }

  /** Returns whether a member of `site` receives our export from us, without a tunnel. */
  hasStreamTo(site: string): boolean {
    this.#importers ??= new Set(
      [...this.#streams.values()].flatMap(({ cluster: name, session, isTunnelled }) =>
        session === undefined || isTunnelled ? [] : name,
      ),
    );
    return this.#importers.has(site);
  }

  /** The sites that receive our export through another site. */
  get #followers(): readonly string[] {
    return [...this.#streams.values()].flatMap((stream) =>
      stream.session === undefined || this.#isReplica(stream)
        ? []
        : stream.figures.followers.map(({ cluster }) => cluster),
    );
  }

  #isReplica({ cluster }: Pick<Stream, 'cluster'>): boolean {
    return cluster === this.#options.source.cluster;
  }

  /** Opens a session on a new stream. The caller must then call `start` and pass frames to it. */
  open(
    via: 'pull' | 'push',
    importer: Importer,
    port: ExporterPort,
  ): { readonly session: ExporterSession; readonly figures: StreamFigures } {
    const figures = newFigures();
    let stream: Stream | undefined;
    const { mirror, limits, streams } = this.#options;
    const { address } = importer.tunnel ?? importer;
    const carrier = carrierOf(importer.tunnel);
    const mirrored: MirroredStreams<ImporterFrame, ExporterFrame> | undefined =
      mirror &&
      new MirroredStreams({
        encode: encodeExporterFrame,
        decode: decodeImporterFrame,
        send: (part) => session.mirror(part),
        accept: (hello, out) => mirror.open(hello, session.peer?.cluster ?? '', out),
      });
    const session: ExporterSession = new ExporterSession({
      ...this.#options,
      policy: new HeartbeatPolicy(carrier.liveness, limits, streams),
      mirrored,
      via,
      figures,
      port: {
        send: (frame) => port.send(frame),
        end: (end) => {
          this.#sessions.delete(session);
          this.#importers = undefined;
          if (stream?.session === session) this.#ended(stream, end);
          port.end(end);
        },
      },
      admit: (hello) => {
        if (importer.signal?.aborted === true) return forgotten;
        const refusal = refuseImpostor(importer, hello.cluster) ?? this.#rejectionOf(hello);
        const way = { via, address, ...carrier };
        if (refusal === undefined) stream = this.#take(hello, session, figures, way);
        return refusal;
      },
    });
    this.#sessions.add(session);
    return { session, figures };
  }

  /** See `ExporterSession`. */
  review(): void {
    for (const session of this.#sessions) session.review();
  }

  /** Sends a goodbye on all streams. */
  stop(leaving: boolean, reason: string, awayForMs?: number): void {
    for (const session of [...this.#sessions]) session.stop(leaving, reason, awayForMs);
  }

  /** Removes a site that has left. */
  forget(site: string): void {
    for (const [key, stream] of this.#streams) {
      if (stream.cluster !== site) continue;
      stream.session?.abort(forgotten);
      this.#streams.delete(key);
    }
    this.#options.onChange();
  }

  #rejectionOf(hello: ImporterHello): StreamEnd | undefined {
    const { source, node, registry } = this.#options;
    if (this.#options.mayExport?.() === false) {
      const reason = `'${node}' does not speak for '${source.cluster}': another syncer has that name`;
      return { code: 'wrong-cluster', reason };
    }
    if (hello.cluster !== source.cluster) return undefined;
    if (hello.node === node) {
      const reason = `'${node}' of cluster '${source.cluster}' has reached itself`;
      return { code: 'wrong-cluster', reason };
    }
    if (hello.registry === registry || hello.registry === '' || registry === '') return undefined;
    return {
      code: 'wrong-cluster',
      reason:
        `'${hello.node}' calls its cluster '${hello.cluster}' as we do, beside another registry ` +
        `(${hello.registry}, here ${registry}); give one of the sites another --cluster-name`,
    };
  }

  #take(
    hello: ImporterHello,
    session: ExporterSession,
    figures: StreamFigures,
    { via, address, liveness, through }: Pick<Stream, 'via' | 'address'> & Carrier,
  ): Stream {
    const { cluster, node } = hello;
    const key = `${cluster}/${node}`;
    this.#importers = undefined;
    const before = this.#streams.get(key);
    before?.session?.abort({ code: 'replaced', reason: `a newer stream came from ${address}` });
    // The new session continues the counters of the old one.
    if (before !== undefined)
      Object.assign(figures, before.figures, added(before.figures, figures));
    const stream: Stream = {
      cluster,
      node,
      figures,
      session,
      via,
      address,
      relay: through,
      isTunnelled: liveness === 'transport',
      state: 'connected',
      reason: '',
      since: new Moment(this.#options.clock),
    };
    this.#streams.delete(key);
    this.#streams.set(key, stream);
    for (const [old, { session: open }] of this.#streams) {
      if (this.#streams.size <= maxStreams) break;
      if (open === undefined) this.#streams.delete(old);
    }
    this.#options.onImporter?.(cluster);
    this.#options.onChange();
    return stream;
  }

  #ended(stream: Stream, end: StreamEnd): void {
    stream.session = undefined;
    stream.state = end.code === 'left' ? 'left' : end.code === 'silent' ? 'silent' : 'connecting';
    stream.reason = end.reason;
    stream.since = new Moment(this.#options.clock);
    this.#options.onEnded?.(stream.cluster);
    this.#options.onChange();
  }
}

function added(before: StreamFigures, now: StreamFigures): Partial<StreamFigures> {
  return { bytesIn: before.bytesIn + now.bytesIn, bytesOut: before.bytesOut + now.bytesOut };
}
