// A model of etcd on a virtual clock: revisions and their history, transactions under guards, leases that
// expire, and watches that lag, hang, break and get compacted. Without a quorum it does not answer.

import { unheardMsOf, type EtcdClient } from './client.ts';
import type { EtcdChange, EtcdEntry, EtcdGuard, EtcdKv } from './kv.ts';
import type { EtcdWatchListener, EtcdWrite } from './kv.ts';
import type { Random } from '../random.ts';
import type { VirtualClock } from '../virtual-clock.fixture.ts';
import { call, type Link } from '../model-network.fixture.ts';
import { ModelProcess } from '../model-process.fixture.ts';

/** Deadline of a call, as in `client.ts`. */
const callMs = 2_000;
const tickMs = 100;
const watchLagMs = 40;
/** How long a dead connection may go unnoticed (`client.ts`). */
const deadMs = 13_000;

/** The connection of one replica to etcd, with its faults. */
export interface EtcdLink extends Link {
  /** Its watches are silent, but do not end. */
  watchesHang: boolean;
}

interface Watch {
  readonly prefix: string;
  readonly process: ModelProcess;
  readonly link: EtcdLink;
  readonly listener: EtcdWatchListener;
  /** The next revision to report. */
  next: number;
  silentSinceMs: number | undefined;
  isOver: boolean;
}

type Judge = (node: string, writes: readonly EtcdWrite[]) => void;

type ModelClient = EtcdKv &
  Pick<EtcdClient, 'grant' | 'keepAlive' | 'revoke' | 'status' | 'unheardMs'>;

/** Makes every delay the shortest possible one. */
const noJitter: Random = { next: () => 0 };

export class ModelEtcd {
  hasQuorum = true;
  /** Every call fails with an error of the server, so that no caller waits for its deadline. */
  failsCalls = false;
  /** The time that every answer takes. */
  latencyMs = 0;
  /** The longest time that an answer takes beyond that, as with a slow disk. */
  slowMs = 0;
  version = '3.4.23';
  readonly #clock: VirtualClock;
  readonly #random: Random;
  readonly #entries = new Map<string, EtcdEntry>();
  readonly #leases = new Map<string, { readonly ttlMs: number; endsMs: number }>();
  readonly #watches = new Set<Watch>();
  readonly #history: { readonly revision: number; readonly changes: readonly EtcdChange[] }[] = [];
  readonly #judge: Judge;
  #revision = 1;
  #compacted = 0;
  #granted = 0;

