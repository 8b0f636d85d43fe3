// `LeaderValues` in a cluster.

import { Emitter } from '../../../proto/system/emitter.ts';
import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import type { StateStore } from '../ports.ts';
import {
  offeredPrefix,
  unsharedStateKey,
  untilKey,
  valuesCache,
  type LeaderValues,
  type ValuesName,
} from '../leader-values.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import { ownPrefix } from './mapping.ts';
import type { Write } from './pending-writes.ts';
import { encodeWith, ReplicatedMap } from './replicated-map.ts';

const nouns = { 'site-history': 'a part of the history', 'call-ports': 'a port for calls' };
const storeTimeoutMs = 5_000;
/** Only the leader decides by these values, and a new one reads them again. */
const resyncMs = 60_000;
/** Keeps a transaction far below etcd's limit of 1.5 MB. */
const offeredPerCommit = 32;

export class EtcdValues implements LeaderValues {
  readonly all: ReadonlyMap<string, string>;
  readonly #prefix: string;
  readonly #map: ReplicatedMap<string>;
  readonly #handOver = new Emitter();
  /** What only this replica has: the values of a single syncer, or of an etcd that was lost. */
  #offer: Write<string>[] = [];
  #isOffering = false;

  private constructor(
    name: ValuesName,
    sqlite: StateStore,
    context: StoreContext,
    state: ReadonlyMap<string, string>,
  ) {
    const prefix = `${ownPrefix}${name}/`;
    this.#prefix = prefix;
    const cache = valuesCache(name, sqlite, state);
    let isUnshared = state.has(unsharedStateKey(name));
    this.all = cache.values;
    this.#map = new ReplicatedMap<string>(
      {
        noun: nouns[name],
        prefix,
        codec: {
          encode: encodeWith((value) => value),
          decode: (_key, value) => Buffer.from(value).toString(),
          equals: (one, other) => one === other,
        },
        leaderOnly: true,
        writesMarker: true,
        resyncMs,
        cache: {
          values: new Map([...cache.values].map(([key, value]) => [prefix + key, value])),
          set: (key, value) => cache.set(key.slice(prefix.length), value),
        },
        beforeReplace: ({ hasMarker }) => {
          if ((isUnshared || !hasMarker) && this.#offer.length === 0)
            this.#offer = offerOf(prefix, this.all);
          isUnshared = false;
          sqlite.deleteState(unsharedStateKey(name));
        },
      },
      context,
    );
    this.#map.onChange(() => void this.#sendOffer());
  }

  /** Returns the values as this replica last saw them. `attach` updates them. */
  static async open(
    name: ValuesName,
    sqlite: StateStore,
    context: StoreContext,
  ): Promise<EtcdValues> {
    return new EtcdValues(name, sqlite, context, await sqlite.loadState());
  }

  get isOpen(): boolean {
    return this.#map.isReadInTerm;
  }

  put(key: string, value: string | undefined): void {
    if (this.isOpen && this.all.get(key) !== value) this.#map.write(this.#prefix + key, value);
  }

  contribute(key: string, value: string): void {
    if (this.#map.state !== 'following') return;
    this.#map.compareAndSet([{ key: this.#prefix + key, value }]).catch(() => undefined);
  }

  async stored(): Promise<boolean> {
    return (await this.#map.flushed(storeTimeoutMs)) && this.isOpen;
  }

  onChange(listener: () => void): () => void {
    let wasOpen = this.isOpen;
    return this.#map.onChange((changes) => {
      if (changes.length === 0 && wasOpen === this.isOpen) return;
      wasOpen = this.isOpen;
      listener();
    });
  }

  onHandOver(listener: () => void): () => void {
    return this.#handOver.on(listener);
  }

  attach(etcd: EtcdKv): void {
    this.#map.attach(etcd);
  }

  /** Begins a term, which lasts while `guard` holds, or ends it. */
  lead(guard: EtcdGuard | undefined): void {
    this.#map.lead(guard);
  }

  /** Waits until etcd has the values up to now, for the next leader. Resolves with false after `timeoutMs`. */
  flushed(timeoutMs: number): Promise<boolean> {
    this.#handOver.emit();
    return this.#map.flushed(timeoutMs);
  }

  close(): void {
    this.#offer = [];
    this.#map.close();
  }

  /** Any replica may offer, because the one that has the values need not win the election. */
  async #sendOffer(): Promise<void> {
    if (this.#isOffering || this.#map.state !== 'following') return;
    this.#isOffering = true;
    try {
      while (this.#offer.length > 0) {
        const batch = this.#offer.slice(0, offeredPerCommit);
        if (await this.#map.compareAndSet(batch)) this.#offer.splice(0, batch.length);
      }
    } catch {
      // etcd does not answer. The next change of the map tries again.
    } finally {
      this.#isOffering = false;
    }
  }
}

function offerOf(prefix: string, values: ReadonlyMap<string, string>): Write<string>[] {
  return [...values]
    .filter(([key]) => !key.startsWith(offeredPrefix))
    .sort(([one], [other]) => Number(one === untilKey) - Number(other === untilKey))
    .map(([key, value]) => ({ key: prefix + offeredPrefix + key, value }));
}
