// What the store and the cluster need from etcd. Keys are text, values bytes, revisions numbers.
// Implemented by `client.ts`. Every call rejects if etcd does not answer in time.

export interface EtcdEntry {
  readonly key: string;
  readonly value: Uint8Array;
  readonly createdRevision: number;
  readonly changedRevision: number;
  /** `0` if there is none. */
  readonly lease: string;
}

/** A condition: the key was created (0 if it must be absent) or last changed at this revision. */
export interface EtcdGuard {
  readonly key: string;
  readonly createdRevision?: number;
  readonly changedRevision?: number;
}

export type EtcdWrite =
  | {
      readonly type: 'put';
      readonly key: string;
      readonly value: Uint8Array | string;
      readonly lease?: string;
    }
  | { readonly type: 'delete'; readonly key: string };

export type EtcdChange =
  | ({ readonly type: 'put' } & EtcdEntry)
  | { readonly type: 'delete'; readonly key: string; readonly changedRevision: number };

export interface EtcdWatchListener {
  /** etcd has accepted the watch. */
  started?(): void;
  /** All changes of one revision or more, in order; `revision` is the newest. */
  changed(changes: readonly EtcdChange[], revision: number): void;
  /** Called once, unless stopped. `compacted`: the requested history is gone, so read everything again. */
  ended(end: { readonly reason: string; readonly compacted: boolean }): void;
}

export interface EtcdWatch {
  stop(): void;
}

export interface EtcdKv {
  get(key: string): Promise<{ readonly entry: EtcdEntry | undefined; readonly revision: number }>;
  /**
   * Everything under a prefix at one revision; `keys` omits the values, which is faster. If that takes several pages,
   * `take` gets each but the last, and the result has only the rest.
   */
  read(
    prefix: string,
    what?: 'keys',
    take?: (page: readonly EtcdEntry[]) => Promise<void>,
  ): Promise<{ readonly entries: readonly EtcdEntry[]; readonly revision: number }>;
  /** Writes everything, or nothing if a condition fails. At most 128 writes (etcd's own limit). */
  commit(
    guards: readonly EtcdGuard[],
    writes: readonly EtcdWrite[],
  ): Promise<{ readonly succeeded: boolean; readonly revision: number }>;
  watch(prefix: string, fromRevision: number, listener: EtcdWatchListener): EtcdWatch;
}
