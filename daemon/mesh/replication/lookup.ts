// Looks up the records that a site exports under a name, page by page. Used for queries whose
// answers do not fit into gossip.

import type {
  LookupRequest,
  LookupResponse,
  Record as RecordMessage,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { Buffer } from 'node:buffer';
import { maxKeyLength, type ExportRecord } from '../../model/records.ts';
import { FrameError } from './frame-error.ts';
import { recordBytes } from './record-encoding.ts';

export interface LookupQuery {
  /** A service's name or id. Empty for any. */
  readonly service: string;
  /** An instance's id. Empty for all of the service. */
  readonly instance: string;
}

/** The answer of a peer, with all of its pages. */
export interface LookupAnswer {
  readonly records: readonly ExportRecord[];
  readonly total: number;
  /** Whether the peer has a service with this name that a rule does not export. */
  readonly keptBack: boolean;
}

/** Answers lookups from the export log. */
export interface LookupSource {
  /** Returns the matching records of this site's export. */
  find(query: LookupQuery): readonly ExportRecord[];
  /** Returns whether a rule keeps a service with exactly this name from other sites. */
  withholds(service: string): boolean;
}

const defaultPageRecords = 100;
const maxPageRecords = 1_000;
/** A page is full at this size. A larger record has a page of its own. */
const pageBytes = 1024 * 1024;

/** Returns the requested page. Throws `FrameError` if the request is invalid. */
export function lookupPage(source: LookupSource, request: LookupRequest): LookupResponse {
  for (const [field, value] of Object.entries(request)) {
    if (typeof value === 'string' && value.length > maxKeyLength) {
      throw new FrameError(`'${field}' of ${value.length} characters; ${maxKeyLength} are allowed`);
    }
  }
  const { service, instance, pageToken } = request;
  if (service === '' && instance === '') throw new FrameError("neither 'service' nor 'instance'");
  const size = Math.min(request.pageSize || defaultPageRecords, maxPageRecords);
  // A page starts after the last key of the previous one, even if that record no longer exists.
  const found = [...source.find({ service, instance })].sort(byPlace);
  const start = pageToken === '' ? 0 : found.findIndex((record) => placeOf(record) > pageToken);
  const rest = start === -1 ? [] : found.slice(start);
  const page: ExportRecord[] = [];
  let bytes = 0;
  for (const record of rest.slice(0, size)) {
    bytes += recordBytes(record);
    if (page.length > 0 && bytes > pageBytes) break;
    page.push(record);
  }
  const last = page.length < rest.length ? page.at(-1) : undefined;
  return {
    records: page.map(recordMessage),
    nextPageToken: last === undefined ? '' : placeOf(last),
    total: found.length,
    keptBack: service !== '' && found.length === 0 && source.withholds(service),
  };
}

/** Returns the record in the answer to a lookup. Throws `FrameError`. */
export function lookupRecord(message: RecordMessage): ExportRecord {
  const kind = message.kind === 1 ? 'service' : message.kind === 2 ? 'instance' : undefined;
  if (kind === undefined) throw new FrameError(`record '${message.key}' of kind ${message.kind}`);
  const { offeredTo: _none, ...record } = message;
  return { ...record, kind, payload: new Uint8Array(message.payload) };
}

export function recordMessage(record: ExportRecord): RecordMessage {
  return {
    ...record,
    offeredTo: [],
    kind: record.kind === 'service' ? 1 : 2,
    payload: Buffer.from(
      record.payload.buffer,
      record.payload.byteOffset,
      record.payload.byteLength,
    ),
  };
}

/** Services come first, because the reader may stop at its limit, and an instance is useless without its service. */
function placeOf({ kind, key }: ExportRecord): string {
  return kind === 'service' ? ` ${key}` : key;
}

function byPlace(left: ExportRecord, right: ExportRecord): number {
  const [one, other] = [placeOf(left), placeOf(right)];
  return one < other ? -1 : one > other ? 1 : 0;
}
