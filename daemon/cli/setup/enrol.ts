// Joins a pool and grants a manager, unless that is done already.

import { SyncerError } from '../../../proto/errors.ts';
import { earlierManager } from '../../../proto/setup/earlier-manager.ts';
import { readCode } from '../../mesh/trust/code.ts';
import { hasPool, readPool } from '../../mesh/trust/pool-file.ts';
import type { LocalDaemon } from './local-daemon.ts';

/**
 * Whether the syncer is in the pool that a code is from. Nobody is asked, because the code may be used up, and its maker
 * gone. Throws `pool.in-another`.
 */
export function hasJoined(dataDir: string, code: string): boolean {
  if (!hasPool(dataDir)) return false;
  const { roster, key } = readPool(dataDir);
  const site = roster.siteOf(key.id);
  if (site === undefined) return false;
  const { root } = readCode(code);
  if ([...roster.rootIds, ...roster.expelled.keys()].some((id) => id.startsWith(root))) return true;
  const others = roster.siteNames.filter((name) => name !== site);
  if (others.length === 0) return false;
  throw new SyncerError('pool.in-another', { sites: others.join(', '), failure: 'none' });
}

/** Returns the inviting site, or `undefined` if there was nothing to do. */
export async function join(daemon: LocalDaemon, code: string): Promise<string | undefined> {
  if (hasJoined(daemon.dataDir, code)) return undefined;
  const { site } = await daemon.call('joinPool', { code });
  daemon.expectRestart();
  return site;
}

/** Returns whether anything has changed. */
export async function grant(
  daemon: Pick<LocalDaemon, 'call'>,
  site: string,
  role: string | undefined,
): Promise<boolean> {
  const { managers } = await daemon.call('listManagers', {});
  // A script that runs every night means the manager that it has allowed, not whoever has taken that name since.
  const earlier = earlierManager(managers, site);
  const present = managers.find((one) => one.site === site && one.inPool);
  const known = [earlier, present].filter((one) => one?.inPool === true);
  if (known.some((one) => role === undefined || role === one?.role)) return false;
  if (earlier?.inPool === false) throw new SyncerError('setup.manager-gone', { site });
  // Any manager could have had this name for a moment, so another role needs the present one.
  if (earlier !== undefined) throw new SyncerError('pool.renamed', { site, name: earlier.site });
  const wanted = { site, role: role ?? 'administrator' };
  const { key, isNamesake } = await daemon.call('allowManager', {
    ...wanted,
    dryRun: true,
    key: '',
  });
  if (isNamesake === true) throw new SyncerError('manage.name-reused', { ...wanted, key });
  await daemon.call('allowManager', { ...wanted, dryRun: false, key });
  return true;
}
