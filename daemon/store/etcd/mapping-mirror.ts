// The mapping of a single syncer in etcd, in the format of the replicas. Unlike theirs, it is written to SQLite first, so
// that nothing waits for etcd.

import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import type { Mapping, Store } from '../ports.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import { mappingDifference } from './mapping-difference.ts';
import { listMappings, readMappings } from './mapping-snapshot.ts';
import { factsKey, originalKey, originalPrefix, toWrite } from './mapping.ts';
import { PrefixWatcher } from './prefix-watcher.ts';
import { ReplicatedMap } from './replicated-map.ts';
import type { Listed } from './snapshot.ts';
import { mappingMapOptions, withOverrides } from './store.ts';

export class MappingMirror {
  readonly store: Store;
  readonly #sqlite: Store;
  readonly #context: StoreContext;
  #lock: { readonly etcd: EtcdKv; readonly guard: EtcdGuard } | undefined;
  #map: ReplicatedMap<Mapping> | undefined;
  /** The map follows only our own keys. */
  #originals: PrefixWatcher | undefined;
  /** The original's keys that we have deleted, until the watch reports that. */
  readonly #deleted = new Set<string>();
  /** Whether somebody else may have deleted keys since etcd was compared with the cache. */
  #isDamaged = false;
  #isVerified = false;
  /** What a lost cache has got from etcd. `undefined` until then. */
  #filled: readonly Mapping[] | undefined;

  constructor(sqlite: Store, context: StoreContext) {
    this.#sqlite = sqlite;
    this.#context = context;
    if (sqlite.origin.kind === 'opened') this.#filled = [];
    this.store = withOverrides(sqlite, {
      putMapping: (mapping) => {
        sqlite.putMapping(mapping);
        this.#map?.write(factsKey(mapping), mapping);
      },
      deleteMapping: (key) => {
        sqlite.deleteMapping(key);
        if (this.#map !== undefined) this.#deleted.add(originalKey(key));
        this.#map?.write(factsKey(key), undefined);
      },
    });
  }

  /** False before `begin`, and after the guard has failed. */
  get hasLock(): boolean {
    return this.#lock !== undefined && this.#map?.leads !== false;
  }

  /** Whether etcd has been compared with the cache, and gets each change. */
  get isCurrent(): boolean {
    return (
      this.hasLock && !this.#isDamaged && this.#map?.state === 'following' && this.error === ''
    );
  }

  /** Why etcd cannot be read or written, or empty. */
  get error(): string {
    const map = this.#map;
    return map === undefined || map.state === 'reading' ? '' : map.error;
  }

  /** Uses etcd for as long as the guard holds. Rejects if a lost cache cannot be filled. */
  async begin(etcd: EtcdKv, guard: EtcdGuard): Promise<void> {
    this.end();
    if (this.#filled === undefined) this.#fill((await readMappings(etcd)).mappings);
    this.#lock = { etcd, guard };
    this.#startWriting();
  }

  /** Drops the writes that wait. The next `begin` finds them by comparing. */
  end(): void {
    this.#stopWriting();
    this.#lock = undefined;
  }

  /** Compares etcd with the cache again, if keys were deleted there. That reads all of them. */
  repair(): void {
    if (!this.#isDamaged) return;
    this.#context.logger.warn(
      {},
      'keys of the mapping may have been deleted in etcd, and are written again',
    );
    this.#stopWriting();
    this.#startWriting();
  }

  /**
   * Says that the cache is being compared with the registry, so that it wins over etcd from now on. Returns the mappings
   * that it has got from etcd, which need that comparison too.
   */
  verify(): readonly Mapping[] {
    const filled = this.#filled ?? [];
    this.#filled = [];
    this.#isVerified = true;
    this.#startWriting();
    return filled;
  }

  async flushed(timeoutMs: number): Promise<void> {
    if (this.isCurrent) await this.#map?.flushed(timeoutMs);
  }

  #fill(mappings: readonly Mapping[]): void {
    if (this.#isVerified) return;
    this.#filled = mappings;
    for (const mapping of mappings) this.#sqlite.putMapping(mapping);
    this.#context.logger.info({ mappings: mappings.length }, 'the mapping was read from etcd');
  }

  #stopWriting(): void {
    this.#map?.close();
    this.#originals?.close();
    this.#map = undefined;
    this.#originals = undefined;
    this.#deleted.clear();
    this.#isDamaged = false;
  }

  #startWriting(): void {
    if (!this.#isVerified || this.#lock === undefined || this.#map !== undefined) return;
    const map: ReplicatedMap<Mapping> = new ReplicatedMap<Mapping>(
      {
        ...mappingMapOptions,
        // Nothing that etcd reports changes the cache.
        cache: {
          list: (etcd, isCurrent) => this.#compare(map, etcd, isCurrent),
          set: (key, value) => {
            if (value === undefined && !map.pending.has(key)) this.#isDamaged = true;
          },
          checkpoint: { revision: 0, save: () => undefined },
        },
      },
      this.#context,
    );
    this.#map = map;
    map.lead(this.#lock.guard);
    map.attach(this.#lock.etcd);
    this.#originals = this.#watchOriginals();
    this.#originals.attach(this.#lock.etcd);
  }

  /** Queues the writes that make etcd equal to the cache. */
  async #compare(
    map: ReplicatedMap<Mapping>,
    etcd: EtcdKv,
    isCurrent: () => boolean,
  ): Promise<Listed> {
    const originals = new Set(
      (await etcd.read(originalPrefix, 'keys')).entries.map(({ key }) => key),
    );
    const inEtcd: Mapping[] = [];
    const listed = await listMappings(etcd, (page) => {
      for (const mapping of page.values()) inEtcd.push(mapping);
    });
    const cached = await this.#sqlite.loadMappings();
    if (!isCurrent()) return listed;
    const { changes } = mappingDifference(cached, inEtcd);
    for (const each of changes) if ('delete' in each) this.#deleted.add(originalKey(each.delete));
    const halves = cached.filter((each) => !originals.has(originalKey(each)));
    const writes = [...changes, ...halves.map((put) => ({ put }))].map(toWrite);
    // The map sends nothing while it lists, so each change since `loadMappings` is still pending.
    for (const { key, value } of writes) if (!map.pending.has(key)) map.write(key, value);
    return listed;
  }

  #watchOriginals(): PrefixWatcher {
    let hasBegun = false;
    return new PrefixWatcher(
      { prefix: originalPrefix, resyncMs: mappingMapOptions.resyncMs },
      { revision: 0, save: () => undefined },
      {
        list: async (etcd) => ({
          revision: (await etcd.get(originalPrefix)).revision,
          apply: () => {
            // A watch only begins anew if it has missed changes.
            this.#isDamaged ||= hasBegun;
            hasBegun = true;
          },
        }),
        apply: (changes) => {
          for (const { type, key } of changes) {
            if (type === 'delete' && !this.#deleted.delete(key)) this.#isDamaged = true;
          }
        },
        advanced: () => undefined,
      },
      this.#context,
    );
  }
}
