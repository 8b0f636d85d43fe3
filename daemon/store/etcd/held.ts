// The held removals of a cluster: one list in etcd. The leader adds and removes entries, and any replica accepts
// decisions from people. Each write requires that the entry is still as its writer saw it.

import { SyncerError } from '../../../proto/errors.ts';
import { backoff, type Backoff } from '../../support/backoff.ts';
import { sleep, type Timer } from '../../support/clock.ts';
import {
  heldKey,
  heldMark,
  heldPrefix,
  readHeld,
  readHeldKey,
  writeHeld,
} from './held-value.ts';
import type { EtcdChange, EtcdEntry, EtcdGuard, EtcdKv, EtcdWatch } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { isSameRemoval } from '../held-list.ts';
import type { HeldList, HeldRemoval, HeldStore } from '../ports.ts';
import type { StoreSurroundings } from '../sqlite/store.ts';

/**
 * How long changes are gathered before they are written or announced. A higher value needs fewer
 * writes, but delays them.
 */
const gatherMs = 20;
/** Removals per transaction. etcd allows 128 guards, and the leader's is one of them. */
const removalsPerCommit = 100;
/**
 * How often we check that the watch reports everything, because a watch may hang without an error.
 */
const lookEveryMs = 3_000;
/**
 * How long a decision waits for the leader's own writes, and how often it is tried if other people
 * decide at the same time.
 */
const decideMs = 5_000;
const decideTries = 5;

/** The state of a key in etcd. Without `held`, we deleted it at that revision. */
interface Known {
  readonly held: HeldRemoval | undefined;
  readonly changedRevision: number;
}

/** A write that etcd does not have yet. Without `held`, a deletion. */
interface Wish {
  readonly id: string;
  readonly held: HeldRemoval | undefined;
  /** What the leader believed to be in etcd when it wished this. */
  readonly seen?: HeldRemoval | undefined;
}

export class EtcdHeldList implements HeldList {
  /** The list in etcd, with the leader's pending writes applied. */
  readonly all: Map<string, HeldRemoval>;
  readonly #sqlite: HeldStore;
  readonly #surroundings: StoreSurroundings;
  readonly #retry: Backoff;
  /** What this replica had when it found no list in etcd: it is from a single syncer, or etcd was lost. */
  #brought: readonly HeldRemoval[] = [];
  readonly #listeners = new Set<(clusters: ReadonlySet<string>) => void>();
  readonly #known = new Map<string, Known>();
  readonly #wishes = new Map<string, Wish>();
  /** Ids with values that are not ours, which we leave alone. */
  readonly #unreadable = new Set<string>();
  #etcd: EtcdKv | undefined;
  #guard: EtcdGuard | undefined;
  #watch: EtcdWatch | undefined;
  #again: Timer | undefined;
  #looking: Timer | undefined;
  #writing: Timer | Promise<void> | undefined;
  #detail = 'there is none yet';
  #telling: Timer | undefined;
  #untold = new Set<string>();
  #isOpen = false;
  #closed = false;
  /** The last revision that the watch has reported. */
  #revision = 0;
  /** Counts the readings. Each one replaces the watch of the one before. */
  #turn = 0;
  /** How many checks in a row have found the list behind its mark. */
  #wasBehind = 0;

  private constructor(
    sqlite: HeldStore,
    surroundings: StoreSurroundings,
    held: readonly HeldRemoval[],
  ) {
    this.#sqlite = sqlite;
    this.#surroundings = surroundings;
    this.#retry = backoff({ initialMs: 100, maxMs: 2_000, factor: 2 }, surroundings.random);
    this.all = new Map(held.map((one) => [one.id, one]));
  }

