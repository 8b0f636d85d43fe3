// The settings of a gossip member that a test or a benchmark runs.

import type { PoolSettings } from '../../daemon/mesh/gossip/pool.ts';

/** Returns those of a member on loopback, without tags, keys and files. */
export function memberSettings(node: string, changes: Partial<PoolSettings> = {}): PoolSettings {
  return {
    node,
    bind: { host: '127.0.0.1', port: 0 },
    tags: {},
    profile: 'lan',
    keys: [],
    keyringFile: undefined,
    snapshotFile: undefined,
    rejoinAfterLeave: false,
    ...changes,
  };
}