  /** `judge` sees the writes of each transaction as they are carried out. */
  constructor(clock: VirtualClock, random: Random = noJitter, judge: Judge = () => undefined) {
    this.#clock = clock;
    this.#random = random;
    this.#judge = judge;
    const expire = (): void => {
      if (this.hasQuorum) {
        for (const [lease, { endsMs }] of this.#leases) {
          if (endsMs <= clock.monotonicMs()) this.#end(lease);
        }
      }
      for (const watch of this.#watches) this.#checkWatch(watch);
      clock.after(tickMs, expire);
    };
    expire();
  }

  entries(prefix: string): readonly EtcdEntry[] {
    return [...this.#entries.values()].filter(({ key }) => key.startsWith(prefix));
  }

  value(key: string): string | undefined {
    const entry = this.#entries.get(key);
    return entry && Buffer.from(entry.value).toString();
  }

  /** Forgets the history before now. */
  compact(): void {
    this.#compacted = this.#revision;
    this.#history.length = 0;
  }

  /** Ends the watch streams of a replica. */
  breakWatches(link: EtcdLink): void {
    for (const watch of this.#watches) {
      if (watch.link === link) this.#over(watch, 'the stream was cut', false);
    }
  }

  /** A write by somebody else, without a guard. */
  put(key: string, value: string): void {
    this.#commit([], [{ type: 'put', key, value }]);
  }

  /** Returns a client whose only fault is that its watches are silent while `watchesHang` returns true. */
  directClient(watchesHang: () => boolean = () => false): ModelClient {
    return this.client('', new ModelProcess(this.#clock), {
      isCut: false,
      travelMs: 1,
      get watchesHang() {
        return watchesHang();
      },
    });
  }

  client(node: string, process: ModelProcess, link: EtcdLink): ModelClient {
    const serverMs = (): number | undefined =>
      this.hasQuorum ? this.latencyMs + this.#random.next() * this.slowMs : undefined;
    const common = { clock: this.#clock, random: this.#random, deadlineMs: callMs };
    const ask = <T>(apply: () => T): Promise<T> =>
      call({ ...common, process, link, serverMs }, () => {
        if (this.failsCalls) throw new Error('etcdserver: request timed out');
        return apply();
      });
    return {
      get: (key) => ask(() => ({ entry: this.#entries.get(key), revision: this.#revision })),
      read: (prefix) => ask(() => ({ entries: this.entries(prefix), revision: this.#revision })),
      commit: (guards, writes) =>
        ask(() => {
          const result = this.#commit(guards, writes);
          if (result.succeeded) this.#judge(node, writes);
          return result;
        }),
      grant: (ttlSeconds) =>
        ask(() => {
          this.#granted += 1;
          const lease = String(this.#granted);
          const ttlMs = ttlSeconds * 1000;
          this.#leases.set(lease, { ttlMs, endsMs: this.#clock.monotonicMs() + ttlMs });
          return lease;
        }),
      keepAlive: (lease) =>
        ask(() => {
          const held = this.#leases.get(lease);
          if (held === undefined) return 0;
          held.endsMs = this.#clock.monotonicMs() + held.ttlMs;
          return held.ttlMs / 1000;
        }),
      unheardMs: (lease) =>
        ask(() => {
          const held = this.#leases.get(lease);
          if (held === undefined) return undefined;
          const left = Math.floor((held.endsMs - this.#clock.monotonicMs()) / 1_000);
          return unheardMsOf(held.ttlMs / 1_000, left);
        }),
      status: () =>
        ask(() => ({
          version: this.version,
          dbBytes: 1,
          usedBytes: 1,
          memberId: '1',
          leaderId: '1',
        })),
      revoke: (lease) => ask(() => this.#end(lease)),
      watch: (prefix, fromRevision, listener) => {
        const watch: Watch = {
          prefix,
          process,
          link,
          listener,
          next: fromRevision,
          isOver: false,
          silentSinceMs: undefined,
        };
        const begin = (): void => {
          if (watch.isOver) return;
          if (link.isCut || !this.hasQuorum) {
            this.#over(watch, 'etcd was not reached', false);
            return;
          }
          this.#watches.add(watch);
          process.hear(() => listener.started?.());
          this.#deliver(watch);
        };
        this.#clock.after(5, begin);
        return {
          stop: () => {
            watch.isOver = true;
            this.#watches.delete(watch);
          },
        };
      },
    };
  }

  #commit(
    guards: readonly EtcdGuard[],
    writes: readonly EtcdWrite[],
  ): { succeeded: boolean; revision: number } {
    const holds = guards.every(({ key, createdRevision, changedRevision }) => {
      const found = this.#entries.get(key);
      return changedRevision === undefined
        ? (found?.createdRevision ?? 0) === (createdRevision ?? 0)
        : (found?.changedRevision ?? 0) === changedRevision;
    });
    if (!holds) return { succeeded: false, revision: this.#revision };
    if (writes.length > 128) throw new Error('etcdserver: too many operations in txn request');
    if (new Set(writes.map(({ key }) => key)).size < writes.length) {
      throw new Error('etcdserver: duplicate key given in txn request');
    }
    for (const write of writes) {
      if (write.type === 'put' && write.lease !== undefined && !this.#leases.has(write.lease)) {
        throw new Error('etcdserver: requested lease not found');
      }
    }
    this.#happened(
      writes.flatMap((write): readonly EtcdChange[] => {
        const { key } = write;
        const changedRevision = this.#revision + 1;
        const before = this.#entries.get(key);
        if (write.type === 'delete') {
          return before === undefined ? [] : [{ type: 'delete', key, changedRevision }];
        }
        const value = Buffer.from(write.value);
        const createdRevision = before?.createdRevision ?? changedRevision;
        const lease = write.lease ?? '0';
        return [{ type: 'put', key, value, createdRevision, changedRevision, lease }];
      }),
    );
    return { succeeded: true, revision: this.#revision };
  }

  #end(lease: string): void {
    if (!this.#leases.delete(lease)) return;
    const changedRevision = this.#revision + 1;
    this.#happened(
      [...this.#entries.values()]
        .filter((entry) => entry.lease === lease)
        .map(({ key }) => ({ type: 'delete', key, changedRevision })),
    );
  }

  #happened(changes: readonly EtcdChange[]): void {
    if (changes.length === 0) return;
    this.#revision += 1;
    for (const change of changes) {
      if (change.type === 'delete') this.#entries.delete(change.key);
      else this.#entries.set(change.key, change);
    }
    this.#history.push({ revision: this.#revision, changes });
    for (const watch of this.#watches) {
      this.#clock.after(1 + this.#random.next() * watchLagMs, () => this.#deliver(watch));
    }
  }

  /** The keep-alive reveals a dead connection. A cut one continues afterwards. */
  #checkWatch(watch: Watch): void {
    const isSilent = watch.link.isCut || watch.link.watchesHang;
    if (!isSilent) {
      watch.silentSinceMs = undefined;
      if (watch.next <= this.#revision) this.#deliver(watch);
      return;
    }
    const nowMs = this.#clock.monotonicMs();
    watch.silentSinceMs ??= nowMs;
    if (nowMs - watch.silentSinceMs > deadMs) this.#over(watch, 'keepalive timeout', false);
  }

  /** Sends a watch everything that it has missed. */
  #deliver(watch: Watch): void {
    const { link, process, prefix, listener } = watch;
    if (watch.isOver || link.watchesHang || link.isCut) return;
    if (watch.next <= this.#compacted) {
      this.#over(watch, 'etcdserver: mvcc: required revision has been compacted', true);
      return;
    }
    const missed = this.#history.filter(({ revision }) => revision >= watch.next);
    const changes = missed
      .flatMap(({ changes: all }) => all)
      .filter(({ key }) => key.startsWith(prefix));
    const revision = this.#revision;
    watch.next = revision + 1;
    if (changes.length === 0) return;
    process.hear(() => {
      if (!watch.isOver) listener.changed(changes, revision);
    });
  }

  #over(watch: Watch, reason: string, compacted: boolean): void {
    if (watch.isOver) return;
    watch.isOver = true;
    this.#watches.delete(watch);
    watch.process.hear(() => watch.listener.ended({ reason, compacted }));
  }
}
