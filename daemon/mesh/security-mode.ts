// Whether a syncer starts in a closed pool, in an open one, or alone. A membership in its data directory decides
// that. Only without one do the settings count.

import { createTranslator } from '../../proto/text/translate.ts';
import type { Config } from '../config/schema.ts';
import type { ConfigAccess } from '../config/live/types.ts';
import type { Directory } from './directory/directory.ts';
import { dataPath } from '../store/data-dir/table.ts';
import type { PoolSettings } from './gossip/pool.ts';
import { linkProtocol } from './links/handshake.ts';
import { subscribeProtocol } from './replication/framed/subscribe.ts';
import { olderMembers } from './older-members.ts';
import { Transport, type TransportOptions } from './transport/transport.ts';
import { trustIn } from './trust/identify.ts';
import { servePool } from './trust/pool-service.ts';
import { hasOwnCa, usesPool, waitsForInvitation } from './stay-closed.ts';
import { namesNobody, settleDefaultPool } from './closed-by-default.ts';
import { waitingFacts } from './waiting-facts.ts';
import { newPool } from './trust/enrolment.ts';
import { markClosed } from './trust/closed-marker.ts';
import { outsidePlaces } from '../store/data-dir/outside.ts';
import { ClosedPool } from './trust/closed-pool.ts';
import { catchUp, catchUpTimeoutMs } from './trust/exchange.ts';
import { firstRing, type Ring } from './trust/gossip-keys.ts';
import { completeRename } from './trust/pool-file.ts';
import { compareTokens, type TokenList } from './trust/shared-tokens.ts';
import type { TlsFiles } from './transport/certificates.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { isLoopbackOnly, onLoopback, snapshotName } from './loopback-only.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';

/**
 * `local`: nothing beyond this machine; `open`: addresses decide (admission/); `own`: everybody with a
 * certificate of the configured CA; `closed`: the pool is closed, or is being closed; `waiting`: the site may only
 * be in a closed pool, and waits for an invitation to one.
 */
export type SecurityMode = 'local' | 'open' | 'own' | 'closed' | 'waiting';

export interface PoolSetup {
  readonly mode: SecurityMode;
  readonly pool: ClosedPool | undefined;
  /** The files that say that a `waiting` site was in a closed pool. */
  readonly markers?: readonly string[];
  /** Set at a `waiting` replica that agrees with the others on its first pool. */
  readonly asksReplicas?: boolean;
  /** The keys of `pool` that gossip begins with. */
  readonly ring?: Ring;
  /** What guards the connections with other sites: the members of a pool, files, or nothing. */
  readonly trusted?: ClosedPool;
  readonly tls?: TlsFiles | undefined;
  /** Where to listen, given what is configured. */
  listen<At extends { readonly host: string }>(configured: At): At;
  readonly gossip: Pick<PoolSettings, 'keys' | 'plain' | 'keyringFile' | 'snapshotFile'>;
}

const english = createTranslator('en');

interface SecurityModeOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly tokens: TokenList;
  readonly isRestored?: ClosedPool['isRestored'];
}

/** Rejects with `pool.damaged`. */
export async function choosePoolSetup(
  config: Config,
  configAccess: ConfigAccess,
  parts: SecurityModeOptions,
): Promise<PoolSetup> {
  const { dataDir, gossip, tls } = config;
  const { file, values } = configAccess.view();
  const set = values.flatMap(({ key, source }) =>
    ['default', 'derived'].includes(source) ? [] : key,
  );
  if (settleDefaultPool(config, file, set, parts.clock.nowMs())) {
    parts.logger.info({}, 'this replica has no pool yet, and asks the others through etcd');
    return { ...waitingSetup(config, [], parts), asksReplicas: true };
  }
  if (usesPool(config)) {
    const staysClosed = config.pool.closed || (config.pool.closedByDefault && namesNobody(config));
    if (!markClosed(outsidePlaces(dataDir, file)) && !staysClosed) {
      const text =
        'nothing outside the data directory is writable, so this site would open if it lost that directory';
      parts.logger.warn({}, `${text}: set pool.closed to true`);
    }
    return closedSetup(config, parts);
  }
  const markers = waitsForInvitation(config, file, set);
  if (markers !== undefined) {
    const values = waitingFacts(markers, config.mode === 'cluster');
    parts.logger.error(
      {},
      `${english('health.text.pool-waiting', values)} ${english('health.remedy.pool-waiting', values)}`,
    );
    return waitingSetup(config, markers, parts);
  }
  const isLocal = isLoopbackOnly(config, set);
  const securityMode = isLocal ? 'local' : hasOwnCa(config) ? 'own' : 'open';
  if (securityMode === 'open') {
    const text = 'the pool is open: it admits syncers by their addresses, and encrypts nothing';
    parts.logger.warn({}, `${text}; “syncer secure” closes it`);
  }
  if (securityMode === 'local') {
    const text = `${english('health.text.pool-local')} ${english('health.remedy.pool-local')}`;
    parts.logger.info({}, text);
  }
  return {
    mode: securityMode,
    pool: undefined,
    tls: tlsFiles(tls),
    listen: (configured) => (isLocal ? onLoopback(configured) : configured),
    gossip: {
      keyringFile: dataPath(dataDir, 'keyring.json'),
      keys: gossip.keys,
      // With this file, the next start would listen on all addresses.
      snapshotFile: isLocal ? undefined : dataPath(dataDir, snapshotName),
    },
  };
}

