// The interface of the gossip pool for the rest of the daemon. `worker/` provides it from a worker
// thread, so that a busy main thread does not make this member look dead. Tests may run it in the
// same thread.

/** The states of serf (serf.md §8). */
export type MemberStatus = 'none' | 'alive' | 'leaving' | 'left' | 'failed';

/**
 * The tag that identifies one run of a member by a random value. A member that has it can change
 * its address without leaving, because the others can tell it from a second member with its name.
 */
export const runIdTag = 'run-id';

export interface PoolMember {
  readonly name: string;
  /** As the member advertises it: IPv4 or IPv6, without port. */
  readonly address: string;
  readonly port: number;
  readonly status: MemberStatus;
  readonly tags: Readonly<Record<string, string>>;
  /** Estimated from the network coordinates. `undefined` if one side has none yet. */
  readonly roundTripMs: number | undefined;
  /** When the status last changed by our clock, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/**
 * What a member with keys does without encryption while a pool gets its first keys. `refused`:
 * nothing. `taken`: it accepts unencrypted messages. `sent`: it also sends unencrypted messages, so
 * that members without a key understand them.
 */
export type PlaintextPolicy = 'refused' | 'taken' | 'sent';

export interface PoolSettings {
  /** Unique in the pool. */
  readonly node: string;
  readonly bind: { readonly host: string; readonly port: number };
  /** The address that peers dial. By default the bound one, or the best of this machine for a wildcard. */
  readonly advertise?: { readonly host: string; readonly port: number };
  /** Addresses of other members. An adapter in the subnet of one of them is advertised first. */
  readonly joinAddresses?: readonly string[];
  /** For a wildcard, this address is advertised whenever the machine has it. */
  readonly preferredHost?: string | undefined;
  readonly tags: Readonly<Record<string, string>>;
  readonly profile: 'lan' | 'wan' | 'local';
  /** Base64 keys of 16, 24 or 32 bytes, the primary first. Empty if the pool is not encrypted. */
  readonly keys: readonly string[];
  /**
   * What is done without encryption in spite of the keys. If given, only `setKeys` can change the
   * keys, not queries.
   */
  readonly plain?: PlaintextPolicy;
  /**
   * The file (0600) that keeps the keyring once keys change. `undefined` to keep it only in memory.
   */
  readonly keyringFile: string | undefined;
  /** The file that keeps members and clocks, to rejoin after a crash. `undefined` for none. */
  readonly snapshotFile: string | undefined;
  readonly rejoinAfterLeave: boolean;
  /** As for `BlockingPool.block`. */
  readonly blockedHosts?: readonly string[];
}

export interface JoinResult {
  /** Number of addresses that answered. */
  readonly joined: number;
  readonly failures: readonly JoinFailure[];
}

export interface JoinFailure {
  readonly address: string;
  /**
   * `rpc-port`: the port speaks HTTP/2 (gRPC). `http-port`: it speaks HTTP/1. `key`: it does not
   * have our key, or one of the two sides has none. `refused-merge`: incompatible protocol versions
   * or names.
   */
  readonly reason:
    | 'unreachable'
    | 'timeout'
    | 'rpc-port'
    | 'http-port'
    | 'key'
    | 'refused-merge'
    | 'bad-answer';
  readonly detail: string;
}

/** Whether a member has answered a ping over each protocol. */
export interface PingResult {
  readonly udp: boolean;
  readonly tcp: boolean;
}

export interface UserEvent {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly lamportTime: number;
}

export interface IncomingQuery {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly from: string;
  /** Only by gossip: where the answer goes, and whether also through other members. Unlike `from`, that is no mere claim. */
  readonly replyHost?: string | undefined;
  readonly isRelayed?: boolean;
}

export interface QueryOptions {
  /** By default serf's value for the size of the pool. */
  readonly timeoutMs?: number;
  readonly wantAck?: boolean;
  readonly relayFactor?: number;
  readonly filterNodes?: readonly string[];
  /** Tag → RE2 expression, unanchored. */
  readonly filterTags?: Readonly<Record<string, string>>;
}

export interface QueryResult {
  readonly acks: readonly string[];
  readonly responses: readonly { readonly from: string; readonly payload: Uint8Array }[];
  /** Number of members that were expected to answer. */
  readonly asked: number;
}

export type KeyOperation = 'install' | 'use' | 'remove' | 'list';

export interface KeyResult {
  readonly asked: number;
  readonly answered: number;
  /** Reason of the refusal by member. */
  readonly errors: Readonly<Record<string, string>>;
  /** For `list`: number of members by key (base64). */
  readonly keys: Readonly<Record<string, number>>;
  readonly primaryKeys: Readonly<Record<string, number>>;
}

export type PoolEvent =
  | { readonly type: 'member-joined'; readonly member: PoolMember }
  | { readonly type: 'member-updated'; readonly member: PoolMember }
  | { readonly type: 'member-failed'; readonly member: PoolMember }
  | { readonly type: 'member-left'; readonly member: PoolMember }
  | { readonly type: 'member-reaped'; readonly member: PoolMember }
  | { readonly type: 'user-event'; readonly event: UserEvent }
  /**
   * A duplicate node name, a wrong key or a crash of our own engine, for example. Counted and
   * rate-limited.
   */
  | { readonly type: 'problem'; readonly problem: PoolProblem }
  /** A member at another address has our name, or had it before it crashed. `members()` does not list it. */
  | { readonly type: 'name-conflict'; readonly other: PoolMember }
  /** Another member with our name won the vote, so this one has shut down. */
  | { readonly type: 'evicted'; readonly detail: string };

export interface PoolProblem {
  readonly code:
    | 'name-conflict'
    | 'key-mismatch'
    | 'refused-merge'
    | 'garbage'
    | 'flood'
    /** Our own engine died or could not be restarted. `source` is our node. */
    | 'engine-crash';
  /** The member's name or `host:port`. */
  readonly source: string;
  readonly detail: string;
  /** How often it happened since the last report about the same. */
  readonly count: number;
}

/** Counters by name, with the names of serf and memberlist where they have one. */
export type PoolStats = Readonly<Record<string, number>>;

export interface GossipPool {
  readonly node: string;
  /**
   * Starts the member and returns the bound address. Rejects with the reason, such as a port in
   * use.
   */
  start(): Promise<{ readonly host: string; readonly port: number }>;
  /** Returns all members known now, including this one. Cheap. */
  members(): readonly PoolMember[];
  /** Tries every address once: `host` or `host:port`. A name may have several addresses. */
  join(addresses: readonly string[]): Promise<JoinResult>;
  /** Leaves the pool gracefully and shuts down. */
  leave(): Promise<void>;
  /** Shuts down without leaving, so that peers see a failure. */
  close(): Promise<void>;
  /** Marks a failed member as left. `prune` removes it from the list at once. */
  forceLeave(node: string, prune: boolean): Promise<void>;
  /** Pings the member with this name at this address, whether or not it is listed. */
  ping(
    node: string,
    address: { readonly host: string; readonly port: number },
    timeoutMs: number,
  ): Promise<PingResult>;
  setTags(tags: Readonly<Record<string, string>>): Promise<void>;
  /** Rejects if name and payload together exceed 512 bytes. */
  sendEvent(name: string, payload: Uint8Array, coalesce: boolean): Promise<void>;
  query(name: string, payload: Uint8Array, options: QueryOptions): Promise<QueryResult>;
  /**
   * Sets the answer to queries of this name. The engine refuses and counts answers over 1,024
   * bytes.
   */
  answer(
    name: string,
    handler: (query: IncomingQuery) => Uint8Array | undefined | Promise<Uint8Array | undefined>,
  ): void;
  keys(operation: KeyOperation, key: string | undefined): Promise<KeyResult>;
  /** Replaces the keys of this member only. The first one encrypts. */
  setKeys(keys: readonly string[], plain: PlaintextPolicy): Promise<void>;
  stats(): Promise<PoolStats>;
  onEvent(listener: (event: PoolEvent) => void): () => void;
}

export interface BlockingPool extends GossipPool {
  /** Sends nothing to these hosts and ignores what they send, so that their members fail. Replaces the last list. */
  block(hosts: readonly string[]): Promise<void>;
}
