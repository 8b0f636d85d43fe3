// Whether a syncer starts in a closed pool, in an open one, or alone. That follows from its configuration and its
// data directory.

import { join } from 'node:path';
import { createTranslator } from '../../proto/translate.ts';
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
import { isLoopbackOnly, onLoopback, snapshotName } from './loopback-only.ts';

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

const english = createTranslator('en');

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
  const isLocal = isLoopbackOnly(
    config,
    set.map(({ key }) => key),
  );
  const standing = isLocal ? 'local' : tls.ca === undefined ? 'open' : 'own';
  if (standing === 'open') {
    const text = 'the pool is open: whoever reaches its ports can read and offer instances';
    parts.logger.warn({}, `${text}; “syncer secure” closes it`);
  }
  if (standing === 'local') {
    const text = `${english('health.text.pool-local')} ${english('health.remedy.pool-local')}`;
    parts.logger.info({}, text);
  }
  return {
    ...{ standing, pool: undefined, tls: tlsFiles(tls) },
    listen: (configured) => (isLocal ? onLoopback(configured) : configured),
    gossip: {
      ...files,
      keys: gossip.keys,
      // With this file, the next start would listen on all addresses.
      ...(isLocal ? { snapshotFile: undefined } : {}),
    },
  };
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
