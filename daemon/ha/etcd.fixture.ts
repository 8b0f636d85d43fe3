// An in-memory etcd for unit tests, on a virtual clock. It has expiring leases, revisions and
// guarded transactions. Watches can hang, and the quorum can be lost.

import type { EtcdChange, EtcdEntry, EtcdKv, EtcdWatchListener } from '../support/etcd/kv.ts';
import type { VirtualClock } from '../support/virtual-clock.ts';
import { unheardMsOf, type EtcdClient } from '../support/etcd/client.ts';

interface Watch {
  readonly prefix: string;
  readonly hangs: () => boolean;
  readonly on: EtcdWatchListener;
  /** The next revision to report. */
  next: number;
}

export class MemoryEtcd {
  /** The quorum is lost, so nothing answers. */
  away = false;
  version = '3.4.23';
  /** How long every answer takes. */
  latencyMs = 1;
  readonly #clock: VirtualClock;
  readonly #entries = new Map<string, EtcdEntry>();
  readonly #leases = new Map<string, { ttlMs: number; endsMs: number }>();
  readonly #watches = new Set<Watch>();
  #history: EtcdChange[] = [];
  #compacted = 0;
  #revision = 1;
  #granted = 0;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
    const expire = (): void => {
      for (const [lease, { endsMs }] of this.#leases) {
        if (endsMs <= clock.monotonicMs() && !this.away) this.#end(lease);
      }
      clock.after(50, expire);
    };
    expire();
  }

  value(key: string): string | undefined {
    const entry = this.#entries.get(key);
    return entry === undefined ? undefined : Buffer.from(entry.value).toString();
  }

  /** Forgets the history before now. */
  compact(): void {
    this.#compacted = this.#revision;
    this.#history = [];
  }

  /** Returns a client of one replica. Its watches receive nothing while `hangs` returns true. */
  client(
    hangs: () => boolean = () => false,
  ): EtcdKv & Pick<EtcdClient, 'grant' | 'keepAlive' | 'revoke' | 'status' | 'unheardMs'> {
    const answer = async <T>(make: () => T): Promise<T> => {
      await new Promise<void>((resolve) => void this.#clock.after(this.latencyMs, resolve));
      if (this.away) throw new Error('etcdserver: request timed out');
      return make();
    };
    return {
      get: (key) => answer(() => ({ entry: this.#entries.get(key), revision: this.#revision })),
      read: (prefix) =>
        answer(() => ({
          entries: [...this.#entries.values()].filter(({ key }) => key.startsWith(prefix)),
          revision: this.#revision,
        })),
      commit: (guards, writes) =>
        answer(() => {
          const holds = guards.every(({ key, createdRevision, changedRevision }) => {
            const found = this.#entries.get(key);
            return changedRevision === undefined
              ? (found?.createdRevision ?? 0) === (createdRevision ?? 0)
              : (found?.changedRevision ?? 0) === changedRevision;
          });
          if (holds) {
            this.#revision += 1;
            const changes = writes.map((write): EtcdChange => {
              const { key } = write;
              const changedRevision = this.#revision;
              if (write.type === 'delete') {
                this.#entries.delete(key);
                return { type: 'delete', key, changedRevision };
              }
              const createdRevision = this.#entries.get(key)?.createdRevision ?? this.#revision;
              const [value, lease] = [Buffer.from(write.value), write.lease ?? '0'];
              const entry = { key, value, createdRevision, changedRevision, lease };
              this.#entries.set(key, entry);
              return { type: 'put', ...entry };
            });
            this.#publish(changes);
          }
          return { succeeded: holds, revision: this.#revision };
        }),
      watch: (prefix, fromRevision, on) => {
        const watch = { prefix, hangs, on, next: fromRevision };
        this.#watches.add(watch);
        this.#clock.after(this.latencyMs, () => {
          if (!this.#watches.has(watch) || hangs()) return;
          on.started?.();
          this.#deliver(watch);
        });
        return { stop: () => void this.#watches.delete(watch) };
      },
      grant: (ttlSeconds) =>
        answer(() => {
          this.#granted += 1;
          const lease = `lease-${this.#granted}`;
          const ttlMs = ttlSeconds * 1000;
          this.#leases.set(lease, { ttlMs, endsMs: this.#clock.monotonicMs() + ttlMs });
          return lease;
        }),
      keepAlive: (lease) =>
        answer(() => {
          const held = this.#leases.get(lease);
          if (held === undefined) return 0;
          held.endsMs = this.#clock.monotonicMs() + held.ttlMs;
          return held.ttlMs / 1000;
        }),
      unheardMs: (lease) =>
        answer(() => {
          const held = this.#leases.get(lease);
          if (held === undefined) return undefined;
          const left = Math.floor((held.endsMs - this.#clock.monotonicMs()) / 1_000);
          return unheardMsOf(held.ttlMs / 1_000, left);
        }),
      status: () =>
        answer(() => ({
          version: this.version,
          dbBytes: 1,
          usedBytes: 1,
          memberId: '1',
          leaderId: '1',
        })),
      revoke: (lease) => answer(() => this.#end(lease)),
    };
  }

  #end(lease: string): void {
    if (!this.#leases.delete(lease)) return;
    this.#revision += 1;
    const changedRevision = this.#revision;
    const gone = [...this.#entries.values()].filter((entry) => entry.lease === lease);
    for (const { key } of gone) this.#entries.delete(key);
    this.#publish(gone.map(({ key }) => ({ type: 'delete', key, changedRevision })));
  }

  #publish(changes: readonly EtcdChange[]): void {
    this.#history.push(...changes);
    for (const watch of this.#watches) this.#deliver(watch);
  }

  #deliver(watch: Watch): void {
    const { prefix, hangs, on, next } = watch;
    if (hangs()) return;
    if (next <= this.#compacted) {
      this.#watches.delete(watch);
      on.ended({ reason: 'required revision has been compacted', compacted: true });
      return;
    }
    watch.next = this.#revision + 1;
    const changes = this.#history.filter(
      ({ key, changedRevision }) => changedRevision >= next && key.startsWith(prefix),
    );
    if (changes.length > 0) on.changed(changes, this.#revision);
  }
}
