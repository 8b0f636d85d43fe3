// The two stores between which a mapping is moved: the state file of a data directory, and the etcd that the
// configuration names or that a replica runs here.

import { SyncerError } from '../../../proto/errors.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { createEtcdEndpoints } from '../etcd-member/endpoints.ts';
import { memberAccess } from '../etcd-member/member.ts';
import { announceSingle, etcdMigrationStore, type MigrationStore } from './migration.ts';
import { holdDataDir } from '../../config/data-dir.ts';
import type { Config } from '../../config/schema.ts';
import { rememberName } from '../../config/site-name.ts';
import { readHeldFile, readMappingFile } from '../../store/sqlite/mapping-file.ts';
import { openSqliteStore } from '../../store/sqlite/store.ts';
import type { Store } from '../../store/ports.ts';
import type { Clock } from '../../support/clock.ts';
import type { EtcdAccess } from '../../support/etcd/client.ts';
import { silentLogger } from '../../support/logger.ts';
import { systemRandom } from '../../support/random.ts';
import { etcdAccess } from '../../config/registry-access.ts';
import { migrateRules } from './rules.ts';
import type { RulesStart } from '../../config/live/active-rules.ts';

export interface MigrationStores {
  readonly etcd: MigrationStore;
  readonly sqlite: MigrationStore;
  /**
   * Writes into etcd that `node` runs alone, so that no replica leads beside it. Rejects with `cluster.two-writers` if
   * one does.
   */
  announceSingle(node: string): Promise<void>;
  /** Stores the rules of the site in the data directory. */
  migrateRules(start: RulesStart): Promise<void>;
  close(): Promise<void>;
}

/** Mappings of one transaction of SQLite. */
const changesPerTransaction = 1_000;

/**
 * Returns the stores. The file of SQLite may be missing if it is the target. Throws `cluster.no-etcd` or
 * `tls.file-unreadable`.
 */
export function openMigrationStores(
  config: Config,
  target: 'etcd' | 'sqlite',
  clock: Clock,
): MigrationStores {
  const etcd = createEtcdEndpoints(etcdAccess(config.cluster) ?? ownMember(config.dataDir));
  const sqlite = sqliteMigrationStore(config, target === 'sqlite', clock);
  return {
    etcd: etcdMigrationStore(etcd, config.clusterName),
    sqlite,
    announceSingle: (node) => announceSingle(etcd, node),
    migrateRules: (start) => migrateRules(etcd, start),
    async close() {
      etcd.close();
      await sqlite.close();
    },
  };
}

/** The etcd member of a replica that runs with this data directory. */
function ownMember(dataDir: string): EtcdAccess {
  try {
    return memberAccess(dataPath(dataDir, 'etcd'));
  } catch (cause) {
    throw new SyncerError('cluster.no-etcd', {}, cause);
  }
}

/** Can be read while its daemon runs, but written to only while none does. */
function sqliteMigrationStore(
  { dataDir: directory, clusterName }: Pick<Config, 'dataDir' | 'clusterName'>,
  mayBeNew: boolean,
  clock: Clock,
): MigrationStore & { close(): Promise<void> } {
  let opened: { readonly store: Store; release(): void } | undefined;
  return {
    changesPerWrite: changesPerTransaction,
    async read() {
      const mappings =
        opened === undefined ? readMappingFile(directory) : await opened.store.loadMappings();
      if (mappings === undefined && !mayBeNew) {
        throw new SyncerError('cluster.no-state', { directory });
      }
      return { mappings: mappings ?? [], unreadable: 0 };
    },
    async prepare() {
      const held = holdDataDir(directory, clock.nowMs());
      rememberName(directory, clusterName);
      const context = { clock, random: systemRandom, logger: silentLogger };
      const store = await openSqliteStore({ directory }, context);
      opened = { store, release: () => held.release() };
    },
    async write(changes) {
      const store = opened?.store;
      if (store === undefined) throw new Error('written to before it was prepared');
      for (const change of changes) {
        if ('put' in change) store.putMapping(change.put);
        else store.deleteMapping(change.delete);
      }
      await store.flush();
    },
    async readHeld() {
      return opened === undefined ? (readHeldFile(directory) ?? []) : opened.store.loadHeld();
    },
    async writeHeld(held) {
      const store = opened?.store;
      if (store === undefined) throw new Error('written to before it was prepared');
      for (const { id } of await store.loadHeld()) store.deleteHeld(id);
      for (const each of held) store.putHeld(each);
      await store.flush();
    },
    async close() {
      await opened?.store.close();
      opened?.release();
    },
  };
}
