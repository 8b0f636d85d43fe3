// The frames that both sides of a stream exchange, with the types of the model. `frame-codec.ts`
// converts them to the messages of proto/syncer/replication/v1/replication.proto and back.

import type { Buffer } from 'node:buffer';
import type { ImportReport } from '../../model/import-report.ts';
import type {
  ExportHealth,
  ExportRecord,
  ExportSize,
  Position,
  RemovalRecord,
} from '../../model/records.ts';

/** Frames of the importing side. */
export type ImporterFrame =
  | ImporterHello
  | { readonly type: 'acknowledge'; readonly sequence: number }
  | { readonly type: 'bucket-request'; readonly buckets: readonly number[] }
  | { readonly type: 'snapshot-request'; readonly reason: string }
  | Echo
  | MirroredPart;

export interface ImporterHello {
  readonly type: 'hello';
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  readonly versionMin: number;
  readonly versionMax: number;
  /** The position to continue from. `undefined` to get a snapshot. */
  readonly position: Position | undefined;
  readonly windowBytes: number;
  readonly wantedCluster: string;
  readonly heedsAccessLists?: boolean | undefined;
  readonly predecessors?: readonly string[] | undefined;
}

/** Where the predecessors in a Hello come from and go to. */
export interface PredecessorDirectory {
  predecessorsOf(site: string): readonly string[];
  /** Called before any record is exchanged. */
  greeted(hello: Pick<ImporterHello, 'cluster' | 'predecessors'>): void;
}

/** The answer to a heartbeat. On a quiet stream it may answer nothing: then `senderTimeMs` is 0. */
export interface Echo {
  readonly type: 'echo';
  readonly senderTimeMs: number;
  readonly receiverTimeMs: number;
  readonly provenEqual: boolean;
  /** `undefined` from a replica that does not write, and from syncers that do not report it. */
  readonly report: ImportReport | undefined;
  /** The sites that follow the export through the sender. */
  readonly followers: readonly Follower[];
  /** Only on a quiet stream: the heartbeat's checksum differs from ours. */
  readonly wantsDigests?: boolean;
  /** Only on a quiet stream: the clocks have to be measured again, or the content compared again. */
  readonly wantsHeartbeats?: boolean;
  /** Only on a quiet stream: the coverage of the report is that of the previous echo. */
  readonly sameCoverage?: boolean;
  /** Asks for a quiet stream with a heartbeat at least this often (`quietIntervalOf`). */
  readonly intervalMs?: number | undefined;
}

/** A site that follows an export through a mirror, or through another replica of its site. */
export interface Follower {
  readonly cluster: string;
  readonly node: string;
  readonly report: ImportReport | undefined;
  /** When digests last proved that it has the same content. */
  readonly provenEqualMs: number | undefined;
  /** Only a replica reports these. */
  readonly mirror?: string | undefined;
  readonly roundTripMs?: number | undefined;
}

/** A part of another stream, which runs inside this one (mirrored-streams.ts). */
export interface MirroredPart {
  readonly type: 'mirrored';
  readonly stream: number;
  /** An encoded frame of that stream, or its end. */
  readonly content: Buffer | StreamEnd;
}

/**
 * Frames of the exporting side. `sequence` grows by one with each frame, and is 0 in heartbeats and mirrored frames.
 */
export type ExporterFrame = { readonly sequence: number } & ExporterContent;

export type ExporterContent =
  | ExporterHello
  | ({ readonly type: 'snapshot-begin'; readonly position: Position } & ExportSize)
  | RecordsContent
  | {
      readonly type: 'snapshot-end';
      readonly position: Position;
      readonly digests: readonly number[];
      readonly health: ExportHealth;
    }
  | HeartbeatContent
  | BucketContent
  | MirroredPart
  | {
      readonly type: 'goodbye';
      readonly leaving: boolean;
      readonly reason: string;
      /** How long the site has announced to be away. */
      readonly awayForMs?: number;
    };

export interface ExporterHello {
  readonly type: 'hello';
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  /** For display. Empty if not given. */
  readonly registryKind: string;
  readonly knowsCalls?: boolean | undefined;
  /** The chosen version. 0 in the announcement of a Push. */
  readonly version: number;
  readonly versionMin: number;
  readonly versionMax: number;
  readonly position: Position;
  /** Whether other sites can be followed through this one. */
  readonly relays: boolean;
  readonly predecessors?: readonly string[] | undefined;
}

export interface RecordsContent {
  readonly type: 'records';
  readonly records: readonly ExportRecord[];
  readonly removals: readonly RemovalRecord[];
  /** After this frame, the log is complete up to this revision. 0 within a snapshot. */
  readonly revision: number;
}

export interface BucketContent {
  readonly type: 'bucket-content';
  readonly bucket: number;
  readonly records: readonly ExportRecord[];
  /** Whether this is the last frame of the bucket. A large one needs several. */
  readonly last: boolean;
  readonly revision: number;
}

export interface HeartbeatContent {
  readonly type: 'heartbeat';
  readonly position: Position;
  readonly senderTimeMs: number;
  readonly health: ExportHealth;
  /** Only sent on an idle stream, with some of the heartbeats. */
  readonly digests: readonly number[] | undefined;
  /** Sent on a quiet stream instead of the digests (`checksumOf`). */
  readonly checksum?: number;
  /** The stream is quiet, as an echo has asked: the next heartbeat follows within this time. */
  readonly intervalMs?: number | undefined;
  readonly roundTripMs: number | undefined;
  /** The exporter's clock minus the importer's. */
  readonly clockOffsetMs: number | undefined;
}

/** Why a stream ended. `code` is for decisions and metrics, and `reason` for display. */
export interface StreamEnd {
  readonly code:
    /** One side said goodbye. */
    | 'goodbye'
    | 'left'
    /** The transport broke or was closed. */
    | 'lost'
    /** No heartbeat arrived. */
    | 'silent'
    /** A newer stream of the same peer has replaced this one. */
    | 'replaced'
    /** The two sides are already connected by another stream. */
    | 'duplicate'
    /** There is no common replication version. */
    | 'version'
    /** Another site answered than the wanted one, or two registries use the same name. */
    | 'wrong-cluster'
    /** The peer is no member of the pool. */
    | 'unknown-cluster'
    /** The frames violate the protocol, or are no frames. */
    | 'protocol'
    /** Several snapshots did not match their digests. */
    | 'bad-snapshot'
    /** A record is larger than a message may be. */
    | 'record-too-large'
    /** This syncer stops. */
    | 'stopped';
  readonly reason: string;
  /** How long a site that has left has announced to be away. */
  readonly awayForMs?: number;
}
