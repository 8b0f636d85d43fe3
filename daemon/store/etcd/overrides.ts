// The orders of a cluster, in etcd, for whichever replica leads next. They are few and rarely change, so each replica
// reads them every few seconds, and once more when it becomes the leader. Its own take effect at once, and are written
// as soon as etcd accepts them.

import { sleep, type Timer } from '../../support/clock.ts';
import type { EtcdGuard, EtcdKv, EtcdWrite } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { ownPrefix } from './mapping.ts';
import { isOrder, type OrderListener, type OrderStore } from '../overrides.ts';
import type { StateStore } from '../ports.ts';
import type { StoreSurroundings } from '../sqlite/store.ts';

export const ordersPrefix = `${ownPrefix}orders/`;
/** Written when a cluster shares its orders for the first time. */
const mark = { type: 'put', key: ordersPrefix, value: '' } as const;
/** In the local store: the keys that etcd does not have yet, so that a restart does not undo them. */
const unsharedKey = 'orders-unshared';
/** In the local store: the revision of the newest order. An etcd that is behind it was lost or restored. */
const revisionKey = 'orders-revision';
/** How late another replica learns of an order. A lower value reads from etcd more often. */
const readEveryMs = 2_000;
const againMs = 200;
/** How long a command waits for etcd. */
const flushMs = 3_000;
/** etcd allows 128 writes in a transaction. */
const writesPerCommit = 100;

/** Keeps values of its own among the orders. The rules of the site do (ha/site-rules.ts). */
export interface OrderFollower {
  /** Whether this replica may lead. */
  readonly isCurrent: boolean;
  /** Called after each reading. */
  changed(): void;
  /** Called after each periodic reading, to write what is missing. If it rejects, it is called again soon. */
  maintain(etcd: EtcdKv): Promise<void>;
  /** Called when this replica has won a term, before it exports or writes anything. */
  leads(): void;
}

export class EtcdOrders implements OrderStore {
  readonly #sqlite: StateStore;
  readonly #surroundings: StoreSurroundings;
  /** The orders that apply here. */
  readonly #orders: Map<string, string>;
  /** Changes that etcd does not have yet. */
  readonly #wishes = new Map<string, string | undefined>();
  readonly #listeners = new Set<OrderListener>();
  /** Everything in the last reading. */
  #shared: ReadonlyMap<string, string> = new Map();
  #follower: OrderFollower | undefined;
  #etcd: EtcdKv | undefined;
  #timer: Timer | undefined;
  #isRunning = false;
  #isCurrent = false;
  #closed = false;
  /** Why the last round failed. */
  #trouble = 'it has not answered yet';
  #revision: number;
  /** Numbers readings and writes, so that an outdated reading never overrides a later one, or a write. */
  #turn = 0;
  #appliedTurn = 0;
  #term: { readonly guard: EtcdGuard; isRead: boolean } | undefined;

  private constructor(
    sqlite: StateStore,
    surroundings: StoreSurroundings,
    state: ReadonlyMap<string, string>,
  ) {
    this.#sqlite = sqlite;
    this.#surroundings = surroundings;
    this.#orders = new Map([...state].filter(([key]) => isOrder(key)));
    this.#revision = Number(state.get(revisionKey) ?? 0);
    for (const key of JSON.parse(state.get(unsharedKey) ?? '[]') as string[]) {
      this.#wishes.set(key, this.#orders.get(key));
    }
  }

  /** Returns the orders as this replica last knew them. `attach` adds those of the others. */
  static async open(sqlite: StateStore, surroundings: StoreSurroundings): Promise<EtcdOrders> {
    return new EtcdOrders(sqlite, surroundings, await sqlite.loadState());
  }

  /** Whether the orders of the others were read since the start. Before, ours may have ended long ago. */
  get isCurrent(): boolean {
    return this.#isCurrent && this.#follower?.isCurrent !== false;
  }

  /** Whether the orders were read since this replica won its term. Before, it may not know the newest ones. */
  get isReadInTerm(): boolean {
    return this.#term?.isRead === true;
  }

  /** Everything that etcd had at the last reading, including the values of the follower. */
  get shared(): ReadonlyMap<string, string> {
    return this.#shared;
  }

  follow(follower: OrderFollower): void {
    this.#follower = follower;
  }

  attach(etcd: EtcdKv): void {
    this.#etcd = etcd;
    this.#soon(0);
  }

