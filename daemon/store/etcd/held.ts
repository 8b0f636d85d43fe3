// The held removals of a cluster: one list in etcd. The leader adds and removes entries, and any replica accepts
// decisions from people. Each write requires that the entry is still as its writer saw it.

import { Emitter } from '../../../proto/system/emitter.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { isSameRemoval } from '../held-list.ts';
import type { HeldList, HeldRemoval, HeldStore } from '../ports.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import { heldCodec, heldKey, heldPrefix, readHeldKey } from './held-value.ts';
import type { MapChange } from './local-copy.ts';
import { ReplicatedMap } from './replicated-map.ts';

const resyncMs = 3_000;
/** How long changes are gathered before they are announced, because each announcement makes the engine plan again. */
const announceMs = 20;
/** etcd allows 128 guards in a transaction. */
const decisionsPerCommit = 100;
/** How long a decision waits for the leader's own writes. */
const decideTimeoutMs = 5_000;
/** How often a decision is tried if other people decide at the same time. */
const decideAttempts = 5;

export class EtcdHeldList implements HeldList {
  readonly all: Map<string, HeldRemoval>;
  readonly #map: ReplicatedMap<HeldRemoval>;
  readonly #clock: Clock;
  readonly #changed = new Emitter<[ReadonlySet<string>]>();
  /** What this replica had when it found no list in etcd: the list of a single syncer, or of an etcd that was lost. */
  #seed: readonly HeldRemoval[] = [];
  #wasOpen = false;
  #announcement: { readonly clusters: Set<string>; readonly timer: Timer } | undefined;

  private constructor(sqlite: HeldStore, context: StoreContext, held: readonly HeldRemoval[]) {
    this.all = new Map(held.map((one) => [one.id, one]));
    this.#clock = context.clock;
    this.#map = new ReplicatedMap(
      {
        noun: 'a held removal',
        prefix: heldPrefix,
        codec: heldCodec,
        leaderOnly: true,
        writesMarker: true,
        resyncMs,
        isObsolete,
        cache: {
          values: new Map(held.map((one) => [heldKey(one.id), one])),
          set: (key, value) => this.#store(sqlite, key, value),
        },
        beforeReplace: ({ hasMarker, entries }) => {
          if (hasMarker || entries.size > 0) this.#seed = [];
          else if (this.all.size > 0) this.#seed = [...this.all.values()];
        },
      },
      context,
    );
    this.#map.onChange((changes) => this.#mapChanged(changes));
  }

  /** Returns the list as this replica last saw it. `attach` updates it. */
  static async open(sqlite: HeldStore, context: StoreContext): Promise<EtcdHeldList> {
    return new EtcdHeldList(sqlite, context, await sqlite.loadHeld());
  }

  get isOpen(): boolean {
    return this.#map.isReadInTerm;
  }

  attach(etcd: EtcdKv): void {
    this.#map.attach(etcd);
  }

  /** Begins a term, which lasts while `guard` holds, or ends it. */
  lead(guard: EtcdGuard | undefined): void {
    this.#map.lead(guard);
  }

  /** Waits until etcd has all writes, which the next leader needs. Resolves with false after `timeoutMs`. */
  flushed(timeoutMs: number): Promise<boolean> {
    return this.#map.flushed(timeoutMs);
  }

  close(): void {
    this.#map.close();
    this.#announcement?.timer.cancel();
  }

  put(held: HeldRemoval): void {
    if (this.isOpen) this.#map.write(heldKey(held.id), held);
  }

  delete(id: string): void {
    if (this.isOpen && this.all.has(id)) this.#map.write(heldKey(id), undefined);
  }

  async decide(decisions: readonly HeldRemoval[]): Promise<readonly HeldRemoval[]> {
    const taken: HeldRemoval[] = [];
    try {
      for (let at = 0; at < decisions.length; at += decisionsPerCommit) {
        taken.push(...(await this.#decide(decisions.slice(at, at + decisionsPerCommit))));
      }
    } catch (cause) {
      throw new SyncerError('cluster.undecided', { reason: grpcReason(cause) }, cause);
    }
    return taken;
  }

  onChange(listener: (sites: ReadonlySet<string>) => void): () => void {
    return this.#changed.on(listener);
  }

  async #decide(decisions: readonly HeldRemoval[]): Promise<readonly HeldRemoval[]> {
    const map = this.#map;
    const deadlineMs = this.#clock.monotonicMs() + decideTimeoutMs;
    const writes = decisions.map((value) => ({ key: heldKey(value.id), value }));
    const isPending = ({ key }: { readonly key: string }): boolean =>
      map.pending.has(key) && !map.unreadable.has(key);
    for (let attempt = 0; attempt < decideAttempts; attempt += 1) {
      if (map.state !== 'following') await map.refresh().catch(() => undefined);
      // A removal that we have just held can only be decided once it is in etcd.
      await map.until(() => !writes.some(isPending), deadlineMs - this.#clock.monotonicMs());
      const valid = writes.filter(
        ({ key, value }) => isSameRemoval(map.get(key), value) && !map.unreadable.has(key),
      );
      if (valid.length === 0) return [];
      if (map.state !== 'following' || valid.some(isPending)) {
        throw new Error(map.error || 'it is slow');
      }
      if (await map.compareAndSet(valid)) return valid.map(({ value }) => value);
    }
    throw new Error('others decide at the same time');
  }

  #store(sqlite: HeldStore, key: string, held: HeldRemoval | undefined): void {
    if (held !== undefined) {
      this.all.set(held.id, held);
      sqlite.putHeld(held);
      return;
    }
    const id = readHeldKey(key);
    if (id !== undefined && this.all.delete(id)) sqlite.deleteHeld(id);
  }

  #mapChanged(changes: readonly MapChange<HeldRemoval>[]): void {
    if (changes.length === 0 && this.isOpen === this.#wasOpen) return;
    if (this.isOpen && !this.#wasOpen) for (const held of this.#seed) this.put(held);
    this.#wasOpen = this.isOpen;
    const { clusters } = (this.#announcement ??= {
      clusters: new Set(),
      timer: this.#clock.after(announceMs, () => {
        this.#announcement = undefined;
        this.#changed.emit(clusters);
      }),
    });
    for (const { value, previous } of changes) clusters.add((value ?? previous)?.cluster ?? '');
  }
}

/** A write of the leader is obsolete if etcd has it already, or a person has decided since to keep the copy. */
function isObsolete(
  wanted: HeldRemoval | undefined,
  current: HeldRemoval | undefined,
  seen: HeldRemoval | undefined,
): boolean {
  if (wanted === undefined ? current === undefined : isSameRemoval(current, wanted)) return true;
  return current?.decision === 'keep' && (seen === undefined || !heldCodec.equals(current, seen));
}
