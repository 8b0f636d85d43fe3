// The messages between the two threads: plain values that a message port can copy.

import type {
  GossipPool,
  IncomingQuery,
  KeyOperation,
  PlaintextPolicy,
  PoolEvent,
  PoolMember,
  PoolSettings,
  QueryOptions,
} from '../pool.ts';
import type { MovablePool } from './in-process-pool.ts';

/** The calls of the interface by name, with their arguments. */
export type Call =
  | { readonly op: 'start' }
  | { readonly op: 'join'; readonly addresses: readonly string[] }
  | { readonly op: 'leave' }
  | { readonly op: 'close' }
  | { readonly op: 'forceLeave'; readonly node: string; readonly prune: boolean }
  | { readonly op: 'ping'; readonly args: Parameters<GossipPool['ping']> }
  | { readonly op: 'setTags'; readonly tags: Readonly<Record<string, string>> }
  | {
      readonly op: 'sendEvent';
      readonly name: string;
      readonly payload: Uint8Array;
      readonly coalesce: boolean;
    }
  | {
      readonly op: 'query';
      readonly name: string;
      readonly payload: Uint8Array;
      readonly options: QueryOptions;
    }
  | { readonly op: 'keys'; readonly operation: KeyOperation; readonly key: string | undefined }
  | { readonly op: 'setKeys'; readonly keys: readonly string[]; readonly plain: PlaintextPolicy }
  | { readonly op: 'advertise'; readonly host: string }
  | { readonly op: 'block'; readonly hosts: readonly string[] }
  | { readonly op: 'stats' };

export type Returned<Op extends Call['op']> = Awaited<ReturnType<MovablePool[Op]>>;

/** The data that the worker starts with. */
export interface WorkerStart {
  readonly settings: PoolSettings;
  /** Names of the queries that the main thread answers. */
  readonly answers: readonly string[];
  /** For `loadClock`. */
  readonly clockModule: string | undefined;
}

export type ToWorker =
  | { readonly kind: 'call'; readonly id: number; readonly call: Call }
  /** The last batch was handled, so the next one may follow. */
  | { readonly kind: 'ready' }
  | { readonly kind: 'answers'; readonly name: string }
  | { readonly kind: 'answered'; readonly id: number; readonly payload: Uint8Array | undefined };

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Changed round trips in milliseconds, by name. */
export type RoundTrips = readonly (readonly [name: string, ms: number])[];

/** An error as plain values, because copying it would lose the name of its class. */
export interface Failure {
  readonly name: string;
  readonly message: string;
  /** The code of a system error, such as `EADDRINUSE`. */
  readonly code: string | undefined;
}

export type ToMain =
  | { readonly kind: 'returned'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'rejected'; readonly id: number; readonly error: Failure }
  | {
      readonly kind: 'batch';
      readonly events: readonly PoolEvent[];
      readonly roundTrips: RoundTrips;
      /** Whether the worker waits for `ready`. */
      readonly awaited: boolean;
    }
  /** All members, sent once before `start` returns. */
  | { readonly kind: 'members'; readonly members: readonly PoolMember[] }
  | { readonly kind: 'question'; readonly id: number; readonly query: IncomingQuery }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly fields: object;
      readonly message: string;
    };
