// What travels between sites: revisioned records of one site's native set, and the two interfaces between
// replication (which moves them) and sync (which makes and uses them).

import type { CallAnswer, RequestedCalls } from './call-consent.ts';
import type { UnexportedList } from './consumer-view.ts';
import type { ImportReport } from './import-report.ts';
import type { Move } from './move.ts';
import type { Instance, Service } from './service.ts';

export type RecordKind = 'service' | 'instance';

/** How sure the origin is that something is gone. */
export type RemovalProof =
  /** Seen leaving a registry that answered without a gap (a tombstone). */
  | 'tombstone'
  /** Missing from a complete and healthy view, but nobody saw it leave. */
  | 'absence';

/** One service or instance of a site's export, encoded once. */
export interface ExportRecord {
  readonly kind: RecordKind;
  /** `serviceRecordKey` or `instanceRecordKey`. */
  readonly key: string;
  /** Position in the export log of its epoch; starts at 1. */
  readonly revision: number;
  /** 52-bit hash of `payload`; equal hashes mean equal content. */
  readonly hash: number;
  /** When the registry of the origin first had this content, in milliseconds of the origin's clock. */
  readonly originTimeMs: number;
  /**
   * The uncertainty of that time. If missing, it is when the origin's syncer noticed, and the registry had it
   * earlier.
   */
  readonly spreadMs?: number | undefined;
  /** The `Service` or `Instance` by `encodeRecord`. */
  readonly payload: Uint8Array;
  /** Patterns of the sites that it is offered to, or everybody if missing. Other sites never see it. */
  readonly offeredTo?: readonly string[] | undefined;
}

/** The record that something was removed. */
export interface RemovalRecord {
  readonly kind: RecordKind;
  readonly key: string;
  readonly revision: number;
  readonly proof: RemovalProof;
  /** The instance has left the registry. Without this, a rule may have excluded it. Decides no removal, and is not stored. */
  readonly deregistered?: boolean | undefined;
  readonly originTimeMs: number;
  /** Patterns of the sites that it was offered to, or missing if that is not known. Other sites never see it. */
  readonly offeredTo?: readonly string[] | undefined;
}

export type LogEntry =
  | ({ readonly type: 'upsert' } & ExportRecord)
  | ({ readonly type: 'removal' } & RemovalRecord);

/** What the origin reports about its own registry. */
export interface ExportHealth {
  /** While `unknown`, missing instances prove nothing. */
  readonly state: 'healthy' | 'unknown';
  /** Why, for people; empty when healthy. */
  readonly reason: string;
  /** While `unknown`: the tombstones after this revision count nevertheless, because only other instances are in doubt. */
  readonly provenAfter?: number | undefined;
  /** Number of instances that rules exclude from the export, if known. */
  readonly withheld?: number;
  /** Missing if there are none, or if the site does not report them. */
  readonly unexported?: UnexportedList | undefined;
  /** The streams of its syncer to other sites, if known. */
  readonly links?: readonly ReportedImport[] | undefined;
  /** Sites without recent changes, which are asked to change their canary. */
  readonly unmeasured?: readonly string[];
  /** Missing if there was none. */
  readonly canary?: CanaryChange | undefined;
  /** Whether some records are offered to some sites only. Then nobody may pass on the export. */
  readonly limited?: boolean | undefined;
  /** Set by the adapter of a peer whose delay can never be measured. It is not sent. */
  readonly isUnmeasurable?: boolean;
  /** For display. Missing or empty if it is not known. */
  readonly registryVersion?: string | undefined;
  /** How the consumers there look services up. Missing if it does not say. */
  readonly registryNames?: { readonly kind: string; readonly ignoresCase: boolean } | undefined;
  /** Removals that wait for a person there, by the site that the copies came from. Missing if it does not say. */
  readonly held?: Readonly<Record<string, number>> | undefined;
  /** The move that is recorded there, if any. */
  readonly move?: Move | undefined;
  /** Meant for the receiving site alone. */
  readonly calls?: CallAnswer | undefined;
}

/** When a site's registry accepted the last change of the canary (sync/measure/canary.ts), as in `ExportRecord`. */
export interface CanaryChange {
  readonly originTimeMs: number;
  readonly spreadMs: number;
}

/** The import from a site, as the importer reports it to all others. Times are by its clock. */
export interface ReportedImport {
  readonly cluster: string;
  readonly state: StreamState;
  readonly sinceMs: number;
  /** What that site has announced, and when it was last heard. */
  readonly absence?: { readonly sinceMs: number; readonly untilMs: number } | undefined;
}

/** A position in an export log. */
export interface Position {
  readonly epoch: string;
  readonly revision: number;
}

/** Longest key of a record, in characters. A peer ends a stream with a longer one. */
export const maxKeyLength = 1_024;

export const bucketCount = 256;

