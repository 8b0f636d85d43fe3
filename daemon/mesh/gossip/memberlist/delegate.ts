// The hooks for a layer above memberlist, with memberlist's own names. All are called synchronously
// when the event happens, and none may throw.

import type { Node } from './node.ts';

/** Adds its own state and messages to memberlist's packets. */
export interface Delegate {
  /**
   * Returns the meta-data of the local node, at most `limit` (512) bytes. Called at the start and
   * by `updateNode`.
   */
  nodeMeta(limit: number): Uint8Array;
  /**
   * Called for each user message, without its type byte. The bytes are a view: copy them to keep
   * them.
   */
  notifyMessage(bytes: Uint8Array): void;
  /**
   * Returns messages to add to a packet, without type byte. Each costs its length + `overhead`, and
   * all together at most `limit` bytes.
   */
  getBroadcasts(overhead: number, limit: number): Uint8Array[];
  /** Returns those of them that were never sent. This does not count as a transmission. */
  takeUnsent(overhead: number, limit: number): Uint8Array[];
  /** Returns the state to send with a push/pull. `join` if it is part of a join. */
  localState(join: boolean): Uint8Array;
  /**
   * Receives the state that the other side sent with a push/pull. The bytes are a view: copy them
   * to keep them.
   */
  mergeRemoteState(state: Uint8Array, join: boolean): void;
}

/**
 * Learns of changed members. `notifyLeave` reports a death (`node.state` is `dead`) or a departure
 * (`left`).
 */
interface EventDelegate {
  notifyJoin(node: Node): void;
  notifyLeave(node: Node): void;
  /** The meta-data or the address changed. */
  notifyUpdate(node: Node): void;
}

/** Called if a second node uses a name with another address. */
interface ConflictDelegate {
  notifyConflict(existing: Node, other: Node): void;
  /** Asked first. True if both are the same process, which has changed its address. */
  isSameProcess?(existing: Node, other: Node): boolean;
}

/** May refuse the merge of a push/pull by returning a reason. */
interface MergeDelegate {
  notifyMerge(peers: readonly Node[]): string | undefined;
}

/** May refuse an alive message by returning a reason. */
interface AliveDelegate {
  notifyAlive(peer: Node): string | undefined;
}

/** Adds a payload to acks, and learns round trips from them. */
interface PingDelegate {
  /** Returns `undefined` for an ack without payload. */
  ackPayload(): Uint8Array | undefined;
  /** Called when a direct ping was answered in time. `payload` is empty if the ack had none. */
  notifyPingComplete(node: Node, roundTripMs: number, payload: Uint8Array): void;
}

/** Invalid input, for the status and the log. Counted and rate-limited by code and source. */
export interface InputError {
  readonly code: 'key-mismatch' | 'refused-merge' | 'garbage' | 'flood';
  /** `host:port`, or only `host` for a flood, whose ports change. */
  readonly source: string;
  readonly detail: string;
  /** How often it happened since the last report with this code and source. */
  readonly count: number;
}

export interface Delegates {
  readonly delegate?: Delegate;
  readonly events?: EventDelegate;
  readonly conflict?: ConflictDelegate;
  readonly merge?: MergeDelegate;
  readonly alive?: AliveDelegate;
  readonly ping?: PingDelegate;
  readonly notifyInputError?: (error: InputError) => void;
}
