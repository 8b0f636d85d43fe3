// The other sites that the self-checks try, with and without a running daemon.

import type { Pool } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Config } from '../../config/schema.ts';
import { splitAddress } from '../../config/addresses.ts';
import type { OtherSites, OtherSite, SiteProbes } from './check.ts';
import { probeTimeoutMs } from './site-probe.ts';
import { goClient } from '../../mesh/go-syncer/rpc.ts';
import type { GossipPool } from '../../mesh/gossip/pool.ts';
import { hasLeft } from '../health/peer-conditions.ts';
import {
  readKnownSites,
  sitesInPool,
  writeKnownSites,
  type KnownSites,
} from '../../mesh/membership/known-sites.ts';
import { readTags } from '../../mesh/membership/tags.ts';
import { credentialsFor } from '../../mesh/trust/certificates.ts';
import { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import { hasPool } from '../../mesh/trust/pool-file.ts';
import { watchCertificates, type Certificates } from '../../mesh/replication/certificates.ts';
import { probeRpc } from '../../mesh/replication/probe.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { silentLogger, type Logger } from '../../support/logger.ts';
import type { PeerStatus, SyncEngine } from '../../sync/types.ts';

type Credentials = (
  host: string,
  tls: boolean,
  cluster: string,
) => ReturnType<Certificates['client']>;

export interface SiteWatchOptions {
  readonly config: Config;
  readonly pool: Pick<GossipPool, 'node' | 'members' | 'onEvent' | 'ping'>;
  readonly engine: Pick<SyncEngine, 'status'>;
  readonly credentials: Credentials;
  readonly roster: () => Pick<Pool, 'standing' | 'sites' | 'expelled'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface SiteWatch {
  current(): OtherSites;
  stop(): void;
}

/** Changes of the pool come in bursts, and are stored together. */
const storeAfterMs = 2_000;

/** Stores the addresses of the other sites whenever they change. */
export function watchOtherSites(parts: SiteWatchOptions): SiteWatch {
  const { config, pool, engine, clock, logger } = parts;
  let stored = readKnownSites(config.dataDir);
  let timer: Timer | undefined;

  const known = (): KnownSites => {
    const { peers, retired = [] } = engine.status();
    const inPool = sitesInPool(pool.members(), pool.node);
    const { standing, sites, expelled } = parts.roster();
    const closed = new Set([config.clusterName, ...retired, ...expelled]);
    // After a restart, gossip lists only those that answer, and the engine only those with copies.
    const isAlone = [...inPool.keys()].every((name) => name === config.clusterName);
    const earlier = isAlone ? stored.keys() : [];
    const names = new Set([
      ...(standing === 'closed' ? sites : [...inPool.keys(), ...earlier]),
      ...peers.map(({ cluster }) => cluster),
    ]);
    const open = [...names].filter((name) => !closed.has(name)).sort(compareStrings);
    return new Map(open.map((name) => [name, inPool.get(name) ?? stored.get(name) ?? []]));
  };
  const store = (): void => {
    timer = undefined;
    const now = known();
    if (JSON.stringify([...now]) === JSON.stringify([...stored])) return;
    stored = now;
    try {
      writeKnownSites(config.dataDir, now);
    } catch (error) {
      logger.debug({ error: String(error) }, 'the addresses of the other sites were not stored');
    }
  };
  const storeSoon = (): void => void (timer ??= clock.after(storeAfterMs, store));
  const stopListening = pool.onEvent((event) => {
    if (!('member' in event)) return;
    const { name, address, port } = event.member;
    const dialsOut = readTags(event.member)?.dialsOut === true;
    const isStored = (): boolean =>
      [...stored.values()]
        .flat()
        .some(
          (one) =>
            one.node === name &&
            one.gossip === hostPort(address, port) &&
            (one.dialsOut === 'there') === dialsOut,
        );
    // Tags change all the time.
    if (event.type !== 'member-updated' || !isStored()) storeSoon();
  });
  storeSoon();

  return {
    current: () => ({
      sites: sitesOf(config, known(), engine.status().peers),
      rpc: rpcProbe(parts.credentials, clock),
      ping: (node, address) => pool.ping(node, splitAddress(address), probeTimeoutMs),
    }),
    stop() {
      stopListening();
      timer?.cancel();
      store();
    },
  };
}

/** Returns the sites that the data directory of a stopped daemon remembers. */
export function rememberedSites(config: Config, clock: Clock): OtherSites {
  let pool: ClosedPool | undefined;
  const credentials: Credentials = (host, tls, cluster) => {
    const { ca, cert, key } = config.tls;
    if (tls && cert === undefined && hasPool(config.dataDir)) {
      return credentialsFor((pool ??= new ClosedPool(config.dataDir, clock)), cluster);
    }
    const files = {
      ...(ca && { caFile: ca }),
      ...(cert && { certFile: cert }),
      ...(key && { keyFile: key }),
    };
    const certificates = watchCertificates(files, clock, silentLogger);
    certificates.close();
    return certificates.client(tls, host, cluster);
  };
  return {
    sites: sitesOf(config, readKnownSites(config.dataDir), []),
    rpc: rpcProbe(credentials, clock),
  };
}

function rpcProbe(credentials: Credentials, clock: Clock): SiteProbes['rpc'] {
  return async (cluster, { rpc, tls, isGoSyncer }) => {
    try {
      const given = credentials(splitAddress(rpc).host, tls, cluster);
      if (isGoSyncer !== true) return await probeRpc(rpc, given, clock, probeTimeoutMs);
      await goClient(rpc, given, probeTimeoutMs).isVersion2();
      return { kind: 'answered' };
    } catch (error) {
      // Our own certificate is unusable, or a Go syncer has not answered.
      const reason = grpcReason(error);
      return reason === 'Deadline exceeded'
        ? { kind: 'silent' }
        : { kind: 'refused', detail: reason };
    }
  };
}

function sitesOf(
  config: Config,
  known: KnownSites,
  peers: readonly PeerStatus[],
): readonly OtherSite[] {
  const addresses = new Map(known);
  for (const { cluster, address } of config.peers.static) {
    const rpc = hostPort(address.host, address.port);
    addresses.set(cluster, [{ node: '', rpc, tls: config.tls.cert !== undefined }]);
  }
  const statuses = new Map(peers.map((peer) => [peer.cluster, peer]));
  return [...addresses].map(([cluster, syncers]) => {
    const peer = statuses.get(cluster);
    if (peer?.link !== 'connected')
      return { cluster, syncers, hasLeft: peer !== undefined && hasLeft(peer) };
    const { clockOffsetMs: offsetMs, roundTripMs = 0 } = peer;
    const clock = offsetMs === undefined ? undefined : { offsetMs, errorMs: roundTripMs / 2 };
    return { cluster, syncers, stream: { clock } };
  });
}