  /** Returns the list as this replica last saw it. `attach` updates it. */
  static async open(sqlite: HeldStore, surroundings: StoreSurroundings): Promise<EtcdHeldList> {
    return new EtcdHeldList(sqlite, surroundings, await sqlite.loadHeld());
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  attach(etcd: EtcdKv): void {
    this.#etcd = etcd;
    void this.#follow();
    this.#look();
  }

  /** Starts leading, for as long as the guard holds, or stops leading if it is `undefined`. */
  lead(guard: EtcdGuard | undefined): void {
    if (guard?.createdRevision === this.#guard?.createdRevision) return;
    this.#guard = guard;
    const left = [...this.#wishes.keys()];
    this.#wishes.clear();
    this.#isOpen = false;
    this.#tell(this.#show(left));
    // First read what the previous leader held, and what was decided since.
    if (guard !== undefined) void this.#follow();
  }

  /**
   * Waits until etcd has all writes of this leader. Resolves with false if that takes longer than
   * `limitMs`. Call it before giving up the lead, because the next leader only knows what is in
   * etcd.
   */
  async settled(limitMs: number): Promise<boolean> {
    const { clock } = this.#surroundings;
    const endMs = clock.monotonicMs() + limitMs;
    while ([...this.#wishes.values()].some((wish) => this.#isOnItsWay(wish))) {
      if (clock.monotonicMs() >= endMs) return false;
      await sleep(clock, gatherMs);
    }
    return true;
  }

  close(): void {
    this.#closed = true;
    this.#isOpen = false;
    this.#watch?.stop();
    for (const timer of [this.#again, this.#looking, this.#telling]) timer?.cancel();
    if (this.#writing !== undefined && 'cancel' in this.#writing) this.#writing.cancel();
  }

  put(held: HeldRemoval): void {
    this.#wish({ id: held.id, held });
  }

  delete(id: string): void {
    if (this.all.has(id)) this.#wish({ id, held: undefined });
  }

  async decide(decisions: readonly HeldRemoval[]): Promise<readonly HeldRemoval[]> {
    const taken: HeldRemoval[] = [];
    for (let at = 0; at < decisions.length; at += removalsPerCommit) {
      taken.push(...(await this.#decide(decisions.slice(at, at + removalsPerCommit))));
    }
    return taken;
  }

  onChange(listener: (clusters: ReadonlySet<string>) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #decide(decisions: readonly HeldRemoval[]): Promise<readonly HeldRemoval[]> {
    const { clock } = this.#surroundings;
    const endMs = clock.monotonicMs() + decideMs;
    for (let tries = 0; tries < decideTries; tries += 1) {
      if (this.#detail !== '') await this.#follow();
      // A removal that we have just held can only be decided once it is in etcd.
      while (decisions.some((one) => this.#isOnItsWay(one)) && clock.monotonicMs() < endMs) {
        await sleep(clock, gatherMs);
      }
      const asked = decisions.filter(
        (one) => isSameRemoval(this.all.get(one.id), one) && !this.#unreadable.has(one.id),
      );
      if (asked.length === 0) return [];
      const etcd = this.#etcd;
      const isLate = asked.some((one) => this.#isOnItsWay(one));
      if (etcd === undefined || this.#detail !== '' || isLate) {
        throw new SyncerError('cluster.undecided', { reason: this.#detail || 'it is slow' });
      }
      try {
        // Without a quorum, etcd keeps a write and may apply it long after we gave up. A read fails without a trace.
        await etcd.get(heldPrefix);
        const wishes = asked.map((held) => ({ id: held.id, held }));
        if (await this.#commit(etcd, wishes)) return asked;
      } catch (cause) {
        throw new SyncerError('cluster.undecided', { reason: grpcReason(cause) }, cause);
      }
      // Another person has decided, or the removal is no longer held.
      await this.#follow();
    }
    throw new SyncerError('cluster.undecided', { reason: 'others decide at the same time' });
  }

  #isOnItsWay({ id }: Pick<HeldRemoval, 'id'>): boolean {
    return this.#wishes.has(id) && !this.#unreadable.has(id);
  }

  /** Writes all wishes in one transaction, unless one of their entries has changed since. */
  async #commit(etcd: EtcdKv, wishes: readonly Wish[], leader?: EtcdGuard): Promise<boolean> {
    const guards = wishes.map(({ id }) => {
      const known = this.#known.get(id);
      return known?.held === undefined
        ? { key: heldKey(id), createdRevision: 0 }
        : { key: heldKey(id), changedRevision: known.changedRevision };
    });
    const writes = wishes.map(({ id, held }) =>
      held === undefined
        ? ({ type: 'delete', key: heldKey(id) } as const)
        : ({ type: 'put', key: heldKey(id), value: writeHeld(held) } as const),
    );
    const { succeeded, revision } = await etcd.commit(
      leader === undefined ? guards : [leader, ...guards],
      [heldMark, ...writes],
    );
    if (!succeeded) return false;
    for (const { id, held } of wishes) this.#known.set(id, { held, changedRevision: revision });
    this.#show(wishes.map(({ id }) => id));
    return true;
  }

  #wish(wish: Wish): void {
    if (!this.#isOpen) return;
    this.#wishes.set(wish.id, { ...wish, seen: this.#known.get(wish.id)?.held });
    // Not announced: the caller knows it.
    this.#show([wish.id]);
    this.#schedule(gatherMs);
  }

  #schedule(delayMs: number): void {
    if (this.#closed || this.#wishes.size === 0) return;
    this.#writing ??= this.#surroundings.clock.after(delayMs, () => {
      this.#writing = this.#write().then((nextMs) => {
        this.#writing = undefined;
        this.#schedule(nextMs);
      });
    });
  }

  /** Writes some of the pending wishes. Returns the delay until the next ones. */
  async #write(): Promise<number> {
    const { etcd, guard } = { etcd: this.#etcd, guard: this.#guard };
    if (etcd === undefined || guard === undefined) return gatherMs;
    const batch: Wish[] = [];
    for (const wish of this.#wishes.values()) {
      const { id, held, seen } = wish;
      // We do not overwrite foreign values: the leader keeps this removal in memory.
      if (this.#unreadable.has(id)) continue;
      const present = this.#known.get(id)?.held;
      const isThere = held === undefined ? present === undefined : isSameRemoval(present, held);
      // A person has decided meanwhile. The leader has to plan again with that decision.
      const isOutdated = present?.decision === 'keep' && !isEqual(present, seen);
      if (isThere || isOutdated) {
        this.#wishes.delete(id);
        this.#tell(this.#show([id]));
      } else if (batch.push(wish) === removalsPerCommit) break;
    }
    if (batch.length === 0) return lookEveryMs;
    try {
      if (await this.#commit(etcd, batch, guard)) {
        for (const wish of batch) {
          if (this.#wishes.get(wish.id) === wish) this.#wishes.delete(wish.id);
        }
        this.#retry.reset();
        return 0;
      }
      // Another person has decided since, or another replica leads now, which the election will
      // report.
      await this.#follow();
    } catch (error) {
      this.#surroundings.logger.debug({ error: String(error) }, 'could not write held removals');
    }
    return this.#retry.nextMs();
  }

  /** Reads the list and watches it from there. A later call replaces this one. */
  async #follow(): Promise<void> {
    const { etcd, guard } = { etcd: this.#etcd, guard: this.#guard };
    if (etcd === undefined || this.#closed) return;
    this.#turn += 1;
    const turn = this.#turn;
    this.#again?.cancel();
    this.#watch?.stop();
    try {
      const { entries, revision } = await etcd.read(heldPrefix);
      if (turn !== this.#turn || this.#isOver) return;
      if (entries.length > 0) this.#brought = [];
      else if (this.all.size > 0) this.#brought = [...this.all.values()];
      this.#replace(entries, revision);
      this.#watch = etcd.watch(heldPrefix, revision + 1, {
        changed: (changes, newest) => this.#told(changes, newest),
        ended: ({ reason }) => this.#lost(turn, reason),
      });
    } catch (error) {
      this.#lost(turn, grpcReason(error));
      return;
    }
    this.#detail = '';
    this.#retry.reset();
    if (guard === undefined || guard !== this.#guard || this.#isOpen) return;
    this.#isOpen = true;
    for (const held of this.#brought) this.put(held);
    this.#tell(new Set());
  }

  get #isOver(): boolean {
    return this.#closed;
  }

  #lost(turn: number, reason: string): void {
    if (turn !== this.#turn || this.#closed) return;
    this.#detail = reason;
    this.#again = this.#surroundings.clock.after(this.#retry.nextMs(), () => void this.#follow());
  }

  #replace(entries: readonly EtcdEntry[], revision: number): void {
    const before = [...this.#known.keys(), ...this.all.keys()];
    this.#known.clear();
    this.#unreadable.clear();
    this.#revision = revision;
    this.#wasBehind = 0;
    for (const entry of entries) this.#apply(entry);
    this.#tell(this.#show([...before, ...this.#known.keys()]));
  }

  #told(changes: readonly EtcdChange[], revision: number): void {
    const ids = changes.flatMap((change) => this.#apply(change) ?? []);
    this.#revision = Math.max(this.#revision, revision);
    const clusters = this.#show(ids);
    if (clusters.size > 0) this.#tell(clusters);
  }

  /**
   * Applies the state of a key, unless we have written a newer one. Returns the id if it has
   * changed.
   */
  #apply(change: EtcdEntry | EtcdChange): string | undefined {
    const { key, changedRevision } = change;
    const id = readHeldKey(key);
    if (id === undefined) {
      if (key !== heldPrefix) this.#refuse(key, 'no key of ours');
      return undefined;
    }
    const known = this.#known.get(id);
    const value = 'value' in change ? change.value : undefined;
    if (known !== undefined && changedRevision <= known.changedRevision) {
      // The watch reports our own write.
      if (value === undefined && known.held === undefined) this.#known.delete(id);
      return undefined;
    }
    this.#known.delete(id);
    this.#unreadable.delete(id);
    if (value === undefined) return id;
    try {
      this.#known.set(id, { held: readHeld(id, value), changedRevision });
    } catch (error) {
      this.#unreadable.add(id);
      this.#refuse(key, String(error));
    }
    return id;
  }

  #refuse(key: string, error: string): void {
    this.#surroundings.logger.warn({ key, error }, 'a held removal in etcd is unreadable');
  }

  /** Updates `all` for these ids. Returns the clusters whose removals have changed. */
  #show(ids: readonly string[]): ReadonlySet<string> {
    const clusters = new Set<string>();
    for (const id of ids) {
      const before = this.all.get(id);
      const wish = this.#wishes.get(id);
      const held = wish === undefined ? this.#known.get(id)?.held : wish.held;
      if (isEqual(held, before)) continue;
      if (held === undefined) {
        this.all.delete(id);
        this.#sqlite.deleteHeld(id);
      } else {
        this.all.set(id, held);
        this.#sqlite.putHeld(held);
      }
      clusters.add((held ?? before)?.cluster ?? '');
    }
    return clusters;
  }

  #tell(clusters: ReadonlySet<string>): void {
    for (const cluster of clusters) this.#untold.add(cluster);
    this.#telling ??= this.#surroundings.clock.after(gatherMs, () => {
      this.#telling = undefined;
      const untold = this.#untold;
      this.#untold = new Set();
      for (const listener of [...this.#listeners]) listener(untold);
    });
  }

  /** Reads the list again if the watch has twice in a row failed to report a change. */
  #look(): void {
    this.#looking?.cancel();
    if (this.#closed) return;
    this.#looking = this.#surroundings.clock.after(lookEveryMs, () => {
      const etcd = this.#etcd;
      void etcd
        ?.get(heldPrefix)
        .then(({ entry }) => {
          const isBehind = (entry?.changedRevision ?? 0) > this.#revision;
          this.#wasBehind = isBehind ? this.#wasBehind + 1 : 0;
          if (this.#wasBehind > 1) return this.#follow();
          return undefined;
        })
        .catch(() => undefined)
        .finally(() => this.#look());
    });
  }
}

function isEqual(one: HeldRemoval | undefined, other: HeldRemoval | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return (
    isSameRemoval(one, other) &&
    one.decision === other.decision &&
    one.keepUntilMs === other.keepUntilMs
  );
}