  /** Begins a term, or ends it without a `guard`. Calls `ready` once `isReadInTerm` has become true. */
  lead(guard: EtcdGuard | undefined, ready: () => void): void {
    if (guard?.createdRevision === this.#term?.guard.createdRevision) return;
    const term = guard && { guard, isRead: false };
    this.#term = term;
    const read = (): void => {
      if (term === undefined || term !== this.#term || this.#closed) return;
      this.refresh().then(
        () => {
          if (term !== this.#term) return;
          this.#follower?.leads();
          term.isRead = true;
          ready();
        },
        () => this.#surroundings.clock.after(againMs, read),
      );
    };
    read();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  putState(key: string, value: string): void {
    this.#wish(key, value);
  }

  deleteState(key: string): void {
    this.#wish(key, undefined);
  }

  /** Resolves when etcd has all orders given here. Rejects with the reason if it takes too long; they stay pending. */
  async flush(): Promise<void> {
    const { clock } = this.#surroundings;
    const endMs = clock.monotonicMs() + flushMs;
    while (this.#wishes.size > 0) {
      if (clock.monotonicMs() >= endMs) throw new Error(this.#trouble || 'it is slow');
      await sleep(clock, 20);
    }
  }

  /** Takes over an order of a syncer in single mode (ha/standalone-overrides.ts); without a `value` it has ended there. */
  adopt(key: string, value: string | undefined): void {
    if (this.#orders.get(key) === value) return;
    this.#wish(key, value);
    for (const listener of [...this.#listeners]) listener(key, value);
  }

  onChange(listener: OrderListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Reads the orders now. Rejects if etcd does not answer. */
  async refresh(): Promise<void> {
    const etcd = this.#attached();
    const turn = ++this.#turn;
    const { entries, revision } = await etcd.read(ordersPrefix);
    if (turn < this.#appliedTurn || this.#closed) return;
    const there = new Map(
      entries.map(({ key, value }) => [key.slice(ordersPrefix.length), textOf(value)]),
    );
    if (!there.delete('')) {
      await this.#found(etcd);
      return this.refresh();
    }
    this.#appliedTurn = turn;
    this.#shared = there;
    // etcd has lost orders that we know. Only a person may end them.
    if (revision < this.#revision) {
      for (const [key, value] of this.#orders) if (!there.has(key)) this.#wish(key, value);
    }
    this.#noteRevision(Math.max(...entries.map(({ changedRevision }) => changedRevision)));
    this.#take(there);
    this.#follower?.changed();
  }

  /**
   * Writes a value of the follower if etcd still has `before`, and reads the orders again. Returns false if it has
   * another one. Rejects if etcd does not answer.
   */
  async replace(key: string, before: string | undefined, value: string): Promise<boolean> {
    const etcd = this.#attached();
    // Without a quorum, etcd keeps a write and may apply it long after we gave up. A read fails without a trace.
    const { entry } = await etcd.get(ordersPrefix + key);
    const guard = { key: ordersPrefix + key, changedRevision: entry?.changedRevision ?? 0 };
    const isSame = (entry && textOf(entry.value)) === before;
    const succeeded = isSame && (await etcd.commit([guard], [write(key, value)])).succeeded;
    await this.refresh();
    return succeeded;
  }

  #attached(): EtcdKv {
    if (this.#etcd === undefined) throw new Error(this.#trouble);
    return this.#etcd;
  }

  #wish(key: string, value: string | undefined): void {
    this.#set(key, value);
    this.#wishes.set(key, value);
    this.#storeWishes();
    this.#soon(0);
  }

  #storeWishes(): void {
    if (this.#wishes.size === 0) this.#sqlite.deleteState(unsharedKey);
    else this.#sqlite.putState(unsharedKey, JSON.stringify([...this.#wishes.keys()]));
  }

  #noteRevision(revision: number): void {
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#sqlite.putState(revisionKey, String(revision));
  }

  #set(key: string, value: string | undefined): void {
    if (value === undefined) {
      this.#orders.delete(key);
      this.#sqlite.deleteState(key);
    } else {
      this.#orders.set(key, value);
      this.#sqlite.putState(key, value);
    }
  }

  #soon(afterMs: number): void {
    this.#timer?.cancel();
    if (this.#closed || this.#isRunning || this.#etcd === undefined) return;
    this.#timer = this.#surroundings.clock.after(afterMs, () => void this.#round());
  }

  async #round(): Promise<void> {
    this.#isRunning = true;
    try {
      const etcd = this.#attached();
      await this.refresh();
      await this.#write(etcd);
      await this.#follower?.maintain(etcd);
      this.#isCurrent = true;
      this.#trouble = '';
    } catch (error) {
      this.#trouble = grpcReason(error);
      this.#surroundings.logger.debug({ error: String(error) }, 'could not share the orders');
    }
    this.#isRunning = false;
    this.#soon(this.#wishes.size === 0 && this.isCurrent ? readEveryMs : againMs);
  }

  async #write(etcd: EtcdKv): Promise<void> {
    for (const [key, value] of [...this.#wishes]) {
      await etcd.commit([], [write(key, value)]);
      // A reading that began before the write would undo it, so its wish stays until a later one.
      await this.refresh();
      if (this.#wishes.get(key) === value) this.#wishes.delete(key);
      this.#storeWishes();
    }
  }

  /** Shares our orders if etcd has none. They are from a single syncer, or from before etcd was lost. */
  async #found(etcd: EtcdKv): Promise<void> {
    // The mark comes last, because it tells others that the list is complete.
    const writes = [...[...this.#orders].map(([key, value]) => write(key, value)), mark];
    for (let at = 0; at < writes.length; at += writesPerCommit) {
      const batch = writes.slice(at, at + writesPerCommit);
      await etcd.commit([{ key: ordersPrefix, createdRevision: 0 }], batch);
    }
  }

  /** Applies the orders of the others, unless there is a newer one from here. */
  #take(there: ReadonlyMap<string, string>): void {
    for (const key of new Set([...this.#orders.keys(), ...there.keys()])) {
      const value = there.get(key);
      if (!isOrder(key) || this.#wishes.has(key) || this.#orders.get(key) === value) continue;
      this.#set(key, value);
      for (const listener of [...this.#listeners]) listener(key, value);
    }
  }
}

function write(key: string, value: string | undefined): EtcdWrite {
  const at = { key: ordersPrefix + key };
  return value === undefined ? { type: 'delete', ...at } : { type: 'put', ...at, value };
}

function textOf(value: Uint8Array): string {
  return Buffer.from(value).toString();
}