/** Returns the only sites to use as relays; none if any will do. */
export function pinnedRelays({ peers }: Config): readonly string[] {
  return peers.relayThrough.length > 0 ? peers.relayThrough : peers.through;
}

async function closedSetup(config: Config, parts: SecurityModeOptions): Promise<PoolSetup> {
  const { clock, logger, tokens } = parts;
  const pool = new ClosedPool(config.dataDir, clock);
  if (parts.isRestored) pool.isRestored = parts.isRestored;
  completeRename(config.dataDir, pool.site);
  const replicas = pool.neighbours.filter(({ site }) => site === pool.site);
  await Promise.all([
    catchUp(pool, logger),
    ...replicas.map(({ rpc: address }) =>
      compareTokens(pool, tokens, { address, timeoutMs: catchUpTimeoutMs }, logger),
    ),
  ]);
  pool.declare(isWorkstation(config));
  // After a restore, a declaration that is newer than the backup may come later. Correcting only one keeps two clones
  // from contradicting each other for ever.
  const stopCorrecting = pool.onChange(() => {
    if (pool.declare(isWorkstation(config))) stopCorrecting();
  });
  const ring = firstRing(pool, config.gossip.keys.length > 0);
  return {
    mode: 'closed',
    pool,
    ring,
    listen: (configured) => configured,
    trusted: pool,
    // The pool stores its keys in a file of its own.
    gossip: {
      ...ring,
      keyringFile: undefined,
      snapshotFile: dataPath(config.dataDir, snapshotName),
    },
  };
}

/** Its ports are those of a closed pool without other members, which exists only in memory. */
function waitingSetup(
  config: Config,
  markers: readonly string[],
  parts: SecurityModeOptions,
): PoolSetup {
  const { clock } = parts;
  const self = { site: config.clusterName, node: config.node };
  const alone = new ClosedPool(
    newPool(self, { isClosed: true, neighbours: [] }, clock.nowMs()),
    clock,
  );
  return {
    mode: 'waiting',
    pool: undefined,
    markers,
    listen: (configured) => configured,
    trusted: alone,
    gossip: { ...firstRing(alone, true), keyringFile: undefined, snapshotFile: undefined },
  };
}

/** Returns the transport of a setup, which does not listen yet. Throws `CertificateError`. */
export function createTransport(
  { trusted: pool, tls }: PoolSetup,
  parts: SecurityModeOptions &
    Pick<TransportOptions, 'random' | 'hosts'> & {
      readonly directory: Directory;
      readonly tokens: { readonly grants: readonly { readonly name: string }[] };
    },
): Transport {
  if (pool === undefined) return new Transport({ ...parts, tls });
  const closed = {
    trust: trustIn(pool, parts.clock, (site, aheadMs) =>
      parts.directory.reportClock(site, aheadMs),
    ),
    protocols: [linkProtocol, subscribeProtocol],
  };
  const transport = new Transport({ ...parts, closed });
  const facts = () => {
    return {
      managers: [...new Set(parts.tokens.grants.map(({ name }) => name))],
      older: olderMembers(parts.directory),
    };
  };
  servePool({ ...parts, pool, transport, facts });
  return transport;
}

/** The files that the configuration names. */
function tlsFiles({ ca, cert, key, verify }: Config['tls']): TlsFiles | undefined {
  if (ca === undefined && cert === undefined && key === undefined) return undefined;
  return {
    ...(ca === undefined ? {} : { caFile: ca }),
    ...(cert === undefined ? {} : { certFile: cert }),
    ...(key === undefined ? {} : { keyFile: key }),
    ...(verify === 'both' ? {} : { verify }),
  };
}
