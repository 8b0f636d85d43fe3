// Whether a syncer starts in a closed pool, in an open one, or alone. That follows from its configuration and its
// data directory.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Config } from '../config/schema.ts';
import type { ConfigAccess } from '../control/ports.ts';
import type { PoolSettings } from '../gossip/pool.ts';
import { poolCertificates } from '../pool/certificates.ts';
import { ClosedPool } from '../pool/closed-pool.ts';
import { createGate } from '../pool/gate.ts';
import { firstRing, type Ring } from '../pool/gossip-keys.ts';
import { hasPool } from '../pool/pool-file.ts';
import type { TokenList } from '../pool/shared-tokens.ts';
import type { Certificates, TlsFiles } from '../replication/certificates.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';

/**
 * `local`: nothing beyond this machine; `open`: everybody who reaches the ports takes part; `own`: everybody with a
 * certificate of the configured authority; `closed`: the pool is closed, or is being closed.
 */
export type Standing = 'local' | 'open' | 'own' | 'closed';

export interface PoolPlace {
  readonly standing: Standing;
  readonly pool: ClosedPool | undefined;
  /** The keys of `pool` that gossip begins with. */
  readonly ring?: Ring;
  /** For connections with other sites; one of the two, or none. */
  readonly certificates?: Certificates;
  readonly tls?: TlsFiles | undefined;
  /** Where to listen, given what is configured. */
  listen<At extends { readonly host: string }>(configured: At): At;
  readonly gossip: Pick<PoolSettings, 'keys' | 'plain' | 'keyringFile' | 'snapshotFile'>;
}

/** Setting one of these keys means that other machines should take part. */
const outwardKeys: readonly string[] = [
  'gossip.bind',
  'gossip.advertise',
  'gossip.join',
  'gossip.keys',
  'rpc.bind',
  'tls.ca',
  'tls.cert',
  'peers.static',
];
const snapshotName = 'gossip.snapshot';

/** Throws `pool.damaged`. */
export function findPlace(
  config: Config,
  configAccess: ConfigAccess,
  parts: { readonly clock: Clock; readonly logger: Logger; readonly tokens: TokenList },
): PoolPlace {
  const { dataDir, gossip, tls } = config;
  const files = {
    keyringFile: join(dataDir, 'keyring.json'),
    snapshotFile: join(dataDir, snapshotName),
  };
  if (hasPool(dataDir) && tls.cert === undefined) {
    const pool = new ClosedPool(dataDir, parts.clock);
    const ring = firstRing(pool, gossip.keys.length > 0);
    if (pool.site !== config.clusterName) {
      const about = { site: pool.site, clusterName: config.clusterName };
      const text = `the pool knows this site as ${pool.site}, and refuses it as ${config.clusterName}`;
      parts.logger.error(
        about,
        `${text}: restore the old name, or expel it at another site and join again`,
      );
    }
    return {
      ...{ standing: 'closed', pool, ring, listen: (configured) => configured },
      certificates: poolCertificates(
        pool,
        createGate(pool, { ...parts, greets: config.mode === 'cluster' }),
      ),
      // The pool stores its keys in a file of its own.
      gossip: { ...files, ...ring, keyringFile: undefined },
    };
  }
  const set = configAccess
    .view()
    .values.filter(({ source }) => source !== 'default' && source !== 'derived');
  const isLocal = !isOutward(
    config,
    set.map(({ key }) => key),
  );
  const standing = isLocal ? 'local' : tls.ca === undefined ? 'open' : 'own';
  if (standing === 'open') {
    const text = 'the pool is open: whoever reaches its ports can read and offer instances';
    parts.logger.warn({}, `${text}; “syncer secure” closes it`);
  }
  if (standing === 'local') {
    const text = 'this site is not connected to anything outside its own machine';
    parts.logger.info(
      {},
      `${text}; “syncer invite” admits another site, “syncer join CODE” joins one`,
    );
  }
  return {
    ...{ standing, pool: undefined, tls: tlsFiles(tls) },
    listen: (configured) => (isLocal ? onThisMachine(configured) : configured),
    gossip: {
      ...files,
      keys: gossip.keys,
      // The presence of this file means that the syncer was in a pool.
      ...(isLocal ? { snapshotFile: undefined } : {}),
    },
  };
}

/** Where a syncer listens that takes part in nothing beyond its own machine. */
export function onThisMachine<At extends { readonly host: string }>(configured: At): At {
  return { ...configured, host: '127.0.0.1' };
}

/** The files that the configuration names. */
function tlsFiles({ ca, cert, key }: Config['tls']): TlsFiles | undefined {
  if (ca === undefined && cert === undefined && key === undefined) return undefined;
  return {
    ...(ca === undefined ? {} : { caFile: ca }),
    ...(cert === undefined ? {} : { certFile: cert }),
    ...(key === undefined ? {} : { keyFile: key }),
  };
}

/** Whether a syncer takes part in something beyond its machine; `set` has the keys that somebody has set. */
export function isOutward({ dataDir, mode }: Config, set: readonly string[]): boolean {
  return (
    mode === 'cluster' ||
    existsSync(join(dataDir, snapshotName)) ||
    set.some((key) => outwardKeys.includes(key))
  );
}