/** The export log of this site, as replication reads it. Implemented by `sync/export/export-log.ts`. */
export interface ExportSource {
  readonly cluster: string;
  readonly epoch: string;
  /** The newest revision; 0 when nothing was ever exported. */
  readonly revision: number;
  readonly health: ExportHealth;
  /** True once the registry has been read completely at least once in this process. */
  readonly ready: boolean;
  /**
   * Returns up to `limit` entries after `revision`, oldest first, one per key (the newest), or
   * `undefined` when the log no longer reaches back that far (or `epoch` differs): send a snapshot.
   */
  since(position: Position, limit: number): readonly LogEntry[] | undefined;
  /** Remembered tombstones of instances, which follow a snapshot. */
  removed?(): readonly RemovalRecord[];
  /** All live records, in any order. Changes during the iteration may or may not appear. */
  records(): Iterable<ExportRecord>;
  /** Number of live records. */
  readonly size: number;
  /** XOR of the records' (key, hash) per bucket; `bucketCount` numbers of 52 bits. */
  digests(): readonly number[];
  /** Live records of one bucket. */
  bucket(index: number): Iterable<ExportRecord>;
  /** Calls `listener` after every change of revision or health; returns a function that ends this. */
  onChange(listener: () => void): () => void;
  /** The part that is offered to `site`. If missing, everybody gets everything. `heedsLists` is as in its last hello by default. */
  offerFor?(site: string, heedsLists?: boolean): ExportSource;
  /** Whether a person has paused the export to `site`, or without one to any. `onChange` reports a change of that. */
  isPausedFor?(site: string | undefined): boolean;
  /** Takes `ImportReport.calls` of a site. */
  callsRequested?(site: string, request: RequestedCalls | undefined): void;
}

export interface ExportSize {
  readonly records: number;
  /** Of all records together. 0 if that is not known. */
  readonly payloadBytes: number;
}

/** Receives the export of one peer from replication. Implemented by `sync/peers/peer-state.ts`. */
export interface ImportSink {
  readonly cluster: string;
  /** Whether services with an access list may be sent. */
  readonly heedsAccessLists?: boolean;
  /** Where to resume, or `undefined` for a snapshot. */
  readonly position: Position | undefined;
  /**
   * Returns whether there is memory for a snapshot of this size or, without one, for what has arrived. After
   * a refusal, only a snapshot may follow.
   */
  admit?(size?: ExportSize): boolean;
  /** A snapshot begins: what follows until `snapshotEnd` is the whole set at `position`. */
  snapshotBegin(position: Position): void;
  /** Records of a snapshot, or upserts of a delta. */
  upsert(records: readonly ExportRecord[], receivedAtMs: number): void;
  /** The snapshot is complete and verified. Whatever it did not contain is absent. */
  snapshotEnd(position: Position, health: ExportHealth): void;
  /** Explicit removals of a delta. */
  remove(removals: readonly RemovalRecord[], receivedAtMs: number): void;
  /** The log has been applied up to this position. */
  advance(position: Position): void;
  /** Each heartbeat: the origin's health, and the estimated offset of its clock (origin − ours). */
  heartbeat(beat: PeerHeartbeat): void;
  /** The stream's state changed. `left` means that it was announced, `silent` that there is no heartbeat. */
  setStreamState(state: StreamState, reason: string): void;
  /** The peer is leaving for this long, as a person there has announced. */
  away?(forMs: number): void;
  digests(): readonly number[];
  /** Keys and hashes of our records in one bucket. */
  bucket(index: number): ReadonlyMap<string, number>;
  /** Whether the registry here answers, so that anything can be said about its content. */
  isAnswering?(): boolean;
  /** The report to the origin about its copies here; `undefined` if another replica writes them. */
  report(): ImportReport | undefined;
}

export interface PeerHeartbeat {
  readonly position: Position;
  readonly health: ExportHealth;
  /** Milliseconds that the peer's clock is ahead of ours; `undefined` until measured. */
  readonly clockOffsetMs: number | undefined;
  readonly roundTripMs: number | undefined;
  /** True when all digests were compared in this beat and were equal. */
  readonly provenEqual: boolean;
  readonly receivedAtMs: number;
  /** Only set on a quiet stream, which passes on one change of the canary in this time. */
  readonly quietMs?: number | undefined;
  /** In a large pool: how long the peer need not be heard from now on. */
  readonly intervalMs?: number | undefined;
  /** Why this stream can carry no answer about calls (`CallConsent`). */
  readonly noCalls?: 'unsupported' | 'mirrored' | undefined;
}

/** Longest absence that a site may announce: a year. */
export const longestAbsenceMs = 365 * 86_400_000;

export type StreamState = 'connecting' | 'connected' | 'silent' | 'left';

export function serviceRecordKey(service: Pick<Service, 'serviceId'>): string {
  return `s/${service.serviceId}`;
}

export function instanceRecordKey(instance: Pick<Instance, 'serviceId' | 'instanceId'>): string {
  return `i/${instance.serviceId}/${instance.instanceId}`;
}

export interface RecordKeyParts {
  readonly serviceId: string;
  /** `undefined` in the key of a service. */
  readonly instanceId: string | undefined;
}

/** Splits a record key; `undefined` if it is invalid. Service ids contain no slash. */
export function splitRecordKey(key: string): RecordKeyParts | undefined {
  if (key.startsWith('s/') && key.length > 2) {
    return { serviceId: key.slice(2), instanceId: undefined };
  }
  const end = key.indexOf('/', 2);
  if (!key.startsWith('i/') || end < 3 || end === key.length - 1) return undefined;
  return { serviceId: key.slice(2, end), instanceId: key.slice(end + 1) };
}

/** Whether `key` belongs to a record of this kind. */
export function fitsKind(key: string, kind: RecordKind): boolean {
  const parts = splitRecordKey(key);
  return parts !== undefined && (parts.instanceId === undefined) === (kind === 'service');
}

/** Copies a payload, so that it does not keep a large network buffer in memory. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}
