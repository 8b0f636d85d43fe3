// Everything that the syncer puts into its data directory. The formats are in schemas.ts, under the same names, because
// every command and the store's worker load this file, and zod would delay their start.

import path from 'node:path';

export interface DataFile {
  /** A finished move retires the files of the site, and keeps those of the machine. */
  readonly owner: 'site' | 'machine';
  /**
   * - `ignore`: it counts as missing.
   * - `restrict`: it has no content, but what it may have denied stays denied until `syncer accept`.
   * - `set-aside`: it is renamed to `<name>.broken-<time>`, and then counts as missing.
   * - `fail`: the daemon does not start.
   *
   * Not set for folders and logs.
   */
  readonly ifDamaged?: 'ignore' | 'restrict' | 'set-aside' | 'fail';
  /** What `fail` throws instead of `data-dir.unusable`. */
  readonly error?: 'pool.damaged';
  /** Not set for what a backup needs. */
  readonly backup?: 'optional' | 'never';
  /** An old copy of this JSON object may admit somebody again, so it has a `fileId`, which restore.ts checks. */
  readonly grantsAccess?: true;
}

const table = {
  'state.db': { owner: 'site', ifDamaged: 'set-aside' },
  'orders.json': { owner: 'site', ifDamaged: 'ignore' },
  'site.json': { owner: 'site', ifDamaged: 'ignore' },
  'sites.json': { owner: 'site', ifDamaged: 'ignore' },
  // Every site has this one, so a restore is also noticed without a pool and tokens.
  'rules-in-force.json': { owner: 'site', ifDamaged: 'ignore', grantsAccess: true },
  'level.json': { owner: 'site', ifDamaged: 'ignore' },
  'migration.json': { owner: 'site', ifDamaged: 'ignore' },
  'registry.json': { owner: 'site', ifDamaged: 'restrict' },
  'place.json': { owner: 'site', ifDamaged: 'ignore' },
  'duplicate.json': { owner: 'site', ifDamaged: 'restrict' },
  // Without these two, we do not know whom to trust.
  'pool.json': { owner: 'site', ifDamaged: 'fail', error: 'pool.damaged', grantsAccess: true },
  'pool.key': { owner: 'site', ifDamaged: 'fail', error: 'pool.damaged' },
  'own-ca': { owner: 'site', ifDamaged: 'ignore' },
  'default-pool': { owner: 'site', ifDamaged: 'ignore' },
  'pool.joining': { owner: 'site', ifDamaged: 'ignore' },
  'go-syncer.json': { owner: 'site', ifDamaged: 'ignore' },
  'go-syncer-data.json': { owner: 'site', ifDamaged: 'ignore' },
  'go-syncer-adopted.json': { owner: 'site', ifDamaged: 'ignore' },

  'dismissed.json': { owner: 'machine', ifDamaged: 'fail' },
  'node.json': { owner: 'machine', ifDamaged: 'ignore' },
  // No valid token is better than a revoked one.
  'tokens.json': { owner: 'machine', ifDamaged: 'set-aside', grantsAccess: true },
  'page-sessions.json': {
    owner: 'machine',
    ifDamaged: 'ignore',
    backup: 'optional',
    grantsAccess: true,
  },
  'revoked-keys.json': { owner: 'machine', ifDamaged: 'restrict' },
  'restored.json': { owner: 'machine', ifDamaged: 'restrict', backup: 'optional' },
  'notified.json': { owner: 'machine', ifDamaged: 'ignore' },
  'keyring.json': { owner: 'machine', ifDamaged: 'fail' },
  'gossip.snapshot': { owner: 'machine', ifDamaged: 'ignore' },
  'settings.yaml': { owner: 'machine', ifDamaged: 'fail' },
  // Without it, we do not know which site the directory holds.
  'move.json': { owner: 'machine', ifDamaged: 'fail' },
  'new-site': { owner: 'machine' },
  retired: { owner: 'machine' },
  'switch.json': { owner: 'machine', ifDamaged: 'ignore' },
  'trial.json': { owner: 'machine', ifDamaged: 'ignore', backup: 'optional' },
  'listening.json': { owner: 'machine', ifDamaged: 'ignore', backup: 'optional' },
  'setup.pending': { owner: 'machine', ifDamaged: 'ignore', backup: 'optional' },
  'site-files': { owner: 'machine' },
  // An old copy would undo later upgrades.
  programs: { owner: 'machine', backup: 'never' },
  installers: { owner: 'machine', backup: 'optional' },
  // A member cannot continue from an old copy.
  etcd: { owner: 'machine', backup: 'never' },
  lock: { owner: 'machine', ifDamaged: 'ignore', backup: 'optional' },
  'holder.json': { owner: 'machine', ifDamaged: 'ignore', backup: 'optional' },
  control: { owner: 'machine', backup: 'optional' },
  'syncer.log': { owner: 'machine', backup: 'optional' },
  'desktop.log': { owner: 'machine', backup: 'optional' },
  'start-errors.log': { owner: 'machine', backup: 'optional' },

  // Only the Windows service has these.
  'syncer.yaml': { owner: 'machine', ifDamaged: 'fail' },
  'service.log': { owner: 'machine', backup: 'optional' },
  operators: { owner: 'machine', backup: 'optional' },
} satisfies Record<string, DataFile>;

export type DataFileName = keyof typeof table;

export const dataFiles: Readonly<Record<DataFileName, DataFile>> = table;
export const dataFileNames = Object.keys(table) as readonly DataFileName[];

export function dataPath(dataDir: string, name: DataFileName): string {
  return path.join(dataDir, name);
}

/**
 * Returns the declaration of an entry of the directory. It also covers companions such as `state.db-wal` and
 * `syncer.log.1`. People may keep files of their own there, which have none.
 */
export function declarationOf(entry: string): DataFile | undefined {
  const name = dataFileNames.find(
    (one) => entry === one || entry.startsWith(`${one}.`) || entry.startsWith(`${one}-`),
  );
  return name && dataFiles[name];
}
