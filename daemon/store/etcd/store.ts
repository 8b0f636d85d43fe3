// The store of a replica. The mapping is a replicated map that only the leader writes, and that every replica reads
// from its SQLite. Everything else is in SQLite only.

import { SyncerError } from '../../../proto/errors.ts';
import type { EtcdGuard, EtcdKv } from '../../support/etcd/kv.ts';
import type { Mapping, Store } from '../ports.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';
import { stateKeys } from '../state-keys.ts';
import { listMappings } from './mapping-snapshot.ts';
import { factsKey, factsPrefix, mappingCodec, readFactsKey } from './mapping.ts';
import type { WatchState } from './prefix-watcher.ts';
import { ReplicatedMap } from './replicated-map.ts';
import type { Listed } from './snapshot.ts';

/** Long, because a new watch makes etcd search its history, and a new leader rebuilds the mapping from the stamps. */
const resyncMs = 300_000;
/** How long a reader waits for etcd before it uses the copy in SQLite. */
const catchUpMs = 5_000;
/** How long a flush waits for etcd to accept more of the pending writes, and how often it does so. */
const flushStepMs = 2_000;
const flushSteps = 10;
const maxUnreadableShown = 1_000;
/** In SQLite: the last revision of etcd that the mapping there includes. */
const revisionStateKey = stateKeys.mappingRevision;

export const mappingMapOptions = {
  noun: 'a mapping',
  prefix: factsPrefix,
  codec: mappingCodec,
  leaderOnly: true,
  resyncMs,
};

export interface EtcdStore extends Store {
  /** Starts following etcd, as soon as there is one. */
  attach(etcd: EtcdKv): void;
  /** Starts writing, for as long as the guard holds, or stops if it is `undefined`. */
  lead(guard: EtcdGuard | undefined): void;
  /** Waits until etcd has all writes. Resolves with false after `timeoutMs`. */
  flushed(timeoutMs: number): Promise<boolean>;
  readonly mapping: MappingState;
}

export interface MappingState {
  readonly state: WatchState;
  readonly detail: string;
  /** The last etcd revision that SQLite has applied. */
  readonly revision: number;
  /** Changes that etcd does not have yet. */
  readonly waiting: number;
  /** Keys with unreadable values, which are left alone. */
  readonly unreadable: readonly string[];
}

/** Makes a later replica read the whole mapping from etcd, because a single syncer changes SQLite by itself. */
export function forgetEtcd(sqlite: Store): void {
  sqlite.deleteState(revisionStateKey);
}

/** Wraps the SQLite store, and closes it when it is closed itself. */
export async function createEtcdStore(sqlite: Store, context: StoreContext): Promise<EtcdStore> {
  const map = new ReplicatedMap<Mapping>(
    {
      ...mappingMapOptions,
      cache: {
        list: (etcd, isCurrent) => listInto(sqlite, etcd, isCurrent, context),
        set(key, mapping) {
          const deleted = mapping === undefined ? readFactsKey(key) : undefined;
          if (mapping !== undefined) sqlite.putMapping(mapping);
          if (deleted !== undefined) sqlite.deleteMapping(deleted);
        },
        checkpoint: {
          revision: Number((await sqlite.loadState()).get(revisionStateKey) ?? 0),
          save: (revision) => sqlite.putState(revisionStateKey, String(revision)),
        },
      },
    },
    context,
  );

  /** Waits until etcd has all writes. Resolves with false as soon as it stops accepting more. */
  const drain = async (): Promise<boolean> => {
    for (let step = 0; step < flushSteps && map.leads; step += 1) {
      const before = map.pending.size;
      if (await map.flushed(flushStepMs)) return true;
      if (map.pending.size >= before) return false;
    }
    return !map.leads;
  };

  return withOverrides<Omit<EtcdStore, keyof Store> & Partial<Store>>(sqlite, {
    attach: (etcd) => map.attach(etcd),
    lead: (guard) => map.lead(guard),
    flushed: (timeoutMs) => map.flushed(timeoutMs),
    get mapping() {
      return {
        state: map.state,
        detail: map.error,
        revision: map.revision,
        waiting: map.pending.size,
        unreadable: [...map.unreadable].slice(0, maxUnreadableShown),
      };
    },

    putMapping: (mapping) => map.write(factsKey(mapping), mapping),
    deleteMapping: (key) => map.write(factsKey(key), undefined),
    async loadMappings() {
      if (map.state !== 'apart') await map.until(() => map.state === 'following', catchUpMs);
      const cached = await sqlite.loadMappings();
      if (map.pending.size === 0) return cached;
      const unchanged = cached.filter((mapping) => !map.pending.has(factsKey(mapping)));
      return unchanged.concat([...map.pending.values()].flatMap(({ value }) => value ?? []));
    },
    async loadState() {
      const state = new Map(await sqlite.loadState());
      state.delete(revisionStateKey);
      return state;
    },
    async flush() {
      await sqlite.flush();
      if (await drain()) return;
      throw new SyncerError('store.unwritable', { file: 'etcd', reason: map.error });
    },
    async close() {
      await drain();
      map.close();
      await sqlite.close();
    },
  });
}

