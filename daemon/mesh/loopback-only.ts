// A site that involves no other machine listens on loopback only, whatever the default addresses say. The daemon,
// `doctor` and `config show` all decide that here.

import { goSyncerDirectory } from '../config/go-syncer/record.ts';
import type { ConfigEntry } from '../config/load.ts';
import type { Config } from '../config/schema.ts';
import { hasDataFile } from '../store/data-dir/files.ts';
import { hasPool } from './trust/pool-file.ts';
import { hostPort } from '../support/address.ts';

/** The presence of this file means that the syncer was in a pool. */
export const snapshotName = 'gossip.snapshot';

/** Setting one of these keys means that other machines should take part. */
const outwardKeys: readonly string[] = [
  'gossip.bind',
  'gossip.advertise',
  'gossip.join',
  'gossip.keys',
  'rpc.bind',
  'rpc.advertise',
  'tls.ca',
  'tls.cert',
  'peers.static',
];

/** `set` has the keys that somebody has set. */
export function isLoopbackOnly(config: Config, set: readonly string[]): boolean {
  const { dataDir, mode } = config;
  // Other sites may have joined the Go syncer, which listened on all addresses.
  if (goSyncerDirectory(config) !== undefined) return false;
  if (config.pool.closedByDefault) return false;
  const wasInPool = hasPool(dataDir) || hasDataFile(dataDir, snapshotName);
  return mode === 'single' && !wasInPool && !set.some((key) => outwardKeys.includes(key));
}

export function onLoopback<At extends { readonly host: string }>(configured: At): At {
  return { ...configured, host: '127.0.0.1' };
}

/** Returns the entries, with the addresses that a daemon really listens on if they are not the defaults. */
export function withEffectiveAddresses(
  config: Config,
  entries: readonly ConfigEntry[],
): readonly ConfigEntry[] {
  const set = entries.filter(({ source }) => !['default', 'derived'].includes(source.kind));
  if (
    !isLoopbackOnly(
      config,
      set.map(({ key }) => key),
    )
  )
    return entries;
  const listening = new Map([
    ['gossip.bind', onLoopback(config.gossip.bind)],
    ['rpc.bind', onLoopback(config.rpc.bind)],
  ]);
  return entries.map((entry) => {
    const at = listening.get(entry.key);
    return at === undefined ? entry : { ...entry, effective: hostPort(at.host, at.port) };
  });
}
