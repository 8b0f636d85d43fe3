// The messages between the main thread and the worker of the state file. Rows come in parts, so that receiving them
// never blocks the main thread for long.

import type { MappingRow } from './mapping-row.ts';
import type { Operation } from './operations.ts';
import type {
  AuditEntry,
  AuditFilter,
  ExportedKey,
  HeldRemoval,
  Store,
  Tombstone,
} from '../ports.ts';
import type { ExportHead } from './rows.ts';

export interface WorkerSettings {
  readonly file: string;
  readonly maxAuditEntries: number;
  readonly maxPages: number | undefined;
}

/** One transaction. Mappings are sent as rows. No operation in the same batch affects them. */
export interface Batch {
  readonly puts: readonly MappingRow[];
  readonly operations: readonly Operation[];
}

export type Request =
  /** `batch` is a `Batch` as JSON. Sending a string costs the main thread a fraction of sending its objects. */
  | { readonly type: 'write'; readonly batch: string }
  | { readonly type: 'read-mappings' }
  | { readonly type: 'read-export-head' }
  | { readonly type: 'read-export-keys' }
  | { readonly type: 'read-held' }
  | { readonly type: 'read-state' }
  | { readonly type: 'read-audit'; readonly filter: AuditFilter }
  | { readonly type: 'close' };

/** The type of the rows that answer each request. */
export interface Rows {
  /** `rejected` names the operations that can never be applied. */
  readonly write: { readonly bytes: number; readonly rejected: readonly string[] };
  readonly 'read-mappings': MappingRow;
  readonly 'read-export-head': ExportHead;
  readonly 'read-export-keys': ExportedKey | Tombstone;
  readonly 'read-held': HeldRemoval;
  readonly 'read-state': readonly [string, string];
  readonly 'read-audit': AuditEntry;
  readonly close: never;
}

/** An error in the worker, with its code in the error table if it has one. */
export interface Failure {
  readonly code: string;
  readonly message: string;
  readonly parameters: Readonly<Record<string, string | number | boolean>>;
}

export type Reply =
  | { readonly type: 'opened'; readonly origin: Store['origin'] }
  | { readonly type: 'not-opened'; readonly failure: Failure }
  | { readonly type: 'part'; readonly rows: readonly unknown[] }
  | { readonly type: 'done' }
  | { readonly type: 'failed'; readonly failure: Failure };

export const rowsPerPart = 2000;