/** Makes the mapping in SQLite equal to that in etcd, page by page. Writes only what differs. */
async function listInto(
  sqlite: Store,
  etcd: EtcdKv,
  isCurrent: () => boolean,
  { logger }: StoreContext,
): Promise<Listed> {
  const unlisted = new Map((await sqlite.loadMappings()).map((each) => [factsKey(each), each]));
  let written: Promise<void> | undefined;
  const listed = await listMappings(etcd, async (page) => {
    // Otherwise the pages would pile up before a slow disk.
    await written;
    if (!isCurrent()) return;
    for (const [key, mapping] of page) {
      const cached = unlisted.get(key);
      unlisted.delete(key);
      if (cached === undefined || !mappingCodec.equals(cached, mapping)) sqlite.putMapping(mapping);
    }
    // The store reports a failure itself, and keeps the writes.
    written = sqlite.flush().catch(() => undefined);
  });
  if (!isCurrent()) return listed;
  for (const mapping of unlisted.values()) sqlite.deleteMapping(mapping);
  logger.info(listed.counts, 'the mapping was read from etcd');
  return listed;
}

/** Returns a store that uses `sqlite` for everything that `own` lacks. */
export function withOverrides<Own extends Partial<Store>>(sqlite: Store, own: Own): Store & Own {
  const store: Store = {
    putMapping: (mapping) => sqlite.putMapping(mapping),
    deleteMapping: (key) => sqlite.deleteMapping(key),
    loadMappings: () => sqlite.loadMappings(),
    loadState: () => sqlite.loadState(),
    flush: () => sqlite.flush(),
    close: () => sqlite.close(),
    origin: sqlite.origin,
    audit: sqlite.audit,
    get writeError() {
      return sqlite.writeError;
    },
    loadExport: () => sqlite.loadExport(),
    startEpoch: (epoch) => sqlite.startEpoch(epoch),
    putExported: (entry) => sqlite.putExported(entry),
    putTombstone: (entry) => sqlite.putTombstone(entry),
    trimTombstones: (upToRevision) => sqlite.trimTombstones(upToRevision),
    trimAudit: (beforeMs) => sqlite.trimAudit(beforeMs),
    loadHeld: () => sqlite.loadHeld(),
    putHeld: (held) => sqlite.putHeld(held),
    deleteHeld: (id) => sqlite.deleteHeld(id),
    putState: (key, value) => sqlite.putState(key, value),
    deleteState: (key) => sqlite.deleteState(key),
  };
  // A spread would read the getters only once.
  return Object.defineProperties(store, Object.getOwnPropertyDescriptors(own)) as Store & Own;
}
